# Shared by ./dure and ./dev: finding a JDK, and building when something changed. Sourced, never run.

readonly LEAST_JAVA=25

die() {
  printf '%s\n' "$*" >&2
  exit 1
}

# Sets JAVA_MAJOR from a JDK's own release file. No JVM is started for it, and no other process: every command comes by here.
java_major() {
  local release="$1/release" line version
  [[ -x "$1/bin/java" && -r "$release" ]] || return 1
  while IFS= read -r line; do
    case "$line" in
      JAVA_VERSION=*)
        version="${line#JAVA_VERSION=}"
        version="${version//\"/}"
        version="${version%%[.+-]*}"
        [[ "$version" =~ ^[0-9]+$ ]] || return 1
        JAVA_MAJOR="$version"
        return 0
        ;;
    esac
  done < "$release"
  return 1
}

# Sets JDK to the first fitting one: DURE_JAVA_HOME, JAVA_HOME, the one that built the program (its start-up caches fit no other),
# java on the PATH, then where systems keep theirs.
find_jdk() {
  local candidate built path_java seen=""
  if [[ -n "${DURE_JAVA_HOME:-}" ]]; then
    java_major "$DURE_JAVA_HOME" || die "DURE_JAVA_HOME=$DURE_JAVA_HOME holds no JDK (no bin/java and release file there)."
    ((JAVA_MAJOR >= LEAST_JAVA)) || die "DURE_JAVA_HOME=$DURE_JAVA_HOME is Java $JAVA_MAJOR; Dure needs $LEAST_JAVA or newer."
    JDK="$DURE_JAVA_HOME"
    return 0
  fi
  if [[ -r "$ROOT/target/app/jdk" ]] && read -r built < "$ROOT/target/app/jdk"; then
    for candidate in "${JAVA_HOME:-}" "$built"; do
      if [[ -n "$candidate" ]] && java_major "$candidate" && ((JAVA_MAJOR >= LEAST_JAVA)) \
        && [[ -z "${1:-}" || -x "$candidate/bin/javac" ]]; then
        JDK="$candidate"
        return 0
      fi
    done
  fi
  path_java="$(command -v java || true)"
  if [[ -n "$path_java" ]]; then
    path_java="$(readlink -f "$path_java")"
    path_java="${path_java%/bin/java}"
  fi
  for candidate in "${JAVA_HOME:-}" "$path_java" /usr/lib/jvm/* /usr/java/* /opt/java/* /opt/jdk* \
    "$HOME"/.sdkman/candidates/java/* /Library/Java/JavaVirtualMachines/*/Contents/Home; do
    [[ -n "$candidate" ]] || continue
    java_major "$candidate" || continue
    if ((JAVA_MAJOR >= LEAST_JAVA)) && [[ -z "${1:-}" || -x "$candidate/bin/javac" ]]; then
      JDK="$candidate"
      return 0
    fi
    seen+="  Java $JAVA_MAJOR in $candidate"$'\n'
  done
  die "Dure needs a JDK $LEAST_JAVA or newer and found none.
${seen:+Looked at:
$seen}Install one (for example Temurin $LEAST_JAVA, https://adoptium.net) or point DURE_JAVA_HOME at it."
}

# The JVM reads arguments and names of files by the locale. Containers and cron jobs have none, or one that is not installed, and every
# letter beyond ASCII would be lost. A locale with another alphabet of its own stays.
read_utf8() {
  local letter='안'
  ((${#letter} != 1)) || return 0
  case "${LC_ALL:-${LC_CTYPE:-${LANG:-}}}" in
    '' | C | POSIX | *[Uu][Tt][Ff]*) export LC_ALL=C.UTF-8 ;;
  esac
}

find_maven() {
  command -v mvn > /dev/null || die "Dure builds with Maven (3.8.6 or newer) and found no mvn on the PATH.
On Debian or Ubuntu: apt-get install maven"
}

# maven DIRECTORY [ARGS…]: runs Maven on the JDK that was found; a JAVA_HOME of 17 would do as well, by its toolchains plugin.
maven() {
  JAVA_HOME="$JDK" MAVEN_OPTS="${MAVEN_OPTS:--XX:+UseSerialGC -XX:TieredStopAtLevel=1 --sun-misc-unsafe-memory-access=allow --enable-native-access=ALL-UNNAMED}" \
    mvn -B -f "$1/pom.xml" "${@:2}"
}

# maven_broker [ARGS…]: runs Maven on the broker and on dure-test, which the broker's tests use.
maven_broker() {
  maven "$ROOT" -pl dure-test,broker "$@"
}

# is_current FILE MODULE [PATH…]: whether FILE is newer than the module's main sources, its poms and the PATHs.
is_current() {
  [[ -f "$1" && -z "$(find "$ROOT/$2/src/main" "$ROOT/$2/pom.xml" "$ROOT/pom.xml" "${@:3}" -newer "$1" -print -quit)" ]]
}

# build_module MODULE JAR [PATH…]: packages a module and the modules that it depends on, unless target/JAR is current.
build_module() {
  ! is_current "$ROOT/$1/target/$2" "$1" "${@:3}" || return 0
  find_maven
  printf 'building %s\n' "$1" >&2
  rm -rf "${ROOT:?}/$1/target/lib" "${ROOT:?}/$1/target/$2"
  maven "$ROOT" -q -Dquick -Dmaven.test.skip=true -pl "$1" -am package >&2
}

# Flags of both kinds of process. The start-up caches fit these and no others.
readonly COMMON_FLAGS=(-XX:+UseSerialGC -XX:+UseCompactObjectHeaders -XX:-UsePerfData --enable-native-access=ALL-UNNAMED)
# A broker keeps its records in the page cache, not on the heap. Its time goes to the kernel, its code is wide and runs little of each:
# with the JVM's own 325 bytes, inlining makes the compiler work for seconds on what it then hardly needs (docs/performance.md).
# Its objects last for a request or for good: the JVM would copy the latter in 15 collections, 10 ms each time.
# The last two flags shorten a start: the JVM neither compiles at once all that the training run used, nor generates a class for each
# field that io.dure.codec reads by reflection.
readonly BROKER_FLAGS=("${COMMON_FLAGS[@]}" -Xss512k -XX:FreqInlineSize=100 -XX:MaxTenuringThreshold=1
  -XX:+ExitOnOutOfMemoryError -XX:+UnlockDiagnosticVMOptions -XX:-AOTReplayTraining -Djdk.reflect.useNativeAccessorOnly=true)
# A command is over in a quarter of a second, of which it would spend a tenth on getting its memory in small pages.
# Nor is there time to compile all that was worth it in the training run.
readonly COMMAND_FLAGS=("${COMMON_FLAGS[@]}" -XX:TieredStopAtLevel=1 -XX:+UseTransparentHugePages
  -XX:+UnlockDiagnosticVMOptions -XX:-AOTReplayTraining --add-opens=java.management/java.lang.management=ALL-UNNAMED)
readonly BROKER_MAIN=io.dure.server.Main
readonly COMMAND_MAIN=io.dure.cli.Main
readonly RECOVER_MAIN=io.dure.server.RecoverMain

app_is_current() {
  is_current "$ROOT/target/app/dure.jar" broker
}

# Builds target/app if sources are newer. Several processes may start at once: one builds, the others wait for it.
build_app() {
  app_is_current && return 0
  find_jdk with-compiler
  find_maven
  mkdir -p "$ROOT/target"
  (
    if command -v flock > /dev/null; then
      flock 9
      app_is_current && exit 0
    fi
    started=$SECONDS
    printf 'building Dure (once; a few seconds, some minutes when libraries must be fetched)\n' >&2
    : > "$ROOT/target/build.log"
    tell_progress "$ROOT/target/build.log" "$started" "$BASHPID" &
    teller=$!
    if ! is_current "$ROOT/broker/target/dure.jar" broker \
      && ! maven_broker -Dquick -Dmaven.test.skip=true package > "$ROOT/target/build.log" 2>&1; then
      stop_telling "$teller"
      printf 'the build failed; its log, %s, ends with:\n' "$ROOT/target/build.log" >&2
      tail -n 40 "$ROOT/target/build.log" >&2
      exit 1
    fi
    # First of all: with a cache from before, the JVM runs the classes from before, whatever the new jar holds.
    rm -f "$ROOT"/target/app/*.aot
    # A running broker keeps the jar it has mapped: a new one takes its place, it is never written over.
    mkdir -p "$ROOT/target/app/lib"
    for lib in "$ROOT"/broker/target/lib/*.jar; do
      [[ -f "$ROOT/target/app/lib/${lib##*/}" ]] || add_library "$lib"
    done
    for lib in "$ROOT"/target/app/lib/*.jar; do
      [[ -f "$ROOT/broker/target/lib/${lib##*/}" ]] || rm -f "$lib"
    done
    cp "$ROOT/broker/target/dure.jar" "$ROOT/target/app/.dure.jar.new"
    mv -f "$ROOT/target/app/.dure.jar.new" "$ROOT/target/app/dure.jar"
    printf '%s\n' "$JDK" > "$ROOT/target/app/jdk"
    printf '\nTRAINING\n' >> "$ROOT/target/build.log"
    trained=true
    [[ "${DURE_AOT:-on}" == off ]] || train_start_caches "$ROOT/target/app" || trained=false
    stop_telling "$teller"
    $trained || warn_of_missing_caches
    printf 'built in %d s\n' "$((SECONDS - started))" >&2
  ) 9> "$ROOT/target/.build.lock"
}

# Files that Maven fetches for this build when it has none yet.
readonly LIBRARY_FILES=440

# Tells what a build does and how far it is, by its log: on a terminal in one line, else every ten seconds.
tell_progress() {
  local log="$1" started="$2" builder="$3" step fetched told=$SECONDS
  while sleep 0.5 && kill -0 "$builder" 2> /dev/null; do
    step='step 1 of 3, compiling'
    ! grep -q -- '--- .*jar.*:jar ' "$log" || step='step 2 of 3, packaging'
    ! grep -q '^TRAINING' "$log" || step='step 3 of 3, training the start-up caches'
    fetched="$(grep -c '^\(\[INFO\] \)\?Downloaded from' "$log" || true)"
    ((fetched == 0)) || [[ "$step" != *compiling && "$step" != *packaging ]] \
      || step+="; $fetched of some $LIBRARY_FILES files fetched"
    if [[ -t 2 ]]; then
      printf '\r\033[K  %s (%d s)' "$step" "$((SECONDS - started))" >&2
    elif ((SECONDS - told >= 10)); then
      told=$SECONDS
      printf '  %s (%d s)\n' "$step" "$((SECONDS - started))" >&2
    fi
  done
}

stop_telling() {
  kill "$1" 2> /dev/null || true
  wait "$1" 2> /dev/null || true
  [[ ! -t 2 ]] || printf '\r\033[K' >&2
}

# The parser of commands gets its classes into a format that the start-up cache takes; with the old one it works as well, only slower.
add_library() {
  local new="$ROOT/target/app/lib/.${1##*/}"
  cp "$1" "$new"
  [[ "$1" != */picocli-* ]] || "$JDK/bin/java" "$ROOT/scripts/ModernClasses.java" "$new" || cp "$1" "$new"
  mv "$new" "$ROOT/target/app/lib/${1##*/}"
}

readonly TRAINING_LOGS="$ROOT/target/training-logs"
# A JVM that records a training run starts slowly, above all on a busy machine.
readonly TRAINING_READY_S=60

# Lets a broker and a command run once and keeps what the JVM learned (JEP 483, 514): later starts take a third of the time.
# A second broker gives the first one a follower and a leader to talk to. Without the caches everything works, only slower, so
# callers only warn if this fails; the logs are then in TRAINING_LOGS. DURE_AOT=off leaves it out.
# train_start_caches FOLDER, which holds dure.jar
train_start_caches() {
  local app="$1" work address pid other cache status=0
  rm -rf "$TRAINING_LOGS"
  work="$(mktemp -d)" || return 1
  "$JDK/bin/java" "${BROKER_FLAGS[@]}" -XX:AOTCacheOutput="$work/broker.aot" -cp "$app/dure.jar" "$BROKER_MAIN" \
    --listen 127.0.0.1:0 --data "$work/data" --console 127.0.0.1:0 > "$work/out" 2> "$work/broker.log" < /dev/null &
  pid=$!
  if address="$(await_ready "$pid" "$work/out")"; then
    "$JDK/bin/java" "${BROKER_FLAGS[@]}" -cp "$app/dure.jar" "$BROKER_MAIN" --join "$address" \
      --listen 127.0.0.1:0 --data "$work/other" --console off > "$work/other.out" 2> "$work/other.log" < /dev/null &
    other=$!
    await_ready "$other" "$work/other.out" > /dev/null || true
    "$JDK/bin/java" "${COMMAND_FLAGS[@]}" -XX:AOTCacheOutput="$work/command.aot" -cp "$app/dure.jar" "$COMMAND_MAIN" \
      exercise -b "$address" > "$work/command.log" 2>&1 < /dev/null || true
    kill -KILL "$other" 2> /dev/null || true
    wait "$other" 2> /dev/null || true
    kill -TERM "$pid" 2> /dev/null || true
  else
    printf 'The training broker ended, or was not ready within %d s.\n' "$TRAINING_READY_S" > "$work/training.log"
    kill -KILL "$pid" 2> /dev/null || true
  fi
  wait "$pid" 2> /dev/null || true
  for cache in broker command; do
    [[ -s "$work/$cache.aot" ]] && mv "$work/$cache.aot" "$app/$cache.aot" || status=1
  done
  if ((status != 0)); then
    mkdir -p "$TRAINING_LOGS" && cp "$work"/*.log "$work"/*out "$TRAINING_LOGS"
  fi
  rm -rf "$work"
  return "$status"
}

warn_of_missing_caches() {
  printf 'warning: the start-up caches could not be made; Dure works without them, but starts more slowly.\n' >&2
  printf 'The logs are in %s. DURE_AOT=off skips this step.\n' "$TRAINING_LOGS" >&2
}

# Tells the address at which a broker says that it serves; fails when it ends, or does not say so in time.
await_ready() {
  local address
  for _ in $(seq $((TRAINING_READY_S * 10))); do
    address="$(sed -n 's/^ready .*listen=\([^ ]*\).*/\1/p' "$2")"
    if [[ -n "$address" ]]; then
      printf '%s' "$address"
      return 0
    fi
    kill -0 "$1" 2> /dev/null || return 1
    sleep 0.1
  done
  return 1
}

# Sets CACHE_FLAGS to what uses a start-up cache, if there is one; the JVM goes without, and says nothing of it, when it does not fit.
find_start_cache() {
  local cache="$ROOT/target/app/$1.aot"
  CACHE_FLAGS=()
  [[ ! -f "$cache" ]] || CACHE_FLAGS=(-XX:AOTCache="$cache" -Xlog:disable -Xlog:all=error:stderr)
}
