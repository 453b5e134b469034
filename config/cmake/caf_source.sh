#!/usr/bin/env bash
# usage: caf_source.sh DIR
# Unpacks the upstream source of the installed CAF into DIR/source. apt verifies the download. The machine's package sources stay unchanged.
set -euo pipefail

mkdir -p "$1/lists/partial" "$1/unpacked"
cd "$1"
# shellcheck disable=SC2016
apt-get indextargets --format 'deb-src $(REPO_URI) $(RELEASE) $(COMPONENT)' 'Identifier: Packages' 'Origin: Debian' | sort -u >sources.list
apt=(apt-get -qq -o "Dir::Etc::SourceList=$PWD/sources.list" -o Dir::Etc::SourceParts=- -o "Dir::State::Lists=$PWD/lists"
  -o "Dir::Cache=$PWD")
"${apt[@]}" update
"${apt[@]}" source --tar-only "$(dpkg-query -W -f '${source:Package}=${source:Version}' libcaf-dev)"
tar -xf ./*.orig.tar.* -C unpacked --strip-components=1
mv unpacked source
