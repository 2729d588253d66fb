"""
The drift test under Proxmox: a seed gives a guest a setting, and takes what it needs from the other nodes. AkkaHa's
verdict must then agree with a failover, or with a real start.
"""
import random
import time
from dataclasses import dataclass

from labs import HERE, until
from proxmox_cluster import Guest, ProxmoxCluster, add_all
from proxmox_hosts import NODES
from runner import in_parallel

HOME, *OTHERS = NODES
KNOWN_KEYS = HERE.parent / "AkkaHa.Devices.Tests/Assets/proxmox-keys.txt"
# A change of a host is reported within a minute.
REPORT_SECONDS = 60

SCHEMA = r"""perl -MPVE::QemuServer -MPVE::LXC -e '
    print "vm $_\n" for keys PVE::QemuServer::json_config_properties({}, 0, 1)->%*;
    print "ct $_\n" for keys PVE::LXC::Config->json_config_properties({})->%*' | sed -E 's/[0-9]+$//'
    grep -oP "^\s+'\Klxc\.[\w.-]+(?=' => 1,)" /usr/share/perl5/PVE/LXC/Config.pm | sed 's/^/ct /'"""


@dataclass(frozen=True)
class Case:
    """Its scripts have the guest's number in $G, a directory of each host in $OWN, and one on the share in $SHARED."""

    tool: str
    settings: str
    # On every node, before the guest starts.
    prepare: str = ""
    # On the other nodes.
    damage: str = "rm -r $OWN"
    # A file of its data, which gets a marker on the guest's first node.
    data: str = ""
    is_unknown: bool = False


FILE = "truncate -s 1M $OWN/file"
BRIDGE = "ip link add drift$G type bridge; ip link set drift$G up"
SNIPPET = "mkdir -p /var/lib/vz/snippets; echo '#!/bin/sh' | install /dev/stdin /var/lib/vz/snippets/$G"
ISO = "/var/lib/vz/template/iso/$G.iso"
ONE_THREAD = "sed '/^$/q' /proc/cpuinfo >/run/one-thread; mount --bind /run/one-thread /proc/cpuinfo"
DRIVE = "args: -drive if=virtio,format=raw,file="
BIND = "tmp none bind"

CASES = {
    "cicustom": Case("qm", "cicustom: user=local:snippets/$G\nide2: shared:$G/vm-$G-cloudinit.qcow2,media=cdrom",
                     SNIPPET, "rm /var/lib/vz/snippets/$G"),
    "cicustom-unused": Case("qm", "cicustom: user=local:snippets/$G", SNIPPET, "rm /var/lib/vz/snippets/$G"),
    "hookscript": Case("qm", "hookscript: local:snippets/$G", SNIPPET, "rm /var/lib/vz/snippets/$G"),
    "cores": Case("qm", "cores: 2\nvcpus: 1", damage=ONE_THREAD),
    "bridge": Case("qm", "net0: virtio=52:54:00:00:00:01,bridge=drift$G", BRIDGE, "ip link delete drift$G"),
    "cd": Case("qm", "ide2: local:iso/$G.iso,media=cdrom", f"truncate -s 1M {ISO}", f"rm {ISO}"),
    "cd-path": Case("qm", "ide2: $OWN/file,media=cdrom", FILE),
    "usb": Case("qm", "usb0: host=ffff:fffe"),
    "args-file": Case("qm", "args: -fw_cfg name=opt/drift,file=$OWN/file", FILE),
    "args-log": Case("qm", "args: -chardev file,id=drift,path=$OWN/log"),
    "args-read-only": Case("qm", DRIVE + "$OWN/file,readonly=on", FILE),
    "args-disk": Case("qm", DRIVE + "$OWN/file", FILE, damage="", data="$OWN/file"),
    "args-shared-disk": Case("qm", DRIVE + "$SHARED/file", "truncate -s 1M $SHARED/file", data="$SHARED/file"),
    "future-key": Case("qm", "future-device: $OWN", is_unknown=True),
    "mp": Case("pct", "mp0: $OWN,mp=/tmp", damage="", data="$OWN/file"),
    "mp-declared": Case("pct", "mp0: $OWN,mp=/tmp,shared=1"),
    "mp-shared": Case("pct", "mp0: $SHARED,mp=/tmp", data="$SHARED/file"),
    "lxc-bind": Case("pct", f"lxc.mount.entry: $OWN {BIND} 0 0", damage="", data="$OWN/file"),
    "lxc-shared": Case("pct", f"lxc.mount.entry = $SHARED {BIND} 0 0", data="$SHARED/file"),
    "lxc-device": Case("pct", "lxc.mount.entry: /dev/drift$G dev/drift none bind,create=file",
                       "mknod /dev/drift$G c 1 3", "rm /dev/drift$G"),
    "lxc-optional": Case("pct", "lxc.mount.entry: /dev/drift$G dev/drift none bind,optional,create=file",
                         "mknod /dev/drift$G c 1 3", "rm /dev/drift$G"),
    "lxc-hook": Case("pct", "lxc.hook.mount: $OWN/hook", "echo '#!/bin/sh' | install /dev/stdin $OWN/hook"),
    "lxc-seccomp": Case("pct", "lxc.seccomp.profile: $OWN/file", "cp /usr/share/lxc/config/common.seccomp $OWN/file"),
    "lxc-link": Case("pct", "lxc.net.5.type: veth\nlxc.net.5.link: drift$G", BRIDGE, "ip link delete drift$G"),
    "lxc-include": Case("pct", "lxc.include: $OWN/file", "touch $OWN/file", damage="", is_unknown=True),
}

