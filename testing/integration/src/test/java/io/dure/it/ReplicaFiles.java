package io.dure.it;

import io.dure.base.PartitionId;
import io.dure.replication.ReplicaState;
import io.dure.runtime.loop.ManualFlushes;
import io.dure.runtime.states.ReplicaStates;
import io.dure.sim.DiskCopy;
import io.dure.sim.SimDisk;
import io.dure.sim.SimRng;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;

/** Reads, corrupts and deletes the files of a replica or of an entire broker. */
final class ReplicaFiles {
  /** The directory of the metadata log. */
  static final String METADATA = "__cluster_metadata-0";

  /** The size of the base offset and length fields, which the batch length does not include. */
  private static final int BATCH_HEAD_BYTES = 12;

  private static final int LENGTH_AT = 8;

  private static final int SECTOR_BYTES = 512;

  private ReplicaFiles() {}

  /** Returns the segments in a partition's directory, in offset order. */
  static List<Path> segments(Path partition) throws IOException {
    try (Stream<Path> files = Files.list(partition)) {
      return files.filter(file -> file.toString().endsWith(".log")).sorted().toList();
    }
  }

  /**
   * Returns the values of all records in a partition's directory, ignoring trailing preallocated
   * zeros.
   */
  static List<String> values(Path partition) throws IOException {
    var values = new ArrayList<String>();
    for (Path segment : segments(partition)) {
      ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(segment));
      MemoryRecords records = MemoryRecords.readableRecords(bytes.slice(0, end(bytes)));
      for (Record record : records.records()) {
        values.add(StandardCharsets.UTF_8.decode(record.value()).toString());
      }
    }
    return values;
  }

  private static int end(ByteBuffer segment) {
    int end = 0;
    while (end + BATCH_HEAD_BYTES <= segment.limit()) {
      int length = segment.getInt(end + LENGTH_AT);
      if (length <= 0 || end + BATCH_HEAD_BYTES + length > segment.limit()) {
        break;
      }
      end += BATCH_HEAD_BYTES + length;
    }
    return end;
  }

  /** Flips one bit at the first occurrence of {@code text} in a partition's segments. */
  static void flipBitIn(Path partition, String text) throws IOException {
    for (Path segment : segments(partition)) {
      byte[] bytes = Files.readAllBytes(segment);
      int at = indexOf(bytes, text.getBytes(StandardCharsets.UTF_8));
      if (at >= 0) {
        ByteBuffer flipped = ByteBuffer.allocate(1).put(0, (byte) (bytes[at] ^ 1));
        try (FileChannel file = FileChannel.open(segment, StandardOpenOption.WRITE)) {
          file.write(flipped, at); // in place, because the broker may be running
        }
        return;
      }
    }
    throw new AssertionError("no segment in " + partition + " contains " + text);
  }

  private static int indexOf(byte[] bytes, byte[] wanted) {
    for (int at = 0; at + wanted.length <= bytes.length; at++) {
      int same = 0;
      while (same < wanted.length && bytes[at + same] == wanted[same]) {
        same++;
      }
      if (same == wanted.length) {
        return at;
      }
    }
    return -1;
  }

  /** Returns the files under a directory that contain {@code text}. */
  static List<Path> filesContaining(Path tree, String text) throws IOException {
    var found = new ArrayList<Path>();
    try (Stream<Path> files = Files.walk(tree)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        if (indexOf(Files.readAllBytes(file), text.getBytes(StandardCharsets.UTF_8)) >= 0) {
          found.add(file);
        }
      }
    }
    return found;
  }

  /** Truncates the last segment in a partition's directory before its last batch. */
  static void removeLastBatch(Path partition) throws IOException {
    Path segment = segments(partition).getLast();
    ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(segment));
    try (FileChannel file = FileChannel.open(segment, StandardOpenOption.WRITE)) {
      file.truncate(end(bytes.slice(0, end(bytes) - 1)));
    }
  }

  /** Returns the index of the last sector of a file that is not all zeros. */
  static int lastWrittenSector(Path file) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    int last = bytes.length - 1;
    while (bytes[last] == 0) {
      last--;
    }
    return last / SECTOR_BYTES;
  }

  /** Reads a replica's state from a copy of the files, so the broker may be running. */
  static ReplicaState storedState(Path data, PartitionId partition) throws IOException {
    var files = new TreeMap<String, byte[]>();
    for (String name : List.of("replica-states", "replica-states.copy")) {
      if (Files.exists(data.resolve(name))) {
        files.put(name, Files.readAllBytes(data.resolve(name)));
      }
    }
    var disk = new SimDisk(new SimRng(0));
    disk.restore(new DiskCopy(files, new TreeSet<>(List.of(""))));
    return ReplicaStates.open(disk, new ManualFlushes()).of(partition);
  }

  static void zeroSector(Path file, int sector) throws IOException {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      channel.write(ByteBuffer.allocate(SECTOR_BYTES), (long) sector * SECTOR_BYTES);
    }
  }

  static void copy(Path tree, Path target) throws IOException {
    try (Stream<Path> all = Files.walk(tree)) {
      for (Path each : all.toList()) {
        Files.copy(each, target.resolve(tree.relativize(each)));
      }
    }
  }

  static void delete(Path tree) throws IOException {
    try (Stream<Path> all = Files.walk(tree)) {
      for (Path each : all.sorted((a, b) -> b.compareTo(a)).toList()) {
        Files.delete(each);
      }
    }
  }
}
