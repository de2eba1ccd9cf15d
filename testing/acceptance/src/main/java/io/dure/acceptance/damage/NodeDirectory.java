package io.dure.acceptance.damage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/** The data directory of a stopped broker. */
final class NodeDirectory {
  private static final String LOCK = ".lock";

  /**
   * The directory's identity. A broker that cannot read this file exits and requires a new
   * directory.
   */
  private static final String IDENTITY = "meta.properties";

  // The record batch layout. The length field excludes the bytes before the partition leader epoch.
  private static final int LENGTH_AT = 8;
  private static final int UNCOUNTED_BYTES = 12;
  private static final int CRC_AT = 17;
  private static final int CHECKED_FROM = 21;
  private static final int LAST_OFFSET_DELTA_AT = 23;
  private static final int HEAD_BYTES = 61;

  private final Path directory;

  NodeDirectory(Path directory) {
    this.directory = directory;
  }

  Path path() {
    return directory;
  }

  /** Returns the files that may be damaged individually. */
  List<Path> files() throws IOException {
    try (Stream<Path> all = Files.walk(directory)) {
      return all.filter(it ->
              Files.isRegularFile(it)
                  && !it.getFileName().toString().startsWith(LOCK)
                  && !it.endsWith(IDENTITY))
          .sorted()
          .toList();
    }
  }

  /** Returns the partition directories, including that of the metadata log. */
  List<Path> partitions() throws IOException {
    try (Stream<Path> all = Files.list(directory)) {
      return all.filter(
              it -> it.getFileName().toString().matches(".*-\\d+") && Files.isDirectory(it))
          .sorted()
          .toList();
    }
  }

  /**
   * Returns the number of records in each partition before the first invalid batch; 0 if the topic
   * ID is unreadable.
   */
  Map<String, Long> records() throws IOException {
    var records = new TreeMap<String, Long>();
    for (Path partition : partitions()) {
      Path mark = partition.resolve("partition.metadata");
      boolean known =
          Files.exists(mark)
              && new String(Files.readAllBytes(mark), "ISO-8859-1")
                  .matches("(?s)version: 0\ntopic_id: [\\w-]{22}\\s*");
      records.put(partition.getFileName().toString(), known ? recordsIn(partition) : 0L);
    }
    return records;
  }

  private static long recordsIn(Path partition) throws IOException {
    List<Path> segments;
    try (Stream<Path> all = Files.list(partition)) {
      segments = all.filter(it -> it.toString().endsWith(".log")).sorted().toList();
    }
    long records = 0;
    long end = -1;
    for (Path segment : segments) {
      ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(segment));
      while (bytes.remaining() >= HEAD_BYTES) {
        int size = bytes.getInt(bytes.position() + LENGTH_AT) + UNCOUNTED_BYTES;
        if (size == UNCOUNTED_BYTES) {
          break; // preallocated space
        }
        long base = bytes.getLong(bytes.position());
        if (size < HEAD_BYTES
            || size > bytes.remaining()
            || !hasValidCrc(bytes, size)
            || end >= 0 && base != end) {
          return records;
        }
        int count = bytes.getInt(bytes.position() + LAST_OFFSET_DELTA_AT) + 1;
        records += count;
        end = base + count;
        bytes.position(bytes.position() + size);
      }
    }
    return records;
  }

  private static boolean hasValidCrc(ByteBuffer bytes, int size) {
    var crc = new CRC32C();
    crc.update(bytes.slice(bytes.position() + CHECKED_FROM, size - CHECKED_FROM));
    return (int) crc.getValue() == bytes.getInt(bytes.position() + CRC_AT);
  }

  static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> all = Files.walk(from)) {
      for (Path each : all.filter(it -> !it.endsWith(LOCK)).toList()) {
        Path copy = to.resolve(from.relativize(each).toString());
        if (Files.isDirectory(each)) {
          Files.createDirectories(copy);
        } else {
          Files.copy(each, copy);
        }
      }
    }
  }

  static void delete(Path tree) throws IOException {
    if (Files.exists(tree)) {
      try (Stream<Path> all = Files.walk(tree)) {
        for (Path each : all.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(each);
        }
      }
    }
  }
}
