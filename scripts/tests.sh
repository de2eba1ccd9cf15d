# shellcheck shell=bash
# The tiers of tests of ./dev, which sources this file after common.sh. CONTRIBUTING.md describes the tiers and their
# JUnit tags.

readonly QUICK_TESTS='!slow & !soak'
readonly SLOW_TESTS='(slow | seeds) & !soak'
readonly CHECKED_INTEGRATION_TESTS='!soak | check'
readonly SOAK_TESTS='(soak & !check) | seeds'
readonly SOAK_TAGS='@Tag\("(soak|seeds)"\)'

# Slow tests and simulations run long enough for the optimizing compiler to pay off.
readonly OPTIMIZING_JIT=-Dtest.jit=-XX:FreqInlineSize=100

readonly INTEGRATION_MODULE=testing/integration SIMULATOR_MODULE=testing/simulator

# Prints the directories of the modules whose tests belong to the tiers.
test_modules() {
  (cd "$ROOT" && printf '%s\n' {core,features,apps}/*/pom.xml "$SIMULATOR_MODULE" "$INTEGRATION_MODULE") | sed 's|/pom.xml$||'
}

# module_named NAME: prints the directory of a module, which NAME gives with or without its parent directory.
module_named() {
  local module
  for module in $(test_modules); do
    if [[ "$module" == "${1%/}" || "${module##*/}" == "${1%/}" ]]; then
      printf '%s\n' "$module"
      return
    fi
  done
  die "unknown module $1; the modules are $(test_modules | sed 's|.*/||' | paste -sd ' ' -)"
}

# test_files NAME MODULE…: prints the source files of the tests whose class name matches the glob NAME.
test_files() {
  local module
  for module in "${@:2}"; do
    (cd "$ROOT" && find "$module/src/test/java" -name "$1.java")
  done | LC_ALL=C sort
}

# Reads the files of test classes, and sets SELECTION to the Maven arguments that build their modules and run only them.
select_files() {
  local files
  files="$(cat)"
  [[ -n "$files" ]] || die 'no test class matches the selection'
  SELECTION=(-pl "$(modules_of <<< "$files")" "-Dtest=$(sed 's|.*/src/test/java/||; s|\.java$||' <<< "$files" | paste -sd , -)")
}

# Reads source files, and prints their modules as a list for Maven.
modules_of() {
  sed 's|/src/.*||' | sort -u | paste -sd , -
}

# select_named ARGS…: if the arguments include -Dtest, sets SELECTION to the modules of those classes. Fails otherwise.
select_named() {
  local argument patterns pattern files='' modules
  read -r -a modules <<< "$(test_modules | paste -sd ' ' -) testing/structure"
  for argument; do
    [[ "$argument" == -Dtest=* ]] || continue
    IFS=, read -r -a patterns <<< "${argument#-Dtest=}"
    for pattern in ${patterns[@]+"${patterns[@]}"}; do
      pattern="${pattern%%[#$]*}"
      pattern="${pattern%.java}"
      pattern="${pattern##*[./]}"
      files+="$(test_files "${pattern:-*}" "${modules[@]}")"$'\n'
    done
    files="$(grep . <<< "$files")" || die "no test class matches $argument"
    SELECTION=(-pl "$(modules_of <<< "$files")")
    return 0
  done
  return 1
}

# reports_since FILE: prints the lines about test cases in those of Surefire's reports that are newer than FILE.
reports_since() {
  find "$ROOT"/*/*/target/surefire-reports -name 'TEST-*.xml' -newer "$1" -exec grep -ahE '<(testcase |skipped)' {} + 2> /dev/null || true
}

