# Go, and clients written in it with their tests, from Debian's newest packages; sourced by `run`. Nothing is installed into the system,
# whose own release has them years older: packages are unpacked into $CACHE/go, with lists of their own beside them.

readonly GO_WANTED=(golang-go golang-github-ibm-sarama-dev golang-github-segmentio-kafka-go-dev golang-github-xdg-go-scram-dev)

install_go() {
  local at="$CACHE/go" archive options names
  [[ -f "$at/installed" ]] && return 0
  archive="$(apt-get indextargets --format '$(ORIGIN) $(REPO_URI)' 'Created-By: Packages' | sed -n 's/^Debian //p' | grep -v security | head -1)"
  [[ -n "$archive" ]] || { echo "apt knows no archive of Debian's to take Go from" >&2 && return 1; }
  rm -rf "$at"
  mkdir -p "$at"/{lists/partial,packages/archives/partial,root}
  echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $archive sid main" > "$at/sources.list"
  options=(-o "Dir::Etc::sourcelist=$at/sources.list" -o Dir::Etc::sourceparts=/dev/null -o "Dir::State::lists=$at/lists"
    -o "Dir::Cache=$at/packages" -o "APT::Sandbox::User=$(id -un)")
  apt-get "${options[@]}" update -qq || return 1
  # Go's own tools (x-tools) are large, and nothing here needs them.
  names="$(apt-cache "${options[@]}" depends --recurse --no-recommends --no-suggests --no-conflicts --no-breaks --no-replaces --no-enhances \
    "${GO_WANTED[@]}" | grep -oE '^golang-[^ ]+' | grep -v x-tools | sort -u)"
  # Names that stand for others have nothing to be fetched.
  names="$(apt-cache "${options[@]}" show --no-all-versions $names 2> /dev/null | sed -n 's/^Package: //p' | sort -u)"
  (cd "$at/packages" && apt-get "${options[@]}" download $names) || return 1
  for package in "$at"/packages/*.deb; do dpkg -x "$package" "$at/root" || return 1; done
  rm -rf "$at/packages" "$at/lists"
  touch "$at/installed"
}

# use_go: its commands, and the sources of libraries as Debian lays them out
use_go() {
  local root="$CACHE/go/root/usr"
  GOROOT="$(echo "$root"/lib/go-*)"
  export GOROOT GOPATH="$root/share/gocode" GO111MODULE=off GOTOOLCHAIN=local GOCACHE="$CACHE/go/cache" CGO_ENABLED=0 PATH="$GOROOT/bin:$PATH"
}
