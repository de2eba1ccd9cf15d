# shellcheck shell=bash
# Finds the JDK and Maven, and installs a missing one in target/tools. Sourced by common.sh. An installation writes
# nothing outside that directory. It is prepared under another name, so that an interrupted one is never used.

readonly MIN_JAVA=25
readonly TOOLS="$ROOT/target/tools"

# Sets JAVA_MAJOR from the JDK's release file. Starts no JVM or other process, because every command calls this.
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

# select_jdk with-compiler|'' DIRECTORY…: sets JDK to the first suitable directory, and lists those before it in
# UNSUITABLE_JDKS.
select_jdk() {
  local candidate line
  UNSUITABLE_JDKS=
  for candidate in "${@:2}"; do
    if [[ -z "$candidate" ]] || ! java_major "$candidate"; then
      continue
    elif ((JAVA_MAJOR < MIN_JAVA)); then
      line="  Java $JAVA_MAJOR in $candidate"$'\n'
    elif [[ -n "$1" && ! -x "$candidate/bin/javac" ]]; then
      line="  Java $JAVA_MAJOR without a compiler in $candidate"$'\n'
    else
      JDK="$candidate"
      return 0
    fi
    [[ "$UNSUITABLE_JDKS" == *"$line"* ]] || UNSUITABLE_JDKS+="$line"
  done
  return 1
}

# find_jdk [with-compiler]: sets JDK to the first suitable candidate: DURE_JAVA_HOME, JAVA_HOME, the JDK that built Dure
# (the startup caches work with no other), java on the PATH, the active conda environment, the usual installation
# directories, and the JDK in TOOLS, which is installed if necessary.
find_jdk() {
  local built='' path_java own="$TOOLS/jdk-$MIN_JAVA"
  if [[ -n "${DURE_JAVA_HOME:-}" ]]; then
    java_major "$DURE_JAVA_HOME" || die "DURE_JAVA_HOME=$DURE_JAVA_HOME is not a JDK (bin/java or the release file is missing)."
    ((JAVA_MAJOR >= MIN_JAVA)) || die "DURE_JAVA_HOME=$DURE_JAVA_HOME is Java $JAVA_MAJOR; Dure requires $MIN_JAVA or newer."
    JDK="$DURE_JAVA_HOME"
    return 0
  fi
  [[ ! -r "$ROOT/target/app/jdk" ]] || read -r built < "$ROOT/target/app/jdk" || true
  ! select_jdk "${1:-}" "${JAVA_HOME:-}" "$built" || return 0
  if path_java="$(command -v java)"; then
    path_java="$(real_path "$path_java")"
  fi
  ! select_jdk "${1:-}" "${JAVA_HOME:-}" "${path_java%/bin/java}" "${CONDA_PREFIX:+$CONDA_PREFIX/lib/jvm}" \
    /usr/lib/jvm/* /usr/java/* /opt/java/* /opt/jdk* ~/.jdks/*{,/Contents/Home} ~/.sdkman/candidates/java/* \
    {~,}/Library/Java/JavaVirtualMachines/*/Contents/Home \
    {/opt/homebrew,/usr/local}/opt/openjdk*/libexec/openjdk.jdk/Contents/Home "$own/lib/jvm" || return 0
  find_conda || die "Dure requires JDK $MIN_JAVA or newer, but none was found.
${UNSUITABLE_JDKS:+Checked:
$UNSUITABLE_JDKS}$(jdk_advice)"
  install_tool "$own" lib/jvm/bin/javac jdk_from_conda && select_jdk with-compiler "$own/lib/jvm" && return 0
  die "JDK $MIN_JAVA could not be installed with ${CONDA##*/}. Run the command again to retry.
$(jdk_advice)"
}

jdk_advice() {
  printf 'This command installs a JDK where Dure finds it:\n\n  %s\n\n' "$(jdk_command /etc/os-release)"
  printf 'To use an existing JDK instead, set DURE_JAVA_HOME to its directory.\n'
}

