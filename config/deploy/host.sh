#!/bin/sh
# host.sh plan|apply NODE DATA-DIRECTORY API-ADDRESS [running|none|certificates]: installs or updates a Mainstay node on this host.
# Run it as root. With "running", a stopped node stays stopped. With "none", the node is not restarted either.
# With "certificates", it only replaces the certificates and keys of a running node.
# Its own directory holds data.sh, edits.sh, etc/ (the files for /etc/mainstay), and peers (a line "ID API-ADDRESS" for each other node).
# It may hold:
#   packages/
#   unit.conf       settings for the systemd unit
#   services        the path of services.directory
#   share           the backup directories
#   share-asked     the one that --backup names, which is examined again
#   share-marks     a file that the admin machine sees in each of them
#   share-group     the ID of the administrator's group
#   cluster         the ID of the cluster, which lets a host with an outdated CA prove that it is a member
#   client-ca.pem   the CA that the administrator trusts for the API
# The script prints each step that is needed. In plan mode, it changes nothing. It never modifies records.
#
# The order is: install packages, check the new files, wait until the cluster can spare the node, write the files, restart the node, and
# wait until it is ready and has started changed actors. The replaced files are kept until then, so this run or the next can put them back.
#
# Exit codes: 3 if the host or its configuration is rejected, 4 if it has another CA, 5 if the cluster cannot spare the node, and 1 if a
# step failed. The last line on standard error is the reason.
set -eu
mode=$1 node=$2 data=$3 api=$4 starts=${5:-all}
settings=/etc/mainstay
configuration=$settings/mainstayd.toml
drop_in=/etc/systemd/system/mainstayd.service.d/data-directory.conf
manifest=$settings/.deploy/definitions # the definition files that this script has installed
hashes=$settings/.deploy/hashes        # the SHA-256 sums of the deployed versions
undo=$settings/.deploy/undo            # exists during a change: "list" names the changed paths, and "files" has their old contents
incarnation=$settings/data-incarnation # a node with any other data directory forms no cluster, because its volume may be missing
cd "$(dirname "$0")"
# shellcheck source=config/deploy/edits.sh
. ./edits.sh
shares=$(cat share 2>/dev/null || true)
actors=$(realpath -sm "$(cat services 2>/dev/null || echo $settings/services)/actors")

work=$(mktemp -d) stage='' is_half_written=false
trap 'rm -rf ${stage:+"$stage"}; if $is_half_written; then undo_changes || true; fi; rm -rf "$work"' EXIT
trap 'exit 1' INT TERM
# If the SSH connection breaks, finish the change anyway.
trap : HUP PIPE

say() { printf '%s\n' "$*" 2>/dev/null || true; }
refuse() { say "$1" >&2 && exit "${2:-3}"; }

# step TEXT COMMAND...: prints the step and, in apply mode, runs it. The command's output is shown only if it fails.
step() {
  text=$1 && shift
  say "$text"
  [ "$mode" = plan ] || "$@" >"$work/output" 2>&1 || { tail -n 20 "$work/output" >&2 && refuse "this step failed: $text" 1; }
}

as_node() {
  if [ "$(id -u mainstay)" = "$(id -u)" ]; then "$@"; else setpriv --reuid mainstay --regid mainstay --init-groups "$@"; fi
}

# --- The host ---

# The end of each certificate in a file: its signature, which no other has.
signatures() { awk '/^-----END/ { print last } { last = $0 }' "$1"; }

# Packages name their system after a + in their version, except those for Debian 12. An APT repository may serve any supported system.
system_of_packages() {
  for file in packages/mainstay_*+*.deb; do
    [ ! -e "$file" ] || { echo "$file" | sed -E 's/.*\+([a-z]+)([0-9.]+)_.*/\1 \2/' && return; }
  done
  case $system in "debian 13" | "ubuntu 24.04") [ -e packages ] || { echo "$system" && return; } ;; esac
  echo "debian 12"
}

archive_guide='"Install from the archive" in the installation guide'

check_system() {
  # shellcheck disable=SC1091
  system=$(. /etc/os-release && echo "$ID ${VERSION_ID:-}")
  required=$(system_of_packages)
  [ "$system" = "$required" ] ||
    refuse "this is $system, but the packages require $required. To deploy without packages, follow $archive_guide"
}

