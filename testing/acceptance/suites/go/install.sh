# Installs Go, and Go clients with their tests, from Debian unstable; sourced by `run`. The system's own packages are
# years older and are left unchanged: the packages are unpacked into $CACHE/go, with separate package lists.

readonly GO_WANTED=(golang-go golang-github-ibm-sarama-dev golang-github-segmentio-kafka-go-dev golang-github-xdg-go-scram-dev)

install_go() {
  local at="$CACHE/go" archive options names
  [[ -f "$at/installed" ]] && return 0
  archive="$(apt-get indextargets --format '$(ORIGIN) $(REPO_URI)' 'Created-By: Packages' | sed -n 's/^Debian //p' | grep -v security | head -1)"
  [[ -n "$archive" ]] || { echo "apt has no Debian archive from which to download Go" >&2 && return 1; }
  rm -rf "$at"
  mkdir -p "$at"/{lists/partial,packages/archives/partial,root}
  echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $archive sid main" > "$at/sources.list"
  options=(-o "Dir::Etc::sourcelist=$at/sources.list" -o Dir::Etc::sourceparts=/dev/null -o "Dir::State::lists=$at/lists"
    -o "Dir::Cache=$at/packages" -o "APT::Sandbox::User=$(id -un)")
  apt-get "${options[@]}" update -qq || return 1
  # Skip the Go tools (x-tools), which are large and not needed.
  names="$(apt-cache "${options[@]}" depends --recurse --no-recommends --no-suggests --no-conflicts --no-breaks --no-replaces --no-enhances \
    "${GO_WANTED[@]}" | grep -oE '^golang-[^ ]+' | grep -v x-tools | sort -u)"
  # Skip virtual packages, which have nothing to download.
  names="$(apt-cache "${options[@]}" show --no-all-versions $names 2> /dev/null | sed -n 's/^Package: //p' | sort -u)"
  (cd "$at/packages" && apt-get "${options[@]}" download $names) || return 1
  for package in "$at"/packages/*.deb; do dpkg -x "$package" "$at/root" || return 1; done
  rm -rf "$at/packages" "$at/lists"
  touch "$at/installed"
}

# use_go: sets up the Go commands and Debian's layout of library sources.
use_go() {
  local root="$CACHE/go/root/usr"
  GOROOT="$(echo "$root"/lib/go-*)"
  export GOROOT GOPATH="$root/share/gocode" GO111MODULE=off GOTOOLCHAIN=local GOCACHE="$CACHE/go/cache" CGO_ENABLED=0 PATH="$GOROOT/bin:$PATH"
}
