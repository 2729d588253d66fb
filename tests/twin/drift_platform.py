"""The drift test: AkkaHa's verdict on a damaged host, and a real start there."""
import os
import random
import re
import shlex
import subprocess
import threading
import time
import uuid
from collections import Counter
from pathlib import Path
from string import Template

from drift_elements import DAMAGES, ELEMENTS, FUNCTIONS, HOST_DAMAGES, NOT_DAMAGED
from labs import HERE, NODES, Lab, until
from libvirt_schema import places
from runner import POWER_CUT, SEEDS_PER_BATCH, Mismatch, Trial, check

OWNER, DAMAGED, HEALTHY = NODES
START, PROTECT = "start", "protect"
EXTRA_ELEMENTS = 3
HOST_DAMAGES_PER_BATCH = 3
# The time within which AkkaHa must notice a damage. No event shows that it raises no false alarm.
VERDICT_SECONDS = 60
SCHEMAS = Path("/usr/share/libvirt/schemas")

DOMAIN = """
<domain type='qemu'><name>$N</name><uuid>${{U}}0</uuid><memory unit='MiB'>32</memory>
  <os{firmware}><type arch='x86_64' machine='pc'>hvm</type>{os}</os><features><acpi/></features>
  <devices>
    <serial type='file'><source path='$S/boots' append='on'/></serial>
    <controller type='usb' model='none'/><memballoon model='none'/>{devices}
  </devices>{domain}
</domain>"""

# The group makes a failover choose the damaged host, unless AkkaHa refuses it.
PREPARE = f"""set -e; cd /mnt/vm
nasm {shlex.quote(str(HERE / "marker.asm"))} -o boot
issue() {{ openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=$1 -keyout $1-key.pem -out $1-cert.pem ${{@:2}}; }}
issue ca
issue server -CA ca-cert.pem -CAkey ca-key.pem -addext basicConstraints=CA:FALSE
akkaha group add drift {OWNER}=1 {DAMAGED}=2 {HEALTHY}=3
"""
LUKS = """set -e; key="--object secret,id=key,data=key"
qemu-img create -f luks $key -o key-secret=key,iter-time=10 /mnt/vm/luks 1M
qemu-img amend $key --object secret,id=spare,data=spare -o state=active,new-secret=spare,iter-time=10 \\
  --image-opts driver=luks,key-secret=key,file.filename=/mnt/vm/luks"""
PLAIN_START = """echo "<domain type='qemu'><name>plain</name><memory>16384</memory><os><type>hvm</type></os></domain>" |
  timeout 60 virsh create /dev/stdin --paused --autodestroy"""


def trial(title: str, steps: list[str]) -> Trial:
    """A domain with these elements, and with the elements of these damages."""
    elements = list(dict.fromkeys(step.partition(":")[0] for step in steps if step not in HOST_DAMAGES))
    if not any(ELEMENTS[name].slot == "boot" for name in elements):
        elements.append("image")
    damages = [step for step in steps if step in HOST_DAMAGES] + [step for step in steps if step in DAMAGES]
    return Trial(title, [*elements, START, PROTECT, *damages, POWER_CUT])


def draw(seed: int) -> list[str]:
    """Consecutive seeds take the damages in turn, so that none is left out, and draw the other elements."""
    damage = list(DAMAGES)[seed % len(DAMAGES)]
    chosen, generator = [damage.partition(":")[0]], random.Random(seed)
    for _ in range(0 if ELEMENTS[chosen[0]].is_alone else EXTRA_ELEMENTS):
        taken = {ELEMENTS[name].slot or name for name in chosen}
        free = {name: element for name, element in ELEMENTS.items() if (element.slot or name) not in taken}
        chosen.append(generator.choice([name for name, each in free.items() if not each.is_host_wide | each.is_alone]))
    first = seed // SEEDS_PER_BATCH * HOST_DAMAGES_PER_BATCH
    of_host = [list(HOST_DAMAGES)[n % len(HOST_DAMAGES)] for n in range(first, first + HOST_DAMAGES_PER_BATCH)]
    return [*chosen[1:], *of_host, damage]