# Only the archives include Python.
uses_archive() { [ ! -e packages ] && [ -x "$(dirname "$(readlink -f /usr/bin/mainstayd)")/../lib/mainstay/python/bin/python3" ]; }

# No package manager has checked such a host.
check_archive() {
  for program in awk cmp diff find findmnt flock openssl setpriv systemctl; do
    command -v $program >/dev/null || refuse "the program $program is missing. Install it on this host"
  done
  /usr/bin/mainstayd --version >/dev/null || refuse "the installed archive does not run on this host. See $archive_guide"
  { id mainstay && [ -d $settings ] && systemctl cat mainstayd; } >/dev/null 2>&1 ||
    refuse "the user mainstay, the directory $settings or the systemd unit is missing. Follow $archive_guide"
}

check_host() {
  [ "$(id -u)" = 0 ] || refuse "$(id -un) is not root. Log in as root, or as a user who can run sudo without a password"
  if uses_archive; then check_archive; else check_system; fi
  [ "${data#/}" != "$data" ] || refuse "data.directory is '$data', but it must be an absolute path"
  stored=$(sh data.sh locate "$data")
  if [ -e "$stored/identity.json" ] || [ -e $settings/ca.pem ]; then
    [ -e $settings/ca.pem ] ||
      refuse "cannot tell which cluster owns the data in $stored, because $settings/ca.pem is missing. Restore that file"
    signatures $settings/ca.pem | grep -qxF -f - etc/ca.pem || { [ -s cluster ] && grep -qsF -f cluster "$stored/identity.json"; } ||
      refuse "$settings and $data belong to another cluster, because ca.pem contains a different CA. Check --hosts and --directory" 4
  fi
  held=$(sed -n 's/^ *"node": *\([0-9]*\).*/\1/p' "$stored/identity.json" 2>/dev/null || true)
  [ "${held:-$node}" = "$node" ] || refuse "$stored belongs to node $held, not to node $node. List the hosts in the order of their node IDs"
}

# Sets $missing to the packages that were not installed before.
install_packages() {
  missing=
  for file in packages/*.deb; do
    [ -e "$file" ] || continue
    name=${file#packages/} version=${file#*_}
    name=${name%%_*} version=${version%_*}
    [ "$(dpkg-query -W -f '${db:Status-Status} ${Version}' "$name" 2>/dev/null)" = "installed $version" ] || missing="$missing ./$file"
  done
  [ -e packages ] || uses_archive || dpkg-query -W mainstay >/dev/null 2>&1 || missing=mainstay
  [ -n "$missing" ] || return 0
  step "update the lists of packages" sh -c 'apt-get update -q || true'
  # shellcheck disable=SC2086
  step "install $(echo "$missing" | sed 's,\./packages/,,g; s,^ ,,')" env DEBIAN_FRONTEND=noninteractive \
    apt-get install -qy --no-install-recommends --allow-downgrades -o DPkg::Lock::Timeout=300 $missing
}

# --- The files ---

# Whether the node's user passes this test, such as -r FILE. Before the first installation, that user does not exist.
node_may() { ! id mainstay >/dev/null 2>&1 || as_node test "$@"; }

# Prints a line "ACTION PATH" for each difference between etc/ and the host. A directory comes before its files.
list_changes() {
  (cd etc && find . -mindepth 1 -printf '%P\n' | LC_ALL=C sort) | while IFS= read -r name; do
    if [ -d "etc/$name" ]; then
      { [ -d "$settings/$name" ] && node_may -x "$settings/$name"; } || printf 'create %s\n' "$settings/$name"
    else
      { cmp -s "etc/$name" "$settings/$name" && node_may -r "$settings/$name"; } || printf 'write %s\n' "$settings/$name"
    fi
  done
  # Remove only files that an earlier run installed, and only from a directory that this run carries.
  [ ! -e $manifest ] || while IFS= read -r name; do
    if [ -d "etc/${name%%/*}" ] && [ ! -e "etc/$name" ] && [ -e "$settings/$name" ]; then printf 'remove %s\n' "$settings/$name"; fi
  done <$manifest
  unit_settings | sed '1i # Written by mainstay deploy.' >"$work/drop-in"
  if [ -s "$work/drop-in" ]; then
    cmp -s "$work/drop-in" $drop_in || echo "write $drop_in"
  elif [ -e $drop_in ]; then
    echo "remove $drop_in"
  fi
}

for_unit() { printf '%s\n' "$1" | sed 's/["\\]/\\&/g; s/%/%%/g'; }

unit_settings() {
  if $is_outdated; then sed 1d $drop_in 2>/dev/null || true; return; fi
  case $data/ in
    /var/lib/mainstay/*) ;;
    *) printf '[Unit]\nRequiresMountsFor="%s"\n[Service]\nReadWritePaths="%s"\n' "$(for_unit "$data")" "$(for_unit "$data")" ;;
  esac
  [ -z "$shares" ] || printf '[Unit]\nAfter=remote-fs.target\n[Service]\n'
  [ ! -e "$work/share-settings" ] || cat "$work/share-settings"
  [ ! -e unit.conf ] || cat unit.conf
}

# Any file next to the definition of an actor may be its program.
permissions() { case $1 in *.toml) echo 0640 ;; */actors/*) echo 0750 ;; *) echo 0640 ;; esac; }
put() { install -m "$(permissions "$1")" -g mainstay "$1" "$2.new" && sync "$2.new" && mv "$2.new" "$2"; }

# change ACTION PATH TARGET: makes a change of list_changes at TARGET, which is PATH itself or its staged copy.
change() {
  case $1:$2 in
    create:*) install -d -m 0750 -g mainstay "$3" ;;
    remove:*) rm -f "$3" ;;
    "write:$drop_in") install -D -m 0644 "$work/drop-in" "$3" ;;
    write:*) put "etc/${2#"$settings"/}" "$3" ;;
  esac
}

# The only variable that an actor's program inherits from the unit is PATH.
unit_path() {
  { systemctl show --property Environment mainstayd && unit_settings; } |
    sed -n '/^Environment=/s/.*[=" ]PATH=\([^" ]*\).*/\1:/p' | tail -n 1
}

