package io.dure.mirror.coordinator;

import io.dure.base.PartitionId;
import io.dure.broker.request.InternalTopics;
import io.dure.metadata.MirrorImage;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import io.dure.mirror.source.Source;
import io.dure.model.MirrorFinding;
import io.dure.model.MirrorFinding.Code;
import io.dure.rpc.MirrorRequest;
import io.dure.rpc.MirrorRequest.CopiedOffset;
import io.dure.rpc.MirrorRequest.LocalGroup;
import io.dure.rpc.MirrorRequest.LocalOffset;
import io.dure.runtime.loop.Async;
import io.dure.text.ProgramName;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

/**
 * The offsets that the groups of this cluster have for a mirror's read-only topics, and their
 * comparison with the source's. They are read before the source, so that an offset which the source
 * then lacks was deleted there.
 *
 * @param groups the selected groups by ID
 * @param isComplete false if a coordinator did not respond, or the offsets exceed their memory
 */
record LocalOffsets(Map<String, LocalGroup> groups, boolean isComplete) {
  private static final int CONCURRENT_REQUESTS = 8;

  /** The heap that is required for each offset, of which the offset takes about a sixteenth. */
  private static final int HEAP_BYTES_PER_OFFSET = 2_000;

  /** A copied offset that the source no longer has. */
  record Stale(String group, boolean isShare, PartitionId partition) {}

  static Async<LocalOffsets> read(Round round) {
    List<PartitionImage> shards =
        round.image().topic(InternalTopics.OFFSETS).map(TopicImage::partitions).orElse(List.of());
    Map<String, LocalGroup> groups = new TreeMap<>();
    Set<PartitionId> listed = new HashSet<>();
    long[] room = {round.services().memory().heapBytes() / HEAP_BYTES_PER_OFFSET};
    BiConsumer<PartitionId, List<LocalGroup>> add =
        (shard, found) -> {
          var selected =
              found.stream().filter(it -> round.selection().copiesGroup(it.id())).toList();
          room[0] -= selected.stream().mapToLong(it -> it.offsets().size()).sum();
          if (room[0] >= 0) {
            selected.forEach(it -> groups.put(it.id(), it));
            listed.add(shard);
          }
        };
    MirrorImage mirror = round.mirror();
    return Async.each(
            shards.stream().filter(it -> it.leader().isPresent()).toList(),
            CONCURRENT_REQUESTS,
            shard ->
                round
                    .request(
                        shard.leader().orElseThrow(),
                        new MirrorRequest.ListLocalOffsets(
                            mirror.id(), mirror.step(), shard.id().index()),
                        round.timing().syncMs())
                    .accept(
                        response -> response.ifPresent(it -> add.accept(shard.id(), it.groups()))))
        .map(_ -> new LocalOffsets(groups, listed.size() == shards.size()));
  }

  /** Adds the groups that have copies, so that they are requested from the source by name. */
  void addCopiedTo(Map<String, Source.Group> known) {
    groups.values().stream()
        .filter(group -> group.offsets().values().stream().anyMatch(LocalOffset::isCopy))
        .forEach(it ->
            known.putIfAbsent(
                it.id(), new Source.Group(it.id(), it.isShare() ? "share" : "classic", false)));
  }

  /** Returns the copies for these partitions that the source lacks, and that can be deleted. */
  List<Stale> stale(SourceGroups source, List<MirrorTopics.Partition> partitions) {
    Map<PartitionId, MirrorTopics.Partition> byId = byId(partitions);
    List<Stale> stale = new ArrayList<>();
    for (LocalGroup group : groups.values()) {
      surplus(group, source, byId)
          .forEach((partition, it) -> {
            if (it.isCopy() && !group.hasMembers()) {
              stale.add(new Stale(group.id(), group.isShare(), partition.id()));
            }
          });
    }
    return stale;
  }

