# Functions shared by ./dure and ./dev for rebuilding after changes. Source this file; do not run it.
# It must also work with the bash 3.2 and the BSD tools of macOS; scripts/check-portability tests this.

# shellcheck source=scripts/collector.sh
source "$ROOT/scripts/collector.sh"
# shellcheck source=scripts/tools.sh
source "$ROOT/scripts/tools.sh"

die() {
  printf '%s\n' "$*" >&2
  exit 1
}

# Prints the physical path of a file, like GNU readlink -f.
real_path() {
  local path="$1" link
  while [[ -L "$path" ]]; do
    link="$(readlink "$path")"
    [[ "$link" == /* ]] || link="$(dirname "$path")/$link"
    path="$link"
  done
  printf '%s/%s\n' "$(CDPATH='' cd -P -- "$(dirname "$path")" && pwd)" "${path##*/}"
}

# The JVM decodes arguments and file names according to the locale. In containers and cron jobs the locale is often
# unset or not installed, so non-ASCII characters would be lost. A locale with another character set is left
# unchanged. On macOS the JVM always uses UTF-8, and older versions have no C.UTF-8.
read_utf8() {
  local letter='안'
  [[ "$OSTYPE" != darwin* ]] || return 0
  ((${#letter} != 1)) || return 0
  case "${LC_ALL:-${LC_CTYPE:-${LANG:-}}}" in
    '' | C | POSIX | *[Uu][Tt][Ff]*) export LC_ALL=C.UTF-8 ;;
  esac
}

# Prints the commit of the sources, with -modified if tracked files differ from it, or "unknown" without Git. A source
# tree inside another repository must not report that repository's commit.
source_commit() {
  local commit
  if [[ -e "$ROOT/.git" ]] && commit="$(git -C "$ROOT" rev-parse --short=8 HEAD 2> /dev/null)"; then
    git -C "$ROOT" diff --quiet HEAD -- || commit+=-modified
  else
    commit=unknown
  fi
  printf '%s\n' "$commit"
}

# The compiler runs in Maven's JVM. The optimizing JIT compiler would occupy a second CPU without making it faster, and
# a small initial heap causes hundreds of collections.
MAVEN_FLAGS='-XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=256m -Xms512m'
MAVEN_FLAGS+=' --sun-misc-unsafe-memory-access=allow --enable-native-access=ALL-UNNAMED'
[[ "$OSTYPE" != linux* ]] || MAVEN_FLAGS+=' -XX:+UseTransparentHugePages'
readonly MAVEN_FLAGS

# maven DIRECTORY [ARGS…]: runs Maven after find_maven.
maven() {
  JAVA_HOME="$JDK" MAVEN_OPTS="${MAVEN_OPTS:-$MAVEN_FLAGS}" "$MVN" -B \
    ${MVN_SETTINGS[@]+"${MVN_SETTINGS[@]}"} -f "$1/pom.xml" "${@:2}"
}

# maven_modules [ARGS…]: runs Maven on this checkout, and builds independent modules in parallel. All builds run up to
# the phase package, because Maven compiles a module again when a dependency changes between a directory and a jar.
maven_modules() {
  maven "$ROOT" -T 1C "$@"
}

readonly PRODUCT_SOURCES=("$ROOT"/{core,features,apps}/*/{src/main,pom.xml} "$ROOT/parent/pom.xml")
# The module that assembles dure.jar.
readonly SERVER_MODULE=apps/server

# is_current FILE PATH…: whether FILE is newer than the root pom, the version and everything in the PATHs.
is_current() {
  [[ -f "$1" && -z "$(find "$ROOT/pom.xml" "$ROOT/.mvn/maven.config" "${@:2}" -newer "$1" -print)" ]]
}

# build_module MODULE JAR [PATH…]: packages a module and the modules that it depends on, unless target/JAR is newer than
# the module's sources and the PATHs.
build_module() {
  ! is_current "$ROOT/$1/target/$2" "$ROOT/$1"/{src/main,pom.xml} "${@:3}" || return 0
  find_maven
  printf 'building %s\n' "$1" >&2
  rm -rf "${ROOT:?}/$1/target/lib" "${ROOT:?}/$1/target/$2"
  maven_modules -q -Dmaven.test.skip=true -pl "$1" -am package >&2
}

# Flags for both brokers and commands. The startup caches are valid only with these flags, and with any
# collector except ZGC; see select_collector.
readonly COMMON_FLAGS=(-XX:+UseCompactObjectHeaders -XX:-UsePerfData --enable-native-access=ALL-UNNAMED)
# A broker keeps records in the page cache, not on the heap. It spends most of its time in the kernel and has few hot
# methods, so with the default FreqInlineSize of 325 bytes the compiler spends seconds on inlining that brings little
# benefit. Its objects live either for one request or permanently; by default the JVM would copy the latter in 15
# collections of 10 ms each. The last two flags shorten startup: the JVM neither eagerly compiles everything that the
# training run used, nor generates a class for each field that io.dure.codec reads by reflection.
# FreqInlineSize=100 halves the compiler's work, and makes a warm event loop 2 to 5 % slower. The two other limits
# of inlining save a further 30 % at no measurable cost. The Tier3Delay flags keep methods in faster, unprofiled code
# while the optimizing compiler has a backlog. G1 collects objects of half a region apart from the others, and at a higher
# cost; with regions of 4 MiB, a request of 1 MiB is not one of them.
readonly BROKER_FLAGS=("${COMMON_FLAGS[@]}" -Xss512k -XX:FreqInlineSize=100 -XX:MaxTenuringThreshold=1
  -XX:G1HeapRegionSize=4m -XX:MaxInlineLevel=9 -XX:InlineSmallCode=500 -XX:Tier3DelayOn=1 -XX:Tier3DelayOff=0
  -XX:+ExitOnOutOfMemoryError -XX:+UnlockDiagnosticVMOptions -XX:-AOTReplayTraining -Djdk.reflect.useNativeAccessorOnly=true)
# A command takes about 250 ms, a tenth of which would be spent faulting in small pages. It is also too short to
# benefit from compiling the methods that were hot in the training run.
COMMAND_FLAGS=("${COMMON_FLAGS[@]}" -XX:TieredStopAtLevel=1
  -XX:+UnlockDiagnosticVMOptions -XX:-AOTReplayTraining --add-opens=java.management/java.lang.management=ALL-UNNAMED)
# On other systems the JVM rejects this flag and does not start.
[[ "$OSTYPE" != linux* ]] || COMMAND_FLAGS+=(-XX:+UseTransparentHugePages)
readonly COMMAND_FLAGS
readonly BROKER_MAIN=io.dure.server.Main
readonly COMMAND_MAIN=io.dure.cli.Main
readonly RECOVER_MAIN=io.dure.server.RecoverMain

app_is_current() {
  is_current "$ROOT/target/app/dure.jar" "${PRODUCT_SOURCES[@]}"
}

require_writable_target() {
  mkdir -p "$ROOT/target" 2> /dev/null && [[ -w "$ROOT/target" ]] \
    || die "Building Dure requires write access to $ROOT/target. Use a checkout that belongs to you."
}

# Waits for other builds and installations, and holds the lock until the calling subshell exits. Without flock, the lock
# is a symbolic link to the PID of its owner, so that the lock of a killed build can be recognized.
lock_build() {
  local lock="$ROOT/target/.build.owner" owner
  if command -v flock > /dev/null; then
    flock -n 9 && return
    printf 'waiting for another build of this checkout\n' >&2
    flock 9
    return
  fi
  until ln -s "$$" "$lock" 2> /dev/null; do
    if owner="$(readlink "$lock")"; then
      kill -0 "$owner" 2> /dev/null || [[ "$(readlink "$lock")" != "$owner" ]] || rm -f "$lock"
    elif [[ ! -w "$ROOT/target" ]]; then
      die "cannot write to $ROOT/target"
    fi
    sleep 0.2
  done
  trap 'rm -f "$ROOT/target/.build.owner"' EXIT
}

# Builds target/app if the sources are newer. If several processes start concurrently, one builds and the others
# wait.
build_app() {
  app_is_current && return 0
  require_writable_target
  find_jdk with-compiler
  find_maven
  (
    lock_build
    app_is_current && exit 0
    started=$SECONDS
    printf 'building Dure (this takes up to two minutes, and longer if dependencies must be downloaded)\n' >&2
    : > "$ROOT/target/build.log"
    report_progress "$ROOT/target/build.log" "$started" "${BASHPID:-$$}" &
    reporter=$!
    built="$ROOT/$SERVER_MODULE/target"
    if ! is_current "$built/dure.jar" "${PRODUCT_SOURCES[@]}" \
      && ! maven_modules -Dmaven.test.skip=true -pl "$SERVER_MODULE" -am package > "$ROOT/target/build.log" 2>&1; then
      abandon_build "$reporter"
    fi
    # Delete the caches first: with a stale cache the JVM runs the old classes, regardless of the new jar.
    rm -f "$ROOT"/target/app/*.aot
    # A running broker has its jars mapped, so replace them by renaming and never overwrite them in place.
    mkdir -p "$ROOT/target/app/lib"
    for lib in "$built"/lib/*.jar; do
      [[ -f "$ROOT/target/app/lib/${lib##*/}" ]] || add_library "$lib" >> "$ROOT/target/build.log" 2>&1 || abandon_build "$reporter"
    done
    for lib in "$ROOT"/target/app/lib/*.jar; do
      [[ -f "$built/lib/${lib##*/}" ]] || rm -f "$lib"
    done
    cp "$built/dure.jar" "$ROOT/target/app/.dure.jar.new" || abandon_build "$reporter"
    mv -f "$ROOT/target/app/.dure.jar.new" "$ROOT/target/app/dure.jar"
    printf '%s\n' "$JDK" > "$ROOT/target/app/jdk"
    printf '\nTRAINING\n' >> "$ROOT/target/build.log"
    trained=true
    [[ "${DURE_AOT:-on}" == off ]] || train_start_caches "$ROOT/target/app" || trained=false
    stop_reporting "$reporter"
    $trained || warn_of_missing_caches
    printf 'built in %d s\n' "$((SECONDS - started))" >&2
  ) 9> "$ROOT/target/.build.lock"
}