# jdk_command OS_RELEASE_FILE: prints the command that installs a JDK: the system's own package if it has one, and
# otherwise Eclipse Temurin in the home directory.
jdk_command() {
  local system='' sudo='sudo ' os=linux processor
  ((EUID != 0)) || sudo=
  # shellcheck disable=SC1090 # the file belongs to the system
  [[ ! -r "$1" ]] || system="$(source "$1" && printf '%s %s' "${ID:-}" "${VERSION_ID:-}")"
  case "$system" in
    'debian 1'[3-9] | 'ubuntu 2'[24].04 | 'ubuntu 2'[6-9].*)
      printf '%sapt-get update && %sapt-get install openjdk-%s-jdk-headless' "$sudo" "$sudo" "$MIN_JAVA"
      ;;
    'fedora 4'[2-9]) printf '%sdnf install java-%s-openjdk-devel' "$sudo" "$MIN_JAVA" ;;
    'arch '*) printf '%spacman -S jdk-openjdk' "$sudo" ;;
    *)
      [[ "$system" != 'alpine '* ]] || os=alpine-linux
      [[ "$OSTYPE" != darwin* ]] || os=mac
      processor="$(uname -m)"
      processor="${processor/x86_64/x64}"
      printf 'mkdir -p ~/.jdks && curl -fL %s | tar -xzf - -C ~/.jdks' \
        "https://api.adoptium.net/v3/binary/latest/$MIN_JAVA/ga/$os/${processor/arm64/aarch64}/jdk/hotspot/normal/eclipse"
      ;;
  esac
}

# Sets CONDA to a program that installs packages from conda-forge. In an interactive shell these are often functions,
# which a script does not inherit, and only the variables name the programs.
find_conda() {
  local candidate
  for candidate in micromamba "${MAMBA_EXE:-}" mamba conda "${CONDA_EXE:-}"; do
    ! CONDA="$(type -P "$candidate")" || return 0
  done
  return 1
}

# install_tool DIRECTORY PROGRAM INSTALLER: unless DIRECTORY/PROGRAM exists, runs INSTALLER with a temporary directory,
# in which it must create the directory "tool", and renames that. Concurrent calls install once.
install_tool() {
  require_writable_target
  (
    lock_build
    [[ ! -x "$1/$2" ]] || exit 0
    rm -rf "$1" "$TOOLS"/partial.*
    mkdir -p "$TOOLS" && work="$(mktemp -d "$TOOLS/partial.XXXXXX")" || exit 1
    "$3" "$work" < /dev/null >&2 && [[ -x "$work/tool/$2" ]] && mv "$work/tool" "$1"
    status=$?
    rm -rf "$work"
    exit "$status"
  ) 9> "$ROOT/target/.build.lock"
}

# conda_create WORK ARGUMENT…: creates the environment WORK/tool. All three programs register an environment in the home
# directory, so they get a temporary one with the user's settings for mirrors, proxies and credentials.
conda_create() {
  local name
  mkdir -p "$1/home/.conda" "$1/home/.mamba"
  for name in .condarc .mambarc .netrc .config .conda/.condarc .conda/condarc .conda/condarc.d .mamba/auth; do
    [[ ! -e ~/"$name" ]] || ln -s ~/"$name" "$1/home/$name"
  done
  HOME="$1/home" XDG_CACHE_HOME="$1/home/.cache" CONDA_PKGS_DIRS="$1/packages" \
    "$CONDA" create -q -y -p "$1/tool" --override-channels -c conda-forge "${@:2}"
}

jdk_from_conda() {
  printf 'JDK %s was not found; installing it in target/tools with %s (about 170 MB from conda-forge)\n' "$MIN_JAVA" "${CONDA##*/}"
  conda_create "$1" "openjdk=$MIN_JAVA"
}

