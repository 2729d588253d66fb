"""
What the twin test does to a libvirt domain. Each line of a script is a shell command whose exit code is compared.
$D is the domain's UUID, $F the prefix of its files, and $N the number of the step. For the managed guest, $ID is its
resource, and $TARGET and $TARGET_URI name another node.
"""
from dataclasses import dataclass


@dataclass(frozen=True)
class Operation:
    name: str
    # Facts about the twin that must hold, or with ! must not: see LibvirtPair.facts.
    needs: str
    weight: int
    script: str
    # The twin's script if it is another one. The managed guest's must then succeed.
    twin: str | None = None
    # Whether the guest should run from now on, if the operation says so.
    wanted: bool | None = None
    # The row of the manual's table that the twin's script stands for.
    difference: str | None = None


FUNCTIONS = r"""
virsh() { command virsh --quiet "$@"; }
image() { qemu-img create -q -f qcow2 "$F.$N.qcow2" 1M && echo "$F.$N.qcow2"; }
top() { virsh domblklist "$D" | awk '$1 == "vda" { print $2 }'; }
snapshots() { virsh snapshot-list "$D" --name --topological | grep .; }
checkpoints() { virsh checkpoint-list "$D" --name --topological | grep .; }
xml() { echo "$2" >"$F.$1.xml"; echo "$F.$1.xml"; }
nic() { xml nic "<interface type='bridge'><mac address='52:54:00:00:00:02'/><source bridge='br0'/>
  <model type='virtio'/><rom enabled='no'/><alias name='ua-second'/>$1</interface>"; }
first_nic() { xml nic "$(virsh dumpxml "$D" | tr -d '\n' | sed 's,</interface>,&\n,g' |
  sed -n "/52:54:00:00:00:01/{s,.*<interface ,<interface ,;$1;p}")"; }
dimm() { xml dimm "<memory model='dimm'><target><size unit='MiB'>16</size><node>0</node></target></memory>"; }
retitle() { EDITOR="sed -i 's,<title>[^<]*,<title>edit $N,'" virsh "$@"; }
redescribe() { EDITOR="sed -i 's,<description>[^<]*,<description>edit $N,'" virsh "$@"; }
crash() { kill -9 "$(cat "/run/libvirt/qemu/$(virsh domname "$D").pid")"; }
await_state() { for _ in $(seq 300); do virsh domstate "$D" | grep -q "$1" && return; sleep 0.2; done; false; }
await_idle() { for _ in $(seq 300); do virsh domjobinfo "$D" | grep -q None && return; sleep 0.2; done; false; }
power_off() {
  if virsh domstate "$D" | grep -q running; then virsh shutdown "$D"; else virsh destroy "$D"; fi
  await_state 'shut off'
}
# Backup tools number their checkpoints from 0 in each chain.
checkpoint() { xml checkpoint "<domaincheckpoint><name>night.$(checkpoints | wc -l)</name>
  <description>nightly</description><disks><disk name='vda'/></disks></domaincheckpoint>"; }
since() { checkpoints | tail -n 1 | sed 's,.*,<incremental>&</incremental>,'; }
pull() { xml backup "<domainbackup mode='pull'>$(since)<server transport='unix' socket='/run/lock/$D.nbd'/>
  <disks><disk name='vda' type='file'><scratch file='$F.$N.scratch'/></disk></disks></domainbackup>"; }
push() { xml backup "<domainbackup>$(since)
  <disks><disk name='vda' type='file'><target file='$F.$N.backup'/></disk></disks></domainbackup>"; }
read_backup() { qemu-img convert "nbd+unix:///vda?socket=/run/lock/$D.nbd" "$F.copy"; }
end_chain() { for name in $(checkpoints); do virsh checkpoint-delete "$D" "$name" || return; done; }
"""

PULL_BACKUP = """
    virsh backup-begin $D $(pull) $(checkpoint)
    read_backup
    virsh domjobabort $D && await_idle"""