# is_valid_for CERTIFICATE HOST
is_valid_for() {
  case $2 in *:*) check=ip ;; *[!0-9.]*) check=host ;; *) check=ip ;; esac
  openssl x509 -in "$1" -noout "-check$check" "$2" 2>&1 | grep -q 'does match'
}

# is_trusted CHAIN CA [OPTION...]
is_trusted() {
  chain=$1 && shift
  openssl verify -purpose sslserver -untrusted "$chain" -trusted "$@" "$chain" >/dev/null 2>&1
}

check_api_chain() {
  if is_trusted etc/api.pem etc/ca.pem -no_check_time; then
    # The administrator's CA may be meant for another cluster, so it counts only if it has applied so far.
    is_trusted $settings/api.pem client-ca.pem -no_check_time || return 0
  fi
  if [ -e client-ca.pem ]; then
    is_trusted etc/api.pem client-ca.pem ||
      refuse "the CA in --ca or MAINSTAY_CA does not trust the new api.pem, so it was not installed. Check its dates, append its \
intermediate certificates, or give the CA that the clients will use"
  elif [ "$(signatures etc/api.pem | wc -l)" = 1 ] && [ "$(signatures $settings/api.pem 2>/dev/null | wc -l)" -gt 1 ] &&
    is_trusted etc/api.pem $settings/api.pem -partial_chain; then
    refuse "the new api.pem lacks the issuer that the installed one includes, so it was not installed. Append the intermediate \
certificates, or give the clients' CA with --ca"
  fi
}

# A node loads new certificates without a restart, so no later step would notice that they lock everybody out.
check_certificates() {
  for name in api.pem "node-$node.pem"; do
    if cmp -s "etc/$name" "$settings/$name" || ! grep -qF "$settings/$name" etc/mainstayd.toml; then continue; fi
    if openssl x509 -in "etc/$name" -noout -checkend 0 2>&1 | grep -q 'will expire'; then
      refuse "$name has expired, so it was not installed. Use the current deployment directory, or renew it with 'mainstay certs'"
    fi
    [ "$name" != api.pem ] || check_api_chain
  done
  # A company's CA may issue certificates only for other names.
  host=$(echo "${api%:*}" | tr -d '[]')
  if ! cmp -s etc/api.pem $settings/api.pem && is_valid_for $settings/api.pem "$host" && ! is_valid_for etc/api.pem "$host" &&
    openssl verify -trusted etc/ca.pem etc/api.pem >/dev/null 2>&1; then
    refuse "the new api.pem is not valid for $host, so it was not installed. Renew it with a --host option for each node"
  fi
}

