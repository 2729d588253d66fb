"""A managed Proxmox guest and its twin in the same cluster: what is compared, and the differences that are intended."""
import difflib
import json
import os
import re
import socket
import subprocess
import threading
import time
from collections import Counter
from dataclasses import dataclass, replace
from pathlib import Path

from labs import HERE, NODES, ProxmoxCluster, until
from proxmox_operations import FUNCTIONS, OPERATIONS_BY_TOOL
from runner import TIMEOUT_SECONDS, BrokenTwin, Mismatch, check, in_parallel, table_keys

MANUAL = HERE.parent.parent / "docs" / "proxmox-work.md"
INTENDED = {"hookscript", "restart", "host reboot"}
# Its restart is a reboot of each host that has guests.
HOST = "host"
FIRST_NUMBER = 1000
TWIN_OFFSET, SPARE_OFFSET = 1000, 2000

CREATE = {
    "qm": """qm create $G --name $NAME --memory 32 --kvm 0 --vga none --tablet 0 --boot order=virtio0 --start 1 \\
        --virtio0 shared:0,import-from=/mnt/vm/boot,format=qcow2 --net0 virtio,bridge=vmbr0 \\
        --args "-boot menu=off -chardev file,id=log,path=/mnt/vm/$G.boots,append=on -device isa-serial,chardev=log" """,
    "pct": """pct create $G shared:vztmpl/twin.tar.gz --hostname $NAME --memory 32 --ostype unmanaged --arch amd64 \\
        --rootfs shared:0 --unprivileged 0 --start 1""",
}
TEMPLATE = """set -e; cd "$(mktemp -d)"; mkdir -p bin sbin etc dev proc sys tmp /mnt/vm/{snippets,template/cache}
    cp /usr/bin/busybox bin; ln -s busybox bin/sh; ln -s busybox bin/echo; ln -s ../bin/busybox sbin/init
    echo '::sysinit:/bin/sh -c "echo B >>/boots"' >etc/inittab; tar -czf /mnt/vm/template/cache/twin.tar.gz .
    echo '#!/bin/sh' | install /dev/stdin /mnt/vm/snippets/own; truncate -s 1M /mnt/vm/boot"""

# What differs between two guests without AkkaHa, too.
INCIDENTAL = re.compile(r"^(smbios1|vmgenid|meta|snaptime): .*|(?:[0-9A-F]{2}:){5}[0-9A-F]{2}", re.MULTILINE)
GUARD = re.compile(r"^hookscript: local:snippets/akkaha-guard(?:\+(\w+)\+(.*))?\n", re.MULTILINE)
# The firmware shares a VM's serial port, and prints "SeaBIOS", "Ctrl-B" and "Booting".
BOOT = re.compile(rb"(?<![A-Za-z0-9-])B(?![A-Za-z0-9])")
PENDING = re.compile(r"^\[(?:pve:)?pending\]\n((?:[^\[\n].*\n|\n)*)", re.MULTILINE | re.IGNORECASE)


def with_pending_applied(config: str) -> str:
    if not (pending := PENDING.search(config)):
        return config
    current, bracket, snapshots = PENDING.sub("", config).partition("\n[")
    keys = {line.split(":")[0]: line for line in f"{current}\n{pending[1]}".splitlines()}
    return "\n".join(keys[key] for key in sorted(keys)) + "\n" + bracket + snapshots


@dataclass(frozen=True)
class Observation:
    node: str = ""
    state: str = "off"
    config: str = ""
    boots: int = 0

    def lines(self) -> list[str]:
        config = filter(None, self.config.splitlines())
        return [f"node: {self.node}", f"state: {self.state}", f"boots: {self.boots}", *config]


class ProxmoxPlatform:
    daemons = ("akkaha", "pve-cluster", HOST)

    def __init__(self, lab: ProxmoxCluster, tool: str) -> None:
        self.lab, self.tool, self.table = lab, tool, OPERATIONS_BY_TOOL[tool]
        self.created = 0
        self.pairs: list[ProxmoxPair] = []
        self.differences: Counter[str] = Counter()
        self.operations: Counter[str] = Counter()
        # Each of Proxmox's commands takes seconds of CPU time to load.
        self.commands = threading.Semaphore(3)
        if (documented := table_keys(MANUAL, "Differences from plain Proxmox")) != INTENDED:
            raise RuntimeError(f"the test and the table in {MANUAL.name} disagree on {documented ^ INTENDED}")

    def prepare(self) -> str:
        for node in NODES:
            self.lab.await_ready(node)
        boot = subprocess.check_output(["nasm", HERE / "guest.asm", "-o", "/dev/stdout"])
        self.lab.path(NODES[0], "/mnt/vm/boot").write_bytes(boot)
        self.lab.run(NODES[0], TEMPLATE, check=True)
        # An aborted run leaves its guests.
        numbers = (int(file.stem) for file in self.lab.path(NODES[0], "/etc/pve/nodes").glob("*/*/*.conf"))
        self.created = max((n % TWIN_OFFSET + 1 for n in numbers if n >= FIRST_NUMBER), default=0)
        return f"Proxmox's {self.tool}"

    def create(self, count: int) -> list["ProxmoxPair"]:
        self.pairs = [ProxmoxPair(self, FIRST_NUMBER + self.created + n) for n in range(count)]
        self.created += count
        in_parallel(ProxmoxPair.create, self.pairs)
        return self.pairs

    def restart(self, daemon: str) -> None:
        for node in NODES:
            if daemon != HOST:
                self.lab.restart(node, daemon)
                self.lab.await_ready(node)
            elif residents := [pair for pair in self.pairs if not pair.is_removed and pair.host() == node]:
                self.lab.reboot(node)
                self.lab.await_ready(node)
                in_parallel(ProxmoxPair.follow_reboot, residents)

    def cut_power(self, host: str) -> None:
        self.lab.switch_off(host)

    def restore_power(self, host: str) -> None:
        self.lab.switch_on(host)
        self.lab.await_ready(host)


