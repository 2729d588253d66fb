"""Runs sequences of operations on pairs of a managed guest and its unmanaged twin. It knows no platform."""
import os
import random
import re
import time
import traceback
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from functools import partial
from itertools import groupby
from multiprocessing.pool import ThreadPool
from pathlib import Path
from typing import Protocol, TypeVar, runtime_checkable

T = TypeVar("T")

OPERATIONS_PER_SEED = 10
# A batch of consecutive seeds shares the restarts of the daemons and the power cut.
SEEDS_PER_BATCH = 25
# More pairs at work would starve the daemons of a small host.
PAIRS_AT_ONCE = 9
# An agreement directly after an operation would precede a wrong reaction. A later one shows at the next step.
REACTION_SECONDS = 1.5
TIMEOUT_SECONDS = int(os.environ.get("TWIN_TIMEOUT", "120"))
# Each round of shortening waits for that timeout several times.
SHRINK_SECONDS = 600
LIVE_CHANGES_PER_SEED = 3
POWER_CUT = "power-cut"


class Mismatch(Exception):
    """The managed guest has behaved differently from its twin."""


class BrokenTwin(Exception):
    """The sequence has left the twin hung or unable to start, so there is nothing more to compare."""


class Pair(Protocol):
    def choices(self) -> dict[str, int]:
        """The operations that suit the twin's state, with their weights."""

    def apply(self, operation: str) -> None:
        """Runs it on both guests, and raises a Mismatch if the exit codes differ."""

    def difference(self) -> str:
        """How the guests differ now; empty if they agree."""

    def host(self) -> str:
        """Where the managed guest is."""

    def follow_power_cut(self) -> None:
        """Does to the twin what the failover does to the managed guest, compares them, and takes a backup."""

    def remove(self) -> None: ...


class Platform(Protocol):
    @property
    def daemons(self) -> Sequence[str]: ...

    def create(self, count: int) -> Sequence[Pair]: ...

    def restart(self, daemon: str) -> None: ...

    def cut_power(self, host: str) -> None: ...

    def restore_power(self, host: str) -> None: ...


@runtime_checkable
class HasLiveChanges(Protocol):
    @property
    def live_changes(self) -> Sequence[str]:
        """The operations that change only the running guest. Each seed has some directly before its power cut."""


@dataclass
class Trial:
    """One pair and its steps. A step that is None is drawn when its turn comes."""

    title: str
    plan: list[str | None]
    done: list[str] = field(default_factory=list)
    failure: str = ""
    is_cut_short: bool = False

    def __post_init__(self) -> None:
        self.random = random.Random(self.title)


def check(pair: Pair) -> None:
    time.sleep(REACTION_SECONDS)
    end, pause = time.monotonic() + TIMEOUT_SECONDS, 1.0
    while difference := pair.difference():
        if time.monotonic() > end:
            raise Mismatch(difference)
        time.sleep(pause)
        pause = min(pause * 1.5, 5)


def in_parallel(work: Callable[[T], object], items: Iterable[T]) -> None:
    # After an interrupt, ThreadPoolExecutor would wait for its threads, and they for their timeouts.
    with ThreadPool(PAIRS_AT_ONCE) as pool:
        pool.map(work, items, chunksize=1)


def seeds(text: str) -> range:
    first, _, last = text.partition("..")
    return range(int(first), int(last or first) + 1)


def table_keys(page: Path, heading: str) -> set[str]:
    """The first column of the table under a heading of the manual."""
    section = re.split(r"^#+ ", page.read_text().split(f"# {heading}\n")[1], flags=re.MULTILINE)[0]
    return {row.split("|")[1].strip() for row in re.findall(r"^\|.*", section, re.MULTILINE)[2:]}


