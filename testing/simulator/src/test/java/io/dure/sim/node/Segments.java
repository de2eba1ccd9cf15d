package io.dure.sim.node;

import io.dure.metadata.format.ImageSnapshot;
import io.dure.metadata.format.MetadataFormatException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * The segments of one log as stored on a disk, by base offset.
 *
 * @param swaps segments that compaction has written but not swapped in yet
 * @param journaled the batches of this log in the node's journal
 */
record Segments(
    TreeMap<Long, ByteBuffer> logs,
    TreeMap<Long, ByteBuffer> swaps,
    Supplier<List<ByteBuffer>> journaled) {
  private static final String SNAPSHOT = ".checkpoint";

  /** Returns the segments among the files of a directory. */
  static Segments in(NavigableMap<String, ByteBuffer> files) {
    return in(files, List::of);
  }

  static Segments in(NavigableMap<String, ByteBuffer> files, Supplier<List<ByteBuffer>> journaled) {
    var found = new Segments(new TreeMap<>(), new TreeMap<>(), journaled);
    files.forEach((name, bytes) -> {
      if (name.endsWith(".log")) {
        found.logs.put(baseOf(name), bytes);
      } else if (name.endsWith(".swap")) {
        found.swaps.put(baseOf(name), bytes);
      }
    });
    return found;
  }

  private static long baseOf(String name) {
    return Long.parseLong(name.substring(0, name.indexOf('.')));
  }

  /**
   * Returns the end offset of the newest readable metadata snapshot, or -1 if there is no such
   * snapshot.
   */
  static long snapshotEnd(NavigableMap<String, ByteBuffer> files) {
    for (var file : files.descendingMap().entrySet()) {
      if (file.getKey().endsWith(SNAPSHOT)) {
        byte[] bytes = new byte[file.getValue().remaining()];
        file.getValue().get(bytes);
        try {
          return ImageSnapshot.read(bytes).endOffset();
        } catch (MetadataFormatException e) {
          continue; // the snapshot is corrupt; try an older one
        }
      }
    }
    return -1;
  }

  /** Returns the first offset, or {@code Long.MAX_VALUE} if there is no segment. */
  long start() {
    return logs.isEmpty() ? Long.MAX_VALUE : logs.firstKey();
  }

  /** Returns true if a batch starts at or after {@code offset}. */
  boolean hasBatchFrom(long offset) {
    for (ByteBuffer bytes : logs.values()) {
      for (int at = next(bytes, 0); at >= 0; at = next(bytes, at + Batch.sizeAt(bytes, at))) {
        if (Batch.baseAt(bytes, at) >= offset) {
          return true;
        }
      }
    }
    return false;
  }

  /** Returns true if a batch is present, or was deleted with the start of the log. */
  boolean contains(boolean compacted, long base, int contentCrc) {
    // A swap file may have replaced other segments before its own rename is durable. Recovery
    // completes the rename, which every power loss verifies.
    return !logs.isEmpty() && logs.firstKey() > base
        || contains(logs, compacted, base, contentCrc)
        || contains(swaps, compacted, base, contentCrc)
        || journaled.get().stream()
            .anyMatch(bytes -> containsBatch(bytes, false, base, contentCrc));
  }

  /**
   * Like {@link #contains}, but also finds a batch that follows one with a corrupt length, which
   * may overlap it. Reads every byte, so it is used only as a last resort.
   */
  boolean containsAfterCorruption(long base, int contentCrc) {
    return logs.headMap(base, true).values().stream()
        .anyMatch(bytes -> {
          int at = next(bytes, 0);
          while (at >= 0) {
            boolean sound = Batch.hasValidCrc(bytes, at);
            if (sound && Batch.baseAt(bytes, at) == base && bytes.getInt(at + 17) == contentCrc) {
              return true;
            }
            at = next(bytes, sound ? at + Batch.sizeAt(bytes, at) : at + 1);
          }
          return false;
        });
  }

  /**
   * Searches the segments. The nearest segment may be one that compaction has merged into an
   * earlier one and whose deletion is not durable; recovery handles that case too.
   */
  private static boolean contains(
      TreeMap<Long, ByteBuffer> segments, boolean compacted, long base, int contentCrc) {
    var there = segments.headMap(base, true).descendingMap().values().stream();
    return there
        .limit(compacted ? Long.MAX_VALUE : 1)
        .anyMatch(segment -> containsBatch(segment, compacted, base, contentCrc));
  }

  private static boolean containsBatch(
      ByteBuffer bytes, boolean compacted, long base, int contentCrc) {
    for (int at = next(bytes, 0); at >= 0; at = next(bytes, at + Batch.sizeAt(bytes, at))) {
      long last = Batch.baseAt(bytes, at) + bytes.getInt(at + 23);
      if (compacted && Batch.baseAt(bytes, at) <= base && base <= last) {
        return Batch.hasValidCrc(
            bytes, at); // records that compaction may remove are checked elsewhere
      }
      if (Batch.baseAt(bytes, at) == base) {
        return bytes.getInt(at + 17) == contentCrc && Batch.hasValidCrc(bytes, at);
      }
    }
    return false;
  }

  /**
   * Returns the position of the batch at {@code at}, or of the next batch after a corrupt range, or
   * -1 if no batch follows.
   */
  private static int next(ByteBuffer bytes, int at) {
    if (Batch.isComplete(bytes, at)) {
      return at;
    }
    int written = at;
    while (written + Long.BYTES <= bytes.limit() && bytes.getLong(written) == 0) {
      written += Long.BYTES;
    }
    // The base offset of a batch may be 0.
    for (int i = Math.max(at, written - Long.BYTES); i < bytes.limit(); i++) {
      if (Batch.isComplete(bytes, i) && Batch.hasValidCrc(bytes, i)) {
        return i;
      }
    }
    return -1;
  }
}