def check_schema(directory: Path) -> None:
    found = places(directory)
    covered = " ".join(element.covers for element in ELEMENTS.values()).split()
    if unused := [pattern for pattern in covered if not any(re.fullmatch(pattern, place) for place in found)]:
        raise RuntimeError(f"libvirt's schema does not have {unused}: correct drift_elements.py")
    known = re.compile("|".join(covered + " ".join(NOT_DAMAGED.values()).split()))
    if unknown := sorted(place for place in found if not known.fullmatch(place)):
        raise RuntimeError(f"add these places of libvirt's schema to drift_elements.py: {unknown}")


class DriftPlatform:
    daemons = ()

    def __init__(self, lab: Lab) -> None:
        self.lab = lab
        self.created = 0
        self.guests: list[DriftGuest] = []
        self.outcomes: Counter[str] = Counter()
        self.host_failures: list[str] = []
        # Two scripts may change the same directory of a host.
        self.scripts = threading.Lock()

    def prepare(self) -> str:
        check_schema(SCHEMAS)
        for node in NODES:
            self.lab.await_ready(node)
            until(lambda: self.lab.run(node, "akkaha guard status").returncode == 0, f"the guard of {node}")
        self.lab.run(OWNER, PREPARE, check=True)
        # QEMU's benchmark of the key derivation fails if it ends within one tick of the CPU clock.
        until(lambda: self.lab.run(OWNER, LUKS).returncode == 0, f"'{LUKS}'")
        return "libvirt " + self.lab.run(OWNER, "virsh --version", check=True).stdout.strip()

    def create(self, count: int) -> list["DriftGuest"]:
        self.lab.run(DAMAGED, "touch /run/repairs; tac /run/repairs | sh -e && rm /run/repairs", check=True)
        self.guests = [DriftGuest(self, self.created + n) for n in range(count)]
        self.created += count
        return self.guests

    def protect(self) -> None:
        """Adds the guests. Each has passed on every host before the first damage."""
        command = "akkaha add --all --group drift --failback off"
        # On an overloaded host, the outcome for some guests can be unknown.
        added = self.lab.run(OWNER, f"{command} || {command}")
        until(lambda: self.lab.api("/v1/status"), "the status")
        ids = {resource["name"]: resource["id"] for resource in self.lab.api("/v1/status")["resources"]}
        for guest in self._going():
            guest.id = ids.get(guest.name, "")
            if not guest.id:
                guest.problem = f"it was not added:\n{added.stdout[-900:]}{added.stderr[-900:]}"
        end = time.monotonic() + VERDICT_SECONDS
        for guest in [guest for guest in self._going() if guest.id]:
            until(lambda: not guest.refusals() or time.monotonic() > end, f"the verdicts on {guest.name}")
            if refusals := guest.refusals():
                guest.problem = f"false alarm before any damage: {refusals}"

    def damage_host(self, name: str) -> None:
        damage = HOST_DAMAGES[name]
        self.lab.run(DAMAGED, damage.script, check=True)
        if not damage.is_harmful:
            time.sleep(VERDICT_SECONDS / 2)
        self._compare_host(name, damage.is_harmful)
        self.lab.run(DAMAGED, damage.repair, check=True)
        self._compare_host(f"the repair of {name}", False)

    def _compare_host(self, title: str, is_harmed: bool) -> None:
        """Every guest must be refused on the damaged host exactly while no domain starts there."""
        begun, expected = time.monotonic(), {DAMAGED} if is_harmed else set()
        guests = [guest for guest in self._going() if guest.id]

        def other_verdict() -> dict[str, str] | None:
            return next((found for guest in guests if set(found := guest.refusals()) != expected), None)

        until(lambda: other_verdict() is None or time.monotonic() > begun + VERDICT_SECONDS, title)
        took, other = time.monotonic() - begun, other_verdict()
        verdict = guests[0].refusals() if guests and other is None else other
        start = self.lab.run(DAMAGED, PLAIN_START)
        outcome = (f"{took:.0f} s after {title}, AkkaHa refuses {verdict or 'no host'}, "
                   f"and a start on {DAMAGED} {f'fails: {start.stderr.strip()}' if start.returncode else 'succeeds'}")
        if other is not None or bool(start.returncode) != is_harmed:
            self.host_failures.append(outcome)
        if os.environ.get("TWIN_VERBOSE"):
            print(outcome, flush=True)

    def restart(self, daemon: str) -> None:
        raise NotImplementedError(daemon)

    def cut_power(self, host: str) -> None:
        for guest in sorted(self._going(), key=lambda each: each.damaged_at):
            time.sleep(max(0, guest.damaged_at + VERDICT_SECONDS - time.monotonic()))
            guest.note_verdict()
        self.lab.switch_off(host)

    def restore_power(self, host: str) -> None:
        self.lab.switch_on(host)
        self.lab.await_ready(host)

    def _going(self) -> list["DriftGuest"]:
        return [guest for guest in self.guests if not guest.is_removed]


