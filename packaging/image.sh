# shellcheck shell=bash
# Builds the container image without a container engine, as an archive for docker load, podman load or skopeo.
# Sourced by packaging/build.

# The system packages that the Java runtime requires, and the programs that init containers and health checks use.
readonly IMAGE_SYSTEM=(libc6 libc-bin busybox-static bash libtinfo6 netcat-openbsd libbsd0 libmd0)

# The directories that the broker's user owns. A new volume inherits the owner of its mount point.
readonly IMAGE_WRITABLE=(var/lib/dure var/lib/kafka bitnami kafka tmp/kafka-logs tmp/kraft-combined-logs etc/confluent/docker)

# The broker's user ID. It is numeric so that Kubernetes can verify that it is not root.
readonly IMAGE_USER=1000

# make_image FILE
make_image() {
  local work base program blobs
  if ! command -v dpkg-deb > /dev/null || ! command -v apt-get > /dev/null; then
    die 'the image must be built on Debian or Ubuntu, whose packages provide its system libraries'
  fi
  work="$(mktemp -d)"
  base="$work/base" program="$work/program" blobs="$work/image/blobs/sha256"
  mkdir -p "$base" "$program/opt" "$program/usr/bin" "$blobs"
  say 'downloading the base system'
  install_base_system "$base" "$work"
  # shellcheck disable=SC2153 # packaging/build sets PROGRAM
  cp -a "$PROGRAM" "$program/opt/dure"
  ln -s /opt/dure/bin/dure "$program/usr/bin/dure"
  cp "$ROOT"/packaging/image/{entrypoint,healthy,kafka-tool} "$program/opt/dure/bin/"
  link_kafka_tools "$program"
  add_start_scripts "$base"
  chmod 755 "$program"/opt/dure/bin/*
  mkdir -p "$program/etc/dure"
  cp "$ROOT/packaging/image/dure.properties" "$program/etc/dure/"
  say 'packing the layers'
  describe_image "$work" "$blobs" "$(layer "$base" "$blobs")" "$(layer "$program" "$blobs")"
  tar -c --sort=name --owner=0 --group=0 --numeric-owner "--mtime=$BUILD_TIMESTAMP" -C "$work/image" \
    oci-layout index.json manifest.json blobs > "$1"
  rm -rf "$work"
}

# link_kafka_tools DIRECTORY: links Kafka's tools at the same paths as in Kafka images.
link_kafka_tools() {
  local tools tool path
  mkdir -p "$1/opt/kafka/bin" "$1/opt/bitnami/kafka/bin"
  tools="$("$PROGRAM/bin/dure" kafka-tool)"
  for tool in $tools; do
    for path in "usr/bin/$tool" {usr,opt/kafka,opt/bitnami/kafka}"/bin/$tool.sh"; do
      ln -s /opt/dure/bin/kafka-tool "$1/$path"
    done
  done
}

# add_start_scripts DIRECTORY: adds the scripts with which Testcontainers and custom commands start the broker of a
# Kafka image. Testcontainers edits those of Confluent's image, and appends calls of kafka-storage to configure.
add_start_scripts() {
  local confluent=etc/confluent/docker path
  mkdir -p "$1"/{"$confluent",etc/kafka/docker,etc/kafka/secrets,opt/bitnami/scripts/kafka}
  for path in etc/kafka/docker/run "$confluent/launch" opt/bitnami/scripts/kafka/run.sh usr/bin/start-kafka.sh; do
    write_script "$1/$path" 'exec /opt/dure/bin/entrypoint start'
  done
  write_script "$1/$confluent/run" "/$confluent/configure && exec /$confluent/launch"
  for path in bash-config configure ensure; do
    write_script "$1/$confluent/$path" '# Dure needs no preparation.'
  done
  install -m 755 "$ROOT/packaging/image/zookeeper-server-start" "$1/usr/bin/"
}

# write_script FILE LINE
write_script() {
  printf '#!/bin/sh\n%s\n' "$2" > "$1"
  chmod 755 "$1"
}

fetch_packages() {
  apt-get -q download "${IMAGE_SYSTEM[@]}"
}

# install_base_system DIRECTORY WORK
install_base_system() {
  local directory="$1" package name
  mkdir -p "$2/debs"
  (cd "$2/debs" && { fetch_packages || { apt-get -q update && fetch_packages; }; }) > /dev/null 2>&1 \
    || die 'apt-get could not download the system libraries'
  for package in "$2"/debs/*.deb; do
    dpkg-deb -x "$package" "$directory"
  done
  rm -rf "$directory"/usr/share/{man,lintian,locale,info,menu} "$directory"/usr/lib/*-linux-gnu/gconv "$directory"/etc/skel
  find "$directory/usr/share/doc" -type f ! -name copyright -delete
  mkdir -p "$directory"/{etc,proc,sys,dev,opt,usr/bin,usr/sbin,var/lib/dure,var/lib/kafka/data,bitnami/kafka/data,kafka} \
    "$directory"/tmp/{kafka-logs,kraft-combined-logs}
  [[ -x "$directory/bin/busybox" ]] || die 'the busybox package does not contain /bin/busybox'
  # BusyBox's shell would prefer its own nc, which lacks the option -z that health checks use.
  ln -s bash "$directory/bin/sh"
  ln -s nc.openbsd "$directory/bin/nc"
  for name in $("$directory/bin/busybox" --list); do
    [[ -e "$directory/bin/$name" ]] || ln -s busybox "$directory/bin/$name"
  done
  for name in env sh bash; do
    ln -s "/bin/$name" "$directory/usr/bin/$name"
  done
  printf 'root:x:0:0:root:/:/bin/sh\ndure:x:%d:%d:dure:/var/lib/dure:/bin/sh\n' "$IMAGE_USER" "$IMAGE_USER" > "$directory/etc/passwd"
  printf 'root:x:0:\ndure:x:%d:\n' "$IMAGE_USER" > "$directory/etc/group"
  printf 'hosts: files dns\n' > "$directory/etc/nsswitch.conf"
  chmod 1777 "$directory/tmp"
}

# layer DIRECTORY BLOBS: packs a layer and prints "DIGEST SIZE DIFF-ID". The writable directories also belong to
# group 0, of which a user ID that the platform assigns is a member.
layer() {
  local file diff digest
  file="$(mktemp -p "$2")"
  tar -c --sort=name --owner=0 --group=0 --numeric-owner "--mtime=$BUILD_TIMESTAMP" "${IMAGE_WRITABLE[@]/#/--exclude=./}" \
    -f "$file.tar" -C "$1" .
  if [[ -d "$1/bitnami" ]]; then
    tar -r --owner="$IMAGE_USER" --group=0 --mode=g=u --numeric-owner --sort=name "--mtime=$BUILD_TIMESTAMP" \
      -f "$file.tar" -C "$1" "${IMAGE_WRITABLE[@]/#/./}"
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