# Sets MVN to the installed Maven, or otherwise to the one in TOOLS, which is installed if necessary. Sets MVN_SETTINGS
# to the arguments that it needs on this system.
find_maven() {
  local own="$TOOLS/maven-3.10"
  [[ -z "${MAVEN_IS_FOUND:-}" ]] || return 0
  [[ -n "${JDK:-}" ]] || find_jdk with-compiler
  MVN_SETTINGS=()
  if ! MVN="$(type -P mvn)" || ! is_recent_maven "$MVN"; then
    MVN="$own/bin/mvn"
    [[ -x "$MVN" ]] || install_tool "$own" bin/mvn download_maven \
      || die "Maven could not be installed. Run the command again to retry, or install Maven 3.10 or newer.
To download it from a mirror of Maven Central, declare that in ~/.m2/settings.xml, or set MVNW_REPOURL to its URL."
    [[ -z "${MVNW_REPOURL:-}" ]] || MVN_SETTINGS+=(-gs "$ROOT/.mvn/mirror-settings.xml")
  fi
  select_local_repository
  trust_system_certificates
  MAVEN_IS_FOUND=true
}

# is_recent_maven PROGRAM: whether it runs, and is release 3.10 or newer, as pom.xml requires.
is_recent_maven() {
  local version pattern='Apache Maven ([0-9]+)\.([0-9]+)'
  version="$(JAVA_HOME="$JDK" MAVEN_OPTS='-XX:TieredStopAtLevel=1' "$1" --version 2> /dev/null < /dev/null)" || return 1
  [[ "$version" =~ $pattern ]] && ((BASH_REMATCH[1] * 1000 + BASH_REMATCH[2] >= 3010))
}

download_maven() {
  printf 'Maven 3.10 or newer was not found; installing it in target/tools with mvnw\n'
  (
    [[ -n "${MVNW_REPOURL:-}" ]] || export_settings_mirror || exit 1
    JAVA_HOME="$JDK" MAVEN_USER_HOME="$1" TMPDIR="$1" "$ROOT/mvnw" --version > /dev/null
  ) && mv "$1"/wrapper/dists/*/* "$1/tool"
}

# Passes the mirror in Maven's settings to mvnw, which reads only the environment.
export_settings_mirror() {
  local mirror settings=~/.m2/settings.xml pattern='(^| )(-s|--settings)[ =]([^ ]+)'
  [[ ! "${MAVEN_ARGS:-}" =~ $pattern ]] || settings="${BASH_REMATCH[3]}"
  [[ -f "$settings" ]] || return 0
  mirror="$("$JDK/bin/java" -XX:TieredStopAtLevel=1 "$ROOT/scripts/CentralMirror.java" "$settings")" || return 1
  [[ -n "$mirror" ]] || return 0
  export MVNW_REPOURL MVNW_USERNAME MVNW_PASSWORD
  { read -r MVNW_REPOURL && read -r MVNW_USERNAME && IFS= read -r MVNW_PASSWORD; } <<< "$mirror" || true
}

# Keeps Maven's downloads in TOOLS if the home directory is missing or read-only, and the user has chosen no other place.
select_local_repository() {
  local directory=~/.m2/repository
  [[ -e "$directory" ]] || directory=~/.m2
  [[ -e "$directory" ]] || directory=~
  [[ ! -w "$directory" && "${MAVEN_OPTS:-} ${MAVEN_ARGS:-}" != *maven.repo.local* ]] || return 0
  grep -qs '^[[:space:]]*<localRepository>' ~/.m2/settings.xml || MVN_SETTINGS+=("-Dmaven.repo.local=$TOOLS/repository")
}

# A JDK from conda-forge has its own list of CAs, which lacks those that the system's administrator has added for a proxy
# or a mirror. Maven gets both lists, unless the user has chosen a trust store.
trust_system_certificates() {
  local bundle store="$TOOLS/truststore"
  [[ -d "$JDK/../../conda-meta" ]] || return 0
  [[ "${MAVEN_OPTS:-} ${MAVEN_ARGS:-} ${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-}" != *javax.net.ssl.trustStore* ]] || return 0
  for bundle in "${SSL_CERT_FILE:-}" /etc/ssl/certs/ca-certificates.crt /etc/pki/tls/certs/ca-bundle.crt /etc/ssl/cert.pem; do
    [[ -s "$bundle" ]] || continue
    if [[ "$store" -nt "$bundle" ]] || "$JDK/bin/java" -XX:TieredStopAtLevel=1 "$ROOT/scripts/TrustStore.java" "$bundle" "$store" >&2; then
      MVN_SETTINGS+=("-Djavax.net.ssl.trustStore=$store")
    fi
    return 0
  done
}
