# shellcheck shell=bash disable=SC2016,SC2154
# What the tests of 'akkaha assess' share. Only pve1 has the program, and only unpacked.
report="$MACHINES/assessment.json" mistakes=0
unpacked=/opt/unpacked/usr/lib/akkaha

mistake() { say "WRONG: $*"; mistakes=$((mistakes + 1)); }
finish() { [ "$mistakes" = 0 ] || fail "$mistakes checks have failed"; }

unpack() {
  [ -n "${PACKAGE:-}" ] || { "$checkout/packaging/deb" "$MACHINES/package"; PACKAGE="$(ls "$MACHINES"/package/akkaha_*.deb)"; }
  dpkg-deb --fsys-tarfile "$PACKAGE" | on pve1 'mkdir /opt/unpacked && tar -C /opt/unpacked -x'
}

# A container's /sys shows the network of its creator.
show_own_network() {
  on "$1" 'mkdir /run/sys; mount -t sysfs sysfs /run/sys
    for d in class/net devices/virtual/net; do mount --bind /run/sys/$d /sys/$d; done; umount /run/sys'
}

akkaha() { on pve1 "DOTNET_ROOT=$unpacked/dotnet $unpacked/akkaha $*" </dev/null; }

# assess EXIT-CODE ARGUMENT...: leaves the JSON in $report.
assess() {
  local code=0 began=${EPOCHREALTIME/./}
  akkaha assess --json "${@:2}" >"$report" || code=$?
  took_ms=$(((${EPOCHREALTIME/./} - began) / 1000))
  say "assess ${*:2}: $took_ms ms, $(ask 'print(r["summary"])')"
  [ "$code" = "$1" ] || { mistake "the exit code is $code, not $1"; cat "$report"; }
}

# ask PYTHON: with the report as r, and its guests as g.
ask() {
  python3 -c "import json, sys
r = json.load(open(sys.argv[1])); g = [guest for failure in r['failures'] for guest in failure['guests']]
$1" "$report"
}

# predicts GUEST FATE PATTERN: the pattern names the cause and the remedy.
predicts() {
  local line; line="$(ask "print(*[(e['fate'], e['problem']) for e in g if e['name'] == '$1'][:1])")"
  [[ $line =~ ^..$2.*$3 ]] || mistake "$1: expected $2 and /$3/, got $line"
}

# remarks NAME...: all that are warnings or worse.
remarks() {
  local found; found="$(ask 'print(*sorted(e["name"] for e in r["remarks"] if e["kind"] != "unknown"))')"
  [ "$found" = "$*" ] || mistake "expected the remarks '$*', got '$found'"
}

# Files, mounts and guests. Logs grow with each login, a manager keeps rewriting its status and queues, and libvirt caches
# what it is asked about QEMU.
inventory() {
  for node in pve1 pve2 pve3; do
    on "$node" bash <<'END'
hostname
find / /tmp /dev/shm -xdev \( -path /var/log -o -path /var/lib/wtmpdb -o -path /var/lib/pve-cluster -o -path /var/lib/rrdcached \
  -o -path '/dev/shm/qb-*' -o -path /var/cache/libvirt \) -prune -o -type f -printf '%p %s %T@ %m %U\n' -o -print | sort
find /run -xdev \( -path /run/systemd -o -path /run/user -o -path /run/log \) -prune -o -print | sort
[ ! -d /etc/pve ] || find /etc/pve -type f -name '*.c[of]*' ! -name '*.tmp.*' -exec md5sum {} + | sort
cut -d' ' -f5 /proc/1/mountinfo | grep -v ^/run/user | sort
pgrep -f '^[^ ]*(qemu-system|kvm|akkaha)'
true
END
  done
  find_shared -name '*.boots' -o -printf '%p %s %T@ %C@\n' | sort
}
find_shared() { find "$MACHINES/vm" "$@"; }

# changes_nothing COMMAND...
changes_nothing() {
  inventory >"$MACHINES/before"
  "$@"
  inventory | diff "$MACHINES/before" - || mistake "the hosts or the storage have changed"
}
