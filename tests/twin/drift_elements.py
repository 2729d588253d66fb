"""
The elements of a domain that name something on the host, and the damages to each.

XML and scripts have these variables: $N, the guest's name; $S, its directory on the share; $L, its directory on each
host; $P, the first four digits of its ports; $U, the first 35 characters of its UUIDs; and $IP, an address of its own.
"""
from dataclasses import dataclass, field

FUNCTIONS = r"""
MODULES=$(echo /usr/lib/*-linux-gnu/qemu)
NUMA=/sys/devices/system/node
BIOS=/usr/share/seabios/bios-256k.bin
image() { qemu-img convert -O qcow2 /mnt/vm/boot "$1"; }
medium() { printf "$2" >"$1"; truncate -s 1M "$1"; }
bridge() { ip link add "$1" up type bridge; }
network() { echo "<network><name>$1</name>$2</network>" | virsh "net-define /dev/stdin; net-start $1"; }
host_network() { bridge "$1"; network "$1" "<forward mode='bridge'/><bridge name='$1'/>$2"; }
filter() { echo "<filter name='$1'>$2</filter>" | virsh nwfilter-define /dev/stdin; }
pool() { virsh "pool-define-as $N dir --target $1; pool-start $N"; }
drop_pool() { virsh "pool-destroy $N; pool-undefine $N"; }
secret() { echo "<secret><uuid>${U}1</uuid></secret>" | virsh secret-define /dev/stdin; }
listen() { busybox httpd -p "$1" -h "$S"; }
serve() {
  python3 -c 'import os, signal, socket, sys
server = socket.create_server(sys.argv[1], family=socket.AF_UNIX)
os.fork() or signal.pause()' "$1" >/dev/null 2>&1
}
restart_libvirt() {
  pid=$(cat /run/libvirtd.service); kill "$pid"
  while kill -0 "$pid" || ! virsh uri; do sleep 0.2; done
}
# Shows libvirt a NUMA node without CPUs. The kernel takes memory from those nodes of a set that it has.
second_node() {
  nodes=$(mktemp -d -p /mnt); mkdir "$nodes"/node{0,1}
  for node in 0 1; do sed "s/^Node 0/Node $node/" $NUMA/node0/meminfo >"$nodes/node$node/meminfo"; done
  cp $NUMA/node0/cpumap "$nodes/node0"; echo 0 >"$nodes/node1/cpumap"
  mount --bind "$nodes" $NUMA; restart_libvirt
}
passphrase() { virsh secret-set-value "${U}1" "$(printf "$1" | base64)"; }
# Runs another managed guest with these devices on this host.
rival() {
  image "$S/rival"
  echo "<domain type='qemu'><name>$N-rival</name><memory>16384</memory><os><type>hvm</type></os><devices>
    <disk type='file'><driver type='qcow2'/><source file='$S/rival'/><target dev='vda'/></disk>$1</devices></domain>" |
    virsh "define /dev/stdin; start $N-rival"
  echo "akkaha remove $N-rival; virsh 'destroy $N-rival; undefine $N-rival'" >>/run/repairs
  akkaha add "$N-rival" --id "vm:1$P"
}
# Removes files from a directory that all hosts take from this machine.
uninstall() {
  if ! mountpoint -q "$1"; then
    layer=$(mktemp -d -p /mnt); mkdir "$layer"/{upper,work}
    mount -t overlay drift -o "lowerdir=$1,upperdir=$layer/upper,workdir=$layer/work" "$1"
    echo "umount --lazy $1" >>/run/repairs
  fi
  # libvirt compares the directory's time in whole seconds.
  before=$(stat -c %Y "$1"); (cd "$1" && rm -f "${@:2}"); touch -d "@$((before + 1))" "$1"
}
"""


@dataclass(frozen=True)
class Element:
    # The places of libvirt's schema that it covers, as regular expressions. See libvirt_schema.py.
    covers: str
    devices: str = ""
    os: str = ""
    domain: str = ""
    # Scripts that provide it: once on the owner, and then on each host.
    once: str = ""
    each: str = ""
    # Scripts after which a start fails or finds other data, and scripts that must raise no alarm.
    damages: dict[str, str] = field(default_factory=dict)
    harmless: dict[str, str] = field(default_factory=dict)
    # What marker.asm must print at the first boot.
    prints: bytes = b"1a.."
    # A domain has at most one element of a slot.
    slot: str = ""
    # Its damage hits every guest that has it. It is never drawn as an extra, where it would hide the seed's damage.
    is_host_wide: bool = False
    # The other elements do not work with it, so its seed draws none.
    is_alone: bool = False
    # A script that fails on the damaged host if the domain runs there, but not as it should.
    verify: str = ""


