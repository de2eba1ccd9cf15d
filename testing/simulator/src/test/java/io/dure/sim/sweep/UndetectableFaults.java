package io.dure.sim.sweep;

import static io.dure.sim.sweep.Brokers.VICTIM;

import io.dure.runtime.storage.PartitionDirectories;
import io.dure.sim.DiskCopy;
import io.dure.sim.SimDisk;
import io.dure.sim.SimRng;
import io.dure.sim.sweep.History.Ending;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * The faults of which no evidence can exist on the victim or the stale broker: the damaged disk is
 * one that an unclean stop could have left without any fault. Only the election wait protects
 * against them. All other cases run without that wait, so that it cannot hide a missing check.
 *
 * <ol>
 *   <li>The whole data directory is replaced by a copy, and the stale broker has seen no process of
 *       the victim that started after the copy was taken.
 *   <li>After an unclean stop, a log that bypasses the journal loses only bytes that were written
 *       in the last two seconds, as a torn write would.
 *   <li>After a reboot, or a kill with records in the tail cache, the journal loses its last write,
 *       but no file.
 *   <li>After a reboot, a log that acknowledged records from memory loses both copies of its mark.
 * </ol>
 */
final class UndetectableFaults {
  /** The interval at which a replica stores its durable end, plus the duration of that write. */
  private static final long RECENT_MS = 2_100;

  private static final String JOURNAL = "journal.";

  private UndetectableFaults() {}

  static boolean includes(Recording recording, Fault fault) {
    return switch (fault.kind()) {
      case NONE, FLIP, HEADER, CACHE -> false;
      case ZERO, TRUNCATE, DELETE, RESTORE -> {
        SimDisk disk = recording.forkDisk(VICTIM, new SimRng(0));
        fault.injection().accept(disk);
        DiskCopy damaged = disk.copyWithUnflushed();
        yield isUnseenRollback(recording, fault)
            || isRecentLogEndLost(recording, fault, damaged)
            || isLastJournalWriteLost(recording, fault, damaged)
            || isMemoryMarkLost(recording, fault);
      }
    };
  }

  private static boolean isUnseenRollback(Recording recording, Fault fault) {
    return fault.kind() == Fault.Kind.RESTORE
        && fault.path().equals(Fault.WHOLE_DISK)
        && recording.versions().all().get(Integer.parseInt(fault.detail())).process()
            >= recording.processKnownToStale();
  }

  private static boolean isRecentLogEndLost(Recording recording, Fault fault, DiskCopy damaged) {
    if (recording.history().ending() == Ending.STOPPED || fault.path().equals(Fault.WHOLE_DISK)) {
      return false;
    }
    boolean allBypassJournal =
        recording.history().workload() == Workload.FLUSHED
            || recording.history().workload() == Workload.DIRECT;
    DiskCopy intact = recording.forkDisk(VICTIM, new SimRng(0)).copyWithUnflushed();
    DiskCopy settled = recording.versions().at(recording.victimEndMs() - RECENT_MS);
    List<String> changed =
        intact.files().keySet().stream()
            .filter(Faults::isSegment)
            .filter(name -> allBypassJournal || name.startsWith(PartitionDirectories.METADATA))
            .filter(name -> !keeps(new byte[0], bytesOf(intact, name), bytesOf(damaged, name)))
            .toList();
    Predicate<String> losesOnlyRecent =
        name -> keeps(new byte[0], bytesOf(settled, name), bytesOf(damaged, name));
    // A startup does not read the older segments, so zeros in them are found and repaired later.
    return changed.stream().anyMatch(losesOnlyRecent)
        && (fault.kind() == Fault.Kind.ZERO || changed.stream().allMatch(losesOnlyRecent));
  }

  private static boolean isLastJournalWriteLost(
      Recording recording, Fault fault, DiskCopy damaged) {
    History history = recording.history();
    boolean hasOnlyJournal =
        history.ending() == Ending.REBOOTED
            || (history.workload() == Workload.DIRECT && history.ending() != Ending.STOPPED);
    if (!hasOnlyJournal || !fault.path().startsWith(JOURNAL) || fault.kind() == Fault.Kind.DELETE) {
      return false;
    }
    List<DiskVersions.Version> versions = recording.versions().all();
    for (int i = versions.size() - 1; i > 0; i--) {
      DiskCopy before = versions.get(i - 1).content();
      DiskCopy after = versions.get(i).content();
      List<String> written =
          after.files().keySet().stream()
              .filter(name -> name.startsWith(JOURNAL))
              .filter(name -> !Arrays.equals(bytesOf(before, name), bytesOf(after, name)))
              .toList();
      if (!written.isEmpty()) {
        return versions.get(i).timeMs() > recording.victimEndMs() - RECENT_MS
            && written.stream()
                .anyMatch(name ->
                    !keeps(bytesOf(before, name), bytesOf(after, name), bytesOf(damaged, name)));
      }
    }
    return false;
  }

  private static boolean isMemoryMarkLost(Recording recording, Fault fault) {
    return recording.history().equals(new History(Workload.REPLICATED, Ending.REBOOTED))
        && fault.path().matches(".*/unflushed%|%/unflushed");
  }

  /**
   * Returns true if {@code damaged} has every byte in which {@code after} differs from {@code
   * before}.
   */
  private static boolean keeps(byte[] before, byte[] after, byte[] damaged) {
    return IntStream.range(0, after.length)
        .allMatch(i -> after[i] == byteAt(before, i) || after[i] == byteAt(damaged, i));
  }

  private static byte byteAt(byte[] bytes, int position) {
    return position < bytes.length ? bytes[position] : 0;
  }

  private static byte[] bytesOf(DiskCopy copy, String name) {
    return copy.files().getOrDefault(name, new byte[0]);
  }
}
