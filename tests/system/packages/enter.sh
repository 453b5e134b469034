#!/usr/bin/env bash
# enter.sh ROOT COMMAND...: runs a command in the directory /mainstay of another system's root. Run it as root. The mounts are private to
# the command and end with it.
set -euo pipefail
[ $# -ge 2 ] || { echo "usage: enter.sh ROOT COMMAND..." >&2 && exit 2; }
[ "$1" = --mount ] || exec unshare --mount "$0" --mount "$(readlink -f "$1")" "${@:2}"
root=$2

mount --bind "$root" "$root"
mount -t proc proc "$root/proc"
mount --rbind /dev "$root/dev"
mount --rbind /sys "$root/sys"
# A process under chroot may not create user namespaces, which some tests need.
cd "$root" && pivot_root . . && PATH=/usr/sbin:/usr/bin && hash -r && umount --lazy .
exec env -u TMPDIR -u CCACHE_DIR --chdir=/mainstay HOME=/root LANG=C.UTF-8 PATH=/usr/local/bin:/usr/sbin:/usr/bin "${@:3}"
