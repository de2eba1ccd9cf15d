package io.dure.mirror.coordinator;

import io.dure.mirror.core.PartitionFindings;
import io.dure.mirror.core.QuietPeriod;
import io.dure.mirror.core.SourceRange;
import io.dure.mirror.link.SourceResult;
import io.dure.mirror.source.SourcePartition;
import io.dure.model.MirrorFinding;
import io.dure.rpc.MirrorRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Tracks since when the source's end offsets and group offsets are unchanged. One per step. */
final class SourceActivity {
  private final QuietPeriod<SourcePartition, Long> ends = new QuietPeriod<>();
  private final QuietPeriod<String, Map<SourcePartition, MirrorRequest.CopiedOffset>> offsets =
      new QuietPeriod<>();

  void observe(Round round, Map<SourcePartition, SourceResult<SourceRange>> ranges) {
    Map<SourcePartition, Long> highWatermarks = new HashMap<>();
    ranges.forEach((partition, range) ->
        range.handle(it -> highWatermarks.put(partition, it.highWatermark()), _ -> {}));
    ends.observe(highWatermarks, round.nowMs());
  }

  QuietPeriod.State of(Round round, SourcePartition partition) {
    return ends.state(partition, round.startMs() - round.timing().quietMs());
  }

  /** Finds the consumers that assign their partitions themselves, and are therefore no members. */
  List<MirrorFinding> observe(Round round, SourceGroups groups) {
    Map<String, Map<SourcePartition, MirrorRequest.CopiedOffset>> committed = new HashMap<>();
    groups.groups().forEach((id, group) -> committed.put(id, group.committed()));
    offsets.observe(committed, round.nowMs());
    var active = round.mirror().activeSwitch().orElseThrow();
    List<MirrorFinding> found = new ArrayList<>();
    groups
        .groups()
        .forEach((id, group) -> {
          QuietPeriod.State state = offsets.state(id, round.startMs() - round.timing().quietMs());
          if (state != QuietPeriod.State.QUIET
              && !group.active()
              && !active.accepts(MirrorFinding.Code.GROUP_ACTIVE, id)) {
            found.add(
                state == QuietPeriod.State.CHANGING
                    ? GroupFindings.committing(id)
                    : PartitionFindings.notIdle(round.timing()));
          }
        });
    return found;
  }
}