def boot_disk(source: str, kind: str = "file") -> str:
    return f"""<disk type='{kind}'><driver type='qcow2' cache='writethrough'/>{source}<target dev='vda'/>
        <boot order='1'/></disk>"""


def cd(source: str, kind: str = "file") -> str:
    return f"<disk type='{kind}' device='cdrom'><driver type='raw'/>{source}<target dev='hdc'/></disk>"


def nic(kind: str, content: str, rom: str = "enabled='no'") -> str:
    return f"<interface type='{kind}'>{content}<model type='virtio'/><rom {rom}/></interface>"


def plain(name: str, source: str = "", more: str = "") -> str:
    return f"""<disk type='file'><driver type='raw'/><source file='{name}'>{source}</source><target dev='vdb'/>
        {more}</disk>"""


def channel(kind: str, content: str, name: str) -> str:
    return f"<channel type='{kind}'>{content}<target type='virtio' name='{name}'/></channel>"


# All character devices share one definition in the schema, and so do all images.
CHARDEV = "devices/(serial|console|parallel|channel|redirdev|smartcard|rng/backend)"
IMAGE = "(devices/disk|os/nvram)(/backingStore|/source/dataStore)*"
BRIDGED = "<source bridge='br0'/>"
RECONNECT = "<reconnect enabled='yes' timeout='9'/>"
UNLABELLED = "<seclabel model='dac' relabel='no'/>"
UNPRIVILEGED = "<seclabel type='static' model='dac' relabel='yes'><label>+64055:+64055</label></seclabel>"
ENCRYPTED = "<encryption format='luks'><secret type='passphrase' uuid='${U}1'/></encryption>"
OWN_TAP = nic("ethernet", "<target dev='$N-own' managed='no'/>")
NAMED_TAP = nic("bridge", f"{BRIDGED}<target dev='$N-tap'/>")
OWN_SOCKET = channel("unix", "<source mode='bind' path='$L/taken'/>", "taken")
SHARED_MEMORY = "<memoryBacking><source type='memfd'/><access mode='shared'/></memoryBacking>"
VIRTIOFSD = "$(ls /usr/libexec/virtiofsd /usr/lib/qemu/virtiofsd 2>/dev/null | head -n 1)"
# SeaBIOS stands in for OVMF, which boots no boot sector.
FLASH = "cp $BIOS $L/code; truncate -s 128K $L/template"
DESCRIPTOR = """{"description": "", "interface-types": ["uefi"], "features": [], "tags": [],
  "targets": [{"architecture": "x86_64", "machines": ["pc-i440fx-*"]}],
  "mapping": {"device": "flash", "executable": {"filename": "/mnt/efi/code", "format": "raw"},
              "nvram-template": {"filename": "/mnt/efi/template", "format": "raw"}}}"""

