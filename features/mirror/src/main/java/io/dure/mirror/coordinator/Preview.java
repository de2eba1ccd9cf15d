package io.dure.mirror.coordinator;

import io.dure.metadata.MirrorImage;
import io.dure.mirror.core.SourceRange;
import io.dure.mirror.source.MirrorServices;
import io.dure.mirror.source.Source;
import io.dure.mirror.source.SourceMetadata;
import io.dure.mirror.source.SourcePartition;
import io.dure.model.MirrorFinding;
import io.dure.model.MirrorOptions;
import io.dure.model.MirrorSource;
import io.dure.runtime.loop.Async;
import io.dure.runtime.loop.Async.Unit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * The pass of a mirror that does not exist yet. It applies the coordinator's own rules to the
 * source and changes nothing, so it finds what would block a promotion. Its parts may run
 * concurrently, and do not fail. Confined to the home event loop.
 */
public final class Preview {
  private final Round round;
  private final SourceMetadata metadata;
  private final TopicComparison comparison;
  private final List<MirrorFinding> findings = new ArrayList<>();

  /**
   * The groups of the source.
   *
   * @param listed all of their IDs
   * @param copied the IDs of those that would be copied
   */
  public record Groups(Set<String> listed, List<String> copied) {}

  public Preview(
      MirrorServices services,
      MirrorSource address,
      MirrorOptions options,
      Source source,
      SourceMetadata metadata) {
    var id = new UUID(services.rng().nextLong(), services.rng().nextLong());
    var mirror =
        new MirrorImage(
            "NAME",
            id,
            metadata.clusterId(),
            address,
            options,
            false,
            0,
            Optional.empty(),
            false,
            List.of());
    this.round = Round.detached(services, mirror, source, true);
    this.metadata = metadata;
    this.comparison = TopicComparison.of(round, metadata);
  }

  /** Returns the findings of the parts that have finished. */
  public List<MirrorFinding> findings() {
    return findings.stream().distinct().toList();
  }

  /** Returns why the controller has not validated some names and settings, if it has not. */
  public Optional<String> unvalidated() {
    return round.unvalidated();
  }

  public Async<Unit> topics() {
    return new TopicSync().run(round, comparison, true).accept(findings::addAll);
  }

  public Async<Unit> conditions() {
    var conditions = new SourceConditions();
    return conditions.run(round, metadata).accept(_ -> findings.addAll(conditions.findings()));
  }

  /**
   * @param ranges the offsets of the source's partitions, which complete copies would have
   */
  public Async<Groups> groups(Map<SourcePartition, SourceRange> ranges) {
    Set<SourcePartition> partitions =
        comparison.followed().values().stream()
            .flatMap(it -> it.source().partitions())
            .collect(Collectors.toSet());
    return GroupReader.read(round, metadata, partitions, new HashMap<>())
        .then(read -> GroupOwner.find(round, read, _ -> false))
        .then(all -> {
          Map<String, SourceGroups.Positions> copied = all.ownedBy(GroupOwner.MIRROR).groups();
          findings.addAll(all.failures());
          copied.forEach((id, group) -> redelivery(id, group, ranges).ifPresent(findings::add));
          Map<SourcePartition, Long> ends = new HashMap<>();
          ranges.forEach((partition, it) -> ends.put(partition, it.highWatermark()));
          return CappedOffsets.find(round, metadata, all, ends)
              .accept(findings::addAll)
              .then(_ -> GroupSettingsSync.run(round, all, Set.of()))
              .accept(findings::addAll)
              .map(_ -> new Groups(all.listed(), List.copyOf(copied.keySet())));
        });
  }

  private static Optional<MirrorFinding> redelivery(
      String id, SourceGroups.Positions group, Map<SourcePartition, SourceRange> ranges) {
    Map<SourcePartition, QueueTransfer> transfers = new HashMap<>();
    for (SourcePartition partition : group.lags().keySet()) {
      SourceRange range = ranges.get(partition);
      if (range != null) {
        var copy =
            new CopyRange(
                range.start(), range.highWatermark(), range.highWatermark(), range.highWatermark());
        transfers.put(partition, QueueTransfer.of(group, partition, copy, true, Optional.empty()));
      }
    }
    return QueueTransfer.redelivery(id, group, transfers, _ -> false);
  }
}
