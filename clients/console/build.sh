#!/bin/sh
# Builds the web console into a directory. It needs only Debian's packages esbuild, node-react, node-react-dom, node-chart.js and
# node-dagre-layout.
set -eu

[ $# = 1 ] || { echo "usage: $0 OUTPUT_DIRECTORY" >&2 && exit 2; }
mkdir -p "$1"
output=$(cd "$1" && pwd)
cd "$(dirname "$0")"

bundle() {
  NODE_PATH=/usr/share/nodejs esbuild "$@" --bundle --minify --charset=utf8 --jsx=automatic --log-level=warning \
    --target=chrome105,firefox115,safari15.4 --define:process.env.NODE_ENV='"production"' --legal-comments=eof --tsconfig=build.json \
    --outdir="$output"
}
bundle console=src/main.tsx
bundle recall-layout=src/pages/recall/layout.ts --format=esm
cp src/index.html src/icon.svg src/licenses.txt "$output"
cat src/pages/integration/causes/*.txt > "$output/causes-zh.txt"

# The pages of the manual that findings name as their runbooks. A plant's network often has no way to the internet.
# The console has its own language switch, so the pages' links to each other's language are left out.
copy_page() { sed '/^\[*English.* | \[*简体中文/d' "../../docs/$1.md" > "$output/manual-$2.txt"; }
cut -s -d '"' -f 2 src/pages/manual/pages.json | while read -r page; do
  copy_page "$page" "${page##*/}"
  copy_page "zh-CN/$page" "${page##*/}-zh"
done
