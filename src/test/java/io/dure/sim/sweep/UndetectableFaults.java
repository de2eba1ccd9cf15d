package io.dure.sim.sweep;

import io.dure.runtime.storage.PartitionFolders;
import io.dure.sim.DiskCopy;
import io.dure.sim.SimRng;
import java.util.Arrays;
import java.util.List;

/**
 * The faults of which no evidence can exist on the victim or the stale broker: the damaged disk is
 * one that an unclean stop could have left without any fault. Only the election wait protects
 * against them. All other cases run without that wait, so that it cannot hide a missing check.
 *
 * <ol>
 *   <li>The whole data directory is replaced by a copy, and the stale broker has seen no process of
 *       the victim that started after the copy was taken.
 *   <li>After an unclean stop, the only durable copy of a log's end is lost, and everything that is
 *       lost was written in the last two seconds. That copy is the segment if the records bypass
 *       the journal, and the journal if the page cache is lost.
 * </ol>
 */
final class UndetectableFaults {
  /** The interval at which a replica stores its durable end, and the time that this takes. */
  private static final long RECENT_MS = 2_100;

  private UndetectableFaults() {}

  /**
   * @param damaged the victim's disk after the fault
   */
  static boolean includes(Recording recording, Fault fault, DiskCopy damaged) {
    return switch (fault.kind()) {
      case NONE, FLIP, HEADER, CACHE -> false;
      case ZERO, TRUNCATE, DELETE, RESTORE ->
          isUnseenRollback(recording, fault) || isRecentEndLost(recording, fault, damaged);
    };
  }

  private static boolean isUnseenRollback(Recording recording, Fault fault) {
    return fault.kind() == Fault.Kind.RESTORE
        && fault.path().equals(Fault.WHOLE_DISK)
        && recording.versions().all().get(Integer.parseInt(fault.detail())).process()
            >= recording.processKnownToStale();
  }

  private static boolean isRecentEndLost(Recording recording, Fault fault, DiskCopy damaged) {
    if (recording.history().ending() == History.Ending.STOPPED) {
      return false;
    }
    DiskCopy intact = recording.forkDisk(Brokers.VICTIM, new SimRng(0)).copyWithUnflushed();
    DiskCopy settled = recording.versions().at(recording.victimEndMs() - RECENT_MS);
    List<String> changed =
        intact.files().keySet().stream()
            .filter(name -> isOnlyDurableCopy(recording.history(), name))
            .filter(name -> !Arrays.equals(bytesOf(intact, name), bytesOf(damaged, name)))
            .toList();
    return !fault.path().equals(Fault.WHOLE_DISK)
        && !changed.isEmpty()
        && changed.stream()
            .allMatch(name ->
                keepsSettledBytes(
                    bytesOf(settled, name), bytesOf(intact, name), bytesOf(damaged, name)));
  }

  private static boolean isOnlyDurableCopy(History history, String file) {
    if (Faults.isSegment(file)) {
      return file.startsWith(PartitionFolders.METADATA) || !history.workload().isJournaled();
    }
    return file.startsWith("journal.") && history.ending() == History.Ending.REBOOTED;
  }

  /** Whether the fault has spared all written sectors and bytes that are not recent. */
  private static boolean keepsSettledBytes(byte[] settled, byte[] intact, byte[] damaged) {
    for (int i = 0; i < Math.min(settled.length, intact.length); i++) {
      byte now = i < damaged.length ? damaged[i] : 0;
      if (settled[i] != 0 && settled[i] == intact[i] && now != intact[i]) {
        return false;
      }
    }
    return true;
  }

  private static byte[] bytesOf(DiskCopy copy, String name) {
    return copy.files().getOrDefault(name, new byte[0]);
  }
}
