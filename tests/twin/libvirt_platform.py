"""A managed libvirt domain and its twin: what is compared, and the differences that are intended."""
import difflib
import os
import re
import shlex
import subprocess
import threading
import time
import uuid
from collections import Counter
from dataclasses import dataclass

from labs import HERE, NODES, PLAIN, Lab, until
from libvirt_live import changed_parts, parts, with_live_changes
from libvirt_operations import FUNCTIONS, LIVE_CHANGES, NOT_GENERATED, OPERATIONS, WHILE_TRANSIENT, Operation
from runner import TIMEOUT_SECONDS, BrokenTwin, Mismatch, check, in_parallel, table_keys

MANUAL = HERE.parent.parent / "docs" / "start-guard.md"
# The rows of the manual's table. The twin is made to follow each of them, and nothing else is tolerated.
INTENDED = {"metadata", "autostart", "undefine", "restart", "live changes", "saved memory", "paused move",
            "checkpoints", "reverted snapshot"}

# libvirt sorts disks that name no bus, and sorts them differently when it next parses the domain.
DOMAIN = """
<domain type='qemu'><name>{name}</name><uuid>{uuid}</uuid><title>new</title>
  <memory unit='MiB'>32</memory><maxMemory slots='4' unit='MiB'>256</maxMemory><vcpu current='1'>2</vcpu>
  <cpu><numa><cell cpus='0-1' memory='32' unit='MiB'/></numa></cpu>
  <os><type arch='x86_64' machine='pc'>hvm</type><boot dev='hd'/></os><features><acpi/></features>
  <devices>
    <disk type='file'><driver type='qcow2'/><source file='{files}.qcow2'/><target dev='vda' bus='virtio'/></disk>
    <disk type='file'><source file='{files}.data'/><target dev='vdd' bus='virtio'/><readonly/></disk>
    <disk type='file' device='cdrom'><driver type='raw'/><target dev='hdc' bus='ide'/></disk>
    <interface type='bridge'>
      <mac address='52:54:00:00:00:01'/><source bridge='br0'/><model type='virtio'/><rom enabled='no'/>
    </interface>
    <serial type='file'><source path='{files}.serial' append='on'/></serial>
    <controller type='usb' model='none'/><memballoon model='none'/>
  </devices>
</domain>"""

# What differs between two runs of one domain without AkkaHa, too. A revert names its overlay after the time.
INCIDENTAL = re.compile(r" (id|index)='\d+'|<creationTime>\d+|\.\d{10}(?=')|<target dev='vnet\d+'/>"
                        r"|<bandwidth>\s*</bandwidth>|<backingStore/>")
SNAPSHOT_DISK = re.compile(r" *<disk name='(\w+)' snapshot='external'.*?</disk>\n", re.DOTALL)
CONTROLLER = re.compile(r" *<controller [^>]*?(?:/>|>.*?</controller>)\n", re.DOTALL)
EMPTY_DRIVE = re.compile(r"(device='cdrom'>\s*<driver name='qemu')(?: type='raw')?/>\s*(?:<source/>\s*)?<target")
MARKER = re.compile(r" *<akkaha:guest .*\n")
EMPTY_METADATA = re.compile(r" *<metadata(/>|>\s*</metadata>)\n")


def normalized(text: str) -> str:
    # A migration reorders the controllers, and a restart of libvirtd drops the alias of an absent one.
    controllers = iter(sorted("" if "model='none'" in each else each for each in CONTROLLER.findall(text)))
    text = INCIDENTAL.sub("", CONTROLLER.sub(lambda _: next(controllers), text))
    # A revert gives an empty drive a format and an empty source, and a migration drops them.
    return EMPTY_DRIVE.sub(r"\1/><target", text)


def without_later_disks(snapshot: str) -> str:
    domain = snapshot.partition("</domain>")[0]
    return SNAPSHOT_DISK.sub(lambda disk: disk[0] if f"<target dev='{disk[1]}'" in domain else "", snapshot)


@dataclass(frozen=True)
class Observation:
    """What libvirt says about a domain, and how often its guest has booted."""

    sections: dict[str, str]

    def info(self, row: str) -> str:
        found = re.search(rf"^{row}: *(.*)", self.sections["info"], re.MULTILINE)
        return found[1] if found else ""

    @property
    def state(self) -> str:
        return self.info("State")

    @property
    def is_active(self) -> bool:
        return self.state not in ("", "shut off")

    @property
    def disks(self) -> list[str]:
        return re.findall(r"<disk [^>]*>\s*<driver [^>]*>\s*<source file='([^']*)", self.sections["persistent"])

    def lines(self) -> list[str]:
        rows = {row: self.info(row) for row in ("Name", "State", "Persistent", "Autostart", "Managed save")}
        return [f"{section}: {line}" for section, text in (self.sections | rows).items() if section != "info"
                for line in normalized(text).splitlines() if line.strip()]


