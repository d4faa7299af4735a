"""Two ways to work a page by the names that a user sees: with a pointer, and with the keyboard alone."""

import json

from harness.browser import Browser, PageFailure

# Finds the visible controls with a name, which is that of their ARIA label, of their label, or their own text.
FIND = """((name) => [...document.querySelectorAll("a, button, input, select, textarea, summary")].filter((one) => {
  const label = [...one.labels?.[0]?.childNodes ?? []].find((node) => node.textContent !== "");
  const shown = one.getAttribute("aria-label") ?? label?.textContent ?? one.innerText;
  return shown.trim() === name && one.checkVisibility() && !one.disabled;
}))"""
KEY_CODES = {"Tab": 9, "Enter": 13, " ": 32, "Home": 36, "ArrowDown": 40, "a": 65}
CONTROL, SHIFT = 2, 8
MOST_KEYS = 400


class Pointer:
    def __init__(self, browser: Browser) -> None:
        self.browser = browser

    def control(self, name: str, place: int = -1) -> str:
        """Waits for a control, and returns the expression that finds it. `place` chooses among those of one name."""
        found = f"{FIND}({json.dumps(name)}).at({place})"
        self.browser.wait_for(found, f'a control "{name}"')
        return found

    def press(self, name: str, place: int = -1) -> None:
        self.browser.evaluate(f"{{ const control = {self.control(name, place)}; control.focus(); control.click(); }}")

    def enter(self, name: str, text: str) -> None:
        self.browser.evaluate(f"""{{ const field = {self.control(name)}; field.value = {json.dumps(text)};
            field.dispatchEvent(new Event("input", {{bubbles: true}})); }}""")

    def choose(self, name: str, option: str) -> None:
        options = f"[...{self.control(name)}.options]"
        self.enter(name, self.browser.evaluate(f"{options}.find((one) => one.text === {json.dumps(option)}).value"))

    def save(self) -> None:
        self.press("Save")


class Keyboard(Pointer):
    """Reaches each control by the Tab key. Scripts only read the page."""

    def key(self, key: str, modifiers: int = 0) -> None:
        text = {"Enter": "\r", " ": " "}.get(key, "") if not modifiers else ""
        for kind in "keyDown", "keyUp":
            self.browser.command("Input.dispatchKeyEvent", type=kind, key=key, text=text, modifiers=modifiers,
                                 windowsVirtualKeyCode=KEY_CODES[key])

    def reach(self, name: str, place: int = -1) -> None:
        control = self.control(name, place)
        for _ in range(MOST_KEYS):
            position = self.browser.evaluate(f"{control} && document.activeElement.compareDocumentPosition({control})")
            if position == 0:
                return
            is_earlier = position is not None and position & 2
            self.key("Tab", SHIFT if is_earlier else 0)
        raise PageFailure(f'the Tab key does not reach "{name}"')

    def press(self, name: str, place: int = -1) -> None:
        self.reach(name, place)
        self.key(" " if self.browser.evaluate("document.activeElement.matches('input')") else "Enter")

    def enter(self, name: str, text: str) -> None:
        self.reach(name)
        self.key("a", CONTROL)
        self.browser.command("Input.insertText", text=text)

    def choose(self, name: str, option: str) -> None:
        self.reach(name)
        options = self.browser.evaluate("[...document.activeElement.options].map((one) => one.text)")
        self.key("Home")
        for _ in range(options.index(option)):
            self.key("ArrowDown")

    def save(self) -> None:
        self.key("Enter", CONTROL)
