"""The options and the report that the benchmarks share."""

import argparse
import os
import signal
import statistics
from collections.abc import Callable
from pathlib import Path

from api import Unavailable
from images import RELEASES
from shell import Failure

Figures = dict[str, float]
STOP_SIGNALS = signal.SIGINT, signal.SIGTERM, signal.SIGHUP


def positive(text: str) -> int:
    if int(text) < 1:
        raise argparse.ArgumentTypeError("must be at least 1")
    return int(text)


def parser_for(description: str | None, services: int, accepts_package: bool = False) -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(description=description, formatter_class=argparse.ArgumentDefaultsHelpFormatter)
    source = "scripts/package or scripts/publish" if accepts_package else "scripts/publish"
    parser.add_argument("programs", type=lambda text: Path(text).resolve(), help=f"the output directory of {source}")
    parser.add_argument("--services", type=positive, default=services, help="number of services")
    parser.add_argument("--token", type=positive, default=3000, help="lease time in milliseconds")
    parser.add_argument("--keep", action="store_true", help="keep the logs")
    return parser


def add_release(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("--release", choices=RELEASES, default=RELEASES[0], help="the Debian release of Quorate's machines")


def begin(parser: argparse.ArgumentParser, accepts_package: bool = False) -> argparse.Namespace:
    """Checks the arguments, and makes SIGTERM and SIGHUP clean up as Ctrl-C does."""
    options = parser.parse_args()
    has_package = accepts_package and any(options.programs.glob("quorate_*.deb"))
    if not has_package and not (options.programs / "quorate-scheduler").exists():
        parser.error(f"no programs in {options.programs}; run scripts/publish {options.programs}")
    if os.geteuid() != 0:
        parser.error("the nodes run in namespaces, which needs root")
    for number in STOP_SIGNALS:
        signal.signal(number, _stop)
    return options


def run_main(main: Callable[[], None]) -> None:
    try:
        main()
    except (Failure, Unavailable) as failure:
        raise SystemExit(f"bench: {failure}") from None


def _stop(*_: object) -> None:
    for number in STOP_SIGNALS:
        signal.signal(number, signal.SIG_IGN)  # a second signal must not interrupt the cleanup
    raise SystemExit("bench: interrupted")


def print_figures(title: str, figures: Figures) -> None:
    print(f"{title}: " + "; ".join(f"{name} {value:.4g}" for name, value in figures.items()), flush=True)


def print_medians(columns: dict[str, list[Figures]]) -> None:
    """A Markdown table of the medians, each with the highest run. With two columns it adds the ratio of the first to the second."""
    has_ratio = len(columns) == 2
    titles = ["Median (highest)", *columns, *(["Ratio"] if has_ratio else [])]
    print("\n| " + " | ".join(titles) + " |\n" + "|---" * len(titles) + "|")
    for figure in next(iter(columns.values()))[0]:
        samples = [[run[figure] for run in runs if figure in run] for runs in columns.values()]
        cells = [f"{statistics.median(values):.4g} ({max(values):.4g})" if values else "" for values in samples]
        if has_ratio:
            divisor = statistics.median(samples[1] or [0])
            cells.append(f"{statistics.median(samples[0]) / divisor:.2f}" if divisor else "")
        print("| " + " | ".join([figure, *cells]) + " |")
