#!/bin/sh
# data.sh ACTION DATA-DIRECTORY [ARGUMENT...]: inspects or replaces the data of the node on this host. Run it as root.
#
#   survey ADDRESS...   Prints lines NAME=VALUE about the host, and about a connection to each address. It changes nothing.
#   locate              Prints where the node's data is. While data.directory changes, that is the installed configuration's path.
#   stop                Stops and disables the node.
#   set-aside           Also moves the node's data to a new subdirectory replaced-TIME. This works on a mount point, too.
#   receive BYTES       Unpacks a data directory from standard input. Its files must have this total size.
#   check-share         Checks that the node sees a file of the backup share, which is given instead of DATA-DIRECTORY.
#
# Each action can be repeated after an interruption. The exit codes are those of host.sh.
set -eu
action=$1 data=$2
shift 2
incoming=$data/incoming aside=$data/replaced-partly

refuse() { printf '%s\n' "$1" >&2 && exit "${2:-3}"; }
fact() { name=$1 && shift && if "$@"; then echo "$name=yes"; else echo "$name=no"; fi; }

as_node() {
  if [ "$(id -u mainstay)" = "$(id -u)" ]; then "$@"; else setpriv --reuid mainstay --regid mainstay --init-groups "$@"; fi
}

# A link could lead root to any file, so root leaves it to the node's user to create or move names in the data directory.
refuse_foreign_links() {
  for path; do
    while [ "$path" != / ]; do
      parent=$(dirname "$path")
      if [ -L "${path%/}" ] && [ "$(stat -L -c %u "$parent")" != 0 ]; then
        refuse "root does not follow the symbolic link $path, because another user can change it. Remove it, or change data.directory"
      fi
      path=$parent
    done
  done
}

# The identity is the last file to arrive. Until then, the other files are those of an interrupted transfer.
has_data() {
  if [ -e "$data/identity.json" ] || [ -e "$aside" ]; then return; fi
  [ ! -e "$incoming" ] && { [ -e "$data/records" ] || [ -e "$data/log" ] || [ -e "$data/evidence" ]; }
}

locate() {
  ! has_data || return 0
  # A TOML string has escapes in double quotes, and none in single quotes.
  old=$(sed -n 's/^ *data\.directory *= *//p; /^ *\[data\]/,/^ *\[/s/^ *directory *= *//p' /etc/mainstay/mainstayd.toml 2>/dev/null |
    sed -E -e "/^'/ { s/^'([^']*).*/\\1/; b; }" -e 's/^"(([^"\\]|\\.)*).*/\1/; s/\\(["\\])/\1/g')
  if [ -e /etc/mainstay/mainstayd.toml ] && [ -e "${old:=/var/lib/mainstay}/identity.json" ]; then data=$old; fi
}

# shellcheck disable=SC2016
probe() {
  if said=$(LC_ALL=C timeout 5 bash -c 'exec 3<>"/dev/tcp/$1/$2"' - "$(echo "${1%:*}" | tr -d '[]')" "${1##*:}" 2>&1); then
    echo "$1=open"
  else
    case $said in *refused*) echo "$1=closed" ;; *) echo "$1=blocked" ;; esac
  fi
}

survey() {
  locate
  printf 'directory=%s\n' "$data"
  echo "clock=$(date +%s%3N)"
  echo "release=$(mainstay --version 2>/dev/null)"
  echo "cluster=$(sed -n 's/^ *"cluster": *"\([0-9a-f]*\)".*/\1/p' "$data/identity.json" 2>/dev/null)"
  fact data has_data
  fact running systemctl --quiet is-active mainstayd
  for address; do probe "$address" & done
  wait
}

stop_node() {
  { systemctl --quiet disable mainstayd && systemctl stop mainstayd; } || refuse "cannot stop the service mainstayd" 1
  [ ! -e "$data/lock" ] || flock --nonblock 8 8<"$data/lock" || refuse "a process outside systemd uses $data. Stop that process"
}

set_aside() {
  has_data || return 0
  # A directory can be moved only by its owner.
  find "$data/" -maxdepth 1 ! -name 'replaced-*' ! -name lost+found -exec chown -h mainstay:mainstay {} +
  as_node install -d -m 0700 "$aside"
  as_node find "$data/" -mindepth 1 -maxdepth 1 ! -name 'replaced-*' ! -name lost+found -exec mv -t "$aside" {} +
  kept=$data/replaced-$(date -u +%Y%m%dT%H%M%SZ)
  as_node mv -T "$aside" "$kept"
  sync "$data"
  echo "moved the old data to $kept. Delete it when you no longer need it"
}

receive() {
  ! has_data || refuse "$data already contains data"
  install -d -m 0750 -o mainstay -g mainstay "$data"
  as_node install -d -m 0750 "$incoming"
  find "$incoming" -mindepth 1 -delete
  as_node tar -C "$incoming" -xp --no-same-owner || refuse "cannot unpack the restored data in $data" 1
  [ $(($(find "$incoming" -type f -printf '%s+')0)) = "$1" ] || refuse "the restored data did not arrive completely" 1
  for path in "$incoming"/*; do
    [ "$path" != "$incoming/identity.json" ] || continue
    rm -rf "${data:?}/${path##*/}"
    as_node mv "$path" "$data"
  done
  sync --file-system "$data"
  as_node mv "$incoming/identity.json" "$data"
  rm -r "$incoming"
  sync "$data"
}

[ "${data#/}" != "$data" ] || refuse "data.directory is '$data', but it must be an absolute path"
[ "$action" = check-share ] || refuse_foreign_links "$incoming" "$aside" "$data/lock" "$data/identity.json"
if [ "$action" != survey ] && [ "$action" != locate ] && [ "$action" != check-share ]; then
  exec 9</etc/mainstay
  flock --wait 100 9 || refuse "another deployment is still running on this host. Wait until it has finished"
fi
cd / # The node's user may not enter the directory of this script.
case $action in
  survey) survey "$@" ;;
  locate) locate && printf '%s\n' "$data" ;;
  check-share)
    as_node test -e "$data" ||
      refuse "${data%/*} does not have the backups that the admin machine sees there. Mount the share on this host"
    ;;
  stop) stop_node ;;
  set-aside)
    stop_node
    set_aside
    ;;
  receive) receive "$1" ;;
  *) refuse "unknown action: $action" 1 ;;
esac
