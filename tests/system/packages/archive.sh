#!/usr/bin/env bash
# archive.sh ARCHIVE: runs the demo and a node from the relocatable archive, in a Debian that has only its essential packages.
set -euo pipefail
top=$(cd "$(dirname "$(readlink -f "$0")")/../../.." && pwd)

if [ "$1" != --inside ]; then
  . "$top/.ci/setup.sh"
  fresh_debian /dev/null --variant=essential --format=null \
    --customize-hook="upload '$(readlink -f "$1")' /archive.tar.gz" \
    --customize-hook="upload '$(readlink -f "$0")' /archive.sh" \
    --customize-hook="upload '$top/tests/system/packages/archive_uses.sh' /archive_uses.sh" \
    --customize-hook="chroot \"\$1\" bash /archive.sh --inside"
  exit
fi

trap 'echo "failed in line $LINENO: $BASH_COMMAND" >&2' ERR
export PATH=/usr/bin:/bin
if command -v python3; then exit 1; fi
mkdir "/opt/any place" && tar -xzf /archive.tar.gz -C "/opt/any place"
PATH="/opt/any place/mainstay/bin:$PATH"

echo "-- the demo, an actor and a GBK file"
env -i /bin/sh /archive_uses.sh "/opt/any place/mainstay"

echo "-- actors use the host's Python if there is one"
printf '#!/bin/sh\necho "the Python of the host" >&2; exit 1\n' >/usr/bin/python3 && chmod +x /usr/bin/python3
mkdir -p /services/actors && echo 'settings.program = ["python3"]' >/services/actors/any.toml
[[ $(MAINSTAY_NODE_ID=1 MAINSTAY_AUTH_ENABLED=false MAINSTAY_SERVICES_DIRECTORY=/services mainstayd --check-config 2>&1 || true) == \
  *'the Python of the host'* ]]

echo "-- a node with TLS keeps a record across a restart"
mainstay certs init-ca --directory /certs
mainstay certs api api --directory /certs --host 127.0.0.1
bootstrap=$(mainstay token bootstrap)
grep -o 'mst_.*' <<<"$bootstrap" >/certs/token
hash=$(grep -o 'sha256:[0-9a-f]*' <<<"$bootstrap")
export MAINSTAY_ENDPOINTS=https://127.0.0.1:7480 MAINSTAY_CA=/certs/ca.pem MAINSTAY_TOKEN_FILE=/certs/token
start_node() {
  MAINSTAY_NODE_ID=1 MAINSTAY_DATA_DIRECTORY=/data MAINSTAY_API_LISTEN=127.0.0.1:7480 MAINSTAY_PEER_LISTEN=127.0.0.1:7481 \
    MAINSTAY_CLUSTER_PEERS=1@127.0.0.1:7481/api=127.0.0.1:7480 MAINSTAY_API_TLS_CERTIFICATE=/certs/api.pem \
    MAINSTAY_API_TLS_KEY=/certs/api.key MAINSTAY_AUTH_BOOTSTRAP_TOKEN_HASH=$hash \
    env -u MAINSTAY_ENDPOINTS -u MAINSTAY_CA -u MAINSTAY_TOKEN_FILE mainstayd &
  node=$!
  for _ in {1..120}; do if mainstay status >/dev/null 2>&1; then return; else sleep 0.5; fi; done
  mainstay status
}
trap 'kill "$node"' EXIT
start_node
mainstay collection declare orders
mainstay put orders A-1 '{"item":"螺栓"}'
kill "$node" && wait "$node"
start_node
[[ $(mainstay get orders A-1) == *螺栓* ]]
