# The program as it is installed: with its own Java runtime, start-up caches, manual page and completion. Sourced by packaging/build.

# What jdeps names for the program and its libraries, the loggers of logback, and letters of older locales.
readonly MODULES=java.base,java.logging,java.management,java.naming,java.security.jgss,java.security.sasl,java.xml,jdk.httpserver,jdk.management,jdk.net,jdk.unsupported,jdk.charsets

# Two builds of the same sources differ in nothing but the start-up caches, which hold what a JVM measured. So every file is of this time,
# and DURE_AOT=off makes packages without caches that are the same to the byte (./dev package check same).
readonly OF_TIME=2026-11-23T00:00:00Z

# Tells a step of the work.
say() {
  printf '  %s\n' "$*" >&2
}

version() {
  sed -n 's:^  <version>\(.*\)</version>$:\1:p' "$ROOT/pom.xml" | sed 's/-SNAPSHOT$//'
}

# Names of this machine's processor: for archives, in Debian and images, and in the paths of native libraries.
processor() {
  case "$(uname -m)" in
    x86_64) ARCH=x64 DEB_ARCH=amd64 NATIVE='amd64|x86_64' ;;
    aarch64) ARCH=arm64 DEB_ARCH=arm64 NATIVE='aarch64' ;;
    *) die "packages are made on x86_64 and aarch64, and this is $(uname -m)" ;;
  esac
}

# make_program FOLDER
make_program() {
  local to="$1" jar
  processor
  rm -rf "$to"
  mkdir -p "$to/app/lib" "$to/bin" "$to/licences" "$to/share"
  say 'the Java runtime'
  "$JDK/bin/jlink" --add-modules "$MODULES" --strip-debug --no-header-files --no-man-pages --output "$to/runtime"
  if command -v strip > /dev/null; then
    find "$to/runtime/lib" -name '*.so' -exec strip --strip-unneeded {} +
  fi
  say 'the program and its libraries'
  repack "$ROOT/target/app/dure.jar" "$to/app/dure.jar"
  for jar in "$ROOT"/target/app/lib/*.jar; do
    has_licence "${jar##*/}" || die "packaging/licences/third-party.txt does not name ${jar##*/}"
    repack "$jar" "$to/app/lib/${jar##*/}"
  done
  unzip_notice "$to/licences/kafka-clients.NOTICE"
  cp "$ROOT/LICENSE" "$ROOT"/packaging/licences/*.txt "$to/licences/"
  launcher > "$to/bin/dure"
  chmod 755 "$to/bin/dure"
  find "$to" -exec touch -h -d "$OF_TIME" {} +
  if [[ "${DURE_AOT:-on}" != off ]]; then
    say 'the start-up caches'
    (JDK="$to/runtime" && train_start_caches "$to/app") || warn_of_missing_caches
  fi
  say 'the manual page'
  "$to/bin/dure" completion > "$to/share/dure.bash"
  manual_page "$to/bin/dure" > "$to/share/dure.1"
  find "$to" -exec touch -h -d "$OF_TIME" {} +
}

# Whether the list of licences knows a library, by the name of its file.
has_licence() {
  local name="${1%%-[0-9]*}"
  grep -Eq "(^|, )($name|${name%%-*}-metrics-\\*)[, ]" "$ROOT/packaging/licences/third-party.txt"
}

unzip_notice() {
  local work
  work="$(mktemp -d)"
  (cd "$work" && "$JDK/bin/jar" xf "$ROOT"/target/app/lib/kafka-clients-*.jar NOTICE)
  mv "$work/NOTICE" "$1"
  rm -rf "$work"
}

# Uncompressed, as the archive around it is compressed as a whole, and without native libraries of other systems.
repack() {
  local work list
  work="$(mktemp -d)"
  (
    cd "$work"
    "$JDK/bin/jar" xf "$1"
    find . -type f | grep -E '\.(so|dll|dylib|jnilib|a)$' | grep -Ev "/[Ll]inux/($NATIVE)/" | xargs -r rm || true
    list="$(find . -type f ! -path './META-INF/MANIFEST.MF' | sed 's:^\./::' | LC_ALL=C sort)"
    printf '%s\n' "$list" > "$work.files"
    "$JDK/bin/jar" --create --no-compress --date "$OF_TIME" --manifest META-INF/MANIFEST.MF --file "$2" "@$work.files"
  )
  rm -rf "$work" "$work.files"
}

launcher() {
  sed -e "s|@BROKER_MAIN@|$BROKER_MAIN|" -e "s|@RECOVER_MAIN@|$RECOVER_MAIN|" -e "s|@COMMAND_MAIN@|$COMMAND_MAIN|" \
    -e "s|@BROKER_FLAGS@|${BROKER_FLAGS[*]}|" -e "s|@COMMAND_FLAGS@|${COMMAND_FLAGS[*]}|" "$ROOT/packaging/dure.sh"
}

# manual_page DURE: its own help, command by command.
manual_page() {
  local dure="$1" command
  printf '.TH DURE 1 "" "Dure %s"\n.SH NAME\ndure \\- a cluster of brokers that speaks the Kafka protocol\n' "$(version)"
  printf '.SH SYNOPSIS\n.B dure\n.I COMMAND\n[\\fIOPTION\\fR ...]\n.SH COMMANDS\n'
  "$dure" help | roff
  for command in $("$dure" help | sed -n '/^Commands:/,$s/^  \([a-z][a-z-]*\) .*/\1/p' | grep -v '^help$'); do
    printf '.SH DURE %s\n' "${command^^}"
    "$dure" "$command" --help | roff
  done
  printf '.SH FILES\n.TP\n.I /etc/dure/dure.properties\nSettings of the service, where Dure was installed as a package.\n'
}

roff() {
  printf '.nf\n'
  sed -e 's/\\/\\e/g' -e "s/^\([.']\)/\\\\\&\1/" -e 's/-/\\-/g'
  printf '.fi\n'
}
