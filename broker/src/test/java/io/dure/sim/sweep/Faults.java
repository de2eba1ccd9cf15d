package io.dure.sim.sweep;

import io.dure.log.format.BatchFormat;
import io.dure.sim.DiskCopy;
import io.dure.sim.SimDisk;
import io.dure.sim.SimRng;
import io.dure.sim.sweep.Fault.Kind;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Enumerates the faults of the victim's disk. It depends on no file names except those of segments.
 */
final class Faults {
  private static final int SECTOR = SimDisk.SECTOR_BYTES;
  private static final int RANDOM_CACHE_LOSSES = 8;

  // Positions of the least significant bytes of the batch header fields that the CRC omits.
  private static final int BASE_OFFSET = 7;
  private static final int LENGTH = 11;
  private static final int LEADER_EPOCH = 15;
  private static final int MAGIC = 16;

  private final DiskCopy current;
  private final List<DiskVersions.Version> versions;
  private final List<Fault> faults = new ArrayList<>();

  private Faults(Recording recording) {
    this.current = recording.forkDisk(Brokers.VICTIM, new SimRng(0)).copyWithUnflushed();
    this.versions = recording.versions().all();
  }

  static List<Fault> of(Recording recording) {
    return new Faults(recording).enumerate();
  }

  private List<Fault> enumerate() {
    faults.add(Fault.NONE);
    addCacheLosses("reboot", SimDisk::crash);
    addCacheLosses("remount", SimDisk::dropCache);
    current
        .files()
        .forEach((name, bytes) -> {
          addSectorFaults(name, bytes);
          addTruncations(name, bytes);
          if (isSegment(name)) {
            addHeaderFaults(name, bytes);
          }
        });
    var paths = new TreeSet<>(pathsOf(current));
    paths.forEach(path -> add(Kind.DELETE, path, "", copy -> remove(copy, path)));
    versions.forEach(version -> paths.addAll(pathsOf(version.content())));
    paths.forEach(this::addEarlierVersions);
    return faults;
  }

  /** Each case has a different seed, so the random losses differ. */
  private void addCacheLosses(String name, Consumer<SimDisk> loss) {
    Consumer<SimDisk> total = Faults::loseUnflushed;
    faults.add(new Fault(Kind.CACHE, Fault.WHOLE_DISK, name + "-all", total.andThen(loss)));
    for (int i = 0; i < RANDOM_CACHE_LOSSES; i++) {
      faults.add(new Fault(Kind.CACHE, Fault.WHOLE_DISK, name + "-" + i, loss));
    }
  }

  static void loseUnflushed(SimDisk disk) {
    disk.restore(disk.copy());
  }

  /** A sector counts as written if it is not all zeros. */
  private void addSectorFaults(String name, byte[] bytes) {
    for (int start = 0; start < bytes.length; start += SECTOR) {
      int from = start;
      int end = writtenEnd(bytes, from, Math.min(bytes.length, from + SECTOR));
      if (end > from) {
        change(Kind.ZERO, name, "" + from, file -> Arrays.fill(file, from, end, (byte) 0));
        var rng = new SimRng(Objects.hash(name, from, versions.size()));
        addFlip(Kind.FLIP, name, from + rng.below(end - from), 1 << rng.below(Byte.SIZE));
      }
    }
  }

  /** Truncates before and after each written sector, before each batch, and by one written byte. */
  private void addTruncations(String name, byte[] bytes) {
    var sizes = new TreeSet<>(List.of(0, Math.max(0, writtenEnd(bytes, 0, bytes.length) - 1)));
    for (int start = 0; start < bytes.length; start += SECTOR) {
      if (writtenEnd(bytes, start, Math.min(bytes.length, start + SECTOR)) > start) {
        sizes.addAll(List.of(start, start + SECTOR));
      }
    }
    if (isSegment(name)) {
      sizes.addAll(batchPositions(bytes));
    }
    for (int size : sizes.headSet(bytes.length)) {
      add(
          Kind.TRUNCATE,
          name,
          "" + size,
          copy -> copy.files().put(name, Arrays.copyOf(bytes, size)));
    }
  }

