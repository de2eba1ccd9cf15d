#!/bin/sh
# The launcher of an installed Dure; see dure help. The parent directory contains the application (app) and a bundled
# Java runtime. DURE_JVM_OPTS adds JVM flags. The JVM replaces this shell, so it keeps the PID.
set -eu
script=$0
[ ! -L "$script" ] || script=$(readlink -f -- "$script")
home=$(CDPATH='' cd -P -- "${script%/*}/.." && pwd)

# The JVM decodes arguments and file names according to the locale. In containers and cron jobs the locale is often
# unset or not installed, so non-ASCII characters would be lost. A locale with another character set is left
# unchanged. locale prints a warning if any category is not installed, and the JVM then ignores all of them.
case "${LC_ALL:-${LC_CTYPE:-${LANG:-}}}" in
  '' | C | POSIX) export LC_ALL=C.UTF-8 ;;
  *[Uu][Tt][Ff]*) [ "$(locale charmap 2>&1)" = UTF-8 ] || export LC_ALL=C.UTF-8 ;;
esac

# @COLLECTOR@

colour=
case "${1:-}" in
  start)
    # The broker does not need the command-line parser.
    shift
    # Keeps the records private in a directory that another user owns, and in a heap dump.
    umask 077
    main=@BROKER_MAIN@ flags='@BROKER_FLAGS@' cache=broker
    ;;
  recover-metadata)
    shift
    umask 077
    main=@RECOVER_MAIN@ flags='@COMMAND_FLAGS@' cache=
    ;;
  *)
    main=@COMMAND_MAIN@ flags='@COMMAND_FLAGS@' cache=command
    select_compiler "$@"
    flags="$flags $COMPILER"
    [ ! -t 1 ] || [ -n "${NO_COLOR:-}" ] || colour=-Ddure.colour=true
    flags="$flags -Ddure.terminals="
    for descriptor in 0 1 2; do
      [ ! -t "$descriptor" ] || flags="$flags$descriptor"
    done
    ;;
esac
select_collector "${cache:-command}"
export DURE_LAUNCHER="$home/bin/dure"
set -- -Ddure.command=dure -cp "$home/app/dure.jar" "$main" "$@"
if [ -n "$cache" ] && [ -f "$home/app/$cache.aot" ]; then
  set -- "-XX:AOTCache=$home/app/$cache.aot" "$@"
  flags="$flags @CACHE_LOG_FLAGS@"
fi
# The flags contain no spaces.
# shellcheck disable=SC2086
exec "$home/runtime/bin/java" $flags $COLLECTOR $colour ${DURE_JVM_OPTS:-} "$@"