# Has the node's own release check a copy of /etc/mainstay with all changes, as the node's user.
check_changes() {
  stage=$(mktemp -d $settings.XXXXXX)
  cp -a $settings/. "$stage"
  while read -r action path; do
    [ "$path" = $drop_in ] || change "$action" "$path" "$stage${path#"$settings"}"
  done <"$work/changes"
  find "$stage" -type f \( -name '*.toml' -o -name alerts.conf -o -name sign-in.conf \) \
    -exec sed -i "s,\\([\"']\\)$settings\\([/\"']\\),\\1$stage\\2,g" {} +
  # The check starts the programs of actors. One that has not changed must not block, for example, new certificates.
  changes_actors || find "$stage" -path "$stage${actors#"$settings"}/*.toml" -delete
  # During an upgrade, plain HTTP is declared in the unit, because the earlier release rejects the setting in its file.
  plain=$(systemctl show --property Environment mainstayd | sed -n 's/.*[=" ]\(MAINSTAY_API_PLAIN_HTTP=[a-z]*\).*/\1/p')
  as_node env "PATH=$(unit_path)$PATH" ${plain:+"$plain"} \
    mainstayd --config "$stage/mainstayd.toml" --check-config >"$work/output" 2>&1 || {
    [ "$starts" != certificates ] || exit 0 # They may fit only the other new files, and then arrive with those.
    sed "s,$stage,$settings,g" "$work/output" >&2
    refuse "the new configuration is invalid on this host, so it was not installed. Correct node-$node.toml, services/ or adapters/"
  }
}

change_with_undo() {
  install -d -m 0700 "${undo%/*}" $undo/files && touch $undo/list || return 1
  if [ "$1" != create ] && ! grep -qxF "$2" $undo/list; then
    [ ! -e "$2" ] || { mkdir -p "$undo/files${2%/*}" && cp -a "$2" "$undo/files$2" && sync "$undo/files$2"; } || return 1
    printf '%s\n' "$2" >>$undo/list && sync $undo/list || return 1
  fi
  change "$1" "$2" "$2"
}

changed_paths() { cut -d ' ' -f 2- "$work/changes" && cat $undo/list 2>/dev/null; }

# A program also depends on the unit, and may use code in other directories.
changes_actors() {
  changed_paths | grep -qF "$actors/" || { [ -d "$actors" ] && changed_paths | grep -qxE -e $drop_in -e '.*\.(py[cz]?|whl|egg|so|sh)'; }
}

# While the marker exists, the node keeps running the previous programs, so no worker loads a mixture of old and new files.
hold_actors() {
  [ "$mode" = apply ] && changes_actors || return 0
  [ -d "$actors" ] || install -d -m 0750 -g mainstay "$actors"
  touch "$actors/.deploying"
}