ELEMENTS = {
    "image": Element(
        f"{IMAGE}/source/@file", boot_disk("<source file='$S/disk'/>"), slot="boot", once="image $S/disk",
        harmless={"nothing": "true"}),
    "second-share": Element(
        "", boot_disk("<source file='/mnt/nas/$N'/>"), slot="boot", once="image /mnt/nas/$N", is_host_wide=True,
        damages={"copy-mounted": """cp -a /mnt/nas $L/nas; mkdir $L/real; mount --move /mnt/nas $L/real
            bindfs -o subtype=glusterfs $L/nas /mnt/nas
            echo "umount --lazy /mnt/nas; mount --move $L/real /mnt/nas" >>/run/repairs"""}),
    "volume": Element(
        f"{IMAGE}/source/@(pool|volume)", boot_disk("<source pool='$N' volume='disk'/>", "volume"), slot="boot",
        once="mkdir $S/pool; image $S/pool/disk", each="pool $S/pool",
        damages={"pool-stopped": "virsh pool-destroy $N",
                 "local-copy": "drop_pool; cp -a $S/pool $L/pool; pool $L/pool",
                 "shared-copy": "drop_pool; cp -a $S/pool $S/copy; pool $S/copy"},
        harmless={"pool-redefined": "drop_pool; pool $S/pool"}),
    "backing-file": Element(
        "", boot_disk("<source file='$S/disk'/>"), slot="boot",
        once="qemu-img create -f qcow2 -u -F raw -b $L/base $S/disk 1M", each="cp /mnt/vm/boot $L/base",
        damages={"missing": "rm $L/base", "other-content": "printf b | dd of=$L/base seek=1024 conv=notrunc"},
        harmless={"copied-again": "cp $L/base $L/new; mv $L/new $L/base"}),
    "read-only-disk": Element(
        # The BIOS offers a virtio disk only if it is bootable.
        "", """<disk type='file'><driver type='raw'/><source file='$L/data'/><target dev='vdb'/><readonly/>
               <boot order='2'/></disk>""",
        slot="vdb", prints=b"1aa.", each="medium $L/data a", damages={"other-content": "medium $L/data b"}),
    "encrypted-disk": Element(
        f"{IMAGE}(/source)?/(encryption|auth)/secret/@(uuid|usage)",
        plain("$S/luks", more=ENCRYPTED),
        slot="vdb", once="cp /mnt/vm/luks $S/luks", each="secret; passphrase key",
        damages={"no-secret": "virsh secret-undefine ${U}1", "no-value": "virsh secret-undefine ${U}1; secret",
                 "wrong-value": "passphrase wrong"},
        harmless={"second-key": "passphrase spare"}),
    "relabelled-disk": Element(
        "seclabel/label", plain("$L/own/data", more="<readonly/>"), domain=UNPRIVILEGED, slot="vdb", is_alone=True,
        each="mkdir $L/own; medium $L/own/data a",
        damages={"closed-directory": "chmod 700 $L/own", "unreadable": "chmod 0 $L/own/data"},
        harmless={"private": "chmod 600 $L/own/data"}),
    "unlabelled-disk": Element(
        "", plain("$L/data", UNLABELLED, "<readonly/>"), domain=UNPRIVILEGED, slot="vdb", is_alone=True,
        each="medium $L/data a",
        damages={"private": "chmod 600 $L/data"}, harmless={"by-group": "chmod 640 $L/data; chgrp 64055 $L/data"}),
    "written-disk": Element(
        "", plain("$S/data/raw"), slot="vdb", once="mkdir $S/data; medium $S/data/raw a",
        damages={"read-only": """mount -o bind,ro $S/data $S/data; echo "umount --lazy $S/data" >>/run/repairs"""}),
    "iso": Element(
        "", cd("<source file='$L/iso'/>"), slot="cd", prints=b"1a.a", each="medium $L/iso a",
        damages={"dangling-link": "ln -sf $L/gone $L/iso", "other-content": "medium $L/iso b"}),
    "optional-iso": Element(
        "", cd("<source file='$L/iso' startupPolicy='optional'/>"), slot="cd", each="medium $L/iso -",
        harmless={"missing": "rm $L/iso"}),
    "http-iso": Element(
        "", cd("<source protocol='http' name='iso'><host name='10.78.0.3' port='${P}0'/></source>", "network"),
        slot="cd", once="medium $S/iso a", each="listen ${P}0", is_host_wide=True,
        damages={"no-module": "uninstall $MODULES block-curl.so"}),
    "9p": Element(
        "devices/filesystem/source/@dir",
        "<filesystem><source dir='$L/export'/><target dir='9p'/><readonly/></filesystem>",
        each="mkdir $L/export", damages={"no-directory": "rmdir $L/export"}),
    "virtiofs": Element(
        "", "<filesystem><driver type='virtiofs'/><source dir='$S'/><target dir='fs'/></filesystem>",
        domain=SHARED_MEMORY, slot="virtiofs", is_host_wide=True,
        damages={"not-installed": "cd /usr/share/qemu/vhost-user; uninstall $PWD *virtiofsd*"}),
    "virtiofs-binary": Element(
        "devices/filesystem/binary/@path",
        """<filesystem><driver type='virtiofs'/><binary path='$L/virtiofsd'/><source dir='$S'/><target dir='fs'/>
           </filesystem>""",
        domain=SHARED_MEMORY, slot="virtiofs", each=f"ln -s {VIRTIOFSD} $L/virtiofsd",
        damages={"missing": "rm $L/virtiofsd"}),

    # The hosts share one kernel and QEMU, so each has these CPUs only in part, and none may refuse them.
    "cpu-set": Element(
        "(vcpu|cputune/.*)/@cpuset", harmless={"in-part": "true"},
        domain="<vcpu cpuset='0-900'>1</vcpu><cputune><vcpupin vcpu='0' cpuset='0-63,900'/></cputune>"),
    "cpu-model": Element(
        "cpu/model", harmless={"in-part": "true"}, slot="cpu",
        domain="<cpu mode='custom'><model>Skylake-Server</model></cpu>"),
    "checked-cpu-model": Element(
        "cpu/feature/@name", harmless={"in-part": "true"}, slot="cpu",
        domain="""<cpu mode='custom' check='partial'><model>Nehalem</model>
                  <feature policy='optional' name='avx512f'/><feature policy='force' name='rtm'/></cpu>"""),
    "numa-set": Element(
        "numatune/.*/@nodeset", domain="<numatune><memory mode='strict' nodeset='0-1'/></numatune>", is_host_wide=True,
        each="mountpoint -q $NUMA || second_node", damages={"in-part": "umount --lazy $NUMA; restart_libvirt"}),

    "bridge": Element(
        "devices/interface/source/@bridge", nic("bridge", "<source bridge='$N-br'/>"), each="bridge $N-br",
        damages={"missing": "ip link del $N-br"}),
    "network": Element(
        "devices/interface/source/@network", nic("network", "<source network='$N-net'/>"), each="host_network $N-net",
        damages={"stopped": "virsh net-destroy $N-net", "no-bridge": "ip link del $N-net"},
        harmless={"other-bridge": """virsh "net-destroy $N-net; net-undefine $N-net"; ip link del $N-net
            network $N-net "<forward mode='bridge'/><bridge name='br0'/>" """}),
    "portgroup": Element(
        "devices/interface/source/@portgroup", nic("network", "<source network='$N-pg' portgroup='a'/>"),
        each="""host_network $N-pg "<portgroup name='a' trustGuestRxFilters='yes'/>" """,
        verify="virsh net-port-dumpxml $N-pg $(virsh net-port-list $N-pg --uuid) | grep -q trustGuest",
        damages={"missing": """virsh net-update $N-pg delete portgroup "<portgroup name='a'/>" --live"""},
        harmless={"another": """virsh net-update $N-pg add portgroup "<portgroup name='b' default='yes'/>" --live"""}),
    "filter": Element(
        "devices/interface/filterref/@filter", nic("bridge", f"{BRIDGED}<filterref filter='$N'/>"),
        each="""filter $N-inner; filter $N "<filterref filter='$N-inner'/>" """,
        damages={"missing": "virsh nwfilter-undefine $N", "inner-missing": "virsh nwfilter-undefine $N-inner"}),
    "named-tap": Element(
        "devices/interface/target/@dev", NAMED_TAP,
        damages={"taken": "ip tuntap add $N-tap mode tap", "rival": f'rival "{NAMED_TAP}"'}),
    "unmanaged-tap": Element(
        "", OWN_TAP, each="ip tuntap add $N-own mode tap",
        damages={"missing": "ip link del $N-own", "rival": f'rival "{OWN_TAP}"'}),
    "script": Element(
        "devices/interface/script/@path", nic("ethernet", "<script path='$L/up'/>"),
        each=r"printf '#!/bin/sh\ntouch %s\n' $L/was-run >$L/up; chmod +x $L/up",
        damages={"not-executable": "chmod -x $L/up"}),
    "rom": Element(
        "devices/(interface|hostdev)/rom/@file", nic("bridge", BRIDGED, "file='$L/rom'"), each="truncate -s 4K $L/rom",
        damages={"missing": "rm $L/rom"}),
    "socket-nic": Element(
        "devices/interface/source/@(address|port)", nic("server", "<source address='127.0.0.1' port='${P}1'/>"),
        damages={"port-taken": "listen ${P}1"}),

    "vnc": Element(
        "devices/graphics/@(port|tlsPort|websocket)", "<graphics type='vnc' port='${P}2' websocket='${P}3'/>",
        slot="graphics",
        damages={"port-taken": "listen ${P}2", "websocket-taken": "listen 127.0.0.1:${P}3",
                 "rival": """rival "<graphics type='vnc' port='${P}2' listen='0.0.0.0'/>" """,
                 "rival-on-other-address": """rival "<graphics type='vnc' port='${P}2' listen='10.78.0.2'/>" """},
        harmless={"taken-on-other-address": "listen 10.78.0.2:${P}2"}),
    "contested-socket": Element(
        # The second domain starts, and takes the socket from the first.
        "", OWN_SOCKET, damages={"rival": f'rival "{OWN_SOCKET}"; ln $L/taken $L/first'},
        verify="[ ! -e $L/first ] || [ $L/first -ef $L/taken ]"),
    "vnc-address": Element(
        "devices/graphics/(@listen|listen/@address)", "<graphics type='vnc' autoport='yes' listen='$IP'/>",
        slot="graphics", each="ip addr add $IP/32 dev lo", damages={"missing": "ip addr del $IP/32 dev lo"}),
    "vnc-network": Element(
        "devices/graphics/listen/@network",
        "<graphics type='vnc' autoport='yes'><listen type='network' network='$N-vnc'/></graphics>", slot="graphics",
        each="host_network $N-vnc; ip addr add $IP/32 dev $N-vnc",
        damages={"undefined": 'virsh "net-destroy $N-vnc; net-undefine $N-vnc"'},
        harmless={"stopped": "virsh net-destroy $N-vnc"}),
    "vnc-socket": Element(
        "devices/graphics(/listen)?/@socket", "<graphics type='vnc' socket='$L/vnc/socket'/>", slot="graphics",
        each="mkdir $L/vnc", damages={"no-directory": "rmdir $L/vnc"}),
    "spice": Element(
        "", "<graphics type='spice' autoport='yes'/>", slot="graphics", is_host_wide=True,
        damages={"no-module": "uninstall $MODULES ui-spice-core.so"}),
    "qxl": Element(
        "", "<video><model type='qxl'/></video>", is_host_wide=True,
        damages={"no-module": "uninstall $MODULES hw-display-qxl.so"}),
    "extra-device": Element(
        "commandline/arg/@value", is_host_wide=True,
        domain="""<commandline xmlns='http://libvirt.org/schemas/domain/qemu/1.0'>
                  <arg value='-device'/><arg value='virtio-gpu-pci,addr=0x1e'/></commandline>""",
        damages={"no-module": "uninstall $MODULES hw-display-virtio-gpu-pci.so"}),

    "serial-file": Element(
        f"{CHARDEV}/source/@path", "<serial type='file'><source path='$L/serial/out'/></serial>",
        each="mkdir $L/serial; touch $L/serial/out",
        damages={"no-directory": "rm -r $L/serial"}, harmless={"no-file": "rm $L/serial/out"}),
    "serial-port": Element(
        f"{CHARDEV}/source/@(host|service)",
        "<serial type='tcp'><source mode='bind' host='0.0.0.0' service='${P}4' tls='no'/></serial>",
        damages={"taken": "listen 127.0.0.1:${P}4"}),
    "serial-tls": Element(
        "", "<serial type='tcp'><source mode='bind' host='127.0.0.1' service='${P}5' tls='yes'/></serial>",
        each="mkdir -p /etc/pki/qemu; cp /mnt/vm/*.pem /etc/pki/qemu", is_host_wide=True,
        damages={"no-key": "rm -f /etc/pki/qemu/server-key.pem"}),
    "log": Element(
        f"{CHARDEV}/log/@file", channel("null", "<log file='$L/log/out'/>", "log"), each="mkdir $L/log",
        damages={"no-directory": "rmdir $L/log"}),
    "listening-socket": Element(
        "", channel("unix", "<source mode='bind' path='$L/run/socket'/>", "bind") + channel("unix", "", "automatic"),
        each="mkdir $L/run", damages={"no-directory": "rmdir $L/run"}),
    "connecting-socket": Element(
        "", channel("unix", "<source mode='connect' path='$L/peer'/>", "connect"), each="serve $L/peer",
        damages={"missing": "rm $L/peer"}),
    "reconnecting-socket": Element(
        "", channel("unix", f"<source mode='connect' path='$L/late'>{RECONNECT}</source>", "reconnect"),
        each="serve $L/late", damages={"missing": "rm $L/late"}),
    "unlabelled-socket": Element(
        "", channel("unix", f"<source mode='connect' path='$L/own'>{RECONNECT}{UNLABELLED}</source>", "unlabelled"),
        each="serve $L/own", harmless={"missing": "rm $L/own"}),
    "pipe": Element(
        "", channel("pipe", "<source path='$L/pipe'/>", "pipe"), each="mkfifo $L/pipe",
        damages={"missing": "rm $L/pipe"}, harmless={"two-pipes": "rm $L/pipe; mkfifo $L/pipe.{in,out}"}),
    "rng": Element(
        "devices/rng/backend", "<rng model='virtio'><backend model='random'>$L/random</backend></rng>",
        each="ln -s /dev/urandom $L/random", damages={"missing": "rm $L/random"}),

    "emulator": Element(
        "devices/emulator", "<emulator>/mnt/qemu</emulator>", is_host_wide=True,
        each="ln -sf /usr/bin/qemu-system-x86_64 /mnt/qemu", damages={"missing": "rm -f /mnt/qemu"}),
    "loader": Element(
        "os/(loader|nvram|nvram/@template)", slot="firmware", each=FLASH,
        os="<loader readonly='yes' type='pflash'>$L/code</loader><nvram template='$L/template'/>",
        damages={"missing": "rm $L/code"}, harmless={"no-template": "rm $L/template"}),
    "efi": Element(
        "", slot="firmware", is_host_wide=True,
        each=f"""{FLASH}; mkdir -p /mnt/efi /etc/qemu/firmware; cp $L/code $L/template /mnt/efi
            echo '{DESCRIPTOR}' >$L/json; mv $L/json /etc/qemu/firmware/00-drift.json""",
        damages={"missing": "rm -f /mnt/efi/code"}),
    "kernel": Element(
        "os/(kernel|initrd)", os="<kernel>$L/kernel</kernel><initrd>$L/initrd</initrd>",
        # A Linux header whose only instruction makes the BIOS boot the next device.
        each=r"""printf '\xcd\x18HdrS\2\2\0\0\0\0\0\0\0\0\0\1' | dd of=$L/kernel seek=1
            truncate -s 8K $L/kernel $L/initrd""",
        damages={"no-initrd": "rm $L/initrd"}),
    "acpi-table": Element(
        "os/acpi/table", os="<acpi><table type='slic'>$L/slic</table></acpi>",
        each=r"printf 'SLIC\x24' >$L/slic; truncate -s 36 $L/slic", damages={"missing": "rm $L/slic"}),
    "fw-cfg": Element(
        "sysinfo/entry/@file", domain="<sysinfo type='fwcfg'><entry name='opt/drift' file='$L/fw'/></sysinfo>",
        each="echo >$L/fw", damages={"missing": "rm $L/fw"}),
    "name": Element(
        "name", damages={"taken": """echo "<domain type='qemu'><name>$N</name><memory>16384</memory>
            <os><type>hvm</type></os></domain>" | virsh define /dev/stdin"""}),
}

