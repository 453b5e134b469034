# Sourced by ./check: its steps. Each is one function that returns non-zero when it fails.
# shellcheck shell=bash

# The C++ files that belong to the tree; in an unpacked archive without git, all there are.
cpp_files() {
  if git -C "$top" rev-parse --git-dir >/dev/null 2>&1; then
    git -C "$top" ls-files -- '*.cpp' '*.hpp' | while read -r file; do [ ! -f "$file" ] || say "$file"; done
  else
    find runtime actors tests bench -name '*.cpp' -o -name '*.hpp' | sort
  fi
}

check_format() {
  local bad
  # Other versions of clang-format lay out some code differently.
  if [ "$(this_system)" != "debian 12" ] && [[ $(clang-format --version) != *'version 14.'* ]]; then
    say "The format is NOT checked, because that needs clang-format 14. This system has: $(clang-format --version)" && return 0
  fi
  bad=$(cpp_files | xargs -r -n 16 -P "$(jobs)" clang-format --dry-run 2>&1 | sed -n 's/^\([^:]*\):[0-9].*/\1/p' | sort -u)
  [ -z "$bad" ] || { say "not formatted; run: clang-format -i" $bad && return 1; }
}

# Installs the counterparts of the integration tests. The tests start what they need; no service of a package starts, now or with the
# machine. What was installed before is left as it is.
ensure_counterparts() {
  local before package
  ensure_tools peer
  ensure_from_conda seaweedfs seaweedfs weed && ensure_from_conda helm kubernetes-helm helm &&
    ensure_from_conda kubernetes kubernetes-server kube-apiserver || return 1
  [ -n "$(missing_of integration)" ] || return 0
  before=$(dpkg-query -W -f '${Package} ')
  without_services ensure_packages integration || return 1
  set --
  for package in $(dpkg-query -W -f '${Package} '); do
    [[ " $before" == *" $package "* ]] || set -- "$@" "$package"
  done
  leave_services_off "$@"
}

# from_conda NAME PACKAGE ADVICE: installs a package of conda-forge into build/conda/NAME.
from_conda() {
  local installer
  installer=$(command -v micromamba mamba conda | head -n 1) || true
  [ -n "$installer" ] || die "This step needs $2. Install micromamba or conda, or $3."
  say "Installing $2 from conda-forge into build/conda/$1."
  "$installer" create --yes --quiet --prefix "$top/build/conda/$1" --override-channels --channel conda-forge "$2"
}

# ensure_from_conda NAME PACKAGE PROGRAM: puts a program that Debian lacks on the PATH.
ensure_from_conda() {
  export PATH="$PATH:$top/build/conda/$1/bin"
  command -v "$3" >/dev/null || from_conda "$1" "$2" "put the program $3 on the PATH"
}

# Debian has neither Java 8 nor .NET.
ensure_client_tools() {
  ensure_packages clients && ensure_dotnet || return 1
  [ -x "${JAVA8_HOME:-$top/build/conda/java8}/bin/javac" ] || from_conda java8 openjdk=8 "set JAVA8_HOME to a JDK 8"
}

ensure_dotnet() {
  export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_CLI_WORKLOAD_UPDATE_NOTIFY_DISABLE=1 DOTNET_GENERATE_ASPNET_CERTIFICATE=false DOTNET_NOLOGO=1
  [[ $(dotnet --version 2>/dev/null) != 8.* ]] || return 0
  export DOTNET_ROOT=$top/build/conda/dotnet/lib/dotnet
  export PATH=$DOTNET_ROOT:$PATH
  [ -x "$DOTNET_ROOT/dotnet" ] || from_conda dotnet dotnet=8 "put the .NET SDK 8 on the PATH"
}

# Runs a command while packages may start nothing: Debian asks this file. One that forbids everything already is left alone.
without_services() (
  policy=/usr/sbin/policy-rc.d
  if [ -x $policy ]; then
    answer=0
    as_root $policy any-service start >/dev/null 2>&1 || answer=$?
    if [ "$answer" = 101 ]; then
      "$@"
      exit
    fi
    as_root mv $policy $policy.before-check
  fi
  trap 'as_root rm -f $policy; [ ! -e $policy.before-check ] || as_root mv $policy.before-check $policy' EXIT
  printf '#!/bin/sh\nexit 101\n' | as_root tee $policy >/dev/null && as_root chmod 755 $policy && "$@"
)

