#!/bin/sh
# archive_uses.sh INSTALLATION: runs the demo, an actor and a GBK file with an unpacked archive. Run it only in a system made for a test.
set -eux
python=$1/lib/mainstay/python/bin/python3
export PATH="$1/bin:/usr/bin:/bin"
cd "$(mktemp -d)"

mainstay demo --exit --orders 10
mainstay torture --dry-run --seed 9 | grep -x "seed 9"

mkdir -p adapters files/in services/actors
cp "$1/share/mainstay/actor/python/mainstay_actor.py" services/actors
cat >services/actors/host.py <<'PYTHON'
#!/usr/bin/env python3
import subprocess, sys
from mainstay_actor import Kind, serve
kind = Kind(sys.argv[1])
@kind.on
def ask(turn):
    return [sys.executable, subprocess.check_output(["iconv", "-f", "GBK", "-t", "UTF-8"], input=b"\xc2\xdd").decode()]
serve(kind)
PYTHON
chmod +x services/actors/host.py
echo 'settings.program = ["python3", "host.py", "named"]' >services/actors/named.toml
echo 'settings.program = ["./host.py", "script"]' >services/actors/script.toml
printf '%s\n' 'node.id = 1' 'auth.enabled = false' "data.directory = '$PWD/data'" "adapters.directory = '$PWD/adapters'" \
  "services.directory = '$PWD/services'" 'api.listen = "127.0.0.1:7482"' 'peer.listen = "127.0.0.1:7483"' >node.toml
mainstayd --config node.toml --check-config
mainstayd --config node.toml &
node=$!
trap 'kill $node; wait $node' EXIT
export MAINSTAY_ENDPOINTS=127.0.0.1:7482

eventually() {
  for _ in $(seq 90); do if "$@" >/dev/null 2>&1; then break; else sleep 1; fi; done
  "$@"
}
eventually mainstay collection declare parts
for kind in named script; do [ "$(eventually mainstay actor call $kind A ask)" = "[\"$python\",\"螺\"]" ]; done

printf 'id,name\n1,\302\335\313\250\n' >files/in/parts.csv
echo '{"mapping": "part", "version": 1, "records": [{"collection": "parts", "key": "/id", "value": {"name": "/name"}}]}' >adapters/part.json
cat >erp.toml <<TOML
kind = "file"
source.types = {part = {mapping = "part.json", messages = "events"}}
[settings]
directory = "$PWD/files"
arrival = "rename"
in = [{type = "part", pattern = "*.csv", format = "csv", split = "row", encoding = "gbk"}]
TOML
mv erp.toml adapters
eventually mainstay get parts 1 | grep 螺栓
# The module must belong to the C library that the node uses.
libc=$(sed -n 's,.* \(/.*\)/libc\.so\.6$,\1,p' /proc/$node/maps | head -n 1)
grep -F "$libc/gconv/GB18030.so" /proc/$node/maps

# Children get the environment as it was. The node is the launcher's successor.
if tr '\0' '\n' </proc/$node/environ | grep -e ^GCONV_ -e ^LD_; then exit 1; fi
[ "$(GCONV_PATH=/own "$python" -c 'import os; os.system("env | grep GCONV")')" = GCONV_PATH=/own ]
