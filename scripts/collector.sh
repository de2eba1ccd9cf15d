# shellcheck shell=sh
# Selects the garbage collector and the JIT compiler. Sourced by scripts/common.sh and copied into the launcher of the
# packages, so it must work with any POSIX shell.

# select_compiler ARGUMENT…: sets COMPILER to the JVM flags that enable the optimizing compiler, if the command may move
# many records. Only that compiler uses the processor's instructions for TLS, but it adds a third to a short command's
# CPU time, even with these tenfold thresholds. Without it, the client would limit the measurement of perf.
# shellcheck disable=SC2034 # the caller reads COMPILER
select_compiler() {
  COMPILER=
  case "${1:-} ${2:-}" in
    'perf '*) COMPILER=-XX:TieredStopAtLevel=4 ;;
    'consume '* | 'produce '* | 'schema scan')
      for compiler_argument in "$@"; do
        case "$compiler_argument" in -m | --message | --tombstone | -n | --max | --last) return 0 ;; esac
      done
      COMPILER='-XX:TieredStopAtLevel=4 -XX:FreqInlineSize=100 -XX:Tier4InvocationThreshold=50000'
      COMPILER="$COMPILER -XX:Tier4MinInvocationThreshold=6000 -XX:Tier4CompileThreshold=150000 -XX:Tier4BackEdgeThreshold=400000"
      ;;
  esac
}

# select_collector broker|command [CGROUP_DIRECTORY]: sets COLLECTOR to a JVM flag. It is empty
# if the user has selected a collector, because the JVM does not start with two.
# The serial collector starts fastest and needs the least memory, but it stops all event loops while one thread
# collects the whole heap. With four or more processors, a broker therefore leaves the choice to the JVM, which uses G1
# unless the machine or container has less than 1792 MB.
# shellcheck disable=SC2034 # the caller reads COLLECTOR
select_collector() {
  COLLECTOR=
  collector_options="${DURE_JVM_OPTS:-} ${JDK_JAVA_OPTIONS:-} ${JAVA_TOOL_OPTIONS:-}"
  for collector_option in $collector_options; do
    case "$collector_option" in
      @* | -XX:VMOptionsFile=*)
        collector_option=${collector_option#@}
        collector_options="$collector_options $(sed 's/#.*//' "${collector_option#-XX:VMOptionsFile=}" 2> /dev/null || true)"
        ;;
    esac
  done
  for collector_name in Serial Parallel G1 Z Shenandoah Epsilon; do
    case "$collector_options" in
      *"-XX:+Use${collector_name}GC"*) return 0 ;;
    esac
  done
  COLLECTOR=-XX:+UseSerialGC
  [ "$1" = broker ] || return 0
  count_processors "${2:-/sys/fs/cgroup}"
  [ "$PROCESSORS" -lt 4 ] || COLLECTOR=-XX:MaxGCPauseMillis=50
}

# count_processors CGROUP_DIRECTORY: sets PROCESSORS to the number that the JVM will use, or to 1 if it is unknown.
count_processors() {
  cpu_quota=max cpu_period=
  case "${DURE_JVM_OPTS:-}" in
    *-XX:ActiveProcessorCount=[1-9]*)
      PROCESSORS=${DURE_JVM_OPTS##*-XX:ActiveProcessorCount=}
      PROCESSORS=${PROCESSORS%%[!0-9]*}
      PROCESSORS=${PROCESSORS:-1}
      return 0
      ;;
  esac
  # GNU nproc would apply the variables of OpenMP.
  PROCESSORS=$(unset OMP_NUM_THREADS OMP_THREAD_LIMIT && { nproc || getconf _NPROCESSORS_ONLN; } 2> /dev/null) \
    || PROCESSORS=1
  if [ -r "$1/cpu.max" ]; then
    read -r cpu_quota cpu_period < "$1/cpu.max" || true
  elif [ -r "$1/cpu/cpu.cfs_quota_us" ] && [ -r "$1/cpu/cpu.cfs_period_us" ]; then
    read -r cpu_quota < "$1/cpu/cpu.cfs_quota_us" || true
    read -r cpu_period < "$1/cpu/cpu.cfs_period_us" || true
  fi
  case "$cpu_quota/$cpu_period" in
    [1-9]*/[1-9]*)
      [ "$cpu_quota" -ge "$((PROCESSORS * cpu_period))" ] || PROCESSORS=$(((cpu_quota + cpu_period - 1) / cpu_period))
      ;;
  esac
}
