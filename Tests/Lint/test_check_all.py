"""Tests of `make check-all`: its jobs, their schedule, and sessions of quick false checks. `make lint` runs them."""

import contextlib
import io
import itertools
import os
import select
import re
import signal
import sys
import tempfile
import unittest
from pathlib import Path
from unittest import mock

sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).parents[2] / "scripts"))

from ci.budget import COSTS, Cost  # noqa: E402
from ci.inputs import BENCHMARKS, SYSTEM, digests  # noqa: E402
from ci.jobs import PROGRAMS, all_jobs, chosen_rows, files_of_row  # noqa: E402
from ci.records import Verdict, summary  # noqa: E402
from ci.repository import ROOT  # noqa: E402
from ci.schedule import Job, Limits, Sharing, projection  # noqa: E402
from ci.session import Session  # noqa: E402
from ci.table import DRILLS, LANES, NEMESIS, RELEASES, Lane  # noqa: E402

ROWS = {row.name: row for row in chosen_rows(None)}
JOBS = all_jobs(ROWS.values())
TWO_CORES = Limits(jobs=6, cores=2)


class JobTests(unittest.TestCase):
    def benchmarks_after(self, *files):
        chosen = chosen_rows([BENCHMARKS / file for file in files])
        return {row.name for row in chosen if row.name.startswith("bench")}

    def test_every_check_of_ci_runs_unless_it_is_a_preset_of_a_larger_run(self):
        presets = {row.name for row in [*NEMESIS, *DRILLS] if row.full is not None and not row.full}
        in_ci = {check.target for lane in Lane for check in LANES[lane]}
        self.assertEqual(in_ci - presets - {job.name.split()[0] for job in JOBS}, set())

    def test_all_faults_are_planted_and_every_release_is_upgraded(self):
        needs = {job.command: job.needs for job in JOBS}
        self.assertIn("make mutants", needs)
        for release in RELEASES:
            self.assertIn(f"build release {release}", needs[f"make upgrade-test RELEASE={release}"])

    def test_an_old_program_replaces_the_builds_of_all_releases(self):
        commands = [job.command for job in all_jobs(ROWS.values(), "/old one/hedgehogdb")]
        self.assertEqual([command for command in commands if re.search("upgrade|build-release", command)],
                         ["make upgrade-test OLD='/old one/hedgehogdb'"])

    def test_a_job_comes_after_those_that_it_needs(self):
        for place, job in enumerate(JOBS):
            self.assertLessEqual(set(job.needs), {earlier.name for earlier in JOBS[:place]}, job.name)

    def test_the_budget_names_only_jobs_that_exist(self):
        self.assertEqual([key for key in COSTS if not any(f"{job.name} ".startswith(f"{key} ") for job in JOBS)], [])

    def test_a_benchmark_runs_if_a_file_that_it_uses_has_changed(self):
        self.assertEqual(self.benchmarks_after("request_cost.json", "benchmarks.py"), set())
        self.assertEqual(self.benchmarks_after("bench_waits.py"), {"bench-waits"})
        self.assertIn("bench", self.benchmarks_after("group_busy.py"))
        self.assertIn("bench-dynamodb", self.benchmarks_after("dynamodb.lua"))
        self.assertIn("request-cost", [row.name for row in chosen_rows([])])

    def test_a_campaign_depends_on_its_own_scripts_but_not_on_those_of_others(self):
        files = set(files_of_row(ROWS["rescue"]))
        self.assertLessEqual({SYSTEM / "campaigns/rescue.py", SYSTEM / "harness/node.py", ROOT / "Makefile"}, files)
        self.assertEqual(files & {SYSTEM / "campaigns/soak.py", ROOT / "README.md", ROOT / "scripts/ci/budget.py"},
                         set())

    def test_the_rules_depend_on_every_pytest_file_and_on_the_manual(self):
        self.assertLessEqual({*SYSTEM.rglob("test_*.py"), ROOT / "README.md"}, set(files_of_row(ROWS["rules"])))

    def test_a_check_depends_on_the_programs_and_on_its_parameters_in_the_environment(self):
        (job,) = (job for job in JOBS if job.name == "soak")
        with mock.patch("ci.jobs.digests", lambda files: dict.fromkeys(files, "")), \
                mock.patch("ci.jobs.compiler", dict), mock.patch.dict(os.environ, RATE="1"):
            inputs = job.inputs()
        self.assertLessEqual(set(PROGRAMS), set(inputs))
        self.assertEqual(inputs["RATE"], "1")