# run_tests COMMAND EVERY [ARGS…]: builds and tests SELECTION. Prints only progress, failures and a summary, as
# tests.awk describes; test output goes to files. A module's failures do not keep the modules above it from running.
run_tests() {
  local tty=0 log="$ROOT/target/$1.log" started status=0 filter=(awk)
  [[ ! -t 2 ]] || tty=1
  # Without this option, mawk, which is Debian's awk, reads nothing from a pipe until its buffer is full.
  ! command -v mawk > /dev/null || filter=(mawk -W interactive)
  find_tools
  mkdir -p "$ROOT/target"
  started="$(mktemp)"
  maven_modules -Dassembly.skip -Dmaven.test.redirectTestOutputToFile=true -Dmaven.test.failure.ignore=true \
    -Dsurefire.failIfNoSpecifiedTests=false "${SELECTION[@]}" -am package "${@:3}" 2>&1 | tee "$log" \
    | "${filter[@]}" -v "tty=$tty" -v "command=$1" -v "every=$2" -f "$ROOT/scripts/tests.awk" || status=$?
  [[ "$1" == lint ]] || reports_since "$started" | awk '/<testcase /' | awk -f "$ROOT/scripts/slowest.awk"
  reports_since "$started" | awk -v "strict=${DURE_FAIL_ON_SKIP:-0}" -v "allowed=$ROOT/scripts/allowed-skips.txt" \
    -f "$ROOT/scripts/skipped.awk" || status=$?
  rm -f "$started"
  return "$status"
}

