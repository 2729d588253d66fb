"""
A cluster has one HA manager at a time. So each sequence runs first under Proxmox's own, which is the twin, and then on
a new guest under AkkaHa, which must give the recorded answers.
"""
import difflib
import json
import os
import re
import subprocess
import threading
from collections import Counter
from collections.abc import Sequence
from pathlib import Path
from typing import Any

from labs import until
from proxmox_cluster import Guest, ProxmoxCluster, add_all, await_round
from proxmox_hosts import NODES
from proxmox_operations import FUNCTIONS, OPERATIONS_BY_TOOL
from runner import BrokenTwin, Mismatch, Runner, Trial, check

# Its restart is a reboot.
HOST = "host"
# The host that reboots and loses its power. The guests of the others must not notice.
VICTIM = NODES[0]
SURVIVOR = "a survivor"
SPARE_OFFSET = 1000
# Many exits in a row would otherwise count as failed starts.
SETTINGS = "\tmax_restart 9\n"
# A twin whose process is new has a boot to come, except after the first of these. After the second it always has.
LIVE_MOVES = ("migrate", "ha-migrate", "akkaha-migrate")
RESTARTS = ("crash", "reset", "reboot-inside")
LOCK_TIMEOUT = re.compile(r"can't lock file .* got timeout")

# What differs between two guests under one manager, too.
INCIDENTAL = re.compile(r"^(smbios1|vmgenid|snaptime): .*|(?:[0-9A-F]{2}:){5}[0-9A-F]{2}", re.MULTILINE)


class ProxmoxPlatform:
    daemons = ("akkaha", "pve-cluster", HOST)

    def __init__(self, lab: ProxmoxCluster, tool: str) -> None:
        self.lab, self.tool, self.table = lab, tool, OPERATIONS_BY_TOOL[tool]
        self.is_recording = True
        self.batch: list[list[Any]] = []
        self.pairs: list[ProxmoxPair] = []
        self.operations: Counter[str] = Counter()
        # Each of Proxmox's commands takes seconds of CPU time to load.
        self.commands = threading.Semaphore(3)

    def prepare(self) -> str:
        self.lab.run(NODES[0], "echo '#!/bin/sh' | install -D /dev/stdin /mnt/vm/snippets/own", check=True)
        return f"Proxmox's {self.tool}"

    def create(self, count: int) -> list["ProxmoxPair"]:
        self.pairs = [ProxmoxPair(self, transcript) for transcript in self.batch[:count]]
        add_all(self.lab, [pair.guest for pair in self.pairs], SETTINGS)
        return self.pairs

    def restart(self, daemon: str) -> None:
        if daemon == HOST:
            self.lab.reboot(VICTIM)
        elif daemon != "akkaha" or not self.is_recording:
            for node in NODES:
                self.lab.restart(node, daemon)
                self.lab.await_ready(node)
        self.lab.await_ready(VICTIM)
        for pair in self.pairs:
            pair.pending = f"restart-{daemon}"

    def cut_power(self, host: str) -> None:
        self.lab.switch_off(host)

    def restore_power(self, host: str) -> None:
        self.lab.switch_on(host)
        self.lab.await_ready(host)


class ProxmoxRunner(Runner):
    def __init__(self, platform: ProxmoxPlatform, recording: Path | None) -> None:
        super().__init__(platform)
        self.proxmox, self.recording = platform, recording
        self.transcripts = json.loads(recording.read_text()) if recording and recording.exists() else {}

    def _run_batch(self, trials: Sequence[Trial]) -> None:
        if twins := [Trial(trial.title, trial.plan) for trial in trials if self._key(trial) not in self.transcripts]:
            print("under Proxmox's own HA:", flush=True)
            self.proxmox.lab.switch_back()
            self._run_under(twins, is_recording=True)
            if self.recording:
                self.recording.write_text(json.dumps(self.transcripts, indent=1))
        print("under AkkaHa:", flush=True)
        self.proxmox.lab.switch_over(has_bmcs=True)
        self._run_under(trials, is_recording=False)

    def _run_under(self, trials: Sequence[Trial], is_recording: bool) -> None:
        self.proxmox.is_recording = is_recording
        self.proxmox.batch = [self.transcripts.setdefault(self._key(trial), []) for trial in trials]
        super()._run_batch(trials)

    def _key(self, trial: Trial) -> str:
        return f"{self.proxmox.tool}, {trial.title}: {','.join(step or '?' for step in trial.plan)}"


