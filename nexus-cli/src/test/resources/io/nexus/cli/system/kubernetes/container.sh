#!/bin/sh
# Builds a read-only root file system and runs a command in it without privileges. Call it in new mount, PID and UTS
# namespaces. This machine's /usr and Java stand in for the base image.
# Usage: container.sh ROOT HOSTNAME WORKDIR UID GID GROUPS [SOURCE TARGET ro|rw]... -- VARIABLE=VALUE... COMMAND...
set -eu
root=$1 workdir=$3 uid=$4 gid=$5 groups=$6
echo "$2" >/proc/sys/kernel/hostname
shift 6

bind() {
  if [ -d "$1" ]; then
    mkdir -p "$root$2"
  else
    mkdir -p "$(dirname "$root$2")"
    touch "$root$2"
  fi
  mount --bind "$1" "$root$2"
  mount -o "remount,bind,$3" "$root$2"
}

umask 022
mount -t tmpfs -o mode=755 image "$root"
mkdir "$root/etc" "$root/proc" "$root/tmp"
for path in /usr /bin /sbin /lib /lib64 /etc/alternatives /etc/java* /etc/ld.so.cache; do
  if [ -h "$path" ]; then
    cp -P "$path" "$root$path"
  elif [ -e "$path" ]; then
    bind "$path" "$path" ro
  fi
done
for device in null random urandom; do
  bind "/dev/$device" "/dev/$device" rw
done
mount -t proc proc "$root/proc"
echo 'hosts: files' >"$root/etc/nsswitch.conf"
echo 'multi on' >"$root/etc/host.conf"
while [ "$1" != -- ]; do
  bind "$1" "$2" "$3"
  shift 3
done
shift
mount -o remount,ro "$root"

exec chroot "$root" setpriv --reuid "$uid" --regid "$gid" --groups "$groups" --no-new-privs --bounding-set -all \
  env -i -C "$workdir" "$@"