class Runner:
    def __init__(self, platform: Platform, shared: Mapping[str, Callable[[], None]] | None = None) -> None:
        """'shared' has the steps that a batch takes together, besides the restarts and the power cut."""
        self.platform = platform
        self.restarts = {f"restart-{daemon}": partial(platform.restart, daemon) for daemon in platform.daemons}
        self.shared: dict[str, Callable[[], None]] = {**self.restarts, **(shared or {})}

    def trial(self, seed: int) -> Trial:
        plan: list[str | None] = [None] * OPERATIONS_PER_SEED
        shared = random.Random(f"batch {seed // SEEDS_PER_BATCH}")
        for restart in self.restarts:
            plan.insert(shared.randrange(1, len(plan)), restart)
        if isinstance(self.platform, HasLiveChanges):
            plan += random.Random(f"live {seed}").sample(self.platform.live_changes, LIVE_CHANGES_PER_SEED)
        return Trial(f"seed {seed}", [*plan, POWER_CUT])

    def run(self, trials: Sequence[Trial]) -> None:
        """Runs together those that have the same shared steps, in batches."""
        for _, same in groupby(sorted(trials, key=self._shared_steps), self._shared_steps):
            alike = list(same)
            for first in range(0, len(alike), SEEDS_PER_BATCH):
                self._run_batch(alike[first:first + SEEDS_PER_BATCH])

    def shrink(self, failed: Trial) -> Trial | None:
        """The shortest failing sequence that is found in time; None if the failure does not repeat."""
        best, steps, end = None, failed.done, time.monotonic() + SHRINK_SECONDS
        while time.monotonic() < end:
            print(f"{failed.title}: shortening {len(steps)} steps; --no-shrink skips this", flush=True)
            trials = [Trial(failed.title, [*steps[:n], *steps[n + 1:]]) for n in range(len(steps) - 1)]
            whole = Trial(failed.title, [*steps])
            self.run(trials if best else [whole, *trials])
            best = best or (whole if whole.failure else None)
            spare = [n for n, trial in enumerate(trials) if trial.failure]
            if not spare:
                return best
            shortest = Trial(failed.title, [step for n, step in enumerate(steps) if n not in spare])
            if len(spare) > 1:
                self.run([shortest])
            best = shortest if shortest.failure else trials[spare[0]]
            steps = best.done
        return best

    def _is_shared(self, step: str | None) -> bool:
        return step in self.shared or step == POWER_CUT

    def _shared_steps(self, trial: Trial) -> list[str]:
        return [str(step) for step in trial.plan if self._is_shared(step)]

    def _run_batch(self, trials: Sequence[Trial]) -> None:
        pairs = list(zip(trials, self.platform.create(len(trials))))
        self._each(pairs, self._advance)
        for step in self._shared_steps(trials[0]):
            going = [(trial, pair) for trial, pair in pairs if not trial.failure and not trial.is_cut_short]
            for trial, _ in going:
                trial.done.append(step)
            if step == POWER_CUT:
                self._cut_power(going)
            elif going:
                self.shared[step]()
                self._each(going, self._advance)
        in_parallel(lambda each: each[1].remove(), pairs)
        agree = sum(not trial.failure for trial in trials)
        print(f"{trials[0].title} to {trials[-1].title}: {agree} of {len(trials)} agree", flush=True)

    def _advance(self, trial: Trial, pair: Pair) -> None:
        """Runs the steps up to the next shared one."""
        check(pair)
        for step in trial.plan[len(trial.done):]:
            if self._is_shared(step):
                return
            if step is None:
                choices = pair.choices()
                step = trial.random.choices(list(choices), list(choices.values()))[0]
            trial.done.append(step)
            pair.apply(step)
            check(pair)

    def _cut_power(self, pairs: list[tuple[Trial, Pair]]) -> None:
        hosts = [pair.host() for _, pair in pairs]
        for host in sorted(set(hosts)):
            victims = [each for each, its in zip(pairs, hosts) if its == host]
            self.platform.cut_power(host)
            self._each(victims, lambda _, pair: pair.follow_power_cut())
            self.platform.restore_power(host)
            in_parallel(lambda each: each[1].remove(), victims)

    @staticmethod
    def _each(pairs: list[tuple[Trial, Pair]], work: Callable[[Trial, Pair], None]) -> None:
        def attempt(each: tuple[Trial, Pair]) -> None:
            trial, pair = each
            try:
                work(trial, pair)
            except BrokenTwin as reason:
                trial.is_cut_short = True
                print(f"{trial.title} ends after {','.join(trial.done)}: the twin is broken: {reason}", flush=True)
                pair.remove()
            except Exception as problem:
                # A fault of the test itself must not cost the other seeds of the batch.
                is_expected = isinstance(problem, (Mismatch, RuntimeError, TimeoutError))
                trial.failure = str(problem) if is_expected else traceback.format_exc()
                print(f"{trial.title} differs after {','.join(trial.done)}\n{trial.failure}\n", flush=True)
                pair.remove()

        in_parallel(attempt, pairs)