class ScheduleTests(unittest.TestCase):
    def crowds(self, limits):
        """Yields the jobs that run together at each start."""
        planned = list(projection(JOBS, limits))
        self.assertCountEqual([job for job, _, _ in planned], JOBS)
        for _, moment, _ in planned:
            yield [job for job, start, end in planned if start <= moment < end]

    def test_no_more_jobs_run_at_once_than_were_asked_for(self):
        light = [Job(str(number), "", Cost(1, 0.1)) for number in range(10)]
        for jobs in 1, 3, 6:
            self.assertEqual(sum(start == 0 for _, start, _ in projection(light, Limits(jobs, cores=2))), jobs)
            self.assertLessEqual(max(map(len, self.crowds(Limits(jobs, cores=2)))), jobs)

    def test_only_the_background_runs_beside_a_job_that_is_alone(self):
        for cores in 1, 2, 16:
            for crowd in self.crowds(Limits(6, cores)):
                for job, other in itertools.permutations(crowd, 2):
                    self.assertIsNot(job.sharing, Sharing.UNDISTURBED, job.name)
                    if job.sharing is Sharing.ALONE:
                        self.assertIs(other.sharing, Sharing.BACKGROUND, (job.name, other.name))

    def test_jobs_side_by_side_ask_for_at_most_three_of_two_cores(self):
        for crowd in self.crowds(TWO_CORES):
            self.assertLessEqual(sum(job.cost.cores for job in crowd if job.sharing is Sharing.SHARED), 3.001)

    def test_the_longest_job_starts_first_and_a_waiting_one_beside_it(self):
        jobs = [Job("short", "", Cost(1, 2)), Job("waits", "", Cost(5, 0.2)), Job("long", "", Cost(9, 2))]
        starts = {job.name: start for job, start, _ in projection(jobs, TWO_CORES)}
        self.assertEqual({name for name, start in starts.items() if start == 0}, {"long", "waits"})


