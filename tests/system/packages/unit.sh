#!/usr/bin/env bash
# unit.sh BUILD: a real systemd runs a node under the packaged unit, with actors in Python and C++. Run it as root. That systemd has its own
# namespaces, control group and root directory, in which this machine's /usr and the build are read-only.
set -euo pipefail
trap 'echo "failed in line $LINENO: $BASH_COMMAND" >&2' ERR
top=$(cd "$(dirname "$(readlink -f "$0")")/../../.." && pwd)
build=$(readlink -f "$1")

# This is process 1 of the new namespaces.
boot() {
  mount -t tmpfs -o mode=755 root "$1"
  cd "$1"
  mkdir -p dev/{pts,shm} etc/mainstay/services/actors opt proc run sys tmp units/mainstayd.service.d usr var/{lib,tmp}
  ln -s usr/{bin,sbin,lib,lib64} .
  cp -a /dev/{null,zero,full,random,urandom,tty} dev
  mount --bind dev dev
  mount -t devpts devpts dev/pts
  ln -s pts/ptmx dev/ptmx
  mount --bind -o ro /usr usr
  mount --bind -o ro "$build" opt
  # The programs need the C++ runtime of their compiler, which is newer than Debian's.
  for library in libstdc++.so.6 libgcc_s.so.1; do
    mount --bind -o ro "$(g++ -print-file-name=$library)" "usr/lib/$(uname -m)-linux-gnu/$library"
  done
  mount -t proc proc proc
  mount --bind -o ro proc/sys proc/sys
  mount -t sysfs -o ro sysfs sys
  mount -t cgroup2 cgroup2 sys/fs/cgroup
  systemd-sysusers --root="$PWD" - <"$top/release/debian/mainstay.sysusers" 2>/dev/null
  systemd-id128 new >etc/machine-id
  cp "$top/config/mainstayd.service" units
  echo '[Unit]' | tee units/{default,sysinit}.target >/dev/null
  printf '%s\n' '[Service]' ExecStart= 'ExecStart=/opt/bin/mainstayd --config /etc/mainstay/mainstayd.toml' \
    StandardOutput=append:/node.log >units/mainstayd.service.d/build.conf
  printf '%s\n' 'node.id = 1' 'auth.enabled = false' 'services.directory = "/etc/mainstay/services"' >etc/mainstay/mainstayd.toml
  cp "$top"/clients/actor/python/{*_actor.py,my-kind.toml} "$build/tests/system/actors/probe_actor" etc/mainstay/services/actors
  printf '%s\n' '[settings]' 'program = ["./probe_actor"]' 'memory = "64MiB"' >etc/mainstay/services/actors/probe.toml
  pivot_root . .
  umount --lazy .
  exec env -i container=other SYSTEMD_UNIT_PATH=/units SYSTEMD_GENERATOR_PATH=/none \
    setpriv --bounding-set=-sys_boot,-sys_module,-sys_time /lib/systemd/systemd --log-target=null
}
[ $# = 1 ] || boot "$2"

root=$(mktemp -d)
group=$(findmnt -nf -t cgroup2 -o TARGET)$(sed -n 's/^0:://p' /proc/self/cgroup)/mainstay-unit-$$
mkdir "$group"
(echo 0 >"$group/cgroup.procs" && exec unshare --cgroup --ipc --mount --net --pid --uts --kill-child "$0" "$build" "$root") &
owner=$!
inside() { [ -n "$init" ] && nsenter --all --target "$init" env -i PATH=/opt/bin:/usr/bin "$@"; }
finish() {
  [ $? = 0 ] || inside sh -c 'systemctl status mainstayd; cat /node.log' || true
  kill -KILL "$owner" || true
  wait "$owner" 2>/dev/null || true
  while grep -q 'populated 1' "$group/cgroup.events"; do sleep 0.1; done
  find "$group" "$root" -depth -type d -delete
}
trap finish EXIT
until init=$(pgrep --parent "$owner" --exact systemd) && inside test -S /run/systemd/private; do
  kill -0 "$owner"
  [ $SECONDS -lt 60 ]
  sleep 0.1
done

call() { inside mainstay --deadline 60s actor call "$@"; }
inside timeout 60 systemctl start mainstayd
[ "$(call my-kind A add '{"amount": 2}')" = '{"total":2}' ]
[[ $(call probe A misbehave '{"how": "leak"}' 2>&1 || true) = *'exceeded settings.memory'* ]]
worker=$(call probe A pid)
inside grep -q '^Seccomp:.2' "/proc/$worker/status"
[ "$(inside cat "/proc/$worker/oom_score_adj")" = 1000 ]
inside timeout 120 systemctl restart mainstayd
inside test ! -e "/proc/$worker"
if inside grep 'the worker was ended' /node.log; then exit 1; fi
[ "$(call my-kind A add '{"amount": 3}')" = '{"total":5}' ]
echo "actors in Python and C++ work under the unit"
