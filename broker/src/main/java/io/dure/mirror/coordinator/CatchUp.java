package io.dure.mirror.coordinator;

import io.dure.base.PartitionId;
import io.dure.metadata.MirrorImage;
import io.dure.mirror.link.SourceResult;
import io.dure.mirror.source.SourcePartition;
import io.dure.rpc.CopyProgress;
import io.dure.rpc.MirrorRequest;
import io.dure.text.Units;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Decides when the partitions of a promotion are ready to be sealed. One instance per step. */
final class CatchUp {
  private final QuietPeriod<SourcePartition, Long> ends = new QuietPeriod<>();
  private final QuietPeriod<String, Map<SourcePartition, MirrorRequest.CopiedOffset>> offsets =
      new QuietPeriod<>();

  /** The state of both clusters, as read between two monotonic times. */
  record Reading(
      long startMs,
      long endMs,
      List<MirrorTopics.Partition> partitions,
      Map<SourcePartition, SourceResult<SourceRange>> ranges,
      Map<PartitionId, CopyProgress> progress,
      SourceGroups groups) {}

  /** Records a reading, and returns the blockers of its partitions and groups. */
  List<String> blockers(MirrorImage mirror, Reading reading, long quietMs) {
    observe(reading);
    long sinceMs = reading.startMs() - quietMs;
    List<String> blockers = new ArrayList<>(Blockers.stopped(mirror, reading.partitions()));
    List<QuietPeriod.State> states = new ArrayList<>();
    boolean allowActive = mirror.activeSwitch().orElseThrow().allowActiveGroups();
    blockers.addAll(Blockers.ofGroups(reading.groups(), allowActive));
    reading
        .groups()
        .groups()
        .forEach((id, group) -> {
          // A consumer that assigns its partitions itself is not a member of its group.
          if (!allowActive && !group.active()) {
            states.add(offsets.state(id, sinceMs));
            if (states.getLast() == QuietPeriod.State.CHANGING) {
              blockers.add(Blockers.committing(id));
            }
          }
        });
    for (MirrorTopics.Partition partition : reading.partitions()) {
      if (partition.state().stop().isEmpty()) {
        states.add(ends.state(partition.source(), sinceMs));
        blocker(reading, partition, states.getLast()).ifPresent(blockers::add);
      }
    }
    if (blockers.isEmpty() && states.contains(QuietPeriod.State.UNCONFIRMED)) {
      blockers.add(
          "The source has not been observed to be idle for %s yet."
              .formatted(Units.formatDuration(quietMs)));
    }
    return blockers;
  }

  private void observe(Reading reading) {
    Map<SourcePartition, Long> highWatermarks = new HashMap<>();
    reading
        .ranges()
        .forEach((partition, range) ->
            range.handle(it -> highWatermarks.put(partition, it.highWatermark()), _ -> {}));
    ends.observe(highWatermarks, reading.endMs());
    Map<String, Map<SourcePartition, MirrorRequest.CopiedOffset>> committed = new HashMap<>();
    reading.groups().groups().forEach((id, group) -> committed.put(id, group.committed()));
    offsets.observe(committed, reading.endMs());
  }

  private static Optional<String> blocker(
      Reading reading, MirrorTopics.Partition partition, QuietPeriod.State state) {
    SourcePartition name = partition.source();
    return switch (Objects.requireNonNull(reading.ranges().get(name))) {
      case SourceResult.Failed<SourceRange>(String reason) ->
          Optional.of(Blockers.unreadable(name, reason));
      case SourceResult.Ok<SourceRange>(SourceRange range) ->
          state == QuietPeriod.State.CHANGING
              ? Optional.of(Blockers.written(name))
              : Blockers.ofCopy(
                  name, range, Optional.ofNullable(reading.progress().get(partition.id())));
    };
  }
}
