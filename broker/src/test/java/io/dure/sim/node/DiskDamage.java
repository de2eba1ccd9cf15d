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

/** A way in which a disk loses something that was durable, while its node is down. */
enum DiskDamage {
  EMPTY {
    @Override
    String strike(SimDisk disk, DiskCopy older, SimRng rng) {
      disk.replace();
      return "is replaced by an empty one";
    }
  },
  OLDER {
    @Override
    String strike(SimDisk disk, DiskCopy older, SimRng rng) {
      disk.restore(older);
      return "is as it was at an earlier moment";
    }
  },
  FOLDER_LOST {
    @Override
    String strike(SimDisk disk, DiskCopy older, SimRng rng) {
      var folders = new TreeSet<String>();
      disk.files().stream()
          .filter(file -> file.indexOf('/') > 0)
          .forEach(file -> folders.add(file.substring(0, file.indexOf('/'))));
      if (folders.isEmpty()) {
        return NOTHING;
      }
      String folder = rng.pick(List.copyOf(folders));
      disk.lose(folder);
      return "has lost the folder " + folder;
    }
  },
  FILE_LOST {
    @Override
    String strike(SimDisk disk, DiskCopy older, SimRng rng) {
      String file = anyFile(disk, rng, 0);
      if (file.isEmpty()) {
        return NOTHING;
      }
      disk.lose(file);
      return "has lost the file " + file;
    }
  },
  BIT_FLIPPED {
    @Override
    String strike(SimDisk disk, DiskCopy older, SimRng rng) {
      String file = anyFile(disk, rng, 1);
      int at = anyByte(disk, file, rng);
      if (at < 0) {
        return NOTHING;
      }
      disk.flipBit(file, at, rng.below(8));
      return "has one bit flipped at %d of %s".formatted(at, file);
    }
  },
  RECORDS_ROTTEN {
    @Override
    String strike(SimDisk disk, DiskCopy older, SimRng rng) {
      return rot(disk, rng, false);
    }
  },
  OVERWRITTEN {
    @Override
    String strike(SimDisk disk, DiskCopy older, SimRng rng) {
      return overwrite(disk, rng, false);
    }
  },
  ZEROED {
    @Override
    String strike(SimDisk disk, DiskCopy older, SimRng rng) {
      return overwrite(disk, rng, true);
    }
  },
  CUT_SHORT {
    @Override
    String strike(SimDisk disk, DiskCopy older, SimRng rng) {
      String file = anyFile(disk, rng, 1);
      if (file.isEmpty()) {
        return NOTHING;
      }
      int size = disk.contents(file).length;
      int left = rng.below(3) == 0 ? 0 : rng.below(size);
      disk.cutShort(file, left);
      return "has %d bytes left of the %d of %s".formatted(left, size, file);
    }
  },
  UNREADABLE {
    @Override
    String strike(SimDisk disk, DiskCopy older, SimRng rng) {
      String file = anyFile(disk, rng, 1);
      int from = anyByte(disk, file, rng);
      if (from < 0) {
        return NOTHING;
      }
      int size = disk.contents(file).length;
      int bytes = 1 + rng.below(Math.min(LONGEST_BYTES, size - from));
      disk.failReads(file, from, bytes);
      return "cannot read %d to %d of %s".formatted(from, from + bytes, file);
    }
  };

  private static final int LONGEST_BYTES = 4096;
  private static final int MOST_ROTTEN = 5;
  private static final int HEADER_BYTES = 61;
  private static final int LENGTH_AT = 8;
  private static final int LENGTH_STARTS_AT = 12;
  private static final int CHECKED_FROM = 17;
  private static final String NOTHING = "has nothing to lose";

  /** Does it to a disk whose power is off, and says what is wrong with that disk now. */
  abstract String strike(SimDisk disk, DiskCopy older, SimRng rng);

  /**
   * Each kind of file as often as any other, however many there are of it; empty: there is none.
   */
  private static String anyFile(SimDisk disk, SimRng rng, int leastBytes) {
    var kinds = new TreeMap<String, List<String>>();
    for (String file : disk.files()) {
      if (disk.contents(file).length >= leastBytes) {
        kinds.computeIfAbsent(kindOf(file), _ -> new ArrayList<>()).add(file);
      }
    }
    return kinds.isEmpty() ? "" : rng.pick(rng.pick(List.copyOf(kinds.values())));
  }

  /** Where a damage begins; of a segment what the next start reads. -1: there is nothing. */
  private static int anyByte(SimDisk disk, String file, SimRng rng) {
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
      return -1; // it was damaged before
    }
    int[] read = trial.bytesRead(file).stream().toArray();
    return read.length == 0 ? -1 : read[rng.below(read.length)];
  }

  /**
   * Flips some bits of records.
   *
   * @param covered only where the checksums of batches tell: what a running node has in memory is
   *     not verified again for each reader
   */
  static String rot(SimDisk disk, SimRng rng, boolean covered) {
    List<String> segments =
        disk.files().stream()
            .filter(file -> file.endsWith(".log") && batches(disk.contents(file)).length > 1)
            .toList();
    if (segments.isEmpty()) {
      return NOTHING;
    }
    var rotten = new ArrayList<String>();
    var lengthHit = new HashMap<String, Boolean>();
    for (int i = 0; i <= rng.below(MOST_ROTTEN); i++) {
      String file = rng.pick(segments);
      int[] batches = batches(disk.contents(file));
      if (batches.length < 2) {
        continue; // the length of the first one has rotted
      }
      int at = rng.below(batches[batches.length - 1]);
      int inBatch = at - IntStream.of(batches).filter(batch -> batch <= at).max().orElseThrow();
      // An epoch that is a little later may be true.
      boolean mayBeTrue = inBatch == 14 || inBatch == 15;
      // With a wrong length and a wrong checksum, a batch looks like one that was never finished.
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
    String file = anyFile(disk, rng, 1);
    int from = anyByte(disk, file, rng);
    if (from < 0) {
      return NOTHING;
    }
    int size = disk.contents(file).length;
    byte[] bytes = new byte[1 + rng.below(Math.min(LONGEST_BYTES, size - from))];
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = (byte) (zeros ? 0 : rng.below(256));
    }
    disk.overwrite(file, from, bytes);
    return "has %s at %d to %d of %s"
        .formatted(zeros ? "zeros" : "garbage", from, from + bytes.length, file);
  }

  /** Where the batches of a segment begin, and where the last one ends: zeros may follow. */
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

  /** Where it is and what it ends with, numbers aside: {@code metadata .log}, {@code .index}. */
  private static String kindOf(String file) {
    String name = file.substring(file.lastIndexOf('/') + 1);
    String where = file.startsWith("__cluster_metadata") ? "metadata " : "";
    return where + name.replaceAll("[0-9]", "");
  }
}