# A new time on its definition makes the node check a program, even if none of its own files has changed.
release_actors() {
  [ "$mode" = apply ] && [ -e "$actors/.deploying" ] || return 0
  touch -c "$actors"/*.toml
  touch "$work/released"
  rm "$actors/.deploying"
}

make_changes() {
  hold_actors
  [ "$mode" = plan ] || is_half_written=true
  while read -r action path; do
    difference=$([ "$path" != $configuration ] || diff $configuration etc/mainstayd.toml 2>/dev/null | sed -n 's/^[<>]/  &/p')
    ! grep -qxF "$path" "$work/edits" || keep_edit "$path"
    step "$action $path" change_with_undo "$action" "$path" </dev/null
    [ -z "$difference" ] || say "$difference"
  done <"$work/changes"
  is_half_written=false
  release_actors
}

undo_changes() {
  hold_actors
  [ ! -e $undo/list ] || while IFS= read -r path; do
    if [ -e "$undo/files$path" ]; then cp -a "$undo/files$path" "$path.new" && mv "$path.new" "$path"; else rm -f "$path"; fi
  done <$undo/list
  release_actors
}

# Removing the list ends the change in one step.
forget_undo() { rm -f $undo/list && rm -rf $undo; }

# A new or empty data directory, such as the root of a new file system, is given to the node's user.
prepare_data_directory() {
  case $data/ in /var/lib/mainstay/*) return ;; esac
  if [ ! -d "$data" ] || { [ -z "$(find "$data/" -mindepth 1 -maxdepth 1 ! -name lost+found)" ] && ! node_may -w "$data"; }; then
    step "create $data" install -d -m 0750 -o mainstay -g mainstay "$data"
  fi
}

# Some shares have fixed owners. The tool checks later that it can read the backups.
give_share() {
  { chown "mainstay${group:+:$group}" "$share" && chmod "u+rwx${group:+,g+rxs}" "$share"; } || node_may -w "$share"
}

is_on_system_disk() { case $(findmnt -nf -o TARGET -T "$1") in / | /usr | /var | '') ;; *) false ;; esac }

# systemd fails or hangs if a setting names a path on a dead share. It does not touch the mounts below a path, so the node gets the local
# directory above the mount point. Only if that is the root, ProtectSystem=strict must go.
share_setting() {
  above=$(realpath "$share")
  until is_on_system_disk "$above"; do above=$(dirname "$above"); done
  if [ "$above" = / ]; then echo ProtectSystem=full; else printf 'ReadWritePaths="-%s"\n' "$(for_unit "$above")"; fi
}

# An empty share is given to the node's user, and the administrator may read it. A share that fails later must not block other changes.
prepare_share() {
  [ -n "$share" ] || return 0
  heading="# For the backups in \"$(for_unit "$share")\":"
  if ! grep -qsxF "$share" share-asked && grep -sxF -A 1 "$heading" $drop_in >>"$work/share-settings"; then return; fi
  [ -d "$share" ] || refuse "the backup directory $share does not exist. Mount the share on every host, or remove its backup service"
  ! is_on_system_disk "$share" ||
    refuse "the backup directory $share is on this host's system disk. Mount the share on every host, or remove its backup service"
  printf '%s\n' "$heading" "$(share_setting)" >>"$work/share-settings"
  [ ! -e share-marks ] || while IFS= read -r mark; do
    [ "${mark%/*}" != "$share" ] || [ -e "$mark" ] || { [ ! -x "$share" ] && node_may -e "$mark"; } ||
      refuse "$share does not have the backups that the admin machine sees there. Mount the share on this host"
  done <share-marks
  group=$([ -g "$share" ] || cat share-group 2>/dev/null || true)
  if [ -n "$(find "$share/" -mindepth 1 -maxdepth 1 ! -name lost+found 2>/dev/null)" ]; then
    node_may -w "$share" ||
      refuse "the user mainstay (ID $(id -u mainstay)) cannot write to $share. Give it access, and the same user ID on all hosts"
  elif [ -n "$group" ] || ! node_may -w "$share"; then
    step "give $share to the user mainstay${group:+ and the group $group}" give_share
  fi
}

# --- The nodes ---

# get ADDRESS PATH: prints the HTTP response, with or without TLS. These paths need no token.
# shellcheck disable=SC2016
get() {
  printf 'GET %s HTTP/1.0\r\n\r\n' "$2" | timeout 5 openssl s_client -quiet -verify_quiet -connect "$1" 2>/dev/null | grep . ||
    timeout 5 bash -c 'exec 3<>"/dev/tcp/$1/$2" && printf "GET %s HTTP/1.0\r\n\r\n" "$3" >&3 && cat <&3' \
      - "$(echo "${1%:*}" | tr -d '[]')" "${1##*:}" "$2" 2>/dev/null | grep .
}

# ask NODE ADDRESS PATH: sets $response, and fails if there is none. A node that has not restarted yet may use the address in an older file.
ask() {
  earlier=$(sed -n "s/.*{ *id *= *$1 *,[^}]*api *= *\"\\([^\"]*\\)\".*/\\1/p" $configuration $undo/files$configuration 2>/dev/null || true)
  for address in $(printf '%s\n%s\n' "$2" "$earlier" | awk '!seen[$0]++'); do
    if response=$(get "$address" "$3"); then return; fi
  done
  return 1
}

response_has() { printf '%s\n' "$response" | grep -q "$1"; }
response_is_ok() { response_has '^HTTP/[0-9.]* 200 '; }
is_ready() { ask "$1" "$2" /readyz && response_is_ok; }
has_leader() { response_has '"name":"leader","ok":true'; }
# While systemd waits for a start notification, the unit is not active, but the node may already serve.
is_running() { systemctl --quiet is-active mainstayd || ask "$node" "$api" /readyz; }
ready_peers() { while read -r id peer; do ! is_ready "$id" "$peer" || echo "$id"; done <peers | wc -l; }