class ProxmoxPair:
    def __init__(self, platform: ProxmoxPlatform, number: int) -> None:
        self.platform, self.lab, self.tool = platform, platform.lab, platform.tool
        self.managed, self.plain = number, number + TWIN_OFFSET
        self.id = f"{'vm' if self.tool == 'qm' else 'ct'}:{number}"
        self.step = 0
        self.is_wanted = True
        self.is_removed = False
        self.twin = Observation(NODES[0])

    def create(self) -> None:
        for guest in (self.plain, self.managed):
            self._run(guest, f"NAME=guest{self.managed}; {CREATE[self.tool]}", check=True)
        # Many exits in a row would otherwise count as failed starts.
        add = "akkaha add $ID --max-restart 20 --failback off"
        until(lambda: self._run(self.managed, add).returncode == 0, f"'akkaha add {self.id}'")
        self._settle_twin(boots=1)

    def choices(self) -> dict[str, int]:
        twin = self.twin
        holds = {
            twin.state: True, "active": twin.state != "off", "snapshot": "\n[step" in twin.config,
            "locked": "lock: " in twin.config,
            "backup": any(self._shared(f"backups-{self.plain}").glob("*.tar")),
        }
        return {name: operation.weight for name, operation in self.platform.table.items()
                if all(holds.get(need.lstrip("!"), False) != need.startswith("!") for need in operation.needs.split())}

    def apply(self, name: str) -> None:
        # A shortened sequence may have lost what a step needs.
        if name not in self.choices():
            return
        self.step += 1
        self.platform.operations[name] += 1
        operation = self.platform.table[name]
        expected, twin_output = self._exit_codes(self.plain, operation.twin or operation.script)
        actual, output = self._exit_codes(self.managed, operation.script)
        if operation.twin and any(expected):
            raise BrokenTwin(twin_output)
        if actual != expected:
            raise Mismatch(f"exit codes: twin {expected}, managed {actual}\ntwin: {twin_output}\nmanaged: {output}")
        if os.environ.get("TWIN_VERBOSE") and any(expected):
            print(f"{name} fails on the twin too: {twin_output}", flush=True)
        if operation.wanted is not None and not any(expected):
            self.is_wanted = operation.wanted
        if operation.difference:
            self.platform.differences[operation.difference] += 1
            until(lambda: self._run(self.plain, f"{self.tool} start $G").returncode == 0, "the twin's restart")
        self._settle_twin(boots=self.twin.boots + 1 if name == "reboot-inside" else 0)

    def difference(self) -> str:
        resource = self.lab.api(f"/v1/resources/{self.id}")
        if resource is None:
            return "AkkaHa does not answer, or does not know the guest"
        managed = self._observe(self.managed)
        if self.twin.node in self.lab.inits:
            self.twin = self._observe(self.plain)
        else:
            managed = replace(managed, node=self.twin.node if managed.node in self.lab.inits else "not moved")
        diff = list(difflib.unified_diff(self.twin.lines(), managed.lines(), n=0, lineterm=""))[2:]
        sides = {"-": "twin   ", "+": "managed"}
        lines = [f"{sides[line[0]]} {line[1:]}" for line in diff if line[0] in sides]
        wanted = "started" if self.is_wanted else "stopped"
        if (resource["requested"], resource["actual"]) != (wanted, wanted):
            lines.append(f"it should be {wanted}")
        if self.twin.node in self.lab.inits and (resource["node"] or resource["lastNode"]) != managed.node:
            lines.append(f"it should be listed on {managed.node}")
        name = resource["guest"]["name"]
        if f"name: {name}\n" not in managed.config.split("\n[")[0] + "\n":
            lines.append(f"it should not be called {name}")
        summary = f"AkkaHa: {resource['requested']}, {resource['actual']} on {resource['node']}: {resource['reason']}"
        return "\n".join([*lines, summary]) if lines else ""

    def host(self) -> str:
        return self.twin.node

    def follow_reboot(self) -> None:
        if self.is_wanted:
            self.platform.differences["host reboot"] += 1
            start = f"{self.tool} unlock $G; {self.tool} start $G"
            until(lambda: self._run(self.plain, start).returncode == 0, "the twin's start")
            self._settle_twin(boots=self.twin.boots + 1)

    def follow_power_cut(self) -> None:
        # The twin has died too, and nothing starts it. The managed guest comes back as the twin would have.
        self._request("started")
        self.is_wanted = True
        config = with_pending_applied(re.sub(r"(?m)^lock: .*\n", "", self.twin.config))
        self.twin = replace(self.twin, state="running", boots=self.twin.boots + 1, config=config)
        check(self)

    def remove(self) -> None:
        if self.is_removed:
            return
        self.is_removed = True
        self._request("ignored")
        until(lambda: self.lab.api(f"/v1/resources/{self.id}", method="DELETE"), f"the removal of {self.id}")
        for guest in (self.managed, self.plain):
            kill = "kill -9 $(cat /run/qemu-server/$G.pid)" if self.tool == "qm" else "lxc-stop --kill --name $G"
            node = self._observe(guest).node
            self.lab.run(node if node in self.lab.inits else self.lab.any_node(), f"""G={guest}; {kill}
                umount -R /var/lib/lxc/$G/rootfs
                rm -rf /etc/pve/nodes/*/*/$G.conf /mnt/vm/{{,second/}}images/$G /mnt/vm/{{$G.boots,backups-$G}}""")

    def _request(self, state: str) -> None:
        route = f"/v1/resources/{self.id}/state"
        until(lambda: self.lab.api(route, method="PUT", body={"requested": state}), f"{self.id} to be set {state}")

    def _settle_twin(self, boots: int) -> None:
        end = time.monotonic() + TIMEOUT_SECONDS
        while (twin := self._observe(self.plain)).boots < boots or (self.is_wanted and twin.state == "off"):
            if time.monotonic() > end:
                raise BrokenTwin(f"it is {twin.state} after {twin.boots} boots")
            time.sleep(0.5)
        self.twin = twin

    def _shared(self, path: str) -> Path:
        return self.lab.path(self.lab.any_node(), f"/mnt/vm/{path}")

    def _observe(self, guest: int) -> Observation:
        try:
            file = next(self.lab.path(self.lab.any_node(), "/etc/pve/nodes").glob(f"*/*/{guest}.conf"))
            node, config = file.parts[-3], file.read_text()
        except (OSError, StopIteration):
            return Observation()
        if GUARD.search(config):
            self.platform.differences["hookscript"] += 1
        config = GUARD.sub(lambda guard: f"hookscript: {guard[1]}:snippets/{guard[2]}\n" if guard[1] else "", config)
        config = re.sub(rf"(?<![0-9a-z]){guest}(?!\d)", "ID", INCIDENTAL.sub("", config))
        log = self._shared(f"{guest}.boots" if self.tool == "qm" else f"images/{guest}")
        logs = [log] if self.tool == "qm" else log.glob("*/boots")
        boots = sum(len(BOOT.findall(each.read_bytes())) for each in logs if each.exists())
        return Observation(node, self._state(guest, node) if node in self.lab.inits else "off", config, boots)

    def _state(self, guest: int, node: str) -> str:
        if self.tool == "pct":
            return "running" if self.lab.run(node, f"lxc-info --name {guest} --state | grep RUNNING").stdout else "off"
        try:
            with socket.socket(socket.AF_UNIX) as monitor:
                monitor.settimeout(30)
                monitor.connect(str(self.lab.path(node, f"/run/qemu-server/{guest}.qmp")))
                monitor.sendall(b'{"execute": "qmp_capabilities"}{"execute": "query-status"}')
                answers = (json.loads(line).get("return", {}) for line in monitor.makefile())
                return next((str(answer["status"]) for answer in answers if "status" in answer), "off")
        except OSError:
            return "off"

    def _exit_codes(self, guest: int, script: str) -> tuple[list[int], str]:
        lines = [line.strip() for line in script.splitlines() if line.strip()]
        try:
            result = self._run(guest, "\n".join(f"{{ {line}; }} >&2; echo $?" for line in lines))
        except subprocess.TimeoutExpired:
            raise (BrokenTwin if guest == self.plain else Mismatch)(f"it hangs in {lines}") from None
        return [int(code) for code in result.stdout.split()], result.stderr.strip()[-900:]

    def _run(self, guest: int, script: str, check: bool = False) -> subprocess.CompletedProcess[str]:
        # Two hosts suffice for moves, and each host with guests needs a power cut of its own.
        target = NODES[1] if self.twin.node == NODES[0] else NODES[0]
        variables = f"G={guest} SPARE={guest + SPARE_OFFSET} N={self.step} ID={self.id} TARGET={target}"
        with self.platform.commands:
            return self.lab.run(self.twin.node, f"{variables}\n{FUNCTIONS}\n{script}", check)
