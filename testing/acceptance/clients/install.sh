# Installs the dependencies of each client; sourced by `run`. Steps that are already complete are skipped.

# packages NAME…: installs missing system packages, if apt is available.
packages() {
  local missing=() name
  for name in "$@"; do dpkg -s "$name" > /dev/null 2>&1 || missing+=("$name"); done
  ((${#missing[@]} == 0)) && return 0
  apt-get install -y -qq --no-install-recommends "${missing[@]}" ||
    { apt-get update -qq && apt-get install -y -qq --no-install-recommends "${missing[@]}"; }
}

# modules DIRECTORY NAME@VERSION…: installs npm packages without running their scripts.
modules() {
  local directory="$CACHE/$1" wanted
  shift
  wanted="$*"
  [[ "$(cat "$directory/installed" 2> /dev/null)" == "$wanted" ]] && return 0
  mkdir -p "$directory"
  echo '{"private": true}' > "$directory/package.json"
  (cd "$directory" && npm install --ignore-scripts --no-audit --no-fund "$@") && echo "$wanted" > "$directory/installed"
}

# Builds librdkafka and the Node.js addon from the package's sources, because the prebuilt binary is hosted outside
# npm.
addon() {
  local directory="$CACHE/confluent/node_modules/@confluentinc/kafka-javascript" gyp
  modules confluent @confluentinc/kafka-javascript@1.10.1 || return 1
  [[ -f "$directory/build/Release/confluent-kafka-javascript.node" ]] && return 0
  packages g++ make zlib1g-dev libzstd-dev libssl-dev libcurl4-openssl-dev libsasl2-dev || return 1
  gyp="$(npm root -g)/npm/node_modules/node-gyp/bin/node-gyp.js"
  export CKJS_LINKING=dynamic
  # Build librdkafka first, because the addon's makefile would start an unlimited number of compilers.
  (cd "$directory/deps" && node ../util/configure && make -j2 -C librdkafka libs) &&
    (cd "$directory" && node "$gyp" rebuild --nodedir="$(node -p 'path.resolve(process.execPath, "../..")')")
}

install_for() {
  case "$1" in
    kcat) packages kcat ;;
    librdkafka) packages gcc librdkafka-dev && addon ;;
    confluent) addon ;;
    kafkajs) modules kafkajs kafkajs@2.2.4 kafkajs-snappy@1.1.0 lz4js@0.2.0 ;;
    platformatic) modules platformatic @platformatic/kafka@2.20.0 ;;
    python) packages python3-kafka python3-snappy python3-lz4 python3-zstandard ;;
  esac
}
