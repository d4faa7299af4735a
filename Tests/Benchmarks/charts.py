"""Draws charts as SVG: panels in two columns, each with horizontal bars on a linear scale from zero."""

from collections import namedtuple
from html import escape

PANEL_WIDTH, LABEL_WIDTH, BAR_WIDTH = 480, 165, 220
MARGIN, ROW_HEIGHT, PANEL_GAP = 24, 24, 52
OURS, OTHERS, INK = "#1f6fb2", "#b4bac2", "#1c2128"

Bar = namedtuple("Bar", "label spread is_ours", defaults=(True,))
Panel = namedtuple("Panel", "title bars form")


def text(x, y, words, attributes=""):
    return f'<text x="{x:.0f}" y="{y:.0f}" {attributes}>{escape(words)}</text>'


def draw_panel(panel, left, top):
    yield text(left, top, panel.title, 'font-weight="bold"')
    scale = BAR_WIDTH / (max(bar.spread.most for bar in panel.bars) or 1)
    zero = left + LABEL_WIDTH
    for row, bar in enumerate(panel.bars):
        y = top + 12 + row * ROW_HEIGHT
        median, least, most = (value * scale for value in bar.spread)
        yield text(zero - 8, y + 14, bar.label, 'text-anchor="end"')
        yield f'<rect x="{zero}" y="{y}" width="{median:.1f}" height="18" fill="{OURS if bar.is_ours else OTHERS}"/>'
        if most > least:
            yield f'<path d="M{zero + least:.1f} {y + 5}v8m0-4H{zero + most:.1f}m0-4v8" stroke="{INK}" fill="none"/>'
        yield text(zero + most + 6, y + 14, format(bar.spread.median, panel.form))


def chart(title, notes, panels):
    """Returns the SVG document. `notes` are lines below the title. Panels without bars are left out."""
    notes = ["A bar is the median of the rounds; a black line reaches from the least to the greatest value.", *notes]
    parts = [text(MARGIN, 34, title, 'font-size="18" font-weight="bold"'),
             *(text(MARGIN, 56 + 18 * index, note) for index, note in enumerate(notes))]
    top = 80 + 18 * len(notes)
    panels = [panel for panel in panels if panel.bars]
    for start in range(0, len(panels), 2):
        pair = panels[start:start + 2]
        for column, panel in enumerate(pair):
            parts += draw_panel(panel, MARGIN + column * PANEL_WIDTH, top)
        top += max(len(panel.bars) for panel in pair) * ROW_HEIGHT + PANEL_GAP
    width, height = 2 * (MARGIN + PANEL_WIDTH), top - MARGIN
    return "\n".join([
        f'<svg xmlns="http://www.w3.org/2000/svg" width="{width}" height="{height}" viewBox="0 0 {width} {height}" '
        f'font-family="sans-serif" font-size="13" fill="{INK}">', f"<title>{escape(title)}</title>",
        '<rect width="100%" height="100%" fill="white"/>', *parts, "</svg>\n"])
