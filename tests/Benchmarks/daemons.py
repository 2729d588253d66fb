"""Measures the daemons of a lab from outside, and compares builds."""
import os
import time
from pathlib import Path
from statistics import median


def find_daemons(lab):
    for process in Path("/proc").glob("[0-9]*"):
        try:
            words = (process / "cmdline").read_text(errors="replace").rstrip("\0").split("\0")
        except OSError:
            continue
        if words[-4:-1] == ["node", "run", "--config"] and words[-1].startswith(lab):
            yield Path(words[-1]).parent.name, process


def sample(process):
    """The time, the CPU seconds so far, and the resident MiB."""
    fields = (process / "stat").read_text().rpartition(")")[2].split()
    cpu = (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")
    return time.time(), cpu, int(fields[21]) * os.sysconf("SC_PAGE_SIZE") / 2**20


def print_medians(programs, rounds):
    print("| median (best, worst)", *programs, sep=" | ")
    for name in rounds[0][0]:
        columns = [[figures[name] for figures in column] for column in zip(*rounds)]
        print(f"| {name}", *(f"{median(each):.3f} ({min(each):.2f}, {max(each):.2f})" for each in columns), sep=" | ")
