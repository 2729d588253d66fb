"""
What the twin test does to a Proxmox guest. Each line of a script is a shell command whose exit code is compared.
$G is the guest's number, $SPARE a free one, $N the number of the step, $TARGET another node, and $ID its resource.
"""
from libvirt_operations import Operation

FUNCTIONS = r"""
snapshots() { sed -n 's/^\[\(step.*\)\]$/\1/p' /etc/pve/qemu-server/$G.conf; }
other_storage() { grep -q '^virtio0: shared:' /etc/pve/qemu-server/$G.conf && echo second || echo shared; }
init() { lxc-info --name $G --pid --no-humanize; }
backups() { mkdir -p /mnt/vm/backups-$G; echo /mnt/vm/backups-$G; }
"""


def common(tool: str) -> list[Operation]:
    return [
        Operation("start", "off !locked", 40, f"{tool} start $G"),
        Operation("start-again", "running", 1, f"{tool} start $G"),
        Operation("stop", "active", 3, f"{tool} stop $G"),
        Operation("shutdown", "running", 3, f"{tool} shutdown $G"),
        Operation("reboot", "running", 3, f"{tool} reboot $G"),
        Operation("ha-disable", "!disabled", 1, "ha-manager set $ID --state disabled"),
        Operation("ha-migrate", "running", 2, "ha-manager migrate $ID $TARGET"),
        Operation("ha-relocate", "running", 2, "ha-manager relocate $ID $TARGET"),
        Operation("migrate-offline", "off !locked", 10, f"{tool} migrate $G $TARGET"),
        Operation("set-memory", "!locked", 2, f"{tool} set $G --memory $((32 + 8 * N))"),
        Operation("describe", "!locked", 1, f'{tool} set $G --tags step$N --description "step $N" --startup order=$N'),
        Operation("own-hookscript", "!locked", 2, f"{tool} set $G --hookscript shared:snippets/own"),
        Operation("lock-and-unlock", "!locked", 1, f"""
            {tool} set $G --lock backup
            {tool} unlock $G"""),
        Operation("clone", "off !locked", 8, f"""
            {tool} clone $G $SPARE --full 1
            {tool} destroy $SPARE"""),
        Operation("akkaha-stop", "running", 2, "akkaha set $ID --state stopped --wait",
                  twin="ha-manager set $ID --state stopped"),
        Operation("akkaha-start", "off !locked", 15, "akkaha set $ID --state started --wait",
                  twin="ha-manager set $ID --state started"),
        Operation("akkaha-relocate", "running", 2, "akkaha relocate $ID $TARGET --wait",
                  twin="ha-manager relocate $ID $TARGET"),
    ]


VM = [
    *common("qm"),
    Operation("crash", "active", 3, "kill -9 $(cat /run/qemu-server/$G.pid)"),
    Operation("reset", "running", 1, "qm reset $G"),
    Operation("suspend", "running", 2, "qm suspend $G"),
    Operation("resume", "paused", 30, "qm resume $G"),
    Operation("rename", "", 2, "qm set $G --name step$N"),
    Operation("snapshot", "!paused", 4, "qm snapshot $G step$N"),
    Operation("rollback", "snapshot", 6, "qm rollback $G $(snapshots | tail -n 1)"),
    Operation("rollback-and-start", "snapshot", 6, "qm rollback $G $(snapshots | tail -n 1) --start 1"),
    Operation("delete-snapshot", "snapshot", 3, "qm delsnapshot $G $(snapshots | head -n 1)"),
    Operation("resize", "", 1, "qm disk resize $G virtio0 +1M"),
    Operation("add-disk", "", 2, "qm set $G --virtio$((N + 1)) shared:0.001,format=qcow2"),
    Operation("add-nic", "", 1, "qm set $G --net$N virtio,bridge=vmbr0"),
    Operation("move-disk", "off !snapshot", 10, "qm disk move $G virtio0 $(other_storage) --format qcow2 --delete 1"),
    Operation("migrate", "running", 5, "qm migrate $G $TARGET --online"),
    Operation("akkaha-migrate", "running", 3, "akkaha migrate $ID $TARGET --wait",
              twin="ha-manager migrate $ID $TARGET"),
]

CONTAINER = [
    *common("pct"),
    Operation("crash", "running", 3, "kill -9 $(init)"),
    Operation("reboot-inside", "running", 6, "kill -TERM $(init)"),
    Operation("rename", "!locked", 2, "pct set $G --hostname step$N"),
    Operation("exec", "running", 1, "pct exec $G -- /bin/echo"),
    Operation("push", "running", 1, "pct push $G /etc/hostname /tmp/step$N"),
    Operation("mount", "off !locked", 8, "pct mount $G"),
    Operation("unmount", "locked", 60, "pct unmount $G"),
    Operation("backup-stop", "!locked", 4, "vzdump $G --mode stop --dumpdir $(backups)"),
    Operation("backup-suspend", "running", 3, "vzdump $G --mode suspend --dumpdir $(backups) --tmpdir /var/tmp"),
    Operation("restore", "off !locked backup", 15,
              "pct restore $G $(ls $(backups)/*.tar | tail -n 1) --force 1 --rootfs shared:0 --unprivileged 0"),
    Operation("migrate", "running", 5, "pct migrate $G $TARGET --restart"),
]

OPERATIONS_BY_TOOL = {tool: {each.name: each for each in table} for tool, table in (("qm", VM), ("pct", CONTAINER))}
