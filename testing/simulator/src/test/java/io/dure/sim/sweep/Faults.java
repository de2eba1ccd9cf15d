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
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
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
          addContentFaults(name, List.of(name));
          if (isSegment(name)) {
            addHeaderFaults(name, bytes);
          }
        });
    FileGroups.of(current.files().keySet()).forEach(this::addContentFaults);
    targetsOf(List.of(current))
        .forEach((target, paths) ->
            add(Kind.DELETE, target, "", copy -> paths.forEach(path -> remove(copy, path))));
    targetsOf(
            Stream.concat(Stream.of(current), versions.stream().map(DiskVersions.Version::content))
                .toList())
        .forEach(this::addEarlierVersions);
    return faults;
  }

  /** Returns the paths of each file, directory and group of files in any of the copies, by name. */
  private static Map<String, List<String>> targetsOf(List<DiskCopy> copies) {
    var files = new TreeSet<String>();
    var targets = new TreeMap<String, List<String>>();
    for (DiskCopy copy : copies) {
      files.addAll(copy.files().keySet());
      pathsOf(copy).forEach(path -> targets.put(path, List.of(path)));
    }
    targets.putAll(FileGroups.of(files));
    return targets;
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

  /** Damages each of the files at the same position. */
  private void addContentFaults(String target, List<String> files) {
    var writtenEnds = new TreeMap<Integer, Integer>();
    var sizes = new TreeSet<Integer>();
    for (String name : files) {
      byte[] bytes = Objects.requireNonNull(current.files().get(name));
      writtenSectors(bytes).forEach((start, end) -> writtenEnds.merge(start, end, Math::max));
      sizes.addAll(truncatedSizes(name, bytes));
    }
    writtenEnds.forEach((start, end) -> {
      change(Kind.ZERO, target, files, "" + start, file -> zeroed(file, start, end));
      var rng = new SimRng(Objects.hash(target, start, versions.size()));
      addFlip(Kind.FLIP, target, files, start + rng.below(end - start), 1 << rng.below(Byte.SIZE));
    });
    for (int size : sizes) {
      change(
          Kind.TRUNCATE,
          target,
          files,
          "" + size,
          file -> Arrays.copyOf(file, Math.min(size, file.length)));
    }
  }

  /** Returns the written end of each sector that is not all zeros, by the sector's position. */
  private static Map<Integer, Integer> writtenSectors(byte[] bytes) {
    var ends = new TreeMap<Integer, Integer>();
    for (int start = 0; start < bytes.length; start += SECTOR) {
      int end = writtenEnd(bytes, start, Math.min(bytes.length, start + SECTOR));
      if (end > start) {
        ends.put(start, end);
      }
    }
    return ends;
  }

  /** Truncates before and after each written sector, before each batch, and by one written byte. */
  private static Set<Integer> truncatedSizes(String name, byte[] bytes) {
    var sizes = new TreeSet<>(List.of(0, Math.max(0, writtenEnd(bytes, 0, bytes.length) - 1)));
    writtenSectors(bytes).keySet().forEach(start -> sizes.addAll(List.of(start, start + SECTOR)));
    if (isSegment(name)) {
      sizes.addAll(batchPositions(bytes));
    }
    return sizes.headSet(bytes.length);
  }

  private static byte[] zeroed(byte[] file, int from, int end) {
    Arrays.fill(file, Math.min(from, file.length), Math.min(end, file.length), (byte) 0);
    return file;
  }

  /** Small changes are the most plausible ones. The last batch has no successor to reveal them. */
  private void addHeaderFaults(String name, byte[] bytes) {
    List<Integer> positions = batchPositions(bytes);
    for (int batch : positions) {
      addHeaderFlip(name, batch + BASE_OFFSET, 1);
      addHeaderFlip(name, batch + LENGTH, 1);
      addHeaderFlip(name, batch + LEADER_EPOCH, 1);
    }
    if (!positions.isEmpty()) {
      int last = positions.getLast();
      addHeaderFlip(name, last + BASE_OFFSET, 64);
      addHeaderFlip(name, last + LENGTH - 1, 2);
      addHeaderFlip(name, last + MAGIC, 1);
      int epoch = bytes[last + LEADER_EPOCH];
      IntStream.of(2, epoch ^ (epoch + 1), epoch ^ (epoch + 2))
          .distinct()
          .filter(mask -> mask != 1)
          .forEach(mask -> addHeaderFlip(name, last + LEADER_EPOCH, mask));
    }
  }

  private void addHeaderFlip(String name, int position, int mask) {
    addFlip(Kind.HEADER, name, List.of(name), position, mask);
  }

  /** Also restores files that no longer exist. */
  private void addEarlierVersions(String target, List<String> paths) {
    var seen = new HashSet<Map<String, ByteBuffer>>();
    seen.add(Map.of());
    seen.add(contentOf(current, paths));
    for (int index = 0; index < versions.size(); index++) {
      DiskCopy earlier = versions.get(index).content();
      if (seen.add(contentOf(earlier, paths))) {
        add(
            Kind.RESTORE,
            target,
            "" + index,
            copy -> paths.forEach(path -> replace(copy, path, earlier)));
      }
    }
  }

  private void addFlip(Kind kind, String target, List<String> files, int position, int mask) {
    change(
        kind,
        target,
        files,
        position + "x" + mask,
        file -> {
          if (position < file.length) {
            file[position] ^= (byte) mask;
          }
          return file;
        });
  }

  private void change(
      Kind kind, String target, List<String> files, String detail, UnaryOperator<byte[]> change) {
    add(
        kind,
        target,
        detail,
        copy ->
            files.forEach(
                name -> copy.files().computeIfPresent(name, (_, bytes) -> change.apply(bytes))));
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

  private static Map<String, ByteBuffer> contentOf(DiskCopy copy, List<String> paths) {
    var content = new HashMap<String, ByteBuffer>();
    copy.files()
        .forEach((name, bytes) -> {
          if (paths.stream().anyMatch(path -> isWithin(name, path))) {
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
