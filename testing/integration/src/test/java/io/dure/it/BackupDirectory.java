package io.dure.it;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;

/** The directory of a test, with a backup's store and the clusters that use it. */
record BackupDirectory(Path root) {
  Path store() {
    return root.resolve("store");
  }

  /** Returns the settings of a broker that uploads small chunks to the store. */
  List<String> settings(String... more) {
    List<String> settings =
        new ArrayList<>(
            List.of(
                "backup.url=file://" + store(),
                "internal.backup.chunk.bytes=4096",
                "auto.create.topics.enable=false"));
    settings.addAll(List.of(more));
    return settings;
  }

  /** Returns the same settings as options of {@code dure start}. */
  List<String> options(String... more) {
    return settings(more).stream().flatMap(it -> Stream.of("-c", it)).toList();
  }

  Path directory(String name) throws IOException {
    return Files.createDirectories(root.resolve(name));
  }

  ClusterFork start(int brokers, String name, String... more) throws IOException {
    return ClusterFork.start(brokers, directory(name), settings(more).toArray(String[]::new));
  }

  /** Returns the directory of a cluster's backup. */
  static Path of(String url) {
    return Path.of(url.substring("file://".length()));
  }

  /** Returns the chunks of a topic, in the order of their keys. */
  static List<Path> chunks(String url, Uuid topic) throws IOException {
    var id = new UUID(topic.getMostSignificantBits(), topic.getLeastSignificantBits());
    return files(of(url).resolve("log/" + id));
  }

  static List<Path> files(Path directory) throws IOException {
    if (!Files.exists(directory)) {
      return List.of();
    }
    try (Stream<Path> all = Files.walk(directory)) {
      return all.filter(Files::isRegularFile).sorted().toList();
    }
  }

  static Map<Path, ByteBuffer> contents(Path directory) throws IOException {
    Map<Path, ByteBuffer> contents = new TreeMap<>();
    for (Path file : files(directory)) {
      contents.put(file, ByteBuffer.wrap(Files.readAllBytes(file)));
    }
    return contents;
  }
}
