#!/usr/bin/env bash
# life.sh PACKAGES ADAPTER-LIBRARY NEXT-DAEMON: installs the packages, works with them, upgrades, removes and purges them. As root, and only
# where nobody else lives: fresh_debian.sh makes such a place.
set -euo pipefail
trap 'echo "failed in line $LINENO: $BASH_COMMAND" >&2' ERR
packages=$1 adapter=$2 next_daemon=$3
work=$(mktemp -d)
export DEBIAN_FRONTEND=noninteractive

say() { echo "-- $*"; }
apt() { apt-get -qy --no-install-recommends "$@" >"$work/apt.log" 2>&1 || { tail -n 40 "$work/apt.log" >&2 && return 1; }; }

# As if systemd ran here, with an enabled service: it only writes down what it is asked.
pretend_systemd() {
  rm -f /usr/sbin/policy-rc.d
  mkdir -p /run/systemd/system
  printf '#!/bin/sh\necho "$*" >>%s/systemctl.log\necho enabled\n' "$work" >"$work/systemctl"
  chmod 755 "$work/systemctl" && mv "$work/systemctl" /usr/bin/systemctl
}

# make_release OLD NEW: the packages of a release that differs in its number and its daemon only.
make_release() {
  local file files=$work/files place
  mkdir "$work/next"
  for file in "$packages"/mainstay_*.deb "$packages"/mainstay-"$1"_*.deb; do
    rm -rf "$files" && dpkg-deb -R "$file" "$files"
    for place in usr/lib/mainstay/releases/ usr/share/doc/mainstay- usr/share/lintian/overrides/mainstay-; do
      [ ! -e "$files/$place$1" ] || mv "$files/$place$1" "$files/$place$2"
    done
    [ ! -e "$files$(daemon_of "$2")" ] || install "$next_daemon" "$files$(daemon_of "$2")"
    # A library that the package needs may have the same version number.
    sed -i -E "s,(mainstay-|releases/|Version: |\(= )${1//./\\.},\1$2,g" "$files/DEBIAN/control" "$files/DEBIAN/md5sums"
    dpkg-deb --build -Znone "$files" "$work/next" >/dev/null
  done
}

owner_and_mode() { stat -c %U:%G:%a "$1"; }
daemon_of() { echo "/usr/lib/mainstay/releases/$1/mainstayd"; }
job() { (cd "$packages/.." && python3 -m "tests.system.packages.$1" "${@:2}"); }
as_user() { (cd "$packages/.." && setpriv --reuid=nobody --regid=nogroup --clear-groups --reset-env "$@"); }

release=$(dpkg-deb -f "$packages"/mainstay-[0-9]*.deb Package)
release=${release#mainstay-}

say "the daemon, where Debian's packages of the libraries that it keeps are missing"
apt install "$packages"/mainstay-[0-9]*.deb python3
# apt itself needs Debian's C++ runtime.
if ldconfig -p | grep -vE 'libstdc|libgcc_s' | grep -F "$(ls "$(dirname "$(daemon_of "$release")")/lib")"; then exit 1; fi
job libraries_job "$(daemon_of "$release")" "$adapter"

say "install $release"
apt install "$packages"/mainstay_*.deb "$packages"/python3-mainstay_*.deb systemd
[ "$(mainstayd --version)" = "$release" ]
[ "$(owner_and_mode /etc/mainstay)" = root:mainstay:750 ]
[ "$(owner_and_mode /var/lib/mainstay)" = mainstay:mainstay:750 ]
warnings=$(systemd-analyze verify --man=no /lib/systemd/system/mainstayd.service 2>&1) || warnings+=" (exit code $?)"
[ -z "$warnings" ] || { echo "$warnings" >&2 && exit 1; }

say "the daemon beside these packages, which the tool needs"
job libraries_job "$(daemon_of "$release")" "$adapter"

say "three nodes"
job main_job

say "the demo, as an ordinary user"
as_user env -C / mainstay demo --exit --orders 4 --port 0

say "torture, before and after its package is installed"
[[ $(mainstay torture --dry-run 2>&1 || true) == *'Install the package mainstay-torture'* ]]
apt install "$packages"/mainstay-torture_*.deb
verdict=$(as_user env -C /tmp mainstay torture --minutes 0.1 --seed 9 --loopback --in-time 0 --directory torture)
[[ $verdict == *': PASS'* && $verdict != *'left out: disk faults'* ]]
apt purge mainstay-torture

say "the manual's actors in Python and C++, as an ordinary user"
as_user python3 -m tests.system.packages.actor_job python
apt install "$packages"/mainstay-dev_*.deb g++ make
# The loader of this system does not know the C++ runtime of the copied GCC 16, as on a host without that compiler.
tar -xf /mainstay/toolchain.tar -C /
as_user python3 -m tests.system.packages.actor_job cpp
as_user env CXX=/usr/bin/g++ python3 -m tests.system.packages.actor_job cpp
# The upgrade must work without the development packages.
apt purge --autoremove mainstay-dev g++ make

chmod +x "$next_daemon"
next=$(LD_LIBRARY_PATH=$(dirname "$(daemon_of "$release")")/lib "$next_daemon" --version)
say "upgrade to $next"
pretend_systemd
make_release "$release" "$next"
echo '# mine' >>/etc/needrestart/conf.d/mainstay.conf
job upgrade_job "$next" "$work"/next/*.deb
apt autoremove
[ "$(mainstayd --version)" = "$next" ]
[ -x "$(daemon_of "$release")" ]
[ "$(tail -n 1 /etc/needrestart/conf.d/mainstay.conf)" = '# mine' ]
grep -q mainstayd.service "$work/systemctl.log"
if grep -w -e stop -e restart "$work/systemctl.log"; then exit 1; fi

say "remove"
touch /var/lib/mainstay/records
apt remove mainstay
grep -q 'stop mainstayd.service' "$work/systemctl.log"
[ ! -e /usr/bin/mainstayd ]
[ -e /etc/needrestart/conf.d/mainstay.conf ]

say "purge"
apt purge 'mainstay*' python3-mainstay
[ "$(find /etc /usr /var/lib -name '*mainstay*')" = /var/lib/mainstay ]
[ -e /var/lib/mainstay/records ]
