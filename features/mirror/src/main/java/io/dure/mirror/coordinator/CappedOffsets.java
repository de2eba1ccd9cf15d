package io.dure.mirror.coordinator;

import io.dure.mirror.core.SourceRange;
import io.dure.mirror.link.SourceResult;
import io.dure.mirror.source.SourceMetadata;
import io.dure.mirror.source.SourcePartition;
import io.dure.model.MirrorFinding;
import io.dure.model.MirrorFinding.Code;
import io.dure.model.MirrorPhase;
import io.dure.runtime.loop.Async;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Finds the group offsets beyond the source's own end, which even a complete copy caps. A consumer
 * resets such an offset on the source, but would continue at the end in this cluster. The finding
 * is a note until a promotion begins.
 */
final class CappedOffsets {
  private record Excess(SourcePartition partition, long offset, long end) {}

  private CappedOffsets() {}

  /**
   * @param earlierEnds the source's ends from before the groups were read. An end that an offset
   *     exceeds is read again, because the partition may have grown
   */
  static Async<List<MirrorFinding>> find(
      Round round,
      SourceMetadata metadata,
      SourceGroups groups,
      Map<SourcePartition, Long> earlierEnds) {
    List<SourcePartition> suspects =
        beyond(groups, earlierEnds).values().stream()
            .flatMap(List::stream)
            .map(Excess::partition)
            .distinct()
            .toList();
    if (suspects.isEmpty()) {
      return Async.of(List.of());
    }
    Async<Map<SourcePartition, SourceResult<SourceRange>>> read =
        round.await(RangeReader.read(round.source(), metadata, suspects)::whenDone);
    return read.map(ranges -> {
      // A failed reading must not hide the difference from the final check.
      Map<SourcePartition, Long> ends =
          new HashMap<>(round.isIn(MirrorPhase.SEALING) ? earlierEnds : Map.of());
      ranges.forEach((partition, range) ->
          range.handle(it -> ends.put(partition, it.highWatermark()), _ -> {}));
      return beyond(groups, ends).entrySet().stream()
          .map(it ->
              finding(it.getKey(), it.getValue()).advisory(round.mirror().activeSwitch().isEmpty()))
          .toList();
    });
  }

  private static Map<String, List<Excess>> beyond(
      SourceGroups groups, Map<SourcePartition, Long> ends) {
    Map<String, List<Excess>> byGroup = new TreeMap<>();
    for (var group : groups.ownedBy(GroupOwner.MIRROR).groups().entrySet()) {
      for (var committed : group.getValue().committed().entrySet()) {
        Long end = ends.get(committed.getKey());
        long offset = committed.getValue().offset();
        boolean isUnset = group.getValue().isShare() && offset == GroupReader.END_OF_COPY;
        if (end != null && offset > end && !isUnset) {
          byGroup
              .computeIfAbsent(group.getKey(), _ -> new ArrayList<>())
              .add(new Excess(committed.getKey(), offset, end));
        }
      }
    }
    Comparator<Excess> order =
        Comparator.comparing((Excess it) -> it.partition().topic())
            .thenComparingInt(it -> it.partition().index());
    byGroup.values().forEach(it -> it.sort(order));
    return byGroup;
  }

  private static MirrorFinding finding(String group, List<Excess> all) {
    Excess first = all.getFirst();
    String others =
        all.size() == 1
            ? ""
            : ", and is beyond the end of %d more partition(s)".formatted(all.size() - 1);
    String text =
        "Group %s has offset %d for %s-%d, which ends at %d on the source%s. Its copy is set to the end, so the group does not reset its position here, and skips the existing records. Reset its offsets on the source."
            .formatted(
                Messages.quoted(group),
                first.offset(),
                first.partition().topic(),
                first.partition().index(),
                first.end(),
                others);
    return Code.OFFSETS_NOT_COPIED
        .of(group, text)
        .withAmount(all.size())
        .in(all.stream().map(it -> it.partition().topic()).distinct().toList());
  }
}
