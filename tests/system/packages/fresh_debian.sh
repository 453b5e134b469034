#!/usr/bin/env bash
# fresh_debian.sh PACKAGES NEXT-DAEMON [ADAPTER-LIBRARY]: the life of the packages in this folder, in a Debian that holds nothing else and
# is gone afterwards. They are upgraded to packages with that daemon. DEBIAN_SUITE names a different Debian release. All arguments must
# have been built on that release. The default adapter library is that of release 0.9.0, from Debian 12.
set -euo pipefail
packages=$(readlink -f "$1")
top=$(cd "$(dirname "$(readlink -f "$0")")/../../.." && pwd)
. "$top/.ci/setup.sh"
tests=$top/tests/system
adapter=$(mktemp --suffix=.so) toolchain=$(mktemp)
trap 'rm -f "$adapter" "$toolchain"' EXIT
pack_toolchain >"$toolchain"
if [ $# -ge 3 ]; then
  cp "$3" "$adapter"
else
  tar -xJOf "$top/tests/compat/released/0.9.0/source.tar.xz" ./built/libline_printer.so >"$adapter"
fi
fresh_debian /dev/null --variant=minbase --format=null \
  --customize-hook='mkdir -p "$1/mainstay/tests/system"' \
  --customize-hook="copy-in '$packages' /mainstay" \
  --customize-hook="copy-in '$tests/crash_kit' '$tests/install' '$tests/lab' '$tests/packages' /mainstay/tests/system" \
  --customize-hook="upload '$toolchain' /mainstay/toolchain.tar" \
  --customize-hook="upload '$adapter' /mainstay/adapter.so" \
  --customize-hook="upload '$(readlink -f "$2")' /mainstay/next" \
  --customize-hook="chroot \"\$1\" /mainstay/tests/system/packages/life.sh /mainstay/${packages##*/} /mainstay/adapter.so /mainstay/next"
