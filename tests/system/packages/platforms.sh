#!/usr/bin/env bash
# Builds and tests this tree on Debian 13, from a Debian 12 machine.
set -euo pipefail

usage() {
  cat <<'TEXT'
usage: tests/system/packages/platforms.sh [--root DIRECTORY] [--packages DIRECTORY] [STEP...]
  Run it as root. Without a step, it runs all steps in this order:
  root        Create a fresh Debian 13 with this machine's toolchain, unless it exists. It keeps its packages and its compiler cache.
  copy        Replace the tree in its directory /mainstay with this one.
  quickstart  Run ./quickstart --exit there.
  check       Run ./check --quick there.
  make        Run release/make there.
  extras      Build there what the next step needs: an adapter library, and the daemon of the test release.
  packages    Install, use, upgrade and remove those packages in another fresh Debian 13.
  mixed       Test a cluster with nodes of Debian 12 and Debian 13.

  --root DIRECTORY      Where the Debian 13 is. Default: build/debian-13.
  --packages DIRECTORY  What release/make made of this tree on Debian 12. Default: build/packages.
TEXT
}

top=$(cd "$(dirname "$(readlink -f "$0")")/../../.." && pwd)
. "$top/.ci/setup.sh"
here=$top/tests/system/packages root=$top/build/debian-13 debian_12_packages=$top/build/packages

enter() { "$here/enter.sh" "$root" "$@" </dev/null; }

step_root() {
  [ ! -d "$root" ] || return 0
  # An interrupted run must not leave half a system under the final name.
  rm -rf --one-file-system "$root.new" && mkdir -p "$root.new" &&
    DEBIAN_SUITE=trixie fresh_debian "$root.new" --variant=minbase --include=libatomic1 && pack_toolchain | tar -x -C "$root.new" &&
    dirname "$(realpath "$(g++ -print-file-name=libstdc++.so.6)")" >"$root.new/etc/ld.so.conf.d/gcc.conf" && ldconfig -r "$root.new" &&
    mv "$root.new" "$root"
}

# The files get the current time, so that the build cannot take a changed one for unchanged.
step_copy() {
  mkdir -p "$root/mainstay" &&
    find "$root/mainstay" -mindepth 1 -maxdepth 1 ! -name build -exec rm -rf {} + &&
    tar -c -C "$top" --exclude=./build --exclude=./.git . | tar -x -C "$root/mainstay" --touch --no-same-owner
}

step_quickstart() { enter ./quickstart --exit; }
step_check() { enter ./check --quick; }
step_make() { enter release/make; }

# Those of Debian 12 need libraries that Debian 13 does not have.
step_extras() {
  enter bash -euo pipefail -c 'top=/mainstay && . .ci/setup.sh && . .ci/steps.sh
    rm -rf build/adapter && cmake --install build/release --prefix /mainstay/build/adapter/installed >/dev/null
    cmake -S tests/system/install/consumer -B build/adapter -G Ninja -DCMAKE_PREFIX_PATH=/mainstay/build/adapter/installed >/dev/null
    build_in build/adapter --target line_printer
    next_daemon'
}

step_packages() {
  local build=$root/mainstay/build
  DEBIAN_SUITE=trixie "$here/fresh_debian.sh" "$build/packages" "$build/next/bin/mainstayd" "$build/adapter/libline_printer.so"
}

step_mixed() { "$here/mixed.sh" "$debian_12_packages" "$root/mainstay/build/packages"; }

steps=()
while [ $# -gt 0 ]; do
  case $1 in
    --root) root=$(readlink -m "${2:?--root needs a directory}") && shift ;;
    --packages) debian_12_packages=${2:?--packages needs a directory} && shift ;;
    -h | --help) usage && exit 0 ;;
    *) if declare -F -- "step_$1" >/dev/null; then steps+=("$1"); else usage >&2 && exit 2; fi ;;
  esac
  shift
done
[ ${#steps[@]} -gt 0 ] || steps=(root copy quickstart check make extras packages mixed)
[ "$(id -u)" = 0 ] || die "Run platforms.sh as root."

for name in "${steps[@]}"; do
  [ "$name" = root ] || grep -qsx VERSION_CODENAME=trixie "$root/usr/lib/os-release" ||
    die "There is no Debian 13 in $root. The step 'root' creates one if that directory does not exist."
  step "Debian 13: $name" "step_$name"
done