# leave_services_off PACKAGE...: what was just installed does not start with the machine either, whichever init it has.
leave_services_off() {
  local script units=()
  [ $# -gt 0 ] || return 0
  for script in $(dpkg -L "$@" | sed -n 's,^/etc/init\.d/\([^/]*\)$,\1,p' | sort -u); do
    as_root update-rc.d "$script" disable || say "The service $script may start with the machine."
  done
  command -v systemctl >/dev/null || return 0
  # shellcheck disable=SC2207
  units=($(dpkg -L "$@" | sed -nE 's,^(/usr)?/lib/systemd/system/([^/@]+\.(service|socket|timer))$,\2,p' | sort -u))
  [ ${#units[@]} -gt 0 ] || return 0
  as_root systemctl --quiet disable "${units[@]}" || say "These services may start with the machine: ${units[*]}"
}

# --- clang-tidy ---

# clang does what GCC cannot: clang-tidy, the fuzzers and the coverage.
with_clang=(-DCMAKE_CXX_COMPILER=clang++-22 -DCMAKE_C_COMPILER=clang-22)

# A build directory for clang-tidy alone, without precompiled headers, which hide missing includes.
tidy_directory() {
  configure build/tidy "${with_clang[@]}" -DMAINSTAY_PCH=OFF -DCMAKE_UNITY_BUILD=OFF -DMAINSTAY_BENCH=ON &&
    build_in build/tidy --target mainstay_generated
}

# Reads file names; checks those that are compiled and were not clean before.
tidy_files() { .ci/tidy build/tidy "$(jobs)"; }

# Prints the C++ files that differ from the commit in .ci/tidy-base, up to which clang-tidy has passed. A clone cannot tell where a
# submission began, so the tree records it. A shallow clone compares with its oldest commit instead.
changed_files() {
  local base
  base=$(<"$top/.ci/tidy-base")
  if ! git -C "$top" cat-file -e "$base" 2>/dev/null; then
    say "clang-tidy needs the git history back to ${base:0:8} to find all changed files. To check every file: ./check --stage tidy" >&2
    base=$(git -C "$top" rev-list --max-parents=0 --max-count=1 HEAD 2>/dev/null) || return 0
  fi
  git -C "$top" diff --name-only --diff-filter=d "$base" -- '*.cpp' '*.hpp' '*.def'
  git -C "$top" ls-files --others --exclude-standard -- '*.cpp' '*.hpp'
}

tidy_changed() {
  local changed
  changed=$(changed_files)
  [ -n "$changed" ] || { say "no changed file" && return 0; }
  tidy_directory && tidy_files <<<"$changed" || return 1
  [ "$(wc -l <<<"$changed")" -le 24 ] ||
    say "To shorten later runs, commit these files and then run: git rev-parse HEAD >.ci/tidy-base"
}

tidy_all() { tidy_directory && cpp_files | tidy_files; }

# --- the steps of the further stages ---

# one_of NAME...: the pattern that matches these tests and their cases, and no other.
one_of() {
  local IFS='|'
  say "^($*)(\\.|\$)"
}

# One build with clang for the sanitizers, the fuzzers and the coverage: each alone would cost as much.
address_sanitizer_build() {
  configure build/asan "${with_clang[@]}" -DMAINSTAY_SANITIZE=address,undefined -DMAINSTAY_FUZZ=ON \
    -DMAINSTAY_COVERAGE=ON -DMAINSTAY_STAGES=ON && build_in build/asan
}

# sanitized DIR COMMAND...: runs it; what a sanitizer reports meanwhile, in whatever process, is shown and fails it.
sanitized() {
  local reports=$top/$1/reports status=0
  shift
  rm -rf "$reports" && mkdir -p "$reports"
  local -x ASAN_OPTIONS="log_path=$reports/report"
  local -x UBSAN_OPTIONS="log_path=$reports/report:print_stacktrace=1"
  local -x LSAN_OPTIONS="suppressions=$top/.ci/lsan.suppressions:print_suppressions=0"
  local -x TSAN_OPTIONS="log_path=$reports/report:suppressions=$top/.ci/tsan.suppressions"
  "$@" || status=1
  [ -z "$(ls "$reports")" ] || { head -n 60 "$reports"/* && status=1; }
  return $status
}

# With real processes, which take minutes each, only those that lead a node and the tool through most of what they do.
sanitized_system_tests=(system_faults_test records_feed_test flows_business_test system_tool_test docs_commands)

# The fuzzers do what their own smoke tests do, later.
address_sanitizer_tests() {
  rm -rf build/asan/profile
  sanitized build/asan run_tests build/asan -LE "fuzz|system|$special_labels" -E smoke_test
}

address_sanitizer_system_tests() { sanitized build/asan run_tests build/asan -R "$(one_of "${sanitized_system_tests[@]}")"; }

# Nodes of the build above are too slow to keep a leader under torture's load. This one has only the address sanitizer, and is optimized.
soak_build() {
  configure build/soak "${with_clang[@]}" -DMAINSTAY_SANITIZE=address -DMAINSTAY_STAGES=ON &&
    build_in build/soak --target mainstayd mainstay mainstay-starter mainstay_torture_hook planted_faults
}

soak_tests() { sanitized build/soak run_tests build/soak -R "$(one_of planted_faults_test soak_test)" -j 1; }

# Without sanitizers, which would make hours of all tests with real processes; and only the programs that these start.
coverage_build() {
  configure build/coverage "${with_clang[@]}" -DMAINSTAY_COVERAGE=ON -DMAINSTAY_STAGES=ON &&
    build_in build/coverage --target {runtime,runtime/{daemon,tool,lab},actors,tests/harness,tests/system}/all mainstay-sim
}

coverage_tests() {
  rm -rf build/coverage/profile
  MAINSTAY_COUNTERPARTS=required run_tests build/coverage -L 'system|integration' -LE released
}

# reaches DIR PERCENT [PROFILE]: whether so many lines of the node and the tool were counted, also in that profile of another build.
# The floors only go up. Generated code does not count.
reaches() {
  local profile=$1/profile report=$1/coverage${3:+-overall}.txt percent
  # A test may kill a process while it writes its profile. Leaving out that truncated file can only lower the result.
  llvm-profdata-22 merge --failure-mode=all -o "$profile/all.profdata" "$profile"/*.profraw "${@:3}" &&
    llvm-cov-22 report "$1/bin/mainstayd" -object "$1/bin/mainstay" -instr-profile "$profile/all.profdata" \
      -ignore-filename-regex "^/usr/|/$1/[^.]|\.pb\.(h|cc)\$" >"$report" || return 1
  percent=$(awk '$1 == "TOTAL" { print int($10) }' "$report")
  say "the tests run $percent % of the lines, and must run $2 %; each file in $report"
  [ "$percent" -ge "$2" ]
}

# Only what has threads: actors, HTTP, TLS, the stores, and real nodes.
threaded_tests=(actor_{adapter_host,admin,backup,gateway,kit,metrics,node,peer_link,replica,service_host,storage,upgrade}_test
  alert_channels_test http_test oidc_test store_test tls_test)
threaded_system_tests=(planted_faults_test records_feed_test system_actors_test.calls_messages_timers_and_changes_work_through_every_node
  system_faults_test.a_node_far_behind_is_fed_a_snapshot system_backup_service_test.the_moment_before_a_bad_operation)

thread_sanitizer_build() {
  configure build/tsan -DMAINSTAY_STAGES=ON -DMAINSTAY_SANITIZE=thread &&
    build_in build/tsan --target "${threaded_tests[@]}" planted_faults probe_actor mainstayd mainstayd-lab mainstay
}

# The sanitizer needs the addresses of the program at their usual place: without randomization, where that can be switched off.
thread_sanitizer_tests() {
  local tests
  tests=$(one_of "${threaded_tests[@]}" "${threaded_system_tests[@]}")
  local -x GTEST_FILTER='-Churn.*' # These cases take minutes.
  if setarch -R true 2>/dev/null; then
    setarch -R bash -c 'top=$1 test_results=$3 && . "$top/.ci/setup.sh" && . "$top/.ci/steps.sh" && . "$top/.ci/tests.sh" &&
      sanitized build/tsan run_tests build/tsan -R "$2"' - "$top" "$tests" "$test_results"
  else
    sanitized build/tsan run_tests build/tsan -R "$tests"
  fi
}

# Also as it is judged by Debian.
debian_packages() {
  ensure_dotnet && ensure_from_conda helm kubernetes-helm helm && release/make --image &&
    ls build/packages/*.{jar,pom,nupkg} && helm show chart build/packages/*.tgz &&
    lintian --fail-on=error,warning build/packages/*.deb &&
    (cd build/packages && sha256sum --check --quiet SHA256SUMS && cd ../image && sha256sum --check --quiet SHA256SUMS) &&
    tests/system/packages/fresh_debian.sh build/packages build/next/bin/mainstayd &&
    tests/system/packages/unit.sh build/optimized &&
    /usr/bin/python3 -B -m tests.system.deploy.pair_test --build build/optimized -k destroyed_region &&
    tests/system/packages/archive.sh build/packages/mainstay-*-linux-*.tar.gz
}

containers() {
  ensure_from_conda compose docker-compose docker-compose &&
    as_root env PATH="$PATH" /usr/bin/python3 -B -m tests.system.containers.main_job build
}

# The kubelet and kubectl must be of the tested release, so programs that are already on the PATH do not count.
ensure_kubernetes() {
  ensure_packages kubernetes && ensure_tools tool containerd || return 1
  [ -x "$top/build/conda/pods/bin/kubelet" ] && return
  local installer
  installer=$(command -v micromamba mamba conda | head -n 1) || true
  [ -n "$installer" ] || die "This stage needs Kubernetes, Helm and CoreDNS from conda-forge. Install micromamba or conda."
  "$installer" create --yes --quiet --prefix "$top/build/conda/pods" --override-channels --channel conda-forge \
    kubernetes-server=1.34 kubernetes-client=1.34 kubernetes-helm=4 coredns
}

real_pods() {
  as_root env PATH="$top/build/conda/pods/bin:$PATH" tests/system/kubernetes/isolate \
    /usr/bin/python3 -B -m tests.system.kubernetes.pods_test --build build
}

previous_release=0.9.0

# Builds the daemon and the tool of the previous release once, into build/released/RELEASE/build/check.
previous_daemon() {
  local source commit
  commit=$(<"$top/tests/compat/released/$previous_release/commit")
  git -C "$top" cat-file -e "$commit" 2>/dev/null ||
    { say "This stage needs the git history back to release $previous_release." && return 1; }
  ensure_packages earlier || return 1
  source=$(readlink -m "$top/build/released/$previous_release") # Clones may share this directory through a link.
  mkdir -p "$source/build" && git -C "$top" archive "$commit" | tar -x -C "$source" --skip-old-files || return 1
  (top=$source && configure "$source/build/check" -DMAINSTAY_TESTS=OFF -DMAINSTAY_BENCH=OFF) &&
    build_in "$source/build/check" --target mainstayd mainstay
}

# next_daemon: builds the mainstayd of the test release that knows a later version of the cluster, into build/next.
next_daemon() {
  configure build/next -DMAINSTAY_NEXT=ON -DMAINSTAY_TESTS=OFF -DMAINSTAY_BENCH=OFF && build_in build/next --target mainstayd
}

# exercise FROM TO NAME: an upgrade from one mainstayd to another, with its report in build/exercise-NAME.
exercise() {
  rm -rf "build/exercise-$3" && build/optimized/bin/mainstay upgrade exercise --from "$1" --to "$2" --directory "build/exercise-$3"
}

upgrade_exercises() {
  exercise "build/released/$previous_release/build/check/bin/mainstayd" this "$previous_release" &&
    exercise build/optimized/bin/mainstayd build/next/bin/mainstayd next &&
    as_root /usr/bin/python3 -B -m tests.system.upgrade.walks --build build/optimized --walks 8 --clusters "$(jobs)"
}

# --- the simulator ---

sim_seeds=2000         # each with its faults, 3 to 7 nodes
zone_seeds=60          # leadership must settle on a preferred node under every stable partition
liveness_seeds=1000    # faults end, then a healed majority must elect and commit in time
region_seeds=20000     # two regions; the default test run has the first 1,000
mutant_seeds_max=10000 # within which every planted bug must be caught

more_seeds() {
  build/optimized/tests/sim/mainstay-sim --seeds $sim_seeds --nodes mix --jobs "$(jobs)" &&
    build/optimized/tests/sim/mainstay-sim --seeds $zone_seeds --nodes mix --zones --jobs "$(jobs)" &&
    build/optimized/tests/sim/mainstay-sim --seeds $liveness_seeds --nodes mix --liveness --jobs "$(jobs)" &&
    build/optimized/tests/sim/regions/mainstay-region-sim --seeds $region_seeds
}

oracle_mutants() {
  build_in build/optimized --target mainstayd-mutants &&
    /usr/bin/python3 -B -m tests.system.integration.together.oracle --build build/optimized --mutants
}

mutation_gate() {
  build_in build/optimized --target mainstay-sim-mutants mainstay-hub-mutants mainstay-backup-mutants mainstay-region-mutants \
    mainstay-actor-mutants mainstay-fence-mutants &&
    build/optimized/tests/actor/service_host/mainstay-fence-mutants &&
    build/optimized/tests/unit/actor/mainstay-actor-mutants &&
    build/optimized/tests/sim/regions/mainstay-region-mutants &&
    build/optimized/tests/unit/integration/mainstay-hub-mutants &&
    build/optimized/tests/unit/operations/backup/mainstay-backup-mutants &&
    build/optimized/tests/sim/mainstay-sim-mutants --gate --seeds $mutant_seeds_max --jobs "$(jobs)"
}
