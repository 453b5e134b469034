# A part of host.sh, whose variables it uses. It keeps a deployment from silently undoing what was done on the host, or by a later one.
# shellcheck shell=sh disable=SC2034,SC2086,SC2154
edited=$settings/.deploy/edited   # the last replaced version of each definition file that was edited on this host
# Each bootstrap token hash, recipient and sum of deployed files, in the order of first installation. The last line is the current sum.
history=$settings/.deploy/history
is_outdated=false # whether the deployment directory is too old to change anything but certificates

# Whether a definition file has changed since this script installed it. Releases before 0.8.0 update only the manifest.
was_edited() {
  name=${1#"$settings"/}
  case $1 in "$settings"/*/*) ;; *) return 1 ;; esac
  [ -f "$1" ] && ! cmp -s "$1" "etc/$name" && ! grep -qsxF "$1" $undo/list || return 1
  grep -qsxF "$name" $manifest || return 0
  if [ -e $hashes ] && [ -z "$(find $manifest -newer $hashes)" ]; then
    [ "$( (cd $settings && sha256sum -- "$name") | grep -cxF -f - $hashes)" = 0 ]
  else
    [ -n "$(find "$1" -newer $manifest)" ]
  fi
}

# An edited backup service leaves the list of changes, because backups that went to a retired key or repository cannot be called back.
find_edits() {
  mv "$work/changes" "$work/differences" && touch "$work/changes" "$work/edits"
  while read -r action path; do
    if was_edited "$path"; then
      if [ "$action" = write ] && grep -qsxF "$name" $manifest && grep -qE "^ *kind *= *[\"']backup[\"']" "$path"; then
        say "warning: $path was edited on this host and is not replaced, because that could bring back old recipients or an old \
repository. To keep the edit, copy the file to services/ in the deployment directory. To discard it, delete the file on this host"
        continue
      fi
      printf '%s\n' "$path" >>"$work/edits"
    fi
    printf '%s %s\n' "$action" "$path" >>"$work/changes"
  done <"$work/differences"
}

token_hash_in() { sed -n "s/^[^#]*bootstrap_token_hash *= *[\"']\\([^\"']*\\).*/\\1/p" "$1"; }
recipients_in() { sed 's/#.*//' "$1" | grep -o 'age1[a-z0-9]\{58\}' || true; }
backups_below() { grep -rlsE --include='*.toml' --exclude-dir=.deploy "^ *kind *= *[\"']backup[\"']" "$1" || true; }

credentials_below() {
  [ ! -e "$1/mainstayd.toml" ] || token_hash_in "$1/mainstayd.toml"
  backups_below "$1" | while IFS= read -r file; do recipients_in "$file"; done
}

# Whether the deployment's bootstrap token was removed from the host. Releases before 0.8.0 keep no history, but write the manifest last.
token_is_retired() {
  hash=$(token_hash_in etc/mainstayd.toml)
  [ -n "$hash" ] && grep -qs peers $configuration && ! grep -qsxF $configuration $undo/list || return 1
  own=$(token_hash_in $configuration)
  [ "$hash" != "$own" ] || return 1
  if [ -e $history ]; then grep -qxF "$hash" $history; return; fi
  [ -n "$(find $configuration -newer $manifest 2>/dev/null)" ] || return 1
  [ -n "$own" ] || return 0
  refuse "node-$node.toml would replace the bootstrap token in $configuration, which was edited on this host. That could bring an old \
token back. Write the current bootstrap_token_hash into both files, and deploy again"
}

# Prints the backup services that would get a recipient back which no service on the host has any more.
backups_with_retired_keys() {
  backups_below etc | while IFS= read -r file; do
    installed=$settings/${file#etc/}
    if [ ! -f "$installed" ] || grep -qsxF "$installed" $undo/list; then continue; fi
    if recipients_in "$file" | grep -vxF -f "$work/credentials" | grep -qsxF -f - $history; then printf '%s\n' "${file#etc/}"; fi
  done
}

# A deliberate return to earlier files looks like an old copy of the directory, so it gets only a warning. But a leaver may know a retired
# token or key. The script then continues with a copy of its directory, in which the host's values replace them.
# The tool recognizes the first words of the warnings about certificates and the token, and protects the hosts that have no history.
keep_credentials_retired() {
  sum=$(cd etc && find . -type f \( -path './*/*' -o -name '*.toml' \) -exec sha256sum {} + | LC_ALL=C sort | sha256sum)
  current=$(tail -n 1 $history 2>/dev/null || echo none)
  is_older=false has_retired_token=false
  if token_is_retired; then has_retired_token=true; fi
  credentials_below $settings >"$work/credentials"
  backups_with_retired_keys >"$work/retired"
  if [ "$sum" != "$current" ] && grep -qsxF "$sum" $history && [ "$sum" != "$(sed '$d' $history | grep ' -$' | tail -n 1)" ]; then
    is_older=true
  fi
  if ! $has_retired_token && [ ! -s "$work/retired" ]; then
    ! $is_older || say "warning: these files undo a later deployment. If the deployment directory is an older copy, deploy the current one"
    return 0
  fi
  mkdir "$work/parcel" && cp -R etc "$work/parcel"
  for file in *; do [ "$file" = etc ] || ln -s "$PWD/$file" "$work/parcel"; done
  cd "$work/parcel" || exit
  if $is_older; then
    say "warning: only certificates are deployed, because the deployment directory is an older copy with a retired bootstrap token or \
recovery key. Use the current directory. To go back on purpose, delete $history on each host"
    find etc -mindepth 1 -maxdepth 1 -type d -exec rm -r {} +
    cp $configuration etc
    is_outdated=true shares=''
    return 0
  fi
  sum=$current # These files are not installed as they are.
  if $has_retired_token; then
    say "warning: the bootstrap token in node-$node.toml stays disabled, because it was removed from this host. Delete or replace \
bootstrap_token_hash in that file. To get a new token, run 'mainstay token bootstrap'"
    echo "$hash" >>"$work/credentials" # A host of an older release has not recorded it.
    if [ -n "$own" ]; then sed -i "s/$hash/$own/" etc/mainstayd.toml; else sed -i "/$hash/d" etc/mainstayd.toml; fi
  fi
  while IFS= read -r name; do
    was_edited "$settings/$name" && continue # find_edits keeps it.
    say "warning: $settings/$name is not replaced, because the new file has a retired recipient. Remove that recipient from the \
deployment directory. To use it again, delete the file on this host"
    cp "$settings/$name" "etc/$name"
  done <"$work/retired"
}

keep_edit() {
  copy=$edited${1#"$settings"}
  [ "$mode" = plan ] || { install -d -m 0700 "${edited%/*}" && install -D -m 0600 "$1" "$copy"; }
  say "warning: $1 was edited on this host. That version is kept as $copy"
}

# Reads names of definitions. The deployment's version counts, so that an edit which stays on the host remains an edit.
hash_definitions() {
  while IFS= read -r name; do (if [ -e "etc/$name" ]; then cd etc; else cd $settings; fi && sha256sum -- "$name"); done
}

record_definitions() {
  install -d -m 0700 "${manifest%/*}" && touch $manifest
  {
    (cd etc && find . -mindepth 2 -type f -printf '%P\n')
    while IFS= read -r name; do [ ! -e "$settings/$name" ] || printf '%s\n' "$name"; done <$manifest
  } | sort -u >$manifest.new
  hash_definitions <$manifest.new >$hashes.new
  mv $hashes.new $hashes
  mv $manifest.new $manifest
  { sed '$d' $history 2>/dev/null || true; cat "$work/credentials"; credentials_below $settings; echo "$sum"; } |
    awk '!seen[$0]++' >$history.new
  echo "$sum" >>$history.new
  mv $history.new $history
}
