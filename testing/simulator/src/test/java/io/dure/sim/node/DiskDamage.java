package io.dure.sim.node;

import io.dure.base.DiskException;
import io.dure.log.PartitionLog;
import io.dure.log.settings.LogSettings;
import io.dure.sim.DiskCopy;
import io.dure.sim.SimDisk;
import io.dure.sim.SimRng;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/** A way in which a disk loses durable data while its node is down. */
enum DiskDamage {
  EMPTY {
    @Override
    String apply(SimDisk disk, DiskCopy older, SimRng rng) {
      disk.replace();
      return "is replaced with an empty one";
    }
  },
  OLDER {
    @Override
    String apply(SimDisk disk, DiskCopy older, SimRng rng) {
      disk.restore(older);
      return "is restored to an earlier state";
    }
  },
  DIRECTORY_LOST {
    @Override
    String apply(SimDisk disk, DiskCopy older, SimRng rng) {
      var directories = new TreeSet<String>();
      disk.files().stream()
          .filter(file -> file.indexOf('/') > 0)
          .forEach(file -> directories.add(file.substring(0, file.indexOf('/'))));
      if (directories.isEmpty()) {
        return NOTHING;
      }
      String directory = rng.pick(List.copyOf(directories));
      disk.lose(directory);
      return "has lost the directory " + directory;
    }
  },
  FILE_LOST {
    @Override
    String apply(SimDisk disk, DiskCopy older, SimRng rng) {
      String file = pickFile(disk, rng, 0);
      if (file.isEmpty()) {
        return NOTHING;
      }
      disk.lose(file);
      return "has lost the file " + file;
    }
  },
  BIT_FLIPPED {
    @Override
    String apply(SimDisk disk, DiskCopy older, SimRng rng) {
      String file = pickFile(disk, rng, 1);
      int at = pickPosition(disk, file, rng);
      if (at < 0) {
        return NOTHING;
      }
      disk.flipBit(file, at, rng.below(8));
      return "has one bit flipped at %d of %s".formatted(at, file);
    }
  },
  RECORDS_ROTTEN {
    @Override
    String apply(SimDisk disk, DiskCopy older, SimRng rng) {
      return flipRecordBits(disk, rng, false);
    }
  },
  OVERWRITTEN {
    @Override
    String apply(SimDisk disk, DiskCopy older, SimRng rng) {
      return overwrite(disk, rng, false);
    }
  },
  ZEROED {
    @Override
    String apply(SimDisk disk, DiskCopy older, SimRng rng) {
      return overwrite(disk, rng, true);
    }
  },
  CUT_SHORT {
    @Override
    String apply(SimDisk disk, DiskCopy older, SimRng rng) {
      String file = pickFile(disk, rng, 1);
      if (file.isEmpty()) {
        return NOTHING;
      }
      int size = disk.contents(file).length;
      int left = rng.below(3) == 0 ? 0 : rng.below(size);
      disk.truncate(file, left);
      return "has %d of %d bytes left after truncation of %s".formatted(left, size, file);
    }
  },
  UNREADABLE {
    @Override
    String apply(SimDisk disk, DiskCopy older, SimRng rng) {
      String file = pickFile(disk, rng, 1);
      int from = pickPosition(disk, file, rng);
      if (from < 0) {
        return NOTHING;
      }
      int size = disk.contents(file).length;
      int bytes = 1 + rng.below(Math.min(MAX_DAMAGED_BYTES, size - from));
      disk.failReads(file, from, bytes);
      return "cannot read %d to %d of %s".formatted(from, from + bytes, file);
    }
  };

  private static final int MAX_DAMAGED_BYTES = 4096;
  private static final int MAX_FLIPPED_BITS = 5;
  private static final int HEADER_BYTES = 61;
  private static final int LENGTH_AT = 8;
  private static final int LENGTH_STARTS_AT = 12;
  private static final int CHECKED_FROM = 17;
  private static final String NOTHING = "has no data to damage";

  /** Applies the damage to a disk that is powered off, and returns a description of it. */
  abstract String apply(SimDisk disk, DiskCopy older, SimRng rng);

  /**
   * Picks a file so that each kind of file is equally likely, regardless of how many there are.
   * Returns an empty string if no file qualifies.
   */
  private static String pickFile(SimDisk disk, SimRng rng, int minBytes) {
    var kinds = new TreeMap<String, List<String>>();
    for (String file : disk.files()) {
      if (disk.contents(file).length >= minBytes) {
        kinds.computeIfAbsent(kindOf(file), _ -> new ArrayList<>()).add(file);
      }
    }
    return kinds.isEmpty() ? "" : rng.pick(rng.pick(List.copyOf(kinds.values())));
  }

