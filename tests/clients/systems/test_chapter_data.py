"""The chapters' data agrees with the scripts and the descriptions beside it."""

import gzip
import re
import sys
from pathlib import Path

import pytest
from programs import ROOT, passes

DATA = ROOT / "notebooks/data"

# Chapter 5a and tests/tools/consistency.rs require the same verdicts from our own two checkers.
VIOLATIONS = [10, 11, 12, 13, 14, 15, 17, 18, 19]

WRITE_1 = "0 invoke write 1; 0 ok write 1"
LOST_WRITE_2 = "1 invoke write 2; 1 info write :timed-out"


def reads(*values: object) -> str:
    return "; ".join(f"2 invoke read nil; 2 ok read {value}" for value in values)


def second_opinion(*histories: Path) -> list[str]:
    return str(passes(sys.executable, DATA / "histories/confirm_verdicts.py", *histories)).splitlines()


def test_the_second_checker_confirms_the_verdicts_on_etcd() -> None:
    verdicts = ["not linearizable" if number in VIOLATIONS else "linearizable" for number in range(30)]
    expected = [f"etcd-{number:02}.log {verdict}" for number, verdict in enumerate(verdicts)]
    assert second_opinion(*sorted(DATA.glob("histories/*.log"))) == expected


@pytest.mark.parametrize(
    ("events", "verdict"),
    [
        (f"{reads('nil')}; {WRITE_1}; {reads(1)}", "linearizable"),
        (f"{WRITE_1}; {reads('nil')}", "not linearizable"),
        # A write takes effect at one instant between its invocation and its response.
        (f"0 invoke write 0; {reads('nil', 0)}; 0 ok write 0", "linearizable"),
        (f"0 invoke write 0; {reads(0, 'nil')}; 0 ok write 0", "not linearizable"),
        # A write that has timed out takes effect late or never, but not early and not twice.
        (f"{LOST_WRITE_2}; {WRITE_1}; {reads(1, 2)}", "linearizable"),
        (f"{LOST_WRITE_2}; {reads('nil')}", "linearizable"),
        (f"{reads(2)}; {LOST_WRITE_2}", "not linearizable"),
        (f"{LOST_WRITE_2}; {reads(2)}; {WRITE_1}; {reads(2)}", "not linearizable"),
        # A compare-and-set needs its old value, and has no effect if it fails.
        (f"{WRITE_1}; 1 invoke cas [1 2]; 1 ok cas [1 2]; {reads(2)}", "linearizable"),
        (f"{WRITE_1}; 1 invoke cas [3 2]; 1 ok cas [3 2]", "not linearizable"),
        (f"{WRITE_1}; 1 invoke cas [1 2]; 1 fail cas [1 2]; {reads(2)}", "not linearizable"),
    ],
)
def test_the_second_checker_follows_the_definition(events: str, verdict: str, tmp_path: Path) -> None:
    line = "INFO  jepsen.util - {}\t:{}\t:{}\t{}\n"
    history = tmp_path / "small.log"
    history.write_text("".join(line.format(*event.split(maxsplit=3)) for event in events.split("; ")))
    assert second_opinion(history) == [f"small.log {verdict}"]


def test_the_generated_week_is_what_its_script_prints() -> None:
    printed = passes(sys.executable, DATA / "traffic/generate_week.py")
    assert printed == (DATA / "traffic/generated-week.csv").read_text()


def test_the_proxy_log_has_every_request_and_names_no_host() -> None:
    lines = gzip.decompress((DATA / "proxy/quiet.log.gz").read_bytes()).decode().splitlines()
    request = re.compile(r'127\.0\.0\.1:\d+ \[\S+\] web \S+ \S+ 200 [-\dLR/ ]+ "GET /\S+ HTTP/1\.1"')
    assert len(lines) == 900
    assert [line for line in lines if not request.fullmatch(line)] == []