class LibvirtPlatform:
    daemons = ("akkaha", "libvirtd")
    live_changes = tuple(operation.name for operation in LIVE_CHANGES)

    def __init__(self, lab: Lab) -> None:
        self.lab, self.table = lab, OPERATIONS
        self.created = 0
        self.differences: Counter[str] = Counter()
        self.operations: Counter[str] = Counter()
        # Twenty pairs that query at once would starve the daemons.
        self.queries = threading.Semaphore(3)
        if (documented := table_keys(MANUAL, "Differences from plain libvirt")) != INTENDED:
            raise RuntimeError(f"the test and the table in {MANUAL.name} disagree on {documented ^ INTENDED}")

    def prepare(self) -> str:
        for node in NODES:
            self.lab.await_ready(node)
            until(lambda: self.lab.run(node, "akkaha guard status").returncode == 0, f"the guard of {node}")
        self._check_commands()
        for host in (*NODES, PLAIN):
            self._add_bridge(host)
        for host in (NODES[0], PLAIN):
            boot = self.lab.path(host, "/mnt/vm/boot")
            boot.write_bytes(subprocess.check_output(["nasm", HERE / "guest.asm", "-o", "/dev/stdout"]))
            self.lab.run(host, "truncate -s 1M /mnt/vm/boot", check=True)
        return "libvirt " + self.lab.run(PLAIN, "virsh --version", check=True).stdout.strip()

    def create(self, count: int) -> list["LibvirtPair"]:
        pairs = [LibvirtPair(self, self.created + n) for n in range(count)]
        self.created += count
        in_parallel(LibvirtPair.create, pairs)

        def are_added() -> bool:
            # Many exits in a row would otherwise count as failed starts.
            self.lab.run(NODES[0], "akkaha add --all --max-restart 20 --failback off")
            status = self.lab.api("/v1/status")
            ids = {resource["name"]: resource["id"] for resource in status["resources"]} if status else {}
            for pair in pairs:
                pair.id = ids.get(pair.name, "")
            return all(pair.id for pair in pairs)

        until(are_added, "'akkaha add --all'")
        return pairs

    def restart(self, daemon: str) -> None:
        for node in NODES:
            self.lab.restart(node, daemon)
            self.lab.await_ready(node)
        if daemon != "akkaha":
            self.lab.restart(PLAIN, daemon)
            until(lambda: self.lab.run(PLAIN, "virsh list").returncode == 0, f"{daemon} on {PLAIN}")

    def cut_power(self, host: str) -> None:
        self.lab.switch_off(host)

    def restore_power(self, host: str) -> None:
        self.lab.switch_on(host)
        self._add_bridge(host)
        self.lab.await_ready(host)

    def intend(self, difference: str) -> None:
        assert difference in INTENDED, difference
        self.differences[difference] += 1

    def _add_bridge(self, host: str) -> None:
        self.lab.run(host, "ip link add br1 up type bridge", check=True)

    def _check_commands(self) -> None:
        groups = "for group in domain monitor snapshot checkpoint backup; do virsh help $group || exit; done"
        commands = set(re.findall(r"^ {4}(\S+)", self.lab.run(PLAIN, groups, check=True).stdout, re.MULTILINE))
        scripts = FUNCTIONS + "\n".join(operation.script for operation in OPERATIONS.values())
        generated = set(re.findall(r"(?:virsh|retitle|redescribe) ([a-z][a-z-]+)", scripts))
        if not commands or (unknown := commands - generated - set(" ".join(NOT_GENERATED.values()).split())):
            raise RuntimeError(f"add these commands to libvirt_operations.py: {commands and sorted(unknown)}")


