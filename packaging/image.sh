# Builds the container image without a container engine, as an archive for docker load, podman load or skopeo.
# Sourced by packaging/build.

# The system packages that the Java runtime requires, plus a shell for the entry point.
readonly IMAGE_SYSTEM=(libc6 busybox-static)

# The broker's user ID. It is numeric so that Kubernetes can verify that it is not root.
readonly IMAGE_USER=1000

# make_image FILE
make_image() {
  local work base program blobs
  command -v dpkg-deb > /dev/null && command -v apt-get > /dev/null \
    || die 'the image must be built on Debian or Ubuntu, whose packages provide its system libraries'
  work="$(mktemp -d)"
  base="$work/base" program="$work/program" blobs="$work/image/blobs/sha256"
  mkdir -p "$base" "$program/opt" "$program/usr/bin" "$blobs"
  say 'downloading the base system'
  install_base_system "$base" "$work"
  cp -a "$PROGRAM" "$program/opt/dure"
  ln -s /opt/dure/bin/dure "$program/usr/bin/dure"
  cp "$ROOT"/packaging/image/{entrypoint,healthy,kafka-probe} "$program/opt/dure/bin/"
  link_kafka_tools "$program"
  chmod 755 "$program"/opt/dure/bin/*
  mkdir -p "$program/etc/dure"
  cp "$ROOT/packaging/image/dure.properties" "$program/etc/dure/"
  say 'packing the layers'
  describe_image "$work" "$blobs" "$(layer "$base" "$blobs")" "$(layer "$program" "$blobs")"
  tar -c --sort=name --owner=0 --group=0 --numeric-owner "--mtime=$BUILD_TIMESTAMP" -C "$work/image" \
    oci-layout index.json manifest.json blobs > "$1"
  rm -rf "$work"
}

# link_kafka_tools DIRECTORY: links the tools that health checks call at the same paths as in Kafka images.
link_kafka_tools() {
  local tool path
  mkdir -p "$1/opt/kafka/bin" "$1/opt/bitnami/kafka/bin"
  for tool in kafka-topics kafka-broker-api-versions; do
    for path in "usr/bin/$tool" {usr,opt/kafka,opt/bitnami/kafka}"/bin/$tool.sh"; do
      ln -s /opt/dure/bin/kafka-probe "$1/$path"
    done
  done
}

fetch_packages() {
  apt-get -q download "${IMAGE_SYSTEM[@]}"
}

# install_base_system DIRECTORY WORK
install_base_system() {
  local directory="$1" package
  mkdir -p "$2/debs"
  (cd "$2/debs" && { fetch_packages || { apt-get -q update && fetch_packages; }; }) > /dev/null 2>&1 \
    || die 'apt-get could not download the system libraries'
  for package in "$2"/debs/*.deb; do
    dpkg-deb -x "$package" "$directory"
  done
  rm -rf "$directory/usr/share/man" "$directory/usr/share/lintian" "$directory"/usr/lib/*-linux-gnu/gconv
  mkdir -p "$directory"/{etc,tmp,proc,sys,dev,opt,usr/bin,var/lib/dure,var/lib/kafka/data,bitnami/kafka,kafka}
  [[ -x "$directory/bin/busybox" ]] || die 'the busybox package does not contain /bin/busybox'
  local name
  for name in sh cat ls grep sed readlink wget mkdir ps kill sleep env id df du head tail rm nc hostname awk cut tr nproc; do
    ln -sf busybox "$directory/bin/$name"
  done
  printf 'root:x:0:0:root:/:/bin/sh\ndure:x:%d:%d:dure:/var/lib/dure:/bin/sh\n' "$IMAGE_USER" "$IMAGE_USER" > "$directory/etc/passwd"
  printf 'root:x:0:\ndure:x:%d:\n' "$IMAGE_USER" > "$directory/etc/group"
  printf 'hosts: files dns\n' > "$directory/etc/nsswitch.conf"
  chmod 1777 "$directory/tmp"
}

# layer DIRECTORY BLOBS: packs a layer and prints "DIGEST SIZE DIFF-ID". The data directories are owned by the
# broker's user.
layer() {
  local file diff digest
  file="$(mktemp -p "$2")"
  {
    tar -c --sort=name --owner=0 --group=0 --numeric-owner "--mtime=$BUILD_TIMESTAMP" --exclude=./var/lib/dure --exclude=./var/lib/kafka \
      --exclude=./bitnami --exclude=./kafka -C "$1" .
  } > "$file.tar"
  if [[ -d "$1/bitnami" ]]; then
    tar -r --owner="$IMAGE_USER" --group="$IMAGE_USER" --numeric-owner --sort=name "--mtime=$BUILD_TIMESTAMP" -f "$file.tar" -C "$1" \
      ./var/lib/dure ./var/lib/kafka ./bitnami ./kafka
  fi
  diff="$(sha256sum < "$file.tar" | cut -d' ' -f1)"
  gzip -n -9 < "$file.tar" > "$file"
  rm "$file.tar"
  digest="$(sha256sum < "$file" | cut -d' ' -f1)"
  chmod 644 "$file"
  mv "$file" "$2/$digest"
  printf '%s %s %s' "$digest" "$(stat -c %s "$2/$digest")" "$diff"
}

# blob BLOBS: stores standard input and prints "DIGEST SIZE".
blob() {
  local file digest
  file="$(mktemp -p "$1")"
  cat > "$file"
  chmod 644 "$file"
  digest="$(sha256sum < "$file" | cut -d' ' -f1)"
  mv "$file" "$1/$digest"
  printf '%s %s' "$digest" "$(stat -c %s "$1/$digest")"
}

# describe_image WORK BLOBS LAYER…: writes the configuration, the manifest and the index files.
describe_image() {
  local image="$1/image" blobs="$2" each digest size diff diffs='' layers='' paths='' config manifest tag
  tag="dure:$(version)"
  for each in "${@:3}"; do
    read -r digest size diff <<< "$each"
    diffs+="${diffs:+,}\"sha256:$diff\""
    layers+="${layers:+,}{\"mediaType\":\"application/vnd.oci.image.layer.v1.tar+gzip\",\"digest\":\"sha256:$digest\",\"size\":$size}"
    paths+="${paths:+,}\"blobs/sha256/$digest\""
  done
  config="$(sed -e "s/@ARCH@/$DEB_ARCH/" -e "s/@USER@/$IMAGE_USER/g" -e "s/@TIME@/$BUILD_TIMESTAMP/g" -e "s/@VERSION@/$(version)/g" \
    -e "s/@DIFFS@/$diffs/" "$ROOT/packaging/image/config.json" | blob "$blobs")"
  manifest="$(printf '{"schemaVersion":2,"mediaType":"application/vnd.oci.image.manifest.v1+json","config":{"mediaType":"application/vnd.oci.image.config.v1+json","digest":"sha256:%s","size":%s},"layers":[%s]}' \
    "${config% *}" "${config#* }" "$layers" | blob "$blobs")"
  printf '{"imageLayoutVersion":"1.0.0"}' > "$image/oci-layout"
  printf '{"schemaVersion":2,"mediaType":"application/vnd.oci.image.index.v1+json","manifests":[{"mediaType":"application/vnd.oci.image.manifest.v1+json","digest":"sha256:%s","size":%s,"annotations":{"io.containerd.image.name":"docker.io/library/%s","org.opencontainers.image.ref.name":"%s"}}]}' \
    "${manifest% *}" "${manifest#* }" "$tag" "$(version)" > "$image/index.json"
  printf '[{"Config":"blobs/sha256/%s","RepoTags":["%s"],"Layers":[%s]}]' "${config% *}" "$tag" "$paths" > "$image/manifest.json"
}
