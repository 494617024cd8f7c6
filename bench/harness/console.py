"""The options and the report that the benchmarks share."""

import argparse
import os
import signal
import statistics
from pathlib import Path

Figures = dict[str, float]
STOP_SIGNALS = signal.SIGINT, signal.SIGTERM, signal.SIGHUP


def positive(text: str) -> int:
    if int(text) < 1:
        raise argparse.ArgumentTypeError("must be at least 1")
    return int(text)


def parser_for(description: str | None, services: int) -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(description=description, formatter_class=argparse.ArgumentDefaultsHelpFormatter)
    parser.add_argument("programs", type=lambda text: Path(text).resolve(), help="the output directory of scripts/publish")
    parser.add_argument("--services", type=positive, default=services, help="number of services")
    parser.add_argument("--token", type=positive, default=3000, help="lease time in milliseconds")
    parser.add_argument("--keep", action="store_true", help="keep the logs")
    return parser


def begin(parser: argparse.ArgumentParser) -> argparse.Namespace:
    """Checks the arguments, and makes SIGTERM and SIGHUP clean up as Ctrl-C does."""
    options = parser.parse_args()
    if not (options.programs / "quorate-scheduler").exists():
        parser.error(f"no programs in {options.programs}; run scripts/publish {options.programs}")
    if os.geteuid() != 0:
        parser.error("the nodes run in namespaces, which needs root")
    for number in STOP_SIGNALS:
        signal.signal(number, _stop)
    return options


def _stop(*_: object) -> None:
    for number in STOP_SIGNALS:
        signal.signal(number, signal.SIG_IGN)  # a second signal must not interrupt the cleanup
    raise SystemExit("bench: interrupted")


def print_figures(title: str, figures: Figures) -> None:
    print(f"{title}: " + "; ".join(f"{name} {value:.4g}" for name, value in figures.items()), flush=True)


def print_medians(columns: dict[str, list[Figures]]) -> None:
    """A Markdown table. With two columns it adds the ratio of the first to the second."""
    titles = ["Median", *columns, *(["Ratio"] if len(columns) == 2 else [])]
    print("\n| " + " | ".join(titles) + " |\n" + "|---" * len(titles) + "|")
    for figure in next(iter(columns.values()))[0]:
        medians = [statistics.median(run[figure] for run in runs) for runs in columns.values()]
        ratio = [f"{medians[0] / medians[1]:.2f}"] if len(medians) == 2 and medians[1] else []
        print("| " + " | ".join([figure, *(f"{median:.4g}" for median in medians), *ratio]) + " |")
