# Sourced by ./check and ./quickstart: what both need of the machine. Installs missing packages with apt and says which; everything else
# stays inside the tree's build directory.
# shellcheck shell=bash
# Wants: `top` (the root of the tree). Gives: say, die, jobs, step, require_toolchain, ensure_packages GROUP...,
# ensure_tools, fresh_debian, configure.

say() { printf '%s\n' "$*"; }
die() {
  printf '%s\n' "$*" >&2
  exit 1
}

jobs() { nproc 2>/dev/null || echo 2; }

# step "name" command...: runs it, prints how long it took; ends the run with its name if it fails.
step() {
  local name=$1 started=$SECONDS
  shift
  say "== $name"
  if ! "$@"; then die "== $name: FAILED after $((SECONDS - started)) s"; fi
  say "== $name: ok, $((SECONDS - started)) s"
}

# --- toolchain ---

# require_version NAME MINIMUM COMMAND...: exits unless the command prints at least this version.
require_version() {
  local found
  found=$("${@:3}" 2>/dev/null | grep -oE '[0-9]+(\.[0-9]+)+' | head -n 1) || true
  [ -n "$found" ] || die "Mainstay needs $1 $2 or later. Install it, and put $3 on the PATH."
  printf '%s\n' "$2" "$found" | sort -CV || die "Mainstay needs $1 $2 or later, but $(command -v "$3") is version $found."
}

require_toolchain() { require_version GCC 16 g++ -dumpfullversion && require_version CMake 4.4 cmake --version; }

# --- packages ---

packages_of() {
  local group
  for group in "$@"; do
    awk -v group="$group" -v here="$(this_system 2>/dev/null)" '$1 == group && (NF == 2 || $3 " " $4 == here) { print $2 }' \
      "$top/.ci/packages"
  done
}

installed() { [ "$(dpkg-query -W -f '${db:Status-Status}' "$1" 2>/dev/null)" = installed ]; }