class LibvirtPair:
    def __init__(self, platform: LibvirtPlatform, number: int) -> None:
        self.platform, self.lab = platform, platform.lab
        self.name, self.uuid, self.files = f"guest{number}", uuid.uuid4(), f"/mnt/vm/guest{number}"
        self.id = ""
        self.node = NODES[0]
        self.step = 0
        self.is_wanted = True
        self.is_removed = False
        self.twin = Observation({})
        # The twin's last run, and the last one in which its checkpoints were checked.
        self.last_run = Observation({})
        self.checked_run = ""
        # The parts of that run that were changed live.
        self.changed: set[str] = set()

    def create(self) -> None:
        xml = DOMAIN.format(name=self.name, uuid=self.uuid, files=self.files)
        for host in (PLAIN, self.node):
            with self.platform.queries:
                self._run(host, f"""set -e; qemu-img convert -O qcow2 /mnt/vm/boot $F.qcow2; truncate -s 1M $F.data
                    virsh define $(xml domain {shlex.quote(xml)}); virsh start $D""", check=True)
        self._settle_twin()

    def facts(self) -> set[str]:
        twin, xml = self.twin, self.twin.sections["live"]
        holds = {
            "running": twin.state == "running", "paused": twin.state == "paused",
            "active": twin.is_active, "off": not twin.is_active, "wanted": self.is_wanted,
            "defined-disk": "'vdb'" in twin.sections["persistent"],
            "transient": twin.info("Persistent") == "no",
            "saved": self._is_saved(), "managed-save": twin.info("Managed save") == "yes",
            "snapshot": twin.sections["snapshots"], "checkpoint": twin.sections["checkpoints"],
            "job": "Unbounded" in twin.sections["job"], "mirror": "<mirror" in xml, "cd": ".iso" in xml,
            "overlay": "<backingStore type" in xml, "second-disk": "'vdb'" in xml, "second-nic": "ua-second" in xml,
            "first-nic": "52:54:00:00:00:01" in xml, "data-disk": "'vdd'" in xml,
        }
        return {fact for fact, is_true in holds.items() if is_true}

    def choices(self) -> dict[str, int]:
        facts = self.facts()
        return {name: operation.weight for name, operation in OPERATIONS.items()
                if all((need.lstrip("!") in facts) != need.startswith("!") for need in operation.needs.split())
                and ("transient" not in facts or name in WHILE_TRANSIENT)}

    def apply(self, operation: str) -> None:
        # A shortened sequence may have lost what a step needs.
        if operation not in self.choices():
            return
        self.step += 1
        self.platform.operations[operation] += 1
        self._apply(OPERATIONS[operation])

    def difference(self) -> str:
        resource = self.lab.api(f"/v1/resources/{self.id}")
        if resource is None:
            return "AkkaHa does not answer, or does not know the guest"
        self.node = resource["node"] or resource["lastNode"]
        summary = f"AkkaHa: {resource['requested']}, {resource['actual']} on {self.node}: {resource['reason']}"
        if self.node not in self.lab.inits:
            return summary
        # A chain that is still being restored could agree by chance.
        if self.lab.path(self.node, f"/var/lib/akkaha/domains/{self.uuid}.checkpoints-pending").exists():
            return f"the checkpoints are not restored\n{summary}"
        managed = self._observe(self.node)
        diff = difflib.unified_diff(self.twin.lines(), managed.lines(), n=0, lineterm="")
        sides = {"-": "twin   ", "+": "managed"}
        lines = [f"{sides[line[0]]} {line[1:]}" for line in list(diff)[2:] if line[0] in sides]
        if managed.state != self.twin.state:
            lines = [line for line in lines if not line[8:].startswith("live:")]
        # The name of a snapshot or checkpoint that only one side has says all.
        unpaired = tuple(f"{name}:" for name in self.twin.sections.keys() ^ managed.sections.keys())
        lines = [line for line in lines if not line[8:].startswith(unpaired)]
        if lines:
            # A restart of libvirtd changes details of the twin too.
            self.twin = self._observe(PLAIN)
        requested = "started" if self.is_wanted else "stopped"
        is_steady = self.twin.is_active == self.is_wanted
        if resource["requested"] != requested or resource["actual"] == "error" or (
                is_steady and resource["actual"] != requested):
            lines.append(f"it should be {requested}")
        if not self.twin.is_active and not self.is_wanted and resource["mayRunOn"]:
            lines.append(f"it may still run on {resource['mayRunOn']}")
        if not lines and managed.state == "running" and not self._await_guest(self.node):
            lines.append("the guest does not execute")
        return "\n".join([*lines[-24:], summary]) if lines else ""

    def host(self) -> str:
        return self.node

    def follow_power_cut(self) -> None:
        self.step += 1
        if self._is_saved() or self.twin.info("Managed save") == "yes":
            self.platform.intend("saved memory")
        self._run(PLAIN, "crash; await_state 'shut off'; virsh managedsave-remove $D; rm -f $F.save")
        self._settle_twin()
        if not self.is_wanted:
            self._request("started")
            self._run(PLAIN, "virsh start $D")
            self.is_wanted = True
            self._settle_twin()
        check(self)
        script = OPERATIONS["backup-anew"].script
        codes, output = self._exit_codes(self.node, script)
        if any(codes) or not codes:
            raise Mismatch(f"the first backup after the power cut has failed with {codes}: {output}")
        # Plain libvirt may have kept a bitmap of the old chain, which fails its backup.
        if any(self._exit_codes(PLAIN, script)[0]):
            self.platform.intend("checkpoints")
            return
        self._settle_twin()
        check(self)

    def remove(self) -> None:
        if self.is_removed:
            return
        self.is_removed = True
        forget = """virsh "destroy $D; undefine $D --managed-save --snapshots-metadata --checkpoints-metadata"
            rm -f $F.*"""
        self._request("ignored")
        until(lambda: self.lab.api(f"/v1/resources/{self.id}", method="DELETE"), f"the removal of {self.id}")
        with self.platform.queries:
            for host in list(self.lab.inits):
                self._run(host, forget)

    def _request(self, state: str) -> None:
        route = f"/v1/resources/{self.id}/state"
        until(lambda: self.lab.api(route, method="PUT", body={"requested": state}), f"{self.id} to be set {state}")

    def _apply(self, operation: Operation) -> None:
        script = operation.script
        expected, twin_output = self._exit_codes(PLAIN, script if operation.twin is None else operation.twin)
        actual, output = self._exit_codes(self.node, script)
        if operation.twin is not None:
            expected = [0] * len(actual)
        if os.environ.get("TWIN_VERBOSE") and any(expected):
            print(f"{operation.name} fails on the twin too: {twin_output}", flush=True)
        if actual != expected:
            raise Mismatch(f"exit codes: twin {expected}, managed {actual}\ntwin: {twin_output}\nmanaged: {output}")
        if operation.difference:
            self.platform.intend(operation.difference)
        if operation.wanted is not None:
            self.is_wanted = operation.wanted
        is_shutdown = operation.name in ("shutdown", "reboot", "akkaha-stop")
        self._settle_twin(keeps_devices=not is_shutdown, has_moved=operation.twin is not None)

    def _settle_twin(self, keeps_devices: bool = True, has_moved: bool = False) -> None:
        """Waits for the twin's guest, and does to the twin what AkkaHa is meant to do to the managed guest."""
        self._await_guest(PLAIN)
        twin = self._observe(PLAIN)
        if twin.info("Persistent") != "yes" and (has_moved or not twin.is_active):
            self.platform.intend("undefine")
            self._run(PLAIN, f"virsh define $(xml domain {shlex.quote(self.twin.sections['persistent'])})", check=True)
            twin = self._observe(PLAIN)
        if twin.info("Autostart") == "enable":
            self.platform.intend("autostart")
            self._run(PLAIN, "virsh autostart $D --disable", check=True)
            twin = self._observe(PLAIN)
        if twin.info("Name") != self.name and twin.sections["checkpoints"]:
            self.platform.intend("checkpoints")
            self._run(PLAIN, """for name in $(checkpoints); do
                virsh checkpoint-dumpxml $D $name >$F.xml && virsh checkpoint-create $D $F.xml --redefine || exit
              done""", check=True)
        if self.is_wanted and not twin.is_active and twin.info("Managed save") != "yes" and not self._is_saved():
            self.platform.intend("restart")
            keeps_devices &= twin.disks == self.last_run.disks
            if not keeps_devices:
                self.changed = set()
            xml = self._with_live_changes(twin) if keeps_devices else twin.sections["persistent"]
            if (created := self._run(PLAIN, f"virsh create $(xml domain {shlex.quote(xml)})")).returncode:
                raise BrokenTwin(created.stderr.strip())
            self._await_guest(PLAIN)
            twin = self._observe(PLAIN)
        if twin.state == "running" and twin.info("Id") != self.checked_run:
            self.checked_run = twin.info("Id")
            if twin.sections["checkpoints"] and self._delete_broken_checkpoints():
                self.platform.intend("checkpoints")
                twin = self._observe(PLAIN)
        self.is_wanted |= twin.state == "running"
        self.twin, self.name = twin, twin.info("Name")
        if twin.is_active or not self.is_wanted:
            self.changed = changed_parts(self.last_run.sections.get("live"), twin.sections, self.changed)
            self.last_run = twin

    def _with_live_changes(self, twin: Observation) -> str:
        persistent, last = twin.sections["persistent"], self.last_run.sections
        defined, defined_before = parts(persistent), parts(last["persistent"])
        self.changed = {part for part in self.changed if defined.get(part) == defined_before.get(part)}
        xml = with_live_changes(persistent, last["live"], self.changed)
        if parts(xml) != defined:
            self.platform.intend("live changes")
        return xml

    def _delete_broken_checkpoints(self) -> bool:
        return "deleted" in self._run(PLAIN, """for name in $(checkpoints); do
            virsh checkpoint-dumpxml $D $name --size | grep -q "checkpoint='bitmap'.* size=" && continue
            virsh checkpoint-delete $D $name || virsh checkpoint-delete $D $name --metadata
            echo deleted
          done""").stdout

    def _is_saved(self) -> bool:
        return self.lab.path(PLAIN, f"{self.files}.save").exists()

    def _serial(self, host: str) -> bytes:
        serial = self.lab.path(host, f"{self.files}.serial")
        return serial.read_bytes() if serial.exists() else b""

    def _await_guest(self, host: str) -> bool:
        """Waits until the guest has acted on the last command. False if it neither executes nor is off or paused."""
        status = self.lab.path(host, f"/run/libvirt/qemu/{self.name}.xml")
        start, end = len(self._serial(host)), time.monotonic() + TIMEOUT_SECONDS
        while not self._serial(host)[start:].endswith(b".."):
            try:
                if re.search("<domstatus state='paused' reason='(?!shut)", status.read_text()):
                    break
            except FileNotFoundError:
                break
            if time.monotonic() > end:
                return False
            time.sleep(0.2)
        return True

    def _observe(self, host: str) -> Observation:
        domain = self.uuid
        sections = self._query(host, {
            "persistent": f"dumpxml {domain} --inactive", "live": f"dumpxml {domain}", "job": f"domjobinfo {domain}",
            "snapshots": f"snapshot-list {domain} --name", "current snapshot": f"snapshot-current {domain} --name",
            "checkpoints": f"checkpoint-list {domain} --name", "info": f"dominfo {domain}"})
        sections["job"] = sections["job"].partition("\n")[0]
        dumps = {f"{kind} {name}": f"{kind}-dumpxml {domain} {name}"
                 for kind in ("snapshot", "checkpoint") for name in sorted(sections[f"{kind}s"].split())}
        for kind in ("snapshots", "checkpoints"):
            sections[kind] = " ".join(sorted(sections[kind].split()))
        sections |= self._query(host, dumps) if dumps else {}
        if any(MARKER.search(text) for text in sections.values()):
            self.platform.intend("metadata")
        for name, text in sections.items():
            if name.startswith("snapshot ") and (accepted := without_later_disks(text)) != text:
                self.platform.intend("reverted snapshot")
                sections[name] = accepted
        sections = {name: EMPTY_METADATA.sub("", MARKER.sub("", text)) for name, text in sections.items()}
        return Observation(sections | {"boots": str(self._serial(host).count(b"B"))})

    def _query(self, host: str, commands: dict[str, str]) -> dict[str, str]:
        """Runs all commands in one virsh, because starting it costs more than they do."""
        with self.platform.queries:
            output = self.lab.run(host, f"virsh --quiet '{'; echo @@; '.join(commands.values())}'").stdout
        parts = [part.strip() for part in output.split("@@")]
        return dict(zip(commands, parts + [""] * len(commands)))

    def _exit_codes(self, host: str, script: str) -> tuple[list[int], str]:
        lines = [line.strip() for line in script.splitlines() if line.strip()]
        try:
            result = self._run(host, "\n".join(f"{{ {line}; }} >&2; echo $?" for line in lines))
        except subprocess.TimeoutExpired:
            raise (BrokenTwin if host == PLAIN else Mismatch)(f"it hangs in {lines}") from None
        return [int(code) for code in result.stdout.split()], result.stderr.strip()[-900:]

    def _run(self, host: str, script: str, check: bool = False) -> subprocess.CompletedProcess[str]:
        # Two hosts suffice for moves, and each host with guests needs a power cut of its own.
        target = NODES[1] if self.node == NODES[0] else NODES[0]
        variables = f"D={self.uuid} F={self.files} N={self.step} ID={self.id} TARGET={target}"
        variables += f" TARGET_URI={self.lab.migration_uri.format(target)}"
        return self.lab.run(host, f"{variables}\n{FUNCTIONS}\n{script}", check)
