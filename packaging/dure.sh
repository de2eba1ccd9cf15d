#!/bin/sh
# Dure, installed: dure help. The folder above this one holds the program (app) and its own Java runtime.
# DURE_JVM_OPTS adds JVM flags. Every command replaces this shell, so the pid is the JVM's.
set -eu
script=$0
[ ! -L "$script" ] || script=$(readlink -f -- "$script")
home=$(CDPATH='' cd -P -- "${script%/*}/.." && pwd)

# The JVM reads arguments and names of files by the locale. Containers and cron jobs have none.
case "${LC_ALL:-${LC_CTYPE:-${LANG:-}}}" in
  '' | C | POSIX) export LC_ALL=C.UTF-8 ;;
esac

colour=
case "${1:-}" in
  start)
    # A broker needs no parser of commands.
    shift
    main=@BROKER_MAIN@ flags='@BROKER_FLAGS@' cache=broker
    ;;
  recover-metadata)
    shift
    main=@RECOVER_MAIN@ flags='@COMMAND_FLAGS@' cache=
    ;;
  *)
    main=@COMMAND_MAIN@ flags='@COMMAND_FLAGS@' cache=command
    [ ! -t 1 ] || [ -n "${NO_COLOR:-}" ] || colour=-Ddure.colour=true
    flags="$flags -Ddure.terminals="
    for descriptor in 0 1 2; do
      [ ! -t "$descriptor" ] || flags="$flags$descriptor"
    done
    ;;
esac
export DURE_LAUNCHER="$home/bin/dure"
set -- -Ddure.command=dure -cp "$home/app/dure.jar" "$main" "$@"
[ -z "$cache" ] || [ ! -f "$home/app/$cache.aot" ] \
  || set -- "-XX:AOTCache=$home/app/$cache.aot" -Xlog:disable -Xlog:all=error:stderr "$@"
# Flags have no spaces in them.
# shellcheck disable=SC2086
exec "$home/runtime/bin/java" $flags $colour ${DURE_JVM_OPTS:-} "$@"
