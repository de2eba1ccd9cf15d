package io.dure.runtime.durability;

import io.dure.base.Disk;
import io.dure.base.DiskException;
import io.dure.base.PartitionId;
import io.dure.runtime.durability.JournalGroup.Entry;
import io.dure.runtime.storage.UnreadableFileRewrite;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads what earlier processes have left in the {@link Journal}. Callable from all event loops once
 * it is made.
 */
final class JournalRecovery {
  private static final Logger LOG = LoggerFactory.getLogger(JournalRecovery.class);

  private final List<JournalFile> files = new ArrayList<>();

  /** Where an entry stands. Its batches are read when its log is opened, as there may be many. */
  private record Place(
      JournalFile file, long group, long groupAt, long mark, long end, int at, int bytes) {}

  /** The entries that earlier processes wrote. */
  private final Map<PartitionId, List<Place>> places = new ConcurrentHashMap<>();

  private final int newest;
  private final boolean damaged;

  /**
   * Reads all files of the journal. One that the device cannot read as a whole is left to the
   * caller, see {@link UnreadableFileRewrite}.
   */
  JournalRecovery(Disk disk, long fileBytes) {
    boolean whole = false;
    int last = 0;
    try {
      readAll(disk, fileBytes);
      last = files.isEmpty() ? 0 : files.getLast().number();
      whole = last == 0 ? !isMissed(disk) : findMissing(files.getLast()).isEmpty();
    } catch (DiskException e) {
      files.forEach(JournalFile::close);
      files.clear();
      if (e.unreadable().isPresent()) {
        throw e;
      }
      LOG.error("the journal cannot be read: {}", e.getMessage());
    }
    this.newest = last;
    this.damaged = !whole;
  }

  /**
   * Whether a log relies on a journal that has no file. No new journal may begin then: its files
   * would get the numbers of the lost ones, and a later process would take it for the whole one.
   */
  private static boolean isMissed(Disk disk) {
    Optional<String> relying =
        UnflushedMark.folders(disk)
            .filter(folder ->
                UnflushedMark.read(disk, folder).filter(it -> it.journal().isPresent()).isPresent())
            .findFirst();
    relying.ifPresent(folder ->
        LOG.error(
            "the journal is missing, but {} relies on it; such replicas are incomplete until they"
                + " have caught up",
            folder));
    return relying.isPresent();
  }

  private void readAll(Disk disk, long fileBytes) {
    for (String name : disk.list("")) {
      if (JournalFiles.isFile(name)) {
        files.add(
            JournalFile.read(
                disk.openForBlocks(name),
                fileBytes,
                (file, at, group) ->
                    group.entries().forEach(entry -> add(file, at, group.number(), entry))));
      }
    }
    files.sort(Comparator.comparingInt(JournalFile::number));
  }

  private void add(JournalFile file, long groupAt, long group, Entry entry) {
    int bytes = entry.batches().getFirst().remaining();
    places
        .computeIfAbsent(entry.partition(), _ -> new ArrayList<>())
        .add(new Place(file, group, groupAt, entry.mark(), entry.end(), entry.at(), bytes));
  }

  /**
   * The number of a file that was needed last, and is missing or damaged. The newest may be one
   * that was just begun; then the one before it need not have ended.
   */
  private OptionalInt findMissing(JournalFile last) {
    Map<Integer, JournalFile> byNumber = new HashMap<>();
    files.forEach(file -> byNumber.put(file.number(), file));
    var needed = new TreeSet<>(last.neededFiles());
    needed.add(last.ended() ? last.number() + 1 : last.number());
    for (int number : needed) {
      JournalFile file = byNumber.get(number);
      boolean goesOn = number == last.number() || (number == last.number() - 1 && !last.isUsed());
      if (file == null || file.damaged() || !(goesOn || file.ended())) {
        LOG.error(
            "file {} of the journal is damaged or missing; replicas that rely on the journal are"
                + " incomplete until they have caught up",
            number);
        return OptionalInt.of(number);
      }
    }
    return OptionalInt.empty();
  }

  /** The files in the order of their numbers, ready to be written. */
  List<JournalFile> files() {
    return List.copyOf(files);
  }

  /** The number that the newest file had; 0 if there was none. */
  int newest() {
    return newest;
  }

  /** Whether something is missing or unreadable that logs may need. */
  boolean isDamaged() {
    return damaged;
  }

  /** See {@link Journal#recovered}. */
  Optional<Stream<ByteBuffer>> batches(PartitionId partition, long mark, long logEnd) {
    if (damaged || JournalGroup.fileOf(mark) > newest) {
      return Optional.empty();
    }
    return Optional.of(
        places.getOrDefault(partition, List.of()).stream()
            .filter(place -> place.mark() == mark && place.end() > logEnd)
            .sorted(Comparator.comparingLong(Place::group))
            .map(place -> place.file().batches(place.groupAt(), place.at(), place.bytes())));
  }

  /** Frees the memory for a partition whose log is flushed or gone. */
  void forget(PartitionId partition) {
    places.remove(partition);
  }

  /** Frees the memory for partitions that need it no longer. */
  void forgetIf(Predicate<PartitionId> gone) {
    places.keySet().removeIf(gone);
  }
}