# abandon_build REPORTER-PID: exits with the end of the build's log.
abandon_build() {
  stop_reporting "$1"
  printf 'the build failed; last lines of %s:\n' "$ROOT/target/build.log" >&2
  tail -n 40 "$ROOT/target/build.log" >&2
  exit 1
}

# The approximate number of files that Maven downloads for this build into an empty repository.
readonly LIBRARY_FILES=510

# Reports build progress from the log: on one line on a terminal, otherwise every ten seconds.
report_progress() {
  local log="$1" started="$2" builder="$3" step fetched reported=$SECONDS
  while sleep 0.5 && kill -0 "$builder" 2> /dev/null; do
    step='step 1 of 3, compiling'
    ! grep -q -- '--- .*shade.*:shade ' "$log" || step='step 2 of 3, packaging'
    ! grep -q '^TRAINING' "$log" || step='step 3 of 3, training the startup caches'
    fetched="$(grep -Ec '^(\[INFO\] )?Downloaded from' "$log" || true)"
    ((fetched == 0)) || [[ "$step" != *compiling && "$step" != *packaging ]] \
      || step+="; $fetched of about $LIBRARY_FILES files downloaded"
    if [[ -t 2 ]]; then
      printf '\r\033[K  %s (%d s)' "$step" "$((SECONDS - started))" >&2
    elif ((SECONDS - reported >= 10)); then
      reported=$SECONDS
      printf '  %s (%d s)\n' "$step" "$((SECONDS - started))" >&2
    fi
  done
}

