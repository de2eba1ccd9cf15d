package io.dure.mirror.coordinator;

import io.dure.metadata.MirrorImage;
import io.dure.mirror.source.SourcePartition;
import io.dure.model.CopySeal;
import io.dure.rpc.CopyProgress;
import io.dure.text.ProgramName;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Decides which states of partitions and groups block a promotion. Each blocker has its remedy. */
final class Blockers {
  private Blockers() {}

  static String paused(MirrorImage mirror) {
    return "The mirror is paused. To continue, run: " + Messages.command("resume", mirror);
  }

  static String unreachable(MirrorImage mirror, String reason) {
    return Messages.because("The source cannot be reached", reason)
        + " If it is lost, run: "
        + Messages.command("failover", mirror);
  }

  static String written(SourcePartition partition) {
    return "Partition %s is still written to on the source. Stop its producers."
        .formatted(partition);
  }

  static String committing(String group) {
    return ("Group %s still commits offsets on the source. Stop its consumers, or promote with"
            + " --allow-active-groups.")
        .formatted(Messages.quoted(group));
  }

  static List<String> stopped(MirrorImage mirror, List<MirrorTopics.Partition> partitions) {
    List<String> blockers = new ArrayList<>();
    for (MirrorTopics.Partition partition : partitions) {
      SourcePartition name = partition.source();
      partition
          .state()
          .stop()
          .ifPresent(stop ->
              blockers.add(
                  Messages.because("Partition %s has stopped".formatted(name), stop.detail())
                      + " "
                      + stop.remedy(mirror.name(), name.topic())));
    }
    return blockers;
  }

  /** Compares a partition that is being copied with the source. */
  static Optional<String> ofCopy(
      SourcePartition partition, SourceRange source, Optional<CopyProgress> progress) {
    if (progress.isEmpty()) {
      return Optional.of(noLeader(partition));
    }
    CopyProgress copy = progress.get();
    return compare(partition, source, copy.start(), copy.end())
        .map(blocker ->
            copy.problem()
                .map(it -> Messages.because(blocker + " The copy is delayed", it))
                .orElse(blocker));
  }

  /** Compares a sealed partition with the source. */
  static Optional<String> ofSeal(SourcePartition partition, SourceRange source, CopySeal seal) {
    return Math.max(source.highWatermark(), source.lastStable()) > seal.end()
        ? Optional.of(written(partition))
        : compare(partition, source, seal.start(), seal.end());
  }

  private static Optional<String> compare(
      SourcePartition partition, SourceRange source, long start, long end) {
    if (source.lastStable() < source.highWatermark()) {
      return Optional.of(
          ("Partition %s has an open transaction on the source at offset %d. Wait until it ends or"
                  + " times out, or abort it.")
              .formatted(partition, source.lastStable()));
    }
    if (source.lastStable() > source.highWatermark()) {
      return Optional.of(written(partition));
    }
    if (end < source.highWatermark()) {
      return Optional.of(
          "Partition %s has a lag of %d. Wait until it has caught up."
              .formatted(partition, source.highWatermark() - end));
    }
    if (end > source.highWatermark()) {
      return Optional.of(
          ("Partition %s ends at offset %d, but at %d on the source. Check whether the source has"
                  + " lost records.")
              .formatted(partition, end, source.highWatermark()));
    }
    if (start < source.start()) {
      return Optional.of(
          ("Partition %s has records before offset %d, which the source has deleted. Wait until the"
                  + " copy has deleted them too.")
              .formatted(partition, source.start()));
    }
    return Optional.empty();
  }

  static String noLeader(SourcePartition partition) {
    return "Partition %s has no responding leader in this cluster. To find the cause, run: %s doctor"
        .formatted(partition, ProgramName.DURE);
  }

  static String unreadable(SourcePartition partition, String reason) {
    return Messages.because(
        "The offsets of partition %s cannot be read from the source".formatted(partition), reason);
  }

  /** Checks the groups that have offsets for the partitions of the promotion. */
  static List<String> ofGroups(SourceGroups source, boolean allowActiveGroups) {
    List<String> blockers = new ArrayList<>();
    source.failures().forEach(it -> blockers.add(it.message()));
    source
        .groups()
        .forEach((id, group) -> {
          if (group.active() && !allowActiveGroups) {
            blockers.add(
                ("Group %s has members on the source. Stop its consumers and wait until their sessions"
                        + " have ended, or promote with --allow-active-groups.")
                    .formatted(Messages.quoted(id)));
          } else if (!group.pending().isEmpty()) {
            blockers.add(
                ("Group %s has offsets in an open transaction on the source. Stop its application, and"
                        + " wait until the transaction ends or times out.")
                    .formatted(Messages.quoted(id)));
          }
        });
    return blockers;
  }

  /** Compares the groups whose offsets were copied with the groups that were read afterwards. */
  static List<String> ofGroupsAfterCopy(
      SourceGroups copied, SourceGroups source, boolean allowActiveGroups) {
    List<String> blockers = ofGroups(source, allowActiveGroups);
    source
        .groups()
        .forEach((id, group) -> {
          SourceGroups.Positions before = copied.groups().get(id);
          // Even with allowActiveGroups, a group that the first listing missed must get its
          // offsets.
          if (before == null
              || (!allowActiveGroups && !before.committed().equals(group.committed()))) {
            blockers.add(committing(id));
          }
        });
    return blockers;
  }
}