# A node with an empty data directory gets its data from the others. If none of them serves, the nodes would form a new, empty cluster.
check_data_move() {
  [ "$stored" = "$data" ] || [ "$(ready_peers)" != 0 ] ||
    refuse "data.directory changes to $data, but the node's data is in $stored, and no other node is ready to provide a copy. \
Stop the node and move the data to $data, or start the cluster with the previous data.directory first"
}

# Sets $reason if the answer is no.
can_be_spared() {
  if ask "$node" "$api" /sparez && response_has '"reason":'; then
    reason=$(printf '%s\n' "$response" | sed -n 's/.*"detail": *"\([^"]*\)".*/\1/p')
    response_is_ok || response_has '"certificate_unusable"' # The new files have passed the check, and replace those.
  else
    # The node does not respond.
    reason="this host cannot confirm that all other nodes are ready"
    [ "$(ready_peers)" = "$(wc -l <peers)" ]
  fi
}

# A node that stays without a leader is not part of any quorum, so it may be repaired like a stopped one.
wait_until_spared() {
  [ -s peers ] || return 0 # An arbiter is a single node.
  leaderless=0
  for _ in $(seq 60); do
    if can_be_spared || ! is_running; then return; fi
    if ask "$node" "$api" /readyz && response_has '"name":"leader","ok":false'; then leaderless=$((leaderless + 1)); else leaderless=0; fi
    [ $leaderless -lt 15 ] || return 0
    sleep 1
  done
  refuse "node $node was not restarted and its files were not changed, because the cluster cannot spare it: ${reason%.}. \
Check the other nodes with 'mainstay status', then deploy again" 5
}

# Waits one minute, or 20 minutes while the node catches up with a leader. Unless $must_be_ready, too few nodes may be running to elect a
# leader, and it is enough that the node keeps responding.
wait_until_ready() {
  patience=60 responses=0
  for _ in $(seq 1200); do
    if ! ask "$node" "$api" /readyz; then
      responses=0
      if systemctl --quiet is-active mainstayd; then patience=$((patience - 1)); else patience=$((patience - 20)); fi
    elif response_is_ok; then
      return
    elif ! has_leader; then
      patience=$((patience - 1)) responses=$((responses + 1))
      if ! $must_be_ready && [ $responses -ge 3 ] && [ "$(ready_peers)" = 0 ]; then return; fi
    fi
    [ $patience -gt 0 ] || return 1
    sleep 1
  done
  return 1
}

# The unit has no start timeout. If the start notification does not come, readiness decides.
restart() {
  systemctl daemon-reload && systemctl --quiet enable mainstayd 9>&- || return 1
  timeout 300 systemctl restart mainstayd >&2 9>&- || [ $? = 124 ]
}