  /**
   * Picks the position at which the damage starts, or returns -1 if there is no candidate. In a
   * segment, only bytes that the next startup reads are candidates.
   */
  private static int pickPosition(SimDisk disk, String file, SimRng rng) {
    if (file.isEmpty()) {
      return -1;
    }
    if (Switches.UNSEEN_DAMAGES || !file.contains(".log")) {
      return rng.below(disk.contents(file).length);
    }
    var trial = new SimDisk(new SimRng(0));
    trial.restore(disk.copy());
    try {
      PartitionLog.open(trial, file.substring(0, file.indexOf('/')), LogSettings.DEFAULT);
    } catch (DiskException e) {
      return -1; // the log was already damaged
    }
    int[] read = trial.bytesRead(file).stream().toArray();
    return read.length == 0 ? -1 : read[rng.below(read.length)];
  }

  /**
   * Flips some bits of records.
   *
   * @param covered whether to flip only bits that batch checksums cover, because a running node
   *     does not verify its in-memory state again for each read
   */
  static String flipRecordBits(SimDisk disk, SimRng rng, boolean covered) {
    List<String> segments =
        disk.files().stream()
            .filter(file -> file.endsWith(".log") && batches(disk.contents(file)).length > 1)
            .toList();
    if (segments.isEmpty()) {
      return NOTHING;
    }
    var rotten = new ArrayList<String>();
    var lengthHit = new HashMap<String, Boolean>();
    for (int i = 0; i <= rng.below(MAX_FLIPPED_BITS); i++) {
      String file = rng.pick(segments);
      int[] batches = batches(disk.contents(file));
      if (batches.length < 2) {
        continue; // the length of the first batch is corrupt
      }
      int at = rng.below(batches[batches.length - 1]);
      int inBatch = at - IntStream.of(batches).filter(batch -> batch <= at).max().orElseThrow();
      // A slightly higher epoch may be valid.
      boolean mayBeTrue = inBatch == 14 || inBatch == 15;
      // A batch with a wrong length and a wrong checksum looks like a torn write.
      String batch = file + " " + (at - inBatch);
      boolean inLength = inBatch >= LENGTH_AT && inBatch < LENGTH_STARTS_AT;
      boolean looksTorn = lengthHit.getOrDefault(batch, inLength) != inLength;
      if (!mayBeTrue && !looksTorn && !(covered && inBatch < CHECKED_FROM)) {
        lengthHit.put(batch, inLength);
        disk.flipBit(file, at, rng.below(8));
        rotten.add("%d of %s".formatted(at, file));
      }
    }
    return "has one bit flipped at each of " + rotten;
  }

  private static String overwrite(SimDisk disk, SimRng rng, boolean zeros) {
    String file = pickFile(disk, rng, 1);
    int from = pickPosition(disk, file, rng);
    if (from < 0) {
      return NOTHING;
    }
    int size = disk.contents(file).length;
    byte[] bytes = new byte[1 + rng.below(Math.min(MAX_DAMAGED_BYTES, size - from))];
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = (byte) (zeros ? 0 : rng.below(256));
    }
    disk.overwrite(file, from, bytes);
    return "has %s at %d to %d of %s"
        .formatted(zeros ? "zeros" : "garbage", from, from + bytes.length, file);
  }

  /**
   * Returns the start positions of a segment's batches and the end of the last one, which may be
   * followed by zeros.
   */
  private static int[] batches(byte[] segment) {
    ByteBuffer bytes = ByteBuffer.wrap(segment);
    return IntStream.iterate(
            0,
            at -> at >= 0 && at <= segment.length,
            at ->
                at + HEADER_BYTES <= segment.length && bytes.getInt(at + 8) > 0
                    ? at + LENGTH_STARTS_AT + bytes.getInt(at + 8)
                    : -1)
        .toArray();
  }

  /**
   * Returns the kind of a file, from its location and its name without digits: {@code metadata
   * .log}, {@code .index}.
   */
  private static String kindOf(String file) {
    String name = file.substring(file.lastIndexOf('/') + 1);
    String where = file.startsWith("__cluster_metadata") ? "metadata " : "";
    return where + name.replaceAll("[0-9]", "");
  }
}
