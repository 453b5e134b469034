# Sourced by ./check: its stages. Each stage can run alone, and remembers the tree on which it passed.
# shellcheck shell=bash disable=SC2154

# The stages of --all, in their order, with their descriptions. The stage NAME is the function stage_NAME.
all_stages=(
  "tests        linters, in-process tests, and the system tests in tests/smoke.txt (plain ./check)"
  "system       the other tests with real processes"
  "timed        tests that check time limits, one at a time (needs an idle machine)"
  "seeds        more simulator seeds"
  "full         the tests of flows, backups and records at their full size"
  "tidy         clang-tidy of every file"
  "integration  adapters and backups against a real database, broker, ERP, S3 and SFTP server"
  "clients      the Java, .NET and Python clients under faults, the jar, the NuGet package and a generated C# client"
  "asan         ASan and UBSan, also under torture and overload, coverage by unit tests, and the fuzzers"
  "tsan         the thread sanitizer"
  "coverage     coverage by the tests with real processes"
  "packages     the Debian packages and the container image"
  "kubernetes   the Kubernetes guide with real pods of the release image, under load"
  "platforms    the build and the packages on Debian 13, and a cluster that mixes Debian 12 and 13"
  "old-linux    the archive with glibc on glibc 2.28 and on Debian 11, and Python 3.9"
  "upgrades     upgrades from the previous release, and back"
  "lifetime     a customized plant through months of seeded events"
)
stages=("${all_stages[@]}" "mutants      every planted bug must be caught (not part of --all)")
stages_run=()

names_of() { printf '%s\n' "$@" | cut -d ' ' -f 1; }

# Prints a hash of all files in the tree that git does not ignore, committed or not. Prints nothing outside a git repository.
tree_hash() (
  git -C "$top" rev-parse --git-dir >/dev/null 2>&1 || exit 0
  work=$(mktemp -d)
  trap 'rm -rf "$work"' EXIT
  export GIT_INDEX_FILE=$work/index
  git -C "$top" add --all && git -C "$top" write-tree
)

# has_passed NAME TREE
has_passed() { [ -n "$2" ] && [ "$(cat "$top/build/stages/$1" 2>/dev/null)" = "$2" ]; }

list_stages() {
  local row tree state
  tree=$(tree_hash)
  for row in "${stages[@]}"; do
    state=due
    if has_passed "${row%% *}" "$tree"; then state=passed; fi
    printf '%-7s %s\n' "$state" "$row"
  done
}

# run_stage NAME: a failed step ends the script. The stage is remembered only if it ran all its tests and the tree did not change meanwhile.
run_stage() {
  local tree
  tree=$(tree_hash)
  if ! $again && has_passed "$1" "$tree"; then
    say "== stage $1: already passed on this tree (use --again to repeat it)"
    return
  fi
  mkdir -p "$top/build/stages" && rm -f "$top/build/stages/$1"
  build_for "$1"
  stages_run+=("$1")
  "stage_$1"
  if [ -z "$pattern" ] && [ "$(tree_hash)" = "$tree" ]; then say "$tree" >"$top/build/stages/$1"; fi
}

# Prints the stages that have a test whose name matches the pattern. Stages that install servers or take hours count only if no other does.
stages_with_pattern() {
  local group found=()
  [ -z "$(tests_of in-process && tests_of smoke)" ] || found=(tests)
  for group in system timed; do [ -z "$(tests_of $group)" ] || found+=("$group"); done
  for group in "${special_groups[@]}"; do
    [ -n "$(tests_of "$group")" ] || continue
    if [ ${#found[@]} = 0 ]; then
      found=("$group")
    else
      say "Tests of the stage $group match too. Run them with: ./check --stage $group '$pattern'" >&2
    fi
  done
  say "${found[*]}"
}

# The closing lines of every run, whether it passed or not.
summarize() {
  local others
  .ci/results slowest "$test_results"
  others=$(names_of "${stages[@]}" | grep -vxF -f <(printf '%s\n' "${stages_run[@]}") | paste -sd ' ') || true
  [ -z "$others" ] || say "Stages that did not run: $others. Run one with: ./check --stage NAME"
  .ci/results counts "$test_results"
}

# build_for STAGE: builds the programs of the stage, and sets `build` to their directory. Stages that check time limits, compare releases or
# need speed use a fully optimized build. The others get the quick build, which ./quickstart also makes.
built=
build_for() {
  local is_quick=ON targets=(all)
  case $1 in
    system) build=build/check targets+=(mainstay_stages) ;;
    tests | tidy | tsan | coverage | kubernetes | platforms) build=build/check ;;
    asan) build=build/optimized is_quick=OFF targets=(mainstay_product mainstay-torture) ;; # It puts the sanitized nodes under load.
    *) build=build/optimized is_quick=OFF ;;
  esac
  if [ "$built" = "$build ${targets[*]}" ]; then return; fi
  step "packages" ensure_packages build check
  ensure_tools
  step "configure" configure "$build" -DMAINSTAY_QUICK=$is_quick -DMAINSTAY_TESTS=ON -DMAINSTAY_STAGES=ON -DMAINSTAY_BENCH=ON
  step "build in $build" build_in "$build" --target "${targets[@]}"
  built="$build ${targets[*]}"
}