POWER = [
    Operation("suspend", "running", 6, "virsh suspend $D"),
    Operation("resume", "paused", 30, "virsh resume $D"),
    Operation("reset", "running", 2, "virsh reset $D"),
    Operation("reboot", "running", 3, "virsh reboot $D"),
    Operation("shutdown", "running", 3, "virsh shutdown $D"),
    Operation("destroy", "active", 4, "virsh destroy $D"),
    Operation("crash", "active", 4, "crash"),
    Operation("start", "off !saved", 25, "virsh start $D"),
    Operation("start-paused", "off !saved", 20, "virsh start $D --paused"),
    Operation("create", "off !saved !managed-save", 8, "virsh dumpxml $D >$F.xml && virsh create $F.xml"),
    Operation("backup-while-off", "off !saved !managed-save", 20, f"""
        virsh start $D --paused {PULL_BACKUP}
        virsh destroy $D"""),
    Operation("signals", "running", 1, """
        virsh send-key $D KEY_A
        virsh inject-nmi $D"""),
]

SAVED_MEMORY = [
    Operation("save", "active !job !mirror", 3, "virsh save $D $F.save"),
    Operation("restore", "saved", 60, "virsh restore $F.save && rm $F.save"),
    Operation("save-and-restore", "active !job", 2, """
        virsh save $D $F.save
        virsh restore $F.save && rm $F.save"""),
    Operation("edit-save", "saved", 10, """
        virsh save-image-dumpxml $F.save >$F.xml
        virsh save-image-define $F.save $F.xml
        retitle save-image-edit $F.save"""),
    Operation("managedsave", "active !job", 3, "virsh managedsave $D"),
    Operation("managedsave-and-start", "active !job", 2, """
        virsh managedsave $D
        virsh start $D"""),
    Operation("edit-managedsave", "managed-save", 10, """
        virsh managedsave-dumpxml $D >$F.xml
        virsh managedsave-define $D $F.xml
        retitle managedsave-edit $D"""),
    Operation("discard-managedsave", "managed-save", 8, "virsh managedsave-remove $D"),
    Operation("force-boot", "managed-save", 8, "virsh start $D --force-boot"),
    Operation("dump", "active !job", 2, """
        virsh dump $D $F.core --memory-only
        virsh dump $D $F.core"""),
    Operation("dump-and-crash", "active !job", 1, "virsh dump $D $F.core --memory-only --crash"),
]

SNAPSHOTS = [
    Operation("snapshot", "!job !saved", 5, "virsh snapshot-create-as $D s$N nightly"),
    Operation("snapshot-disks", "!job !saved", 5, """
        virsh snapshot-create-as $D s$N nightly --disk-only --atomic"""),
    Operation("snapshot-memory", "active !job", 3, "virsh snapshot-create-as $D s$N nightly --memspec $F.$N.memory"),
    Operation("snapshot-live", "running !job", 2, """
        virsh snapshot-create-as $D s$N nightly --live --memspec $F.$N.memory"""),
    Operation("snapshot-and-halt", "active !job", 1, """
        virsh snapshot-create $D $(xml snapshot "<domainsnapshot><name>s$N</name></domainsnapshot>") --halt"""),
    Operation("backup-by-overlay", "running !job !mirror", 3, """
        virsh snapshot-create-as $D s$N --disk-only --no-metadata
        virsh blockcommit $D vda --active --shallow --pivot"""),
    Operation("revert", "snapshot !job !saved", 10, "virsh snapshot-revert $D --current"),
    Operation("revert-to-first", "snapshot !job !saved", 5, """
        virsh snapshot-revert $D $(snapshots | head -n 1) --running --force"""),
    Operation("revert-paused", "snapshot !job !saved", 3, "virsh snapshot-revert $D --current --paused --force"),
    Operation("delete-snapshot", "snapshot !job !saved", 6, "virsh snapshot-delete $D --current"),
    Operation("forget-snapshot", "snapshot", 4, "virsh snapshot-delete $D $(snapshots | head -n 1) --metadata"),
    Operation("edit-snapshot", "snapshot", 4, """
        redescribe snapshot-edit $D --current
        virsh snapshot-current $D $(snapshots | head -n 1)
        virsh snapshot-info $D --current
        virsh snapshot-parent $D $(snapshots | tail -n 1)
        virsh snapshot-dumpxml $D $(snapshots | tail -n 1)"""),
]

