# shellcheck shell=bash
# Runs Error Prone for ./dev, which sources this file after tests.sh. The plugin takes eight seconds to start, so one
# compiler run checks all modules of the product and a second one their tests. Neither changes the built classes.

# The checks that concern style rather than bugs.
readonly STYLE_CHECKS=(MissingSummary AnnotateFormatMethod DoNotCallSuggester AddressSelection ArrayRecordComponent
  BoxingComparator StringSplitter LongDoubleConversion EnumOrdinal MixedMutabilityReturnType)
readonly NULLAWAY='-Xep:NullAway:ERROR -XepOpt:NullAway:AnnotatedPackages=io.dure -XepOpt:NullAway:JSpecifyMode=true'
readonly PLUGIN_CLASSPATH="$ROOT/target/error-prone.classpath"

# error_prone PLUGIN-OPTIONS [JAVAC-OPTION…]: checks the source files that standard input lists.
error_prone() {
  local work package access=() status=0
  for package in api code comp file main model parser processing tree util; do
    access+=("-J--add-opens=jdk.compiler/com.sun.tools.javac.$package=ALL-UNNAMED")
  done
  work="$(mktemp -d)"
  cat > "$work/files"
  [[ ! -s "$work/files" ]] || "$JDK/bin/javac" -J-XX:+UseSerialGC -J-XX:TieredStopAtLevel=1 -J-Xms1g "${access[@]}" \
    -Werror -parameters -proc:none -implicit:none -XDcompilePolicy=simple --should-stop=ifError=FLOW -d "$work" \
    -cp "$TEST_CLASSPATH" -processorpath "$(cat "$PLUGIN_CLASSPATH")" "${@:2}" \
    "-Xplugin:ErrorProne $(printf -- '-Xep:%s:OFF ' "${STYLE_CHECKS[@]}")$1" "@$work/files" 2>&1 \
    | { grep -v '^Note: ' || true; } >&2 || status=1
  rm -rf "$work"
  return "$status"
}

# java_files [FILE… | --changed COMMIT]: prints the FILEs, the sources that differ from COMMIT, or all sources.
java_files() {
  local sources=({core,features,apps}/*/src/main/java testing/s3-server/src/main/java */*/src/test/java)
  case "${1:-}" in
    '') find "${sources[@]}" -name '*.java' ;;
    --changed)
      (($# == 2)) || die 'usage: ./dev lint java --changed COMMIT'
      git diff --name-only --diff-filter=d "$2" -- "${sources[@]/%//*.java}"
      ;;
    *) find "$@" -name '*.java' ;;
  esac
}

# lint_java [FILE… | --changed COMMIT]: checks the product with Error Prone and NullAway, and the tests with Error Prone,
# except those in lint-exempt.txt.
lint_java() (
  local files status=0 modules
  cd "$ROOT" || return 1
  files="$(java_files "$@")" || return 1
  read -r -a modules <<< "$(test_modules | paste -sd ' ' -) testing/structure"
  test_classes "${modules[@]}" || return 1
  if ! is_current "$PLUGIN_CLASSPATH" "$ROOT/scripts/error-prone/pom.xml"; then
    rm -f "$PLUGIN_CLASSPATH"
    maven "$ROOT/scripts/error-prone" -q dependency:build-classpath "-Dmdep.outputFile=$PLUGIN_CLASSPATH" >&2 || return 1
  fi
  awk '/\/src\/main\//' <<< "$files" | error_prone "$NULLAWAY" || status=1
  awk -F / 'FILENAME != "-" { exempt[$0]; next } /\/src\/test\// && !($NF in exempt)' scripts/lint-exempt.txt - <<< "$files" \
    | error_prone -Xep:NullAway:OFF -Xlint:none || status=1
  return "$status"
)
