#!/bin/sh
# A libvirtd with private directories under /run, /var and /etc, to be run in a mount namespace: unshare --mount sh libvirtd.sh FOLDER
# Its socket is FOLDER/libvirt-sock. Debian's daemon package alone creates neither the user nor the group that the driver looks up
# before it reads its configuration.
# With an ADDRESS after FOLDER it is a host of a cluster: it accepts migrations there, and its files in FOLDER/root survive a power cut.
# FOLDER/prepare, if it exists, is sourced last, to change the settings and the environment.
set -e
(cat /etc/passwd; echo 'libvirt-qemu:x:64055:64055::/:/bin/false') > "$1/passwd"
(cat /etc/group; echo 'libvirt-qemu:x:64055:'; echo 'kvm:x:64056:') > "$1/group"
mount --bind "$1/passwd" /etc/passwd
mount --bind "$1/group" /etc/group
for folder in /run/libvirt /var/lib/libvirt /var/cache/libvirt /var/log/libvirt /etc/libvirt /etc/pki/qemu; do
  mkdir -p $folder
  if [ -n "$2" ] && [ $folder != /run/libvirt ]; then
    mkdir -p "$1/root$folder"
    mount --bind "$1/root$folder" $folder
  else
    mount -t tmpfs tmpfs $folder
  fi
done
mkdir -p /var/log/libvirt/qemu
printf 'user = "root"\ngroup = "root"\nsecurity_driver = "none"\nstdio_handler = "file"\ncgroup_controllers = []\n' > /etc/libvirt/qemu.conf
printf 'unix_sock_dir = "%s"\nauth_unix_rw = "none"\n' "$1" > "$1/libvirtd.conf"
if [ -n "$2" ]; then
    printf 'listen_tls = 0\nlisten_tcp = 1\nauth_tcp = "none"\nlisten_addr = "%s"\nhost_uuid = "%s"\n' "$2" "$(cat /proc/sys/kernel/random/uuid)" >> "$1/libvirtd.conf"
    mkdir -p /var/log/swtpm "$1/root/var/log/swtpm"
    mount --bind "$1/root/var/log/swtpm" /var/log/swtpm
fi
# shellcheck source=/dev/null
[ ! -e "$1/prepare" ] || . "$1/prepare"
exec libvirtd ${2:+--listen} --config "$1/libvirtd.conf" --pid-file "$1/pid"