quick_check() {
  build_for tests
  step "format" check_format
  step "fast tests" run_tests "$build" -LE "slow|system|timed|$special_labels"
}

stage_tests() {
  if [ -z "$pattern" ]; then
    step "format" check_format
    step "clang-tidy of changed files" tidy_changed
  fi
  step "linters and in-process tests" run_group in-process
  step "smoke tests" run_group smoke
}

stage_system() {
  step "packages of the stage" ensure_packages system
  step "system tests" run_group system
}

stage_timed() {
  step "timed tests" run_group timed
  show_gaps "$build"
}

stage_seeds() { step "more seeds" more_seeds; }

stage_full() {
  if [[ $(tests_of full) == *counterparts* ]]; then step "external systems" ensure_counterparts; fi
  MAINSTAY_COUNTERPARTS=required step "tests at full size" run_group full
}

stage_tidy() { step "clang-tidy of all files" tidy_all; }

stage_integration() {
  step "the previous release" previous_daemon
  step "external systems" ensure_counterparts
  MAINSTAY_COUNTERPARTS=required step "integration tests" run_tests "$build" -L 'integration|counterpart' -j 1
}

stage_clients() {
  step "Java 8, Maven and the .NET SDK" ensure_client_tools
  step "the jar and the NuGet package" python3 -B -m tests.system.conformance.build
  step "client tests" run_tests "$build" -L clients -j 1
}

stage_asan() {
  step "packages of --all" ensure_packages all
  step "clang with ASan, UBSan and coverage: build" address_sanitizer_build
  step "clang with ASan, UBSan and coverage: tests" address_sanitizer_tests
  step "coverage by unit tests" reaches build/asan 90
  step "clang with ASan and UBSan: tests with real processes" address_sanitizer_system_tests
  step "fuzz smoke" sanitized build/asan run_tests build/asan -L fuzz
  step "clang with ASan: build" soak_build
  step "clang with ASan: torture, overload and lifetime" soak_tests
}

stage_tsan() {
  step "packages of --all" ensure_packages all
  step "TSan: build" thread_sanitizer_build
  step "TSan: tests" thread_sanitizer_tests
}

stage_coverage() {
  step "the previous release" previous_daemon
  step "packages of --all" ensure_packages all system
  step "external systems" ensure_counterparts
  step "clang with coverage: build" coverage_build
  step "clang with coverage: tests with real processes" coverage_tests
  step "coverage by integration tests" reaches build/coverage 80
  if has_passed asan "$(tree_hash)"; then
    step "coverage by all tests" reaches build/coverage 85 build/asan/profile/all.profdata
  else
    say "The overall coverage is not measured, because the stage asan has not passed on this tree."
  fi
}

stage_packages() {
  step "packages of --all" ensure_packages all image system
  step "the test release" next_daemon
  step "Debian packages" debian_packages
  step "containers" containers
}

stage_kubernetes() {
  step "Kubernetes" ensure_kubernetes
  step "the previous release" previous_daemon
  step "the release image" release/make --image
  step "real pods" real_pods
}

stage_platforms() {
  [ "$(this_system)" = "debian 12" ] || die "The stage platforms compares Debian 13 with this machine, which must run Debian 12."
  step "packages of the image" ensure_packages image
  step "Debian 12: packages" release/make
  step "Debian 13" as_root tests/system/packages/platforms.sh
}

stage_old-linux() {
  step "packages of --all" ensure_packages all image
  step "external systems" ensure_counterparts
  step "the previous release" previous_daemon
  [ -x build/tools/busybox ] || unpack_tool busybox-static busybox
  [ -d build/conda/glibc-2.28/x86_64-conda-linux-gnu ] ||
    step "glibc 2.28" from_conda glibc-2.28 sysroot_linux-64=2.28 "unpack that package in build/conda/glibc-2.28"
  step "arm64: the torture hook" clang++-22 --target=aarch64-linux-gnu -std=c++23 -I. -fsyntax-only runtime/lab/torture/hook/hook.cpp
  step "archives" release/make
  step "older systems" as_root tests/system/packages/old_linux.sh
}

stage_upgrades() {
  step "packages of --all" ensure_packages all
  step "the test release" next_daemon
  step "the previous release" previous_daemon
  step "tests with the programs of other releases" run_group upgrades
  [ -n "$pattern" ] || step "upgrade exercises" upgrade_exercises
}

stage_lifetime() {
  step "the previous release" previous_daemon
  step "external systems" ensure_counterparts
  step "lifetime tests" run_group lifetime
}

stage_mutants() {
  step "mutation gate" mutation_gate
  step "external systems" ensure_counterparts
  step "mutants of the business rules" oracle_mutants
}