class ProxmoxPair:
    """A guest, and the transcript of its twin: each step with its exit codes, and what was observed after it."""

    def __init__(self, platform: ProxmoxPlatform, transcript: list[Any]) -> None:
        self.platform, self.lab, self.transcript = platform, platform.lab, transcript
        self.guest, self.table = Guest(platform.lab, platform.tool), platform.table
        self.step = 0
        # A step that the whole batch has taken.
        self.pending = "add"
        self.is_removed = False
        self.instance = ""
        self.twin: dict[str, Any] = {}

    def choices(self) -> dict[str, int]:
        state, config = self.twin["state"], self.twin["config"]
        holds = {
            state: True, "active": state != "off", "snapshot": "\n[step" in config, "locked": "lock: " in config,
            "backup": self.twin["backups"] > 0, self.twin["requested"]: True,
        }
        return {name: operation.weight for name, operation in self.table.items()
                if all(holds.get(need.lstrip("!"), False) != need.startswith("!") for need in operation.needs.split())}

    def apply(self, name: str) -> None:
        # A shortened sequence may have lost what a step needs.
        if name not in self.choices():
            return
        operation = self.table[name]
        self.platform.operations[name] += not self.platform.is_recording
        self.follow(name, *self._exit_codes(self.platform.is_recording and operation.twin or operation.script))

    def follow(self, name: str, codes: list[int], output: str = "") -> None:
        """Takes the twin one step further."""
        if self.platform.is_recording:
            # Proxmox's own tasks have raced for the guest's lock, so this answer is no reference.
            if any(codes) and LOCK_TIMEOUT.search(output):
                raise BrokenTwin(f"{name} has timed out on its lock")
            self._settle(name)
            self.transcript.append({"step": name, "codes": codes, "output": output, "then": self._observe()})
            if os.environ.get("TWIN_VERBOSE") and any(codes):
                print(f"{name} fails on the twin: {output}", flush=True)
        if self.step == len(self.transcript):
            raise BrokenTwin(f"it did not get through {name}")
        recorded = self.transcript[self.step]
        self.step += 1
        self.twin = recorded["then"]
        if (name, codes) != (recorded["step"], recorded["codes"]):
            raise Mismatch(f"twin: {recorded['step']} exits with {recorded['codes']}: {recorded['output']}\n"
                           f"managed: {name} exits with {codes}: {output}")

    def difference(self) -> str:
        if self.pending:
            name, self.pending = self.pending, ""
            self.follow(name, [])
        if self.platform.is_recording:
            return ""
        observed = self._observe()
        diff = list(difflib.unified_diff(self._lines(self.twin), self._lines(observed), n=0, lineterm=""))[2:]
        sides = {"-": "twin   ", "+": "managed"}
        lines = [f"{sides[line[0]]} {line[1:]}" for line in diff if line[0] in sides]
        if not self.guest.is_settled():
            lines.append(f"it has not settled: {self.guest.view()}")
        if not lines:
            return ""
        resource = self.lab.api(f"/v1/resources/{self.guest.id}") or {}
        summary = [resource.get(key) for key in ("requested", "actual", "node", "reason")]
        return "\n".join([*lines, f"AkkaHa: {summary}"])

    def host(self) -> str:
        return VICTIM

    def follow_power_cut(self) -> None:
        self.follow("power-cut", [])
        check(self)

    def remove(self) -> None:
        if not self.is_removed:
            self.is_removed = True
            self.guest.remove()

    def _settle(self, step: str) -> None:
        is_live_move = self.guest.tool == "qm" and step in LIVE_MOVES

        def is_settled() -> bool:
            view = self.guest.view()
            if view.published == "error":
                raise BrokenTwin("it cannot start")
            # The stock HA leaves a disabled guest on its dead node.
            if view.node not in self.lab.powered:
                return view.requested == "disabled"
            is_new = self.guest.instance_on(view.node) not in ("", self.instance) and not is_live_move
            must_boot = is_new or step in RESTARTS
            return self.guest.is_settled() and (not must_boot or view.boots > self.twin.get("boots", 0))

        try:
            # One round takes up the request, and the next one sees its result.
            for _ in range(2):
                await_round(self.lab)
                until(is_settled, self.guest.id)
        except TimeoutError:
            raise BrokenTwin(f"it does not settle: {self.guest.view()}") from None
        self.instance = self.guest.instance_on(self.guest.view().node)

    def _observe(self) -> dict[str, Any]:
        view, number = self.guest.view(), self.guest.number
        # Each manager chooses its own target for a failover.
        has_left = VICTIM not in self.lab.powered and view.node != VICTIM and self.twin["node"] in (VICTIM, SURVIVOR)
        return {
            "node": SURVIVOR if has_left else view.node, "requested": view.requested, "published": view.published,
            "state": self._state(view.runs_on), "boots": view.boots,
            "backups": len(self.lab.run(self.lab.any_node(), f"ls /mnt/vm/backups-{number}/*.tar").stdout.split()),
            "config": re.sub(rf"(?<!\d){number}(?!\d)", "ID", INCIDENTAL.sub("", self.guest.config()[1])),
        }

    @staticmethod
    def _lines(observation: dict[str, Any]) -> list[str]:
        return [line for key, value in observation.items() for line in f"{key}: {value}".splitlines() if line]

    def _state(self, node: str) -> str:
        if node not in self.lab.powered:
            return f"running on {node}" if node else "off"
        if self.guest.tool == "pct":
            return "running"
        questions = '{"execute": "qmp_capabilities"}{"execute": "query-status"}'
        monitor = f"/run/qemu-server/{self.guest.number}.qmp"
        answers = self.lab.run(node, f"echo '{questions}' | socat -t 30 - UNIX-CONNECT:{monitor}").stdout
        status = re.search(r'"return": {.*"status": "([\w-]+)"', answers)
        return status[1] if status else "off"

    def _exit_codes(self, script: str) -> tuple[list[int], str]:
        lines = [line.strip() for line in script.splitlines() if line.strip()]
        node, number = self.twin["node"], self.guest.number
        target = NODES[1] if node == NODES[0] else NODES[0]
        variables = f"G={number} SPARE={number + SPARE_OFFSET} N={self.step} ID={self.guest.id} TARGET={target}"
        commands = (f"{{ {line}; }} >&2; echo $?" for line in lines)
        try:
            with self.platform.commands:
                result = self.lab.run(node, "\n".join([variables, FUNCTIONS, *commands]))
        except subprocess.TimeoutExpired:
            raise (BrokenTwin if self.platform.is_recording else Mismatch)(f"it hangs in {lines}") from None
        return [int(code) for code in result.stdout.split()], result.stderr.strip()[-900:]