BACKUPS = [
    Operation("backup", "active !job !mirror", 8, PULL_BACKUP),
    Operation("backup-anew", "active !job checkpoint", 6, f"end_chain {PULL_BACKUP}"),
    Operation("push-backup", "active !job !mirror", 3, "virsh backup-begin $D $(push) $(checkpoint) && await_idle"),
    Operation("begin-backup", "active !job !mirror", 3, """
        virsh backup-begin $D $(pull) $(checkpoint)
        virsh backup-dumpxml $D"""),
    Operation("end-backup", "job", 40, """
        read_backup
        virsh domjobabort $D && await_idle"""),
    Operation("checkpoint", "active !job", 2, "virsh checkpoint-create $D $(checkpoint)"),
    Operation("checkpoint-all-disks", "active !job", 2, """
        virsh checkpoint-create-as $D night.$(checkpoints | wc -l) nightly"""),
    Operation("long-chain", "running !job !mirror !checkpoint", 1, """
        virsh "$(for n in $(seq 0 39); do echo "checkpoint-create-as $D night.$n nightly --diskspec vda;"; done)" """),
    Operation("delete-checkpoint", "active !job checkpoint", 4, """
        virsh checkpoint-delete $D $(checkpoints | tail -n 1)"""),
    Operation("edit-checkpoint", "checkpoint", 3, """
        redescribe checkpoint-edit $D $(checkpoints | tail -n 1)
        virsh checkpoint-info $D $(checkpoints | tail -n 1)
        virsh checkpoint-parent $D $(checkpoints | tail -n 1)
        virsh checkpoint-dumpxml $D $(checkpoints | tail -n 1)"""),
]

BLOCK_JOBS = [
    Operation("commit", "active overlay !job !mirror", 6, "virsh blockcommit $D vda --active --pivot"),
    Operation("pull", "active overlay !job !mirror", 6, "virsh blockpull $D vda --wait"),
    Operation("copy", "active !job !mirror", 2, "virsh blockcopy $D vda $F.$N.copy --transient-job --pivot"),
    Operation("begin-copy", "active !job !mirror", 1, "virsh blockcopy $D vda $F.$N.copy --transient-job --wait"),
    Operation("pivot", "mirror", 25, "virsh blockjob $D vda --pivot"),
    Operation("abort-copy", "mirror", 15, "virsh blockjob $D vda --abort"),
    # The way to copy a disk before --transient-job existed.
    Operation("copy-while-transient", "running !job !mirror !snapshot !checkpoint", 1, """
        virsh dumpxml $D --inactive >$F.xml && sed -i "s,$(top),$F.$N.copy," $F.xml
        virsh undefine $D
        virsh blockcopy $D vda $F.$N.copy --transient-job --pivot
        virsh define $F.xml"""),
    Operation("resize", "active !job !mirror", 2, "virsh blockresize $D vda $((N + 1))M"),
]

DEVICES = [
    Operation("plug-disk", "running !second-disk", 3, "virsh attach-disk $D $(image) vdb --subdriver qcow2 --live"),
    Operation("add-disk", "!paused !second-disk !saved !managed-save", 2, """
        virsh attach-disk $D $(image) vdb --subdriver qcow2 --persistent"""),
    Operation("add-disk-later", "active", 1, "virsh attach-disk $D $(image) vdc --subdriver qcow2 --config"),
    Operation("unplug-disk", "running second-disk !job", 4, "virsh detach-disk $D vdb --live"),
    Operation("remove-disk", "!paused defined-disk !job", 4, "virsh detach-disk $D vdb --persistent"),
    Operation("plug-nic", "running !second-nic", 2, "virsh attach-device $D $(nic) --live"),
    Operation("add-nic", "!paused !second-nic", 1, """
        virsh attach-interface $D bridge br0 --mac 52:54:00:00:00:02 --model virtio --alias ua-second --persistent"""),
    Operation("unplug-nic", "running second-nic", 2, "virsh detach-device $D $(nic) --live"),
    Operation("remove-nic", "!paused second-nic", 2, """
        virsh detach-interface $D bridge --mac 52:54:00:00:00:02 --persistent"""),
    Operation("remove-nic-later", "second-nic", 2, "virsh detach-device-alias $D ua-second --config"),
    Operation("link-down", "active second-nic", 2, """
        virsh update-device $D $(nic "<link state='down'/>") --live"""),
    Operation("link", "", 1, "virsh domif-setlink $D 52:54:00:00:00:01 down --config"),
    Operation("insert-cd", "", 2, "truncate -s 1M $F.$N.iso && virsh change-media $D hdc $F.$N.iso --update"),
    Operation("eject-cd", "cd", 4, "virsh change-media $D hdc --eject --force"),
]