# unit_tests [--slow] [MODULE…] [ARGS…]: runs the tests that start no broker process. -Dtest selects tests of any tier.
unit_tests() {
  local argument modules=() arguments=() tags="$QUICK_TESTS" settings=(-Dsim.seeds=1)
  for argument; do
    case "$argument" in
      --slow) tags="$SLOW_TESTS" settings=(-Dsim.seeds=5 "$OPTIMIZING_JIT") ;;
      -*) arguments+=("$argument") ;;
      *) modules+=("$(module_named "$argument")") ;;
    esac
  done
  if ! select_named "$@"; then
    ((${#modules[@]} > 0)) || read -r -a modules <<< "$(test_modules | paste -sd ' ' -)"
    select_files < <(test_files '*Test' "${modules[@]}")
    settings+=("-Dgroups=$tags")
  fi
  run_tests test 1000 "${settings[@]}" ${arguments[@]+"${arguments[@]}"}
}

# Sets PROCESS_SETTINGS, with which tests start brokers and commands as ./dure does: from the packaged jar, with the
# startup caches.
prepare_processes() {
  local jar="$ROOT/target/app/dure.jar" broker command
  build_app
  find_jdk with-compiler
  "$ROOT/scripts/seaweedfs" > /dev/null || true # without it, only the S3 tests fail
  find_start_cache broker
  broker=("$JDK/bin/java" -XX:+UseSerialGC "${BROKER_FLAGS[@]}" ${CACHE_FLAGS[@]+"${CACHE_FLAGS[@]}"} -Xmx256m -cp "$jar" "$BROKER_MAIN")
  find_start_cache command
  command=("$JDK/bin/java" -XX:+UseSerialGC "${COMMAND_FLAGS[@]}" ${CACHE_FLAGS[@]+"${CACHE_FLAGS[@]}"} -cp "$jar" "$COMMAND_MAIN")
  local IFS='|'
  PROCESS_SETTINGS=("-Ddure.it.broker=${broker[*]}" "-Ddure.it.command=${command[*]}")
}

# integration_tests [ARGS…]: runs the tests with real processes that belong to ./dev check, or those that -Dtest names.
integration_tests() {
  local settings=()
  if ! select_named "$@"; then
    select_files < <(test_files '*IT' "$INTEGRATION_MODULE")
    settings=("-Dgroups=$CHECKED_INTEGRATION_TESTS")
  fi
  prepare_processes
  run_tests it 20 "${PROCESS_SETTINGS[@]}" ${settings[@]+"${settings[@]}"} "$@"
}

# soak_part N M: prints the files of the test classes in the Nth of M parts. Each class, from the longest to the
# shortest, goes to the part that is the shortest so far. JUnit evaluates the tags, so a class in which this function
# finds none is still in a part.
soak_part() {
  local modules
  read -r -a modules <<< "$(test_modules | paste -sd ' ' -)"
  { test_files '*Test' "${modules[@]}" && test_files '*IT' "${modules[@]}"; } \
    | (cd "$ROOT" && { xargs grep -cE "$SOAK_TAGS" || true; }) \
    | awk -F '[: ]+' '
        FILENAME != "-" { if (!/^#/) seconds[$1] = $2; next }
        { class = $1; gsub(/.*\/|\.java$/, "", class) }
        { print ($2 == 0 ? 0 : class in seconds ? seconds[class] : class ~ /IT$/ ? 30 : 10), $1 }' "$ROOT/scripts/soak-times.txt" - \
    | LC_ALL=C sort -k1,1nr -k2,2 \
    | awk -v "part=$1" -v "parts=$2" '
        { shortest = 1; for (each = 2; each <= parts; each++) if (total[each] + 0 < total[shortest] + 0) shortest = each }
        { total[shortest] += $1 }
        shortest == part { print $2 }'
}

# soak [N/M] [--list] [ARGS…]: runs the tests that ./dev check omits, and the simulations with more seeds. The first
# part also tests the Maven artifacts.
soak() {
  local part=1 parts=1 settings=(-Dsim.seeds=250 "$OPTIMIZING_JIT") status=0
  if [[ $# -gt 0 && "$1" != -* ]]; then
    [[ "$1" =~ ^([1-9][0-9]?)/([1-9][0-9]?)$ ]] || die "invalid part $1: expected N/M with M below 100, as in ./dev soak 2/12"
    part="${BASH_REMATCH[1]}" parts="${BASH_REMATCH[2]}"
    ((part <= parts)) || die "invalid part $1: N must not exceed M"
    shift
  fi
  if [[ "${1:-}" == --list ]]; then
    soak_part "$part" "$parts" | (cd "$ROOT" && xargs grep -lE "$SOAK_TAGS")
    return
  fi
  if select_named "$@"; then
    part=0
  else
    select_files < <(soak_part "$part" "$parts")
    settings+=("-Dgroups=$SOAK_TESTS")
  fi
  prepare_processes
  run_tests soak 200 "${PROCESS_SETTINGS[@]}" "${settings[@]}" "$@" || status=$?
  if ((part == 1)); then
    { "$ROOT/packaging/build" maven && "$ROOT/packaging/check" maven; } || status=$?
  fi
  return "$status"
}

# compile_modules MODULE…: packages the modules with their tests, and writes the class path of each. The file
# target/compiled gets the time of the start, so that a source that changes meanwhile is newer.
compile_modules() {
  local module started status=0
  find_tools
  started="$(mktemp)"
  maven_modules -q -DskipTests -pl "$(printf '%s\n' "$@" | modules_of)" -am package \
    dependency:build-classpath -Dmdep.outputFile=target/test.classpath -Dmdep.includeScope=test >&2 || status=1
  for module; do
    ((status != 0)) || touch -r "$started" "$ROOT/$module/target/compiled"
  done
  rm -f "$started"
  return "$status"
}

# test_classes MODULE…: compiles the tests of the modules if a source has changed, and sets TEST_CLASSPATH for running
# their main classes.
test_classes() {
  local module stale=()
  find_tools
  for module; do
    is_current "$ROOT/$module/target/compiled" "${PRODUCT_SOURCES[@]}" "$ROOT"/*/*/{src/test,pom.xml} \
      "$ROOT"/testing/{dure-test,s3-server}/src/main || stale+=("$module")
  done
  ((${#stale[@]} == 0)) || compile_modules "${stale[@]}" || return 1
  # The jars of the given modules are omitted, because their directories are on the class path.
  # shellcheck disable=SC2034 # ./dev reads it
  TEST_CLASSPATH="$({
    for module; do printf '%s\n' "$ROOT/$module"/target/{test-classes,classes}; done
    for module; do tr : '\n' < "$ROOT/$module/target/test.classpath" && echo; done
  } | awk '{ directory = $0; sub(/\/[^\/]*$/, "", directory) }
           /\/classes$/ { given[directory] }
           NF && !(/\.jar$/ && directory in given) && !seen[$0]++' | paste -sd : -)"
}