stop_reporting() {
  kill "$1" 2> /dev/null || true
  wait "$1" 2> /dev/null || true
  [[ ! -t 2 ]] || printf '\r\033[K' >&2
}

# Converts picocli's classes to a class file version that the startup cache accepts. The integration tests run the
# converted jar, so a failure must not fall back to another one.
add_library() {
  local new="$ROOT/target/app/lib/.${1##*/}"
  cp "$1" "$new" || return
  [[ "$1" != */picocli-* ]] || "$JDK/bin/java" "$ROOT/scripts/ModernClasses.java" "$new" || return
  mv "$new" "$ROOT/target/app/lib/${1##*/}"
}

readonly TRAINING_LOGS="$ROOT/target/training-logs"
# A JVM that records a training run starts slowly, especially on a busy machine.
readonly TRAINING_READY_S=60

# train_start_caches DIRECTORY: runs a broker and a command from DIRECTORY/dure.jar once to create AOT caches (JEP
# 483, 514), which reduce startup time to a third. Two other brokers exercise the leader and follower code of the
# first, and its elections. The caches are optional, so callers only warn on failure; the logs are then in
# TRAINING_LOGS. DURE_AOT=off skips this step.
train_start_caches() {
  local app="$1" work address pid others=() other cache status=0
  rm -rf "$TRAINING_LOGS"
  work="$(mktemp -d)" || return 1
  "$JDK/bin/java" -XX:+UseSerialGC "${BROKER_FLAGS[@]}" -XX:AOTCacheOutput="$work/broker.aot" -cp "$app/dure.jar" "$BROKER_MAIN" \
    --listen 127.0.0.1:0 --data "$work/data" --console 127.0.0.1:0 > "$work/out" 2> "$work/broker.log" < /dev/null &
  pid=$!
  if address="$(await_ready "$pid" "$work/out")"; then
    for other in 0 1; do
      "$JDK/bin/java" -XX:+UseSerialGC "${BROKER_FLAGS[@]}" -XX:TieredStopAtLevel=1 -cp "$app/dure.jar" "$BROKER_MAIN" \
        --join "$address" --node "$((other + 2))" --listen 127.0.0.1:0 --data "$work/other-$other" --console off \
        > "$work/other-$other.out" 2> "$work/other-$other.log" < /dev/null &
      others+=("$!")
    done
    for other in 0 1; do
      await_ready "${others[other]}" "$work/other-$other.out" > /dev/null || true
    done
    "$JDK/bin/java" -XX:+UseSerialGC "${COMMAND_FLAGS[@]}" -XX:AOTCacheOutput="$work/command.aot" -cp "$app/dure.jar" "$COMMAND_MAIN" \
      exercise -b "$address" > "$work/command.log" 2>&1 < /dev/null || true
    train_failover "$app" "$work" "$address" "$pid" "${others[@]}" 2> /dev/null
    { kill -KILL "${others[@]}"; wait "${others[@]}"; } 2> /dev/null || true
    kill -TERM "$pid" 2> /dev/null || true
  else
    printf 'The training broker exited or was not ready within %d s.\n' "$TRAINING_READY_S" > "$work/training.log"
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

# train_failover APP WORK ADDRESS PID OTHER-PID…: makes the training broker replace a killed controller while a
# producer writes. It founded the cluster, so it is frozen first, until another broker has become the controller.
train_failover() {
  local others=("${@:5}") elected='became the controller' producer records other
  : > "$2/writing"
  for ((records = 0; records < 1000; records++)); do
    [[ -e "$2/writing" ]] || break
    echo record
    sleep 0.02
  done | "$JDK/bin/java" -XX:+UseSerialGC "${COMMAND_FLAGS[@]}" -XX:AOTCache="$2/command.aot" -cp "$1/dure.jar" "$COMMAND_MAIN" \
    produce exercise -b "$3" --timeout 10000 > "$2/producer.log" 2>&1 &
  producer=$!
  sleep 1
  kill -STOP "$4" || true
  await_lines 1 "$elected" "$2"/other-*.log || true
  kill -CONT "$4" || true
  sleep 1 # the broker catches up, or it could not win
  for other in 0 1; do
    if grep -q "$elected" "$2/other-$other.log"; then
      kill -KILL "${others[other]}" || true
      await_lines 2 "$elected" "$2/broker.log" || true
      break
    fi
  done
  sleep 0.5
  rm "$2/writing"
  wait "$producer" || true
}

# await_lines COUNT TEXT FILE…: waits up to five seconds until the files have this many lines with the text.
await_lines() {
  local tries
  for ((tries = 50; tries > 0; tries--)); do
    (($(cat "${@:3}" | grep -c "$2") < $1)) || return 0
    sleep 0.1
  done
  return 1
}

warn_of_missing_caches() {
  printf 'warning: the startup caches could not be created; Dure works without them, but starts more slowly.\n' >&2
  printf 'The logs are in %s. DURE_AOT=off skips this step.\n' "$TRAINING_LOGS" >&2
}

# Prints the address in a broker's ready line. Fails if the broker exits or is not ready in time.
await_ready() {
  local address tries
  : >> "$2" # the background process may not have opened it yet
  for ((tries = TRAINING_READY_S * 10; tries > 0; tries--)); do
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

# With these flags the JVM silently ignores a cache that is incompatible, as with ZGC or a heap of 32 GB.
readonly CACHE_LOG_FLAGS=(-Xlog:disable '-Xlog:all=error,aot=off,cds=off:stderr')

# Sets CACHE_FLAGS to use a startup cache, if one exists.
find_start_cache() {
  local cache="$ROOT/target/app/$1.aot"
  CACHE_FLAGS=()
  [[ ! -f "$cache" ]] || CACHE_FLAGS=(-XX:AOTCache="$cache" "${CACHE_LOG_FLAGS[@]}")
}