LIVE_CHANGES = [
    Operation("add-cpu", "running", 1, "virsh setvcpus $D 2 --live"),
    Operation("add-memory", "running", 1, "virsh attach-device $D $(dimm) --live"),
    Operation("move-nic", "running first-nic", 1, "virsh update-device $D $(first_nic s/br0/br1/) --live"),
    Operation("pull-cable", "running first-nic", 1, "virsh domif-setlink $D 52:54:00:00:00:01 down"),
    Operation("unplug-first-nic", "running first-nic", 1, """
        virsh detach-interface $D bridge --mac 52:54:00:00:00:01 --live"""),
    Operation("unplug-data-disk", "running data-disk !job", 1, "virsh detach-disk $D vdd --live"),
]

DEFINITION = [
    Operation("edit", "", 2, "retitle edit $D"),
    Operation("describe", "", 1, """
        virsh desc $D --config "step $N <&>"
        virsh metadata $D urn:example --key example --set "<step>$N</step>" --config"""),
    # As Ansible and Terraform do it: from a file that has no trace of AkkaHa.
    Operation("define-from-template", "!overlay", 2, """
        virsh dumpxml $D --inactive | sed '/<metadata>/,/<.metadata>/d' >$F.xml && virsh define $F.xml"""),
    Operation("undefine", "!snapshot !checkpoint !managed-save !saved", 2, "virsh undefine $D"),
    Operation("define-again", "transient", 10, "virsh dumpxml $D --inactive >$F.xml && virsh define $F.xml"),
    Operation("rename", "off !saved !managed-save", 8, "virsh domrename $D $(basename $F)-$N"),
    Operation("autostart", "", 1, "virsh autostart $D"),
    Operation("reboot-action", "", 1, "virsh set-lifecycle-action $D reboot destroy"),
    Operation("resize-later", "", 2, """
        virsh setmaxmem $D $((32 + N))M --config
        EDITOR="sed -i -E '/<cell /s/[0-9]{5}/$((32768 + N * 2048))/'" virsh edit $D
        virsh setmem $D 24M --config
        virsh setvcpus $D 2 --config"""),
    Operation("enable-cpu", "", 1, "virsh setvcpu $D 1 --enable --config"),
    Operation("tune-later", "", 1, """
        virsh numatune $D --mode preferred --nodeset 0 --config
        virsh perf $D --disable cpu_cycles --config
        virsh domiftune $D 52:54:00:00:00:01 --inbound 0 --config"""),
    Operation("tune", "active", 2, """
        virsh blkdeviotune $D vda --total-iops-sec $((1000 + N))
        virsh vcpupin $D 0 0
        virsh emulatorpin $D 0"""),
    Operation("iothreads", "active", 1, """
        virsh iothreadadd $D $((N + 1)) --live --config
        virsh iothreadpin $D $((N + 1)) 0 --live --config
        virsh iothreadset $D $((N + 1)) --poll-max-ns 1000
        virsh iothreadadd $D 99 && virsh iothreaddel $D 99"""),
    Operation("throttle-group", "", 1, """
        virsh domthrottlegroupset $D limit --total-iops-sec 1000 --config
        virsh domthrottlegroupinfo $D limit --inactive
        virsh domthrottlegrouplist $D --inactive
        virsh domthrottlegroupset $D spare --total-iops-sec 1 --config
        virsh domthrottlegroupdel $D spare --config"""),
]