# available_name 'A|B': prints the first name that is installed, or else the first that apt can install, or else A.
available_name() {
  local name
  [[ $1 == *'|'* ]] || { say "$1" && return; }
  for name in ${1//|/ }; do
    if installed "$name"; then say "$name" && return; fi
  done
  for name in ${1//|/ }; do
    if [[ $(LC_ALL=C apt-cache policy "$name" 2>/dev/null) == *'Candidate: '[0-9]* ]]; then say "$name" && return; fi
  done
  say "${1%%|*}"
}

# Prints this system's name and version, such as "debian 12".
this_system() (
  # shellcheck disable=SC1091
  . /etc/os-release && say "$ID ${VERSION_ID:-}"
)

as_root() {
  if [ "$(id -u)" = 0 ]; then
    "$@"
  elif [ -t 0 ]; then
    sudo "$@"
  else
    sudo -n "$@"
  fi
}

# The packages of the groups that are not there yet.
missing_of() {
  local row name
  for row in $(packages_of "$@"); do
    name=$(available_name "$row")
    installed "$name" || say "$name"
  done
}

explain_other_systems() {
  die "Mainstay is built on Debian or Ubuntu, and this system has no apt-get. Build it on such a system, or in a container of one.
You can also run the archive of a release, which needs no build. See \"Install from the archive\" in docs/install.md."
}

# Installs them.
ensure_packages() {
  local missing=() by_hand="apt-get install --no-install-recommends"
  mapfile -t missing < <(missing_of "$@")
  [ ${#missing[@]} -gt 0 ] || return 0
  command -v apt-get >/dev/null || explain_other_systems
  if [ "$(id -u)" != 0 ]; then
    command -v sudo >/dev/null || die "Packages are missing, and there is no sudo. As root, run: $by_hand ${missing[*]}"
    say "Missing packages must be installed as root: sudo may ask for your password."
  fi
  # An unreachable foreign repository must not stop us; a missing package does, in the next line.
  as_root env DEBIAN_FRONTEND=noninteractive apt-get update -q ||
    say "apt-get update reported errors; trying with the package lists that are there."
  # The choice between names depends on the package lists, which a new system did not have until now.
  mapfile -t missing < <(missing_of "$@")
  say "Installing these packages: ${missing[*]}"
  as_root env DEBIAN_FRONTEND=noninteractive apt-get install -qy --no-install-recommends \
    -o DPkg::Lock::Timeout=300 "${missing[@]}" >"$top/build/apt.log" 2>&1 || {
    tail -n 30 "$top/build/apt.log" >&2
    die "apt-get failed (the whole output is in build/apt.log). By hand, as root: $by_hand ${missing[*]}"
  }
}

# fresh_debian TARGET [mmdebstrap options]: a Debian that holds nothing else, from where this machine takes its packages, in the same way.
# It is the release of this machine, unless DEBIAN_SUITE names another, such as trixie.
fresh_debian() (
  # shellcheck disable=SC1091
  own=$(. /etc/os-release && say "$VERSION_CODENAME")
  suite=${DEBIAN_SUITE:-$own} settings=$(mktemp)
  trap 'rm -f "$settings"' EXIT
  # Debian 11 lacks the package that the last of these hooks installs.
  hooks=/usr/share/mmdebstrap/hooks/merged-usr
  if [ "$suite" = bullseye ]; then merge=--setup-hook=$hooks/setup00.sh; else merge=--hook-dir=$hooks; fi
  apt-config dump | grep -e '^Acquire::http' -e '^Acquire::Check' >"$settings" || true
  # shellcheck disable=SC2016
  apt-get indextargets --format 'deb $(REPO_URI) $(RELEASE) $(COMPONENT)' 'Identifier: Packages' 'Origin: Debian' |
    sed "s/ $own/ $suite/" |
    mmdebstrap --quiet --aptopt="$settings" --dpkgopt=force-unsafe-io "$merge" "${@:2}" "$suite" "$1" -
)

# Writes this machine's GCC, CMake and Node.js as a tar archive, for a fresh Debian to unpack in its root directory.
pack_toolchain() {
  local prefixes
  prefixes=$(realpath "$(dirname "$(g++ -print-libgcc-file-name)")/../../../.." "$(dirname "$(realpath "$(command -v cmake)")")/.." \
    "$(dirname "$(realpath "$(command -v npm)")")/..")
  ! grep -qx /usr <<<"$prefixes" || die "This test copies GCC, CMake and Node.js into another system, so their prefix must not be /usr."
  { say "$prefixes" && command -v cc c++ gcc g++ cmake ctest node npm; } | cut -c 2- | tar --create --directory / --files-from -
}

# Puts single programs of the packages of the groups (`tool`, unless others are named) into build/tools and on the PATH; nothing is
# installed, so that no service starts.
ensure_tools() {
  export PATH="$PATH:$top/build/tools"
  local row
  for row in $(packages_of "${@:-tool}"); do
    command -v "${row#*:}" >/dev/null || unpack_tool "${row%%:*}" "${row#*:}"
  done
}

# unpack_tool PACKAGE PROGRAM; with PACKAGE+PACKAGE the program needs the other files of its packages: all of them, in build/tools/PROGRAM.d
unpack_tool() {
  local package program=$2 work found
  package=$(for found in ${1//+/ }; do available_name "$found"; done | paste -sd+)
  say "Unpacking $program of the Debian package $package into build/tools (nothing is installed)."
  work=$(mktemp -d "$top/build/unpack.XXXXXX")
  chmod 755 "$work"
  # shellcheck disable=SC2086
  if ! (cd "$work" && apt-get download -q ${package//+/ } &&
    for file in ./*.deb; do dpkg-deb -x "$file" files || exit 1; done) >"$top/build/apt.log" 2>&1; then
    tail -n 10 "$top/build/apt.log" >&2
    rm -rf "$work"
    die "Could not fetch $program. As root, run: apt-get update"
  fi
  found=$(find "$work/files/bin" "$work/files/usr/bin" "$work/files/usr/sbin" -name "$program" 2>/dev/null || true)
  [ -n "$found" ] || die "The Debian package $package holds no program $program."
  if [ "$package" = "${package#*+}" ]; then
    install -D -m 755 "$found" "$top/build/tools/$program"
  else
    mkdir -p "$top/build/tools" && rm -rf "$top/build/tools/$program.d" && mv "$work/files" "$top/build/tools/$program.d"
    ln -sf "$program.d/${found#"$work/files/"}" "$top/build/tools/$program"
  fi
  rm -rf "$work"
}

# --- build ---

# configure DIR [cmake options]: a Ninja build directory. Quiet unless it fails.
configure() {
  local dir=$1
  shift
  if ! cmake -S "$top" -B "$dir" -G Ninja "$@" >"$dir.configure.log" 2>&1; then
    tail -n 40 "$dir.configure.log" >&2
    return 1
  fi
}

# build_in DIR [cmake --build options]: on a terminal Ninja's own progress line; elsewhere a line at each tenth.
build_in() {
  if [ -t 1 ]; then
    cmake --build "$1" -j "$(jobs)" "${@:2}"
  else
    cmake --build "$1" -j "$(jobs)" "${@:2}" 2>&1 | awk '
      /^\[[0-9]+\/[0-9]+\] / {
        split(substr($1, 2), part, "[/\\]]")
        tenth = int(10 * part[1] / part[2])
        if (tenth != shown) { shown = tenth; print; fflush() }
        next
      }
      { print; fflush() }'
  fi
}

prepare_build_folder() {
  mkdir -p "$top/build"
  # ccache needs a home; a service account may have none.
  [ -n "${HOME:-}" ] && [ -w "${HOME:-}" ] || export CCACHE_DIR="${CCACHE_DIR:-$top/build/ccache}"
}