# A seed adds some of these, which must change nothing.
HARMLESS = {
    "qm": ["agent: 1", "audio0: device=AC97,driver=none", "balloon: 0", "cpuunits: 50", "hotplug: 0", "ivshmem: size=1",
           "localtime: 1", "machine: pc-i440fx-7.2", "numa: 1", "ostype: win10", "rng0: source=/dev/urandom",
           "scsihw: virtio-scsi-single", "tags: drift", "watchdog: action=none"],
    "pct": ["cmode: shell", "features: nesting=1", "swap: 0", "tags: drift", "tty: 1",
            "lxc.cap.drop: sys_time", "lxc.environment: A=1", "lxc.prlimit.nofile: 512"],
}


class Trial:
    def __init__(self, lab: ProxmoxCluster, seed: int) -> None:
        self.lab, self.seed = lab, seed
        self.name, self.case = [*CASES.items()][seed % len(CASES)]
        self.guest = Guest(lab, self.case.tool, HOME)
        self.verdict = self.reason = self.failure = ""

    def prepare(self) -> None:
        settings = [*self.case.settings.splitlines(), *random.Random(self.seed).sample(HARMLESS[self.case.tool], 3)]
        for node in NODES:
            self._run(node, f"mkdir -p $OWN $SHARED\n{self.case.prepare}")
        if self.case.data:
            self._run(HOME, f"echo marker 1<>{self.case.data}")
        path = self.guest.path(HOME)
        self._run(HOME, "\n".join(
            f'sed -i "/^args:/s|$|{line.removeprefix("args:")}|" {path}' if line.startswith("args:")
            else f'echo "{line}" >>{path}' for line in settings))

    def damage(self) -> None:
        for node in OTHERS:
            self._run(node, self.case.damage)

    def read_verdict(self) -> None:
        protection = self.lab.api(f"/v1/resources/{self.guest.id}")["protection"]
        self.verdict, self.reason = protection["state"], protection["reason"]

    def judge(self) -> None:
        if (self.verdict == "unknown") != self.case.is_unknown:
            self.failure = "that verdict is wrong"
        elif self.verdict != "unprotected":
            self.failure = "" if self._is_back() else "it has not come back with its data"
        elif self.guest.tasks():
            self.failure = f"AkkaHa has tried it: {', '.join(self.guest.tasks())}"
        elif self._starts_by_hand():
            self.failure = "but a real start succeeds"

    def _is_back(self) -> bool:
        node = self.guest.view().runs_on
        has_marker = f"grep -q marker {self.case.data}" if self.case.data else "true"
        return bool(node) and self._run(node, has_marker, check=False)

    def _starts_by_hand(self) -> bool:
        node = OTHERS[0]
        self.lab.run(node, f"ha-manager remove {self.guest.id}", check=True)
        until(lambda: self.lab.api(f"/v1/resources/{self.guest.id}") is None, f"the removal of {self.guest.id}")
        self._run(node, f"mv {self.guest.path(HOME)} {self.guest.path(node)}")
        return self._run(node, f"{self.guest.tool} start $G", check=False) and self._is_back()

    def _run(self, node: str, script: str, check: bool = True) -> bool:
        number = self.guest.number
        variables = f"set -e; G={number} OWN=/srv/drift-{number} SHARED=/mnt/vm/images/{number}/data"
        return self.lab.run(node, f"{variables}\n{script}", check).returncode == 0


def drift(lab: ProxmoxCluster, seeds: range) -> int:
    lab.up()
    new_keys = set(lab.run(HOME, SCHEMA, check=True).stdout.splitlines()) - set(KNOWN_KEYS.read_text().splitlines())
    lab.switch_over()
    trials = [Trial(lab, seed) for seed in seeds]
    in_parallel(Trial.prepare, trials)
    add_all(lab, [trial.guest for trial in trials])
    try:
        in_parallel(Trial.damage, trials)
        time.sleep(REPORT_SECONDS)
        in_parallel(Trial.read_verdict, trials)
        lab.switch_off(HOME)
        accepted = [trial.guest for trial in trials if trial.verdict != "unprotected"]
        until(lambda: all(guest.is_settled() for guest in accepted), "the failover")
        in_parallel(Trial.judge, trials)
    finally:
        for node in OTHERS:
            lab.run(node, "! findmnt /proc/cpuinfo | grep -q one-thread || umount /proc/cpuinfo")
        lab.switch_on(HOME)
        lab.await_ready(HOME)
        in_parallel(lambda trial: trial.guest.remove(), trials)

    for trial in trials:
        print(f"{'FAILED' if trial.failure else 'ok':8}seed {trial.seed}, {trial.name}: {trial.verdict} "
              f"({trial.reason}) {trial.failure}")
    for key in sorted(new_keys):
        print(f"FAILED  Proxmox has the new key '{key}'. Judge it in GuestKeys.cs, and add it to {KNOWN_KEYS.name}.")
    passed = sum(not trial.failure for trial in trials)
    print(f"{passed} passed, {len(trials) - passed + len(new_keys)} failed, 0 skipped")
    return 0 if passed == len(trials) and not new_keys else 1
