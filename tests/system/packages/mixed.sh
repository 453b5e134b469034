#!/usr/bin/env bash
# mixed.sh DEBIAN-12-PACKAGES DEBIAN-13-PACKAGES [MINUTES]: tests a cluster with nodes of both builds, with five minutes of torture by
# default. The arguments are directories that release/make filled. The cluster runs in a fresh Debian 13, from its packages and from the
# archive of Debian 12. The report and the logs are left in build/mixed. Run it as root.
set -euo pipefail
top=$(cd "$(dirname "$(readlink -f "$0")")/../../.." && pwd)
. "$top/.ci/setup.sh"
[ $# = 2 ] || [ $# = 3 ] || die "usage: mixed.sh DEBIAN-12-PACKAGES DEBIAN-13-PACKAGES [MINUTES]"
[ "$(id -u)" = 0 ] || die "Run mixed.sh as root."
archive=("$1"/mainstay-*-linux-*.tar.gz) packages=("$2"/mainstay{_,-[0-9],-torture_}*+debian13_*.deb)
for file in "${archive[@]}" "${packages[@]}"; do [ -f "$file" ] || die "There is no $file. Run release/make on that system first."; done

root=$(mktemp -d /var/tmp/mainstay-mixed.XXXXXX)
trap 'rm -rf --one-file-system "$root"' EXIT
enter() { "$top/tests/system/packages/enter.sh" "$root" "$@"; }

chmod 755 "$root"
DEBIAN_SUITE=trixie fresh_debian "$root" --variant=minbase
mkdir -p "$root/mainstay/tests/system"
cp -r "$top"/tests/system/{lab,packages} "$root/mainstay/tests/system"
cp "${packages[@]}" "$root/mainstay"
tar -xzf "${archive[0]}" -C "$root/opt"
enter sh -c 'apt-get update -q && DEBIAN_FRONTEND=noninteractive apt-get install -qy --no-install-recommends ./*.deb' \
  >"$root/apt.log" 2>&1 || { tail -n 40 "$root/apt.log" >&2 && exit 1; }

release=$(enter mainstayd --version) status=0
daemon=lib/mainstay/releases/$release/mainstayd
[ -x "$root/opt/mainstay/$daemon" ] || die "${archive[0]} does not contain release $release."
enter python3 -B -m tests.system.packages.mixed_job "/usr/$daemon" "/opt/mainstay/$daemon" --minutes "${3:-5}" --directory /mixed ||
  status=1
rm -rf "$top/build/mixed" && mkdir -p "$top/build" && mv "$root/mixed" "$top/build/mixed"
say "The report and the logs are in $top/build/mixed."
exit $status
