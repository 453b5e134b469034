# Sourced by ./check: selects tests by their ctest labels, and runs them.
# shellcheck shell=bash disable=SC2154

# The build directory of the current stage (see build_for in stages.sh).
build=build/check

# The tests of these groups take hours, or need something that only their stage installs or builds.
# shellcheck disable=SC2034
special_groups=(integration upgrades lifetime full clients)
special_labels='integration|released|lifetime|full|clients'

# select_group GROUP: sets `selection` to the group's ctest options. Every test is in exactly one group. The groups in-process and smoke
# form the stage `tests`, and each other group has the name of its stage.
select_group() {
  case $1 in
    in-process) selection=(-LE "system|timed|$special_labels") ;;
    smoke) selection=(-L smoke) ;;
    system) selection=(-L system -LE 'smoke|timed') ;;
    timed) selection=(-L timed -LE "$special_labels") ;;
    upgrades) selection=(-L released) ;;
    *) selection=(-L "$1") ;;
  esac
}

# tests_of GROUP [DIR]: prints the names of the group's tests that match the pattern.
tests_of() {
  select_group "$1"
  ctest --test-dir "${2:-$build}" -N --fixture-exclude-any '.*' "${selection[@]}" ${pattern:+-R "$pattern"} |
    sed -nE 's/^ *Test +#[0-9]+: ([^ ]+).*/\1/p'
}

run_group() {
  if [ -n "$pattern" ] && [ -z "$(tests_of "$1")" ]; then return; fi
  select_group "$1"
  run_tests "$build" "${selection[@]}"
}

# run_tests DIR [ctest options]: runs one test on each core. Fails if a test fails, or is skipped for a reason that tests/skips.txt does
# not list.
run_tests() (
  dir=$1 status=0 results=$(mktemp "$test_results/XXXXXX.xml")
  shift
  # A test that reaches its hang limit is killed, and cannot remove its own directory.
  TMPDIR=$(mktemp -d --tmpdir check.XXXX) && chmod 755 "$TMPDIR" && export TMPDIR || exit 1
  trap 'rm -rf --one-file-system "$TMPDIR"' EXIT
  ctest --test-dir "$dir" --output-on-failure --no-tests=error --no-label-summary -j "$(jobs)" \
    --output-junit "$results" --test-output-truncation head ${pattern:+-R "$pattern"} "$@" || status=1
  .ci/results skips "$results" || status=1
  exit $status
)

# Prints how long the clients of real clusters waited in the last run, while nodes were killed, frozen and replaced.
show_gaps() { sed -nE 's/^(.*\.\.\.)? *(.* waited .* ms at most)$/  \2/p' "$1/Testing/Temporary/LastTest.log"; }
