#!/usr/bin/env bash
# old_linux.sh [TEST...]: creates a Debian 11 in build/debian-11, unless it exists, and runs old_linux_test.py. Run it as root.
set -euo pipefail
top=$(cd "$(dirname "$(readlink -f "$0")")/../../.." && pwd)
. "$top/.ci/setup.sh"
root=$top/build/debian-11

if [ ! -d "$root" ]; then
  rm -rf --one-file-system "$root.new"
  DEBIAN_SUITE=bullseye fresh_debian "$root.new" --variant=essential \
    --include=libnss-myhostname,odbc-postgresql,openssh-server,openssl,procps,python3,systemd
  mv "$root.new" "$root"
fi
cd "$top"
exec /usr/bin/python3 -B -m tests.system.packages.old_linux_test "$@"
