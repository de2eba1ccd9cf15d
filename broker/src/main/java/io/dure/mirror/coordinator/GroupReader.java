package io.dure.mirror.coordinator;

import io.dure.base.HeapSize;
import io.dure.broker.request.InternalTopics;
import io.dure.mirror.source.Source;
import io.dure.mirror.source.SourceMetadata;
import io.dure.mirror.source.SourcePartition;
import io.dure.rpc.MirrorRequest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/** One read of the groups that a mirror copies, with their offsets for certain partitions. */
final class GroupReader {
  private static final int GROUPS_PER_QUERY = 500;

  /** The offsets may use this fraction of the heap. */
  private static final int HEAP_DIVISOR = 8;

  /** The estimated size of an offset, including its copy in a request. */
  private static final int OFFSET_BYTES = 300;

  private final Round round;
  private final Set<SourcePartition> partitions;
  private final Map<String, Boolean> active = new TreeMap<>();
  private final Map<String, SourceGroups.Positions> groups = new TreeMap<>();
  private final Map<String, String> unreadable = new TreeMap<>();
  private Optional<String> incomplete = Optional.empty();
  private long remainingBytes;

  private GroupReader(Round round, Set<SourcePartition> partitions) {
    this.round = round;
    this.partitions = partitions;
    this.remainingBytes = round.services().memory().heapBytes() / HEAP_DIVISOR;
  }

  static void read(
      Round round,
      SourceMetadata metadata,
      Set<SourcePartition> partitions,
      Consumer<SourceGroups> done) {
    var reader = new GroupReader(round, partitions);
    reader.list(
        metadata,
        () -> done.accept(new SourceGroups(reader.groups, reader.unreadable, reader.incomplete)));
  }

  private void list(SourceMetadata metadata, Runnable done) {
    if (partitions.isEmpty()) {
      done.run();
      return;
    }
    incomplete = offline(metadata);
    Consumer<String> failed =
        reason -> {
          incomplete =
              Optional.of(Messages.because("The groups of the source cannot be listed", reason));
          done.run();
        };
    round
        .source()
        .groups(
            metadata, round.guard(result -> result.handle(it -> readOffsets(it, done), failed)));
  }

  /** No broker lists the groups of a coordinator that is offline, and none reports an error. */
  private static Optional<String> offline(SourceMetadata metadata) {
    return Optional.ofNullable(metadata.topics().get(InternalTopics.OFFSETS))
        .filter(topic -> topic.leaders().stream().anyMatch(Optional::isEmpty))
        .map(topic ->
            ("Some groups of the source cannot be listed, because a partition of %s has no leader."
                    + " Start the source's brokers.")
                .formatted(topic.name()));
  }

  private void readOffsets(List<Source.Group> listed, Runnable done) {
    listed.stream()
        .filter(it -> !it.type().equals("share") && round.selection().copiesGroup(it.id()))
        .forEach(it -> active.put(it.id(), it.active()));
    Tasks.run(
        Tasks.chunks(List.copyOf(active.keySet()), GROUPS_PER_QUERY),
        1,
        (ids, next) -> {
          if (remainingBytes < 0) {
            next.run();
            return;
          }
          round
              .source()
              .groupOffsets(
                  ids,
                  round.guard(results -> {
                    results.forEach((id, result) ->
                        result.handle(it -> add(id, it), reason -> unreadable.put(id, reason)));
                    next.run();
                  }));
        },
        done);
  }

  private void add(String id, Source.GroupOffsets offsets) {
    new SourceGroups.Positions(
            active.getOrDefault(id, false), offsets.committed(), offsets.pending())
        .of(partitions)
        .ifPresent(group -> {
          remainingBytes -= (long) OFFSET_BYTES * group.pending().size();
          for (MirrorRequest.CopiedOffset offset : group.committed().values()) {
            remainingBytes -= OFFSET_BYTES + HeapSize.of(offset.metadata());
          }
          if (remainingBytes >= 0) {
            groups.put(id, group);
          } else {
            incomplete =
                Optional.of(
                    "The source has too many group offsets, and only some are copied. Delete unused"
                        + " groups on the source, or increase the heap size of the controllers.");
          }
        });
  }
}