class DriftGuest:
    """A managed guest. Its twin is the same domain, started with virsh on the damaged host."""

    def __init__(self, platform: DriftPlatform, number: int) -> None:
        self.platform, self.lab = platform, platform.lab
        self.name = f"g{number}"
        self.variables = {"N": self.name, "S": f"/mnt/vm/{self.name}", "L": f"/mnt/local/{self.name}",
                          "P": str(2000 + number), "U": str(uuid.uuid4())[:-1],
                          "IP": f"10.79.{number // 250}.{number % 250 + 1}"}
        self.elements: list[str] = []
        self.id, self.node = "", OWNER
        self.problem, self.refusal = "", ""
        self.damaged_at, self.boots = 0.0, 0
        self.is_harmed = self.is_removed = False

    def choices(self) -> dict[str, int]:
        raise NotImplementedError("draw() chooses all steps")

    def apply(self, operation: str) -> None:
        if operation in ELEMENTS:
            self.elements.append(operation)
        elif operation == START:
            self._start()
        else:
            self._damage(operation)

    def difference(self) -> str:
        if self.problem:
            raise Mismatch(self.problem)
        if not self.id:
            return ""
        resource = self.lab.api(f"/v1/resources/{self.id}")
        if resource is None:
            return "AkkaHa does not answer, or does not know the guest"
        self.node = resource["node"]
        summary = f"AkkaHa: {resource['actual']} on {self.node}: {resource['reason']}"
        if resource["actual"] == "error":
            raise Mismatch(summary)
        return "" if resource["actual"] == "started" and self.node in self.lab.inits else summary

    def host(self) -> str:
        return OWNER

    def refusals(self) -> dict[str, str]:
        """The hosts that placement refuses, with the reasons."""
        explanation = self.lab.api(f"/v1/resources/{self.id}/explain")
        if explanation is None:
            return {OWNER: "AkkaHa does not answer"}
        return {node["node"]: node["refusal"] for node in explanation["nodes"] if node["refusal"]}

    def note_verdict(self) -> None:
        refusals = self.refusals()
        self.refusal = refusals.pop(DAMAGED, "")
        self.boots = len(self._boots())
        if refusals:
            self.problem = f"false alarm on a host without damage: {refusals}"
        if self.lab.path(HEALTHY, f"{self.variables['L']}/was-run").exists():
            self.problem = "a check has run the guest's script"

    def follow_power_cut(self) -> None:
        check(self)
        verdict = f"AkkaHa refused {DAMAGED} ({self.refusal})" if self.refusal else f"AkkaHa accepted {DAMAGED}"
        if other_data := self._await_boot(self.boots):
            raise Mismatch(f"{verdict}, and after the failover to {self.node} {other_data}")
        failure = ("" if self.node == DAMAGED else self._start_twin()) or self._verify()
        outcome = f"{verdict}, and a start there {f'fails: {failure}' if failure else 'succeeds'}"
        if bool(self.refusal) != bool(failure):
            raise Mismatch(outcome)
        if bool(failure) != self.is_harmed:
            raise Mismatch(f"the damage has not had the effect that drift_elements.py states: {outcome}")
        if not failure and self.node != DAMAGED:
            raise Mismatch(f"{outcome}, but the failover has avoided it")
        self.platform.outcomes["refused" if failure else "accepted"] += 1
        if os.environ.get("TWIN_VERBOSE"):
            print(f"{self.name}: {outcome}", flush=True)

    def remove(self) -> None:
        if self.is_removed:
            return
        self.is_removed = True
        self._release()
        for host in list(self.lab.inits):
            self._run(host, 'virsh "destroy $N; undefine $N --nvram"', check=False)

    def _start(self) -> None:
        elements = [ELEMENTS[name] for name in self.elements]
        parts = {part: "".join(getattr(each, part) for each in elements) for part in ("os", "devices", "domain")}
        firmware = " firmware='efi'" if "efi" in self.elements else ""
        xml = Template(DOMAIN.format(firmware=firmware, **parts)).substitute(self.variables)
        with self.platform.scripts:
            self._run(OWNER, "\n".join(["mkdir $S", *(element.once for element in elements)]))
            for host in NODES:
                self._run(host, "\n".join(["mkdir -p $L", *(element.each for element in elements)]))
            self._run(OWNER, f"""echo {shlex.quote(xml)} | virsh define /dev/stdin
                virsh start $N; virsh dumpxml $N --inactive >$S/xml""")
        until(self._boots, f"{self.name} to boot")
        if not all(re.fullmatch(element.prints, self._boots()[0]) for element in elements):
            raise RuntimeError(f"the guest cannot read all of its disks: {self._boots()}")

    def _damage(self, name: str) -> None:
        element, _, damage = name.partition(":")
        self.is_harmed |= damage in ELEMENTS[element].damages
        with self.platform.scripts:
            self._run(DAMAGED, DAMAGES[name])
        self.damaged_at = time.monotonic()
        # A copy that the damage has made lacks the marker of this boot.
        boots = len(self._boots())
        self._run(OWNER, "virsh reset $N")
        if other_data := self._await_boot(boots):
            raise Mismatch(f"on its own host {other_data}")

    def _start_twin(self) -> str:
        """Why the domain does not come up with its own data on the damaged host; empty if it does."""
        self._release()
        self._run(self.node, "virsh destroy $N")
        boots, results = len(self._boots()), []

        def passes_guard() -> bool:
            results.append(self._run(DAMAGED, "virsh create $S/xml", check=False))
            return "/etc/libvirt/hooks/" not in results[-1].stderr

        until(passes_guard, f"the start guard of {DAMAGED} to release {self.name}")
        return results[-1].stderr.strip().splitlines()[-1] if results[-1].returncode else self._await_boot(boots)

    def _verify(self) -> str:
        scripts = [ELEMENTS[name].verify for name in self.elements if ELEMENTS[name].verify]
        return next((f"'{script}' fails" for script in scripts if self._run(DAMAGED, script, False).returncode), "")

    def _release(self) -> None:
        if self.id:
            route = f"/v1/resources/{self.id}"
            until(lambda: self.lab.api(f"{route}/state", method="PUT", body={"requested": "ignored"}), "its release")
            until(lambda: self.lab.api(route, method="DELETE"), f"the removal of {self.id}")
            self.id = ""

    def _boots(self) -> list[bytes]:
        """The line that marker.asm has printed at each boot."""
        printed = self.lab.path(HEALTHY, f"{self.variables['S']}/boots").read_bytes()
        return re.findall(b"(.{4})\n", printed, re.DOTALL)

    def _await_boot(self, earlier: int) -> str:
        """How the data of the next boot differs from what the last one has left; empty if it does not."""
        until(lambda: len(self._boots()) > earlier, f"{self.name} to boot again")
        last, found = self._boots()[earlier - 1:earlier + 1]
        expected = bytes([last[0] + 1]) + last[1:]
        return "" if found == expected else f"the guest reads {found!r} instead of {expected!r}"

    def _run(self, host: str, script: str, check: bool = True) -> subprocess.CompletedProcess[str]:
        variables = " ".join(f"{name}={value}" for name, value in self.variables.items())
        return self.lab.run(host, f"set -e; {variables}\n{FUNCTIONS}\n{script}", check)