# The node checks changed programs again, with the restrictions of its unit.
wait_for_actors() {
  [ -e "$work/released" ] && [ "$starts" != none ] && is_running || return 0
  [ -n "$(as_node "/proc/$(tr -cd 0-9 <"$data/lock")/exe" --version)" ] || [ -d "$data/programs" ] || return 0
  if [ -n "$start" ]; then # The last result may be from before the restart.
    hold_actors
    release_actors
  fi
  for definition in "$actors"/*.toml; do
    [ -e "$definition" ] || continue
    kind=$(basename "$definition" .toml) patience=600
    result=$data/programs/$kind/checked
    until [ -n "$(find "$result" -newer "$work/released" 2>/dev/null)" ]; do
      [ $((patience -= 1)) -gt 0 ] || roll_back "node $node did not check the actor $kind"
      sleep 0.2
    done
    [ ! -s "$result" ] || roll_back "the actor $kind cannot start on node $node" "$(as_node cat "$result")"
  done
}

# roll_back PROBLEM [DETAIL]. A first installation has no earlier files to go back to.
roll_back() {
  journalctl --unit mainstayd --lines 12 --output cat --no-pager --quiet >&2 2>/dev/null || true
  printf '%s\n' "${response:-}" | grep -o '"ok":false,"detail":"[^"]*' | sed 's/.*"/not ready: /' >&2 || true
  [ $# = 1 ] || say "$2" >&2
  problem=$1 advice="Check its log with: journalctl -u mainstayd"
  if [ ! -s $undo/list ] || { grep -qxF $configuration $undo/list && [ ! -e $undo/files$configuration ]; }; then
    [ "$(ready_peers)" = 0 ] || advice="If it is a new member, run 'mainstay member add' for it, and deploy again. $advice"
    refuse "$problem. $advice"
  fi
  undo_changes
  outcome="but the node is still not ready"
  if [ -z "$start" ]; then
    outcome="and the previous programs keep running"
  elif restart && wait_until_ready; then
    outcome="and the node is running again"
  fi
  forget_undo
  refuse "$problem with the new files. The previous files were restored, $outcome. $advice"
}

# The node reads its configuration and its libraries only when it starts, which is also when it writes its lock file.
needs_restart() {
  changed_paths | grep -vF "$actors/" | grep -qx -e $configuration -e $drop_in -e '.*\.so' ||
    [ -n "$(find $configuration $drop_in -newer "$data/lock" 2>/dev/null)" ]
}

# Sets $start to the step that the node needs, if any. Callers look for "start the node" and "not ready" to repair such nodes first.
choose_start() {
  start='' running=true must_be_ready=false
  [ "$starts" != none ] || return 0
  if ! is_running; then
    [ "$starts" = running ] || start="start the node" running=false
  elif needs_restart; then
    start="restart the node, which is not ready"
    if is_ready "$node" "$api"; then start="restart the node" must_be_ready=true; fi
  fi
}

# With expired certificates, no node can join or be spared. Callers therefore renew them everywhere before any node starts or restarts.
replace_certificates() {
  is_running || return 0
  undo=$undo-certificates
  forget_undo
  check_certificates
  list_changes | grep -xE "write $settings/[^/]*\.(pem|key)" >"$work/changes" || return 0
  check_changes
  is_half_written=true
  while read -r action path; do step "$action $path" change_with_undo "$action" "$path" </dev/null; done <"$work/changes"
  is_half_written=false
  forget_undo
}

# An arbiter has no peers. It holds no data that must be kept, so it may start empty.
record_incarnation() {
  [ -s peers ] && [ ! -e $incarnation ] && [ -e "$data/identity.json" ] || return 0
  sed -n 's/^ *"incarnation": *"\([0-9a-f]*\)".*/\1/p' "$data/identity.json" >"$work/incarnation"
  put "$work/incarnation" $incarnation
}

check_host
[ "$starts" = none ] || check_data_move
if [ "$mode" = apply ] && [ -d $settings ]; then
  exec 9<$settings
  flock --wait 1500 9 || refuse "another deployment is still running on this host. Wait until it has finished"
fi
if [ "$starts" = certificates ]; then
  [ "$mode" = plan ] || replace_certificates
  exit
fi
install_packages
check_certificates
keep_credentials_retired
printf '%s\n' "$shares" | LC_ALL=C sort -u >"$work/shares"
while IFS= read -r share; do prepare_share; done <"$work/shares"
list_changes >"$work/changes"
find_edits
choose_start
if [ -s "$work/changes" ] || [ -n "$start" ]; then
  # A plan cannot ask a program that is not installed yet.
  if [ "$mode" = apply ] || [ -z "$missing" ]; then check_changes; fi
fi
if [ "$mode" = apply ] && [ -n "$start" ] && $running; then wait_until_spared; fi
prepare_data_directory
make_changes
if [ -n "$start" ]; then
  say "$start"
elif [ -e $undo/list ] && [ ! -s "$work/changes" ]; then
  say "finish an interrupted deployment"
elif [ ! -s "$work/changes" ] && [ -s $hashes ] && ! hash_definitions <$manifest 2>/dev/null | cmp -s - $hashes; then
  say "record the definitions that were edited on this host"
fi
[ "$mode" = apply ] || exit 0
# A node that this script starts without data is meant to be new.
if [ -n "$start" ] && [ ! -e "$data/identity.json" ]; then rm -f $incarnation; fi
if [ -n "$start" ]; then { restart && wait_until_ready; } || roll_back "node $node did not become ready"; fi
record_incarnation
wait_for_actors
$is_outdated || record_definitions
forget_undo
