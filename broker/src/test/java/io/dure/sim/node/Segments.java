package io.dure.sim.node;

import io.dure.metadata.ImageSnapshot;
import io.dure.metadata.MetadataFormatException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * The segments of one log as they lie on a disk, by their first offsets.
 *
 * @param swaps what compaction has written and not yet put in its place
 * @param journaled batches that the node's journal has of the log
 */
record Segments(
    TreeMap<Long, ByteBuffer> logs,
    TreeMap<Long, ByteBuffer> swaps,
    Supplier<List<ByteBuffer>> journaled) {
  private static final String SNAPSHOT = ".checkpoint";

  /** Those among the files of a folder. */
  static Segments in(TreeMap<String, ByteBuffer> files) {
    return in(files, List::of);
  }

  static Segments in(TreeMap<String, ByteBuffer> files, Supplier<List<ByteBuffer>> journaled) {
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

  /** Where the newest snapshot of the metadata ends that can be read; -1: there is none. */
  static long snapshotEnd(TreeMap<String, ByteBuffer> files) {
    for (var file : files.descendingMap().entrySet()) {
      if (file.getKey().endsWith(SNAPSHOT)) {
        byte[] bytes = new byte[file.getValue().remaining()];
        file.getValue().get(bytes);
        try {
          return ImageSnapshot.read(bytes).endOffset();
        } catch (MetadataFormatException e) {
          continue; // it was damaged, and an older one may do
        }
      }
    }
    return -1;
  }

  /** The first offset; beyond all others when there is no segment. */
  long start() {
    return logs.isEmpty() ? Long.MAX_VALUE : logs.firstKey();
  }

  /** Whether some batch begins at {@code offset} or later. */
  boolean haveBatchFrom(long offset) {
    for (ByteBuffer bytes : logs.values()) {
      for (int at = next(bytes, 0); at >= 0; at = next(bytes, at + Batch.sizeAt(bytes, at))) {
        if (Batch.baseAt(bytes, at) >= offset) {
          return true;
        }
      }
    }
    return false;
  }

  /** Whether a batch is there, or was dropped with the beginning of the log. */
  boolean hold(boolean compacted, long base, int contentCrc) {
    // A swap may have taken the place of others without that its own name is durable: recovery
    // gives it that. Whether it does is seen whenever power is lost.
    return !logs.isEmpty() && logs.firstKey() > base
        || hold(logs, compacted, base, contentCrc)
        || hold(swaps, compacted, base, contentCrc)
        || journaled.get().stream().anyMatch(bytes -> holds(bytes, false, base, contentCrc));
  }

  /**
   * Like {@link #hold}, also if the batch lies behind one whose length is damaged: such a batch may
   * reach over it. Reads every byte, so it is for those that are found in no other way.
   */
  boolean holdBehindDamage(long base, int contentCrc) {
    return logs.headMap(base, true).values().stream()
        .anyMatch(bytes -> {
          int at = next(bytes, 0);
          while (at >= 0) {
            boolean sound = Batch.isSound(bytes, at);
            if (sound && Batch.baseAt(bytes, at) == base && bytes.getInt(at + 17) == contentCrc) {
              return true;
            }
            at = next(bytes, sound ? at + Batch.sizeAt(bytes, at) : at + 1);
          }
          return false;
        });
  }

  /**
   * The segment that starts next to it may be one that compaction has replaced by an earlier one,
   * and whose deletion is not durable: recovery finds that, too.
   */
  private static boolean hold(
      TreeMap<Long, ByteBuffer> segments, boolean compacted, long base, int contentCrc) {
    var there = segments.headMap(base, true).descendingMap().values().stream();
    return there
        .limit(compacted ? Long.MAX_VALUE : 1)
        .anyMatch(segment -> holds(segment, compacted, base, contentCrc));
  }

  private static boolean holds(ByteBuffer bytes, boolean compacted, long base, int contentCrc) {
    for (int at = next(bytes, 0); at >= 0; at = next(bytes, at + Batch.sizeAt(bytes, at))) {
      long last = Batch.baseAt(bytes, at) + bytes.getInt(at + 23);
      if (compacted && Batch.baseAt(bytes, at) <= base && base <= last) {
        return Batch.isSound(bytes, at); // what compaction may drop is checked elsewhere
      }
      if (Batch.baseAt(bytes, at) == base) {
        return bytes.getInt(at + 17) == contentCrc && Batch.isSound(bytes, at);
      }
    }
    return false;
  }

  /** The batch there, or the next one behind a damaged stretch, which hides nothing; -1: none. */
  private static int next(ByteBuffer bytes, int at) {
    if (Batch.isWhole(bytes, at)) {
      return at;
    }
    int written = at;
    while (written + Long.BYTES <= bytes.limit() && bytes.getLong(written) == 0) {
      written += Long.BYTES;
    }
    // The first offset of a batch may be 0.
    for (int i = Math.max(at, written - Long.BYTES); i < bytes.limit(); i++) {
      if (Batch.isWhole(bytes, i) && Batch.isSound(bytes, i)) {
        return i;
      }
    }
    return -1;
  }
}