  /** Small changes are the most plausible ones. The last batch has no successor to reveal them. */
  private void addHeaderFaults(String name, byte[] bytes) {
    List<Integer> positions = batchPositions(bytes);
    for (int batch : positions) {
      addFlip(Kind.HEADER, name, batch + BASE_OFFSET, 1);
      addFlip(Kind.HEADER, name, batch + LENGTH, 1);
      addFlip(Kind.HEADER, name, batch + LEADER_EPOCH, 1);
    }
    if (!positions.isEmpty()) {
      int last = positions.getLast();
      addFlip(Kind.HEADER, name, last + BASE_OFFSET, 64);
      addFlip(Kind.HEADER, name, last + LENGTH - 1, 2);
      addFlip(Kind.HEADER, name, last + MAGIC, 1);
      int epoch = bytes[last + LEADER_EPOCH];
      IntStream.of(2, epoch ^ (epoch + 1), epoch ^ (epoch + 2))
          .distinct()
          .filter(mask -> mask != 1)
          .forEach(mask -> addFlip(Kind.HEADER, name, last + LEADER_EPOCH, mask));
    }
  }

  /** Also restores files that no longer exist. */
  private void addEarlierVersions(String path) {
    var seen = new HashSet<Map<String, ByteBuffer>>();
    seen.add(Map.of());
    seen.add(contentOf(current, path));
    for (int index = 0; index < versions.size(); index++) {
      DiskCopy earlier = versions.get(index).content();
      if (seen.add(contentOf(earlier, path))) {
        add(Kind.RESTORE, path, "" + index, copy -> replace(copy, path, earlier));
      }
    }
  }

  private void addFlip(Kind kind, String name, int position, int mask) {
    change(kind, name, position + "x" + mask, file -> file[position] ^= (byte) mask);
  }

  private void change(Kind kind, String name, String detail, Consumer<byte[]> change) {
    add(kind, name, detail, copy -> change.accept(Objects.requireNonNull(copy.files().get(name))));
  }

  /** Adds a fault that changes both the page cache and the device. */
  private void add(Kind kind, String path, String detail, Consumer<DiskCopy> edit) {
    Consumer<SimDisk> injection =
        disk -> {
          DiskCopy copy = disk.copyWithUnflushed();
          edit.accept(copy);
          disk.restore(copy);
        };
    faults.add(new Fault(kind, path, detail, injection));
  }

  private static void remove(DiskCopy copy, String path) {
    copy.files().keySet().removeIf(name -> isWithin(name, path));
    copy.directories().removeIf(name -> !name.isEmpty() && isWithin(name, path));
  }

  private static void replace(DiskCopy copy, String path, DiskCopy source) {
    remove(copy, path);
    source.directories().stream()
        .filter(name -> isWithin(name, path))
        .forEach(copy.directories()::add);
    source
        .files()
        .forEach((name, bytes) -> {
          if (isWithin(name, path)) {
            copy.files().put(name, bytes);
          }
        });
  }

  private static Map<String, ByteBuffer> contentOf(DiskCopy copy, String path) {
    var content = new HashMap<String, ByteBuffer>();
    copy.files()
        .forEach((name, bytes) -> {
          if (isWithin(name, path)) {
            content.put(name, ByteBuffer.wrap(bytes));
          }
        });
    return content;
  }

  private static List<String> pathsOf(DiskCopy copy) {
    return Stream.concat(copy.files().keySet().stream(), copy.directories().stream())
        .map(name -> name.isEmpty() ? Fault.WHOLE_DISK : name)
        .toList();
  }

  private static boolean isWithin(String name, String path) {
    return path.equals(Fault.WHOLE_DISK) || name.equals(path) || name.startsWith(path + "/");
  }

  static boolean isSegment(String name) {
    return name.endsWith(".log");
  }

  /**
   * Returns the position after the last nonzero byte in [from, end), or {@code from} if all bytes
   * are zero.
   */
  private static int writtenEnd(byte[] bytes, int from, int end) {
    int position = end;
    while (position > from && bytes[position - 1] == 0) {
      position--;
    }
    return position;
  }

  private static List<Integer> batchPositions(byte[] segment) {
    var positions = new ArrayList<Integer>();
    ByteBuffer bytes = ByteBuffer.wrap(segment);
    for (int at = 0;
        at + BatchFormat.HEADER_BYTES <= segment.length && BatchFormat.magic(bytes, at) == 2;
        at += (int) BatchFormat.sizeBytes(bytes, at)) {
      positions.add(at);
    }
    return positions;
  }
}