DAMAGES = {f"{name}:{damage}": script for name, element in ELEMENTS.items()
           for damage, script in (element.damages | element.harmless).items()}


@dataclass(frozen=True)
class HostDamage:
    """It hits every guest, so a batch shares it, and repairs it before the guests' own damages."""

    script: str
    repair: str = "true"
    is_harmful: bool = True


LOG_DAEMON = "$(cat /run/virtlogd.pid)"
LIBVIRTD = "$(cat /run/libvirtd.service)"
HOST_DAMAGES = {f"host:{name}": damage for name, damage in {
    "no-log-daemon": HostDamage(f"kill -9 {LOG_DAEMON}", "virtlogd --daemon"),
    "no-descriptors": HostDamage(
        f"prlimit --pid {LIBVIRTD} --nofile=$(($(ls /proc/{LIBVIRTD}/fd | wc -l) + 2)):",
        # The test's own start may abort libvirtd. The next one has the usual limit.
        f"until prlimit --pid {LIBVIRTD} --nofile=1024: && virsh uri; do sleep 0.2; done"),
    "full-run": HostDamage("mount -o remount,size=8m /run; ! cat /dev/zero >/run/full", "rm /run/full"),
    "log-daemon-restarted": HostDamage(
        f"kill {LOG_DAEMON}; while [ -e /run/virtlogd.pid ]; do sleep 0.1; done; virtlogd --daemon",
        is_harmful=False),
    "read-only-disk": HostDamage(
        "mount -o bind,ro /var/lib/libvirt/qemu /var/lib/libvirt/qemu", "umount --lazy /var/lib/libvirt/qemu"),
    "refusing-hook": HostDamage(
        "printf '#!/bin/sh\\n[ $2 != start ]' | install /dev/stdin /etc/libvirt/hooks/qemu.d/drift",
        "rm /etc/libvirt/hooks/qemu.d/drift"),
}.items()}

