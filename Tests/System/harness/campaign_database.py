"""A cluster that lasts as long as a campaign, and records the campaign's checks."""

from pathlib import Path

from harness.local_database import LocalDatabase


class CampaignDatabase(LocalDatabase):
    def __init__(self, test, name, **options):
        super().__init__(Path(test.folder, name), **options)
        self.test = test
        self.expect = test.checks.expect
        test.at_end(self.end)

    def check(self, *parts):
        """Calls each part with this cluster. A part that cannot go on does not stop the others."""
        self.test.say(f"cluster {self.folder.name}")
        self.test.run_cases(*parts, given=[self])

    def equal(self, found, wanted, sentence):
        detail = "" if found == wanted else f": {str(found)[:300]} instead of {str(wanted)[:300]}"
        self.expect(found == wanted, sentence + detail)