class SessionTests(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.enterContext(contextlib.chdir(self.folder))
        for number in signal.SIGINT, signal.SIGTERM, signal.SIGHUP:
            self.addCleanup(signal.signal, number, signal.getsignal(number))
        # A busy machine gives the lowest priority no time at all.
        self.enterContext(mock.patch("ci.session.LOWEST_PRIORITY", ["env", "PRIORITY=lowest"]))

    def job(self, name, command="true", *files, **more):
        return Job(name, command, Cost(1, 1), inputs=lambda: digests(map(Path, files)), **more)

    def verdicts(self, *jobs):
        with contextlib.redirect_stdout(io.StringIO()) as output:
            self.results = Session(jobs, TWO_CORES, self.folder).run()
        self.output = output.getvalue()
        return {result.job.name: result.verdict for result in self.results}

    def test_it_goes_on_after_a_failure_but_omits_what_needs_a_failed_build(self):
        verdicts = self.verdicts(self.job("build", "echo broken >&2; false"), self.job("a", needs=("build",)),
                                 self.job("b", sharing=Sharing.UNDISTURBED))
        self.assertEqual(verdicts, {"build": Verdict.FAILED, "a": Verdict.NOT_RUN, "b": Verdict.PASSED})
        self.assertEqual(Path("build.log").read_text(), "broken\n")
        self.assertIn(f"(see {self.folder}/build.log)", list(summary(self.folder, self.results))[-1])

    def test_jobs_side_by_side_have_different_lanes_and_the_background_a_low_priority(self):
        command = "echo $LANE $PRIORITY"
        self.verdicts(self.job("a", command), self.job("b", command),
                      self.job("c", command, sharing=Sharing.BACKGROUND))
        self.assertEqual([Path(f"{name}.log").read_text() for name in "abc"], ["0\n", "1\n", "2 lowest\n"])

    def test_durations_are_recorded_with_the_longest_first(self):
        self.verdicts(self.job("short"), self.job("long", "until [ -e short.passed ]; do sleep 0.05; done; sleep 1"))
        rows = [line.split("\t") for line in Path("durations.tsv").read_text().splitlines()]
        self.assertEqual([row[-2:] for row in rows], [["result", "job"], ["passed", "long"], ["passed", "short"]])

    def test_a_resumed_run_repeats_only_what_has_failed_or_changed_and_says_why(self):
        for name in "same", "script":
            Path(name).write_text("1")
        jobs = [self.job("a", "echo >>ran", "same"), self.job("b", "true", "script"), self.job("c", "[ -e mended ]")]
        self.verdicts(*jobs)
        for name in "script", "mended":
            Path(name).write_text("2")
        self.assertEqual(self.verdicts(*jobs), {"a": Verdict.PASSED_BEFORE, "b": Verdict.PASSED, "c": Verdict.PASSED})
        self.assertEqual(Path("ran").read_text(), "\n")
        self.assertIn("b, because script changed since its pass", self.output)
        self.assertIn("c, because it did not pass", self.output)

    def test_a_pass_holds_only_if_the_build_gives_the_same_program(self):
        jobs = [self.job("build", "head -c 1 source >program", "source"),
                self.job("a", "true", "program", needs=("build",))]
        for source, verdict in ("1", Verdict.PASSED), ("1 // comment", Verdict.PASSED_BEFORE), ("2", Verdict.PASSED):
            Path("source").write_text(source)
            self.assertEqual(self.verdicts(*jobs), {"build": Verdict.PASSED, "a": verdict})

    def test_a_pass_does_not_hold_for_a_script_that_changed_while_it_ran(self):
        job = self.job("a", "echo 2 >script", "script")
        Path("script").write_text("1")
        self.verdicts(job)
        self.assertEqual(self.verdicts(job), {"a": Verdict.PASSED})

    def test_a_pass_without_digests_does_not_hold(self):
        Path("a.passed").touch()
        self.assertEqual(self.verdicts(self.job("a", "false")), {"a": Verdict.FAILED})
        self.assertFalse(Path("a.passed").exists())

    def test_a_job_that_hangs_is_ended_even_if_it_ignores_the_signal(self):
        def limit(_):
            return 0 if Path("ready").exists() else 600

        with mock.patch("ci.session.limit_seconds", limit), mock.patch("ci.session.GRACE_SECONDS", 0.2):
            verdicts = self.verdicts(self.job("a", "trap '' TERM; touch ready; sleep 600"))
        self.assertEqual(verdicts, {"a": Verdict.HUNG})

    def test_an_interruption_lets_a_job_clean_up_and_starts_no_other(self):
        command = f"trap 'touch cleaned; exit' TERM; kill -TERM {os.getpid()}; while :; do sleep 0.05; done"
        verdicts = self.verdicts(self.job("a", command, sharing=Sharing.ALONE), self.job("b"))
        self.assertEqual(verdicts, {"a": Verdict.NOT_RUN, "b": Verdict.NOT_RUN})
        self.assertTrue(Path("cleaned").exists())
        self.assertFalse(Path("b.log").exists())

    def test_an_interruption_also_ends_a_program_in_a_group_of_its_own(self):
        os.mkfifo("held")
        reader = os.open("held", os.O_RDONLY | os.O_NONBLOCK)
        self.addCleanup(os.close, reader)
        self.verdicts(self.job("a", f"set -m; (kill -TERM {os.getpid()}; exec sleep 600) >held & wait"))
        # The pipe ends when its only writer has ended.
        self.assertEqual(select.select([reader], [], [], 60)[0], [reader])


if __name__ == "__main__":
    unittest.main()
