# class_path VERSION: kafka-clients and what it needs, from Maven Central; sourced. CACHE and JDK are set.
class_path() {
  local folder="$CACHE/java/$1"
  if [[ ! -s "$folder/classpath" ]]; then
    mkdir -p "$folder"
    sed "s/@VERSION@/$1/" "$(dirname "${BASH_SOURCE[0]}")/pom.xml" > "$folder/pom.xml"
    JAVA_HOME="$JDK" mvn -B -q -f "$folder/pom.xml" dependency:build-classpath -Dmdep.outputFile="$folder/classpath" > "$folder/maven.log" 2>&1 || return 1
  fi
  cat "$folder/classpath"
}