MONITORING = [
    Operation("query", "", 1, "\n".join(f"virsh {command}" for command in (
        "list --all", "domid $D", "domuuid $D", "dominfo $D", "domstats $D", "domcontrol $D", "dommemstat $D",
        "domblkerror $D", "domblkinfo $D vda", "domblkstat $D vda", "domiflist $D", "domifaddr $D",
        "domif-getlink $D 52:54:00:00:00:01", "domifstat $D 52:54:00:00:00:01", "vcpucount $D", "vcpuinfo $D",
        "iothreadinfo $D", "ttyconsole $D", "domlaunchsecinfo $D", "domxml-to-native qemu-argv --domain $D"))),
    Operation("probe", "running !job", 1, """
        virsh qemu-monitor-command $D --hmp info status
        virsh domblkthreshold $D vda 1M
        virsh domdirtyrate-calc $D --seconds 1
        virsh guest-agent-timeout $D --timeout 5"""),
    Operation("migration-limits", "running !job", 1, """
        virsh migrate-setspeed $D 500 && virsh migrate-getspeed $D
        virsh migrate-setmaxdowntime $D 200 && virsh migrate-getmaxdowntime $D
        virsh migrate-compcache $D"""),
]

# A live move must change nothing, so the twin stays where it is.
MOVES = [
    Operation("akkaha-migrate", "running !job !mirror", 14, "akkaha migrate $ID $TARGET --wait", twin=""),
    Operation("akkaha-migrate-paused", "running !job !mirror", 1, """
        virsh suspend $D
        akkaha migrate $ID $TARGET --wait""", twin="", difference="paused move"),
    Operation("migrate", "running !job !mirror !snapshot", 3, "virsh migrate --live $D $TARGET_URI", twin=""),
    Operation("migrate-persistently", "running !job !mirror !snapshot", 3, """
        virsh migrate --live --persistent $D $TARGET_URI""", twin=""),
    Operation("akkaha-relocate", "running !job", 4, "akkaha relocate $ID $TARGET --wait", twin="power_off"),
    Operation("akkaha-relocate-stopped", "off !wanted !saved !managed-save", 15, """
        akkaha relocate $ID $TARGET""", twin=""),
    Operation("akkaha-stop", "running !job", 8, """
        akkaha set $ID --state stopped --wait""", twin="power_off", wanted=False),
    Operation("akkaha-start", "off !wanted !saved !managed-save", 10, """
        akkaha set $ID --state started --wait""", twin="virsh start $D"),
]

OPERATIONS = {
    operation.name: operation
    for group in (POWER, SAVED_MEMORY, SNAPSHOTS, BACKUPS, BLOCK_JOBS, DEVICES, LIVE_CHANGES, DEFINITION, MONITORING,
                  MOVES)
    for operation in group
}

# AkkaHa keeps the snapshots and checkpoints that end with a transient domain, which leaves nothing to compare.
WHILE_TRANSIENT = {"define-again", "destroy", "crash", "suspend", "resume", "copy", "plug-disk", "akkaha-migrate"}

# The other commands of 'virsh help', by the reason why no operation has them.
NOT_GENERATED = {
    "needs an agent in the guest": """
        domfsfreeze domfsthaw domfsinfo domfstrim domhostname dompmsuspend dompmwakeup domtime get-user-sshkeys
        guestinfo guestvcpus qemu-agent-command set-user-password set-user-sshkeys""",
    "needs a virtio-mem driver in the guest": "update-memory-device",
    "needs a display": "domdisplay domdisplay-reload screenshot vncdisplay",
    "needs cgroup controllers, which the hosts of the labs lack": "blkiotune cpu-stats memtune schedinfo",
    "needs a CPU with SEV": "domsetlaunchsecstate",
    "needs a migration that lasts; these guests migrate at once": "migrate-postcopy",
    "holds files for as long as its connection lasts": "dom-fd-associate",
    "is interactive, or waits for events": "console event qemu-monitor-event",
    "is not implemented by the QEMU driver": "domxml-from-native lxc-enter-namespace qemu-attach send-process-signal",
}