# The other places of the schema that take free text or a port, by the reason why no seed damages them.
NOT_DAMAGED = {
    "checked, but the lab's hosts share one kernel and QEMU, and have no such hardware": f"""
        os/type/@machine os/(dtb|shim) cpu/vendor
        seclabel/@model blkiotune/device/path devices/input/source/@(dev|evdev) devices/.*/@rendernode
        devices/interface/(source/@dev|model/@type|backend/@(tap|vhost)) devices/memory/source/(path|nodemask)
        {IMAGE}/source/@dev""",
    "checked like the other files and secrets, but the lab lacks the program that uses it": f"""
        {IMAGE}/source/(@dir|@path|config/@file|host/@socket|reservations/source/@path|knownHosts/@path)
        {IMAGE}/source/identity/@keyfile devices/filesystem/source/@socket devices/tpm/backend/encryption/@secret
        devices/interface/(source/@path|backend/@logFile)""",
    "it binds the guest to its host, so there is no failover": """
        devices/shmem/.* devices/hostdev/source/.* devices/tpm/backend/device/@path""",
    "it is replicated with the definition": "devices/tpm/backend/(source/@path|profile/.*)",
    "it names something on a server; the storage's probe covers writable disks": f"""
        {IMAGE}/source/(@name|@query|@tlsHostname|(host|cookies|identity|initiator|snapshot)/.*) .*/auth/@username""",
    "a start creates it, as systemd does a partition, or goes on without it": """
        resource/partition clock/@timezone devices/interface/downscript/@path devices/pstore/path""",
    "not checked: only a start shows whether its service or the kernel accepts it": """
        devices/(audio|lease)/.* devices/smartcard/(certificate|database) devices/vsock/cid/@address
        devices/graphics/@(display|xauth|address|keymap) cputune/cachetune/@id devices/.*/driver/@model
        devices/interface/(portForward|virtualport|source/(local|ip|route))/.* commandline/env/.* override/.*
        seclabel/(base|image)label .*/source/seclabel/.* .*/@fdgroup""",
    "for another hypervisor": """
        bootloader(_args)? datacenterpath namespace/.* os/(init(arg|dir|env.*|group|user)?|root) features/xen/.*
        .*/backenddomain/@name .*/source/@(master|slave) devices/filesystem/source/@(dev|file|name)
        devices/interface/(guest/.*|source/@(name|portgroupid|switchid))""",
    "only in the XML of a running domain": ".*/(mirror|privateData)/.* .*/@(tty|portid|currentAddress)",
    "it describes the guest, and names nothing on the host": """
        .*/@(units?|vcpus|cpus|iothreads|loadparm|mode|startport) (.*/)?uuid genid title description metadata/.*
        capabilities/.* launchSecurity/.* os/cmdline sysinfo/(.*/)?entry(/@name)? .*vendor_id.* .*/alias/@name
        resource/fibrechannel/@appid memoryBacking/hugepages/page/@nodeset .*/(group_name|throttlefilter/@group)
        devices/[a-z]*/(address|ip|route|teaming)/.* .*/target/(@port|@name|@address|@dir|address/@base)
        devices/disk/(target/@dev|driver/@name|product|serial|vendor) .*/encryption/(cipher|ivgen)/.*
        devices/interface/(mac/@address|filterref/parameter/.*) devices/graphics/@(passwd|username)
        .*/source/@channel clock/@adjustment devices/redirfilter/.*""",
}