  private static Map<PartitionId, MirrorTopics.Partition> byId(
      List<MirrorTopics.Partition> partitions) {
    return partitions.stream().collect(Collectors.toMap(MirrorTopics.Partition::id, it -> it));
  }

  /** Returns the offsets of a group that the source is known to lack. */
  private static Map<MirrorTopics.Partition, LocalOffset> surplus(
      LocalGroup group, SourceGroups source, Map<PartitionId, MirrorTopics.Partition> partitions) {
    Optional<SourceGroups.Positions> original =
        Optional.ofNullable(source.groups().get(group.id()));
    Map<MirrorTopics.Partition, LocalOffset> surplus = new LinkedHashMap<>();
    if (source.isKnown(group.id())
        && original.filter(it -> it.isShare() != group.isShare()).isEmpty()) {
      group
          .offsets()
          .forEach((id, offset) -> {
            MirrorTopics.Partition partition = partitions.get(id);
            if (partition != null && original.filter(it -> it.has(partition.source())).isEmpty()) {
              surplus.put(partition, offset);
            }
          });
    }
    return surplus;
  }

  /** Returns the findings about the offsets for these partitions that the source lacks. */
  List<MirrorFinding> findings(SourceGroups source, List<MirrorTopics.Partition> partitions) {
    Map<PartitionId, MirrorTopics.Partition> byId = byId(partitions);
    List<MirrorFinding> found = new ArrayList<>();
    if (!isComplete && partitions.stream().anyMatch(MirrorTopics.Partition::switching)) {
      found.add(
          Code.GROUPS_UNKNOWN.of(
              "",
              "The group offsets of this cluster cannot be listed, so it may have some that the source has deleted. Every coordinator must respond, and the controller's heap must hold the offsets. If this persists, run: %s doctor"
                  .formatted(ProgramName.DURE)));
    }
    for (LocalGroup group : groups.values()) {
      surplus(group, source, byId)
          .forEach((partition, offset) ->
              finding(group, offset, source, partition.switching())
                  .ifPresent(it -> found.add(it.in(List.of(partition.source().topic())))));
    }
    return found.stream().distinct().toList();
  }

  private static Optional<MirrorFinding> finding(
      LocalGroup group, LocalOffset offset, SourceGroups source, boolean isSwitching) {
    String id = group.id();
    String text =
        "Group %s has offsets in this cluster that the source does not have. "
            .formatted(Messages.quoted(id));
    if (offset.isCopy()) {
      return group.hasMembers()
          ? Optional.of(
              Code.GROUP_ACTIVE_HERE.of(
                  id, text + "Stop its consumers in this cluster until they have been deleted."))
          : Optional.of(Code.OFFSETS_PENDING.of(id, text + "They are about to be deleted."))
              .filter(_ -> isSwitching);
    }
    boolean isOnSource = source.listed().contains(id);
    String remedy =
        "If its consumers have yet to move here, delete the group in this cluster, or they will skip records.";
    return Optional.of(Code.OFFSETS_AHEAD.of(id, text + remedy).advisory(!isOnSource))
        .filter(_ -> offset.offset() > 0 && (isOnSource || isSwitching));
  }

  /** Returns whether a consumer group has the source's offsets, as far as the copies reach. */
  boolean matches(
      String id,
      SourceGroups.Positions original,
      List<MirrorTopics.Partition> partitions,
      Map<PartitionId, CopyRange> ranges) {
    Map<PartitionId, LocalOffset> own =
        Optional.ofNullable(groups.get(id)).map(LocalGroup::offsets).orElse(Map.of());
    for (MirrorTopics.Partition partition : partitions) {
      CopiedOffset wanted = original.committed().get(partition.source());
      LocalOffset found = own.get(partition.id());
      long end = Objects.requireNonNull(ranges.get(partition.id())).end();
      if (wanted != null && (found == null || found.offset() != Math.min(wanted.offset(), end))) {
        return false;
      }
    }
    return true;
  }
}
