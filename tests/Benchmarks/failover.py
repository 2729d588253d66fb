"""What the storage benchmarks share."""
import json
import os
import statistics
import subprocess
import sys
import time
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
PROGRAM = Path(os.environ.get("AKKAHA", ROOT / "src/AkkaHa.Cli/bin/Release/net11.0/akkaha")).resolve()
CANARY = ROOT / "src/AkkaHa.Devices/Drills/Canary/canary.bin"


def rounds(usage):
    """The number of rounds on the command line."""
    given = sys.argv[1:] or ["5"]
    if len(given) > 1 or not given[0].isdecimal() or int(given[0]) < 1 or os.geteuid() != 0:
        sys.exit(usage)
    return int(given[0])


def run(*command, **options):
    result = subprocess.run(list(map(str, command)), capture_output=True, text=True, **options)
    if result.returncode != 0:
        sys.exit(f"{' '.join(result.args)} failed:\n{result.stdout}{result.stderr}")
    return result.stdout


def wait(what, find, seconds=180, pause=0.01):
    """Polls until find() returns a true value, and returns that."""
    deadline = time.monotonic() + seconds
    while not (found := find()):
        if time.monotonic() > deadline:
            sys.exit(f"Timed out waiting for {what}.")
        time.sleep(pause)
    return found


def settled(socket):
    """The cluster's status if its three nodes are online and all guests run, else None."""
    answer = subprocess.run(["curl", "-sfm10", "--unix-socket", socket, "http://localhost/v1/status"], capture_output=True)
    if answer.returncode != 0:
        return None
    status = json.loads(answer.stdout)
    is_whole = [node["condition"] for node in status["nodes"]] == ["online"] * 3
    return status if is_whole and all(guest["actual"] == "started" for guest in status["resources"]) else None


class Results:
    def __init__(self):
        self.rounds = []

    def add(self, seconds):
        self.rounds.append(seconds)
        figures = ", ".join(f"{name} {value:.2f} s" for name, value in seconds.items())
        print(f"round {len(self.rounds)}: {figures}; load {os.getloadavg()[0]:.1f}", flush=True)

    def print(self):
        print("\n| | median | best | worst |\n| --- | --- | --- | --- |")
        for name in self.rounds[0]:
            values = [each[name] for each in self.rounds]
            print(f"| {name} | {statistics.median(values):.2f} s | {min(values):.2f} s | {max(values):.2f} s |")
