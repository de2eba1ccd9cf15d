# class_path VERSION: prints the class path of kafka-clients and its dependencies from Maven Central. Sourced;
# requires CACHE and scripts/common.sh.
class_path() {
  local directory="$CACHE/java/$1"
  if [[ ! -s "$directory/classpath" ]]; then
    mkdir -p "$directory"
    sed "s/@VERSION@/$1/" "$(dirname "${BASH_SOURCE[0]}")/pom.xml" > "$directory/pom.xml"
    find_maven
    maven "$directory" -q dependency:build-classpath -Dmdep.outputFile="$directory/classpath" > "$directory/maven.log" 2>&1 || return 1
  fi
  cat "$directory/classpath"
}
