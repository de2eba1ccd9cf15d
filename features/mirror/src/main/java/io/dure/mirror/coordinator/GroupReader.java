package io.dure.mirror.coordinator;

import io.dure.base.HeapSize;
import io.dure.mirror.core.MirrorSelection;
import io.dure.mirror.link.SourceResult;
import io.dure.mirror.source.CopiedGroupSettings;
import io.dure.mirror.source.Source;
import io.dure.mirror.source.SourceMetadata;
import io.dure.mirror.source.SourcePartition;
import io.dure.model.MirrorFinding;
import io.dure.model.MirrorPhase;
import io.dure.rpc.MirrorRequest.CopiedOffset;
import io.dure.runtime.loop.Async;
import io.dure.runtime.loop.Async.Unit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * One read of the groups that a mirror copies, with their settings and their offsets for certain
 * partitions.
 */
final class GroupReader {
  /** The start offset of a share group that starts at the end, at which it is capped. */
  static final long END_OF_COPY = Long.MAX_VALUE;

  private static final int GROUPS_PER_QUERY = 500;

  /** The offsets may use this fraction of the heap. */
  private static final int HEAP_DIVISOR = 8;

  /** The estimated size of an offset, including its copy in a request. */
  private static final int OFFSET_BYTES = 300;

  /**
   * The pages of delivery states may use this fraction, so that they displace no offsets. Each is
   * held three times: as it was read, as it is sent, and as it was last stored.
   */
  private static final int STATE_HEAP_DIVISOR = 3 * HEAP_DIVISOR;

  /** The estimated size of a delivery state without its pages. */
  private static final int STATE_BYTES = 600;

  private final Round round;
  private final Map<String, Source.Group> known;
  private final Set<SourcePartition> partitions;
  private final Map<String, List<SourcePartition>> byTopic;
  private final Map<String, SourceGroups.Positions> groups = new TreeMap<>();
  private final Map<String, String> unreadable = new TreeMap<>();
  private final List<MirrorFinding> unselected = new ArrayList<>();
  private final Set<String> listedIds = new HashSet<>();
  private List<String> typos = List.of();
  private Optional<String> incomplete = Optional.empty();
  private long remainingBytes;
  private long remainingStateBytes;

  private GroupReader(
      Round round, Set<SourcePartition> partitions, Map<String, Source.Group> known) {
    this.known = known;
    this.round = round;
    this.partitions = partitions;
    this.byTopic = partitions.stream().collect(Collectors.groupingBy(SourcePartition::topic));
    this.remainingBytes = round.services().memory().heapBytes() / HEAP_DIVISOR;
    this.remainingStateBytes = round.services().memory().heapBytes() / STATE_HEAP_DIVISOR;
  }

  /**
   * @param known the groups that had offsets in earlier reads, which this read updates
   */
  static Async<SourceGroups> read(
      Round round,
      SourceMetadata metadata,
      Set<SourcePartition> partitions,
      Map<String, Source.Group> known) {
    var reader = new GroupReader(round, partitions, known);
    return (partitions.isEmpty() && !round.isPreview() ? Async.DONE : reader.list(metadata))
        .map(_ -> reader.result());
  }

  private SourceGroups result() {
    return new SourceGroups(groups, unreadable, incomplete, listedIds, unselected, Map.of());
  }

  private Async<Unit> list(SourceMetadata metadata) {
    incomplete = metadata.unlistedGroups();
    Async<List<Source.Group>> listed = round.read(done -> round.source().groups(metadata, done));
    String text = "The groups of the source cannot be listed";
    return listed
        .then(this::readOffsets)
        .orElse(Unit.UNIT, e -> incomplete = Optional.of(Messages.because(text, e.text())))
        .then(_ -> groups.isEmpty() ? Async.DONE : checkTopics(metadata));
  }

  private Async<Unit> checkTopics(SourceMetadata metadata) {
    return TopicIdCheck.run(round, metadata, partitions)
        .accept(failure -> {
          if (failure.isPresent()) {
            groups.clear();
            String text = "The group offsets of the source cannot be used";
            incomplete = Optional.of(Messages.because(text, failure.get()));
          }
        });
  }

  private Async<Unit> readOffsets(List<Source.Group> listed) {
    // The list omits a group that the user may no longer describe, as if it had been deleted.
    Map<String, Source.Group> all = new TreeMap<>();
    known.forEach((id, group) -> all.put(id, new Source.Group(id, group.type(), true)));
    listed.forEach(it -> all.put(it.id(), it));
    listed.forEach(it -> listedIds.add(it.id()));
    // Naming every partition for every group is expensive, so only the final check does it.
    var named = Optional.of(partitions).filter(_ -> round.isIn(MirrorPhase.SEALING));
    typos = MirrorSelection.unmatched(round.mirror().options().groups(), all.keySet());
    all.keySet()
        .removeIf(id ->
            !round.selection().copiesGroup(id) && !isPromoting() && !seemsOmittedByMistake(id));
    return Async.inGroups(
        List.copyOf(all.values()),
        GROUPS_PER_QUERY,
        1,
        chunk -> remainingBytes < 0 ? Async.DONE : readChunk(chunk, named));
  }

  private boolean isPromoting() {
    return round.isIn(MirrorPhase.CATCHING_UP) || round.isIn(MirrorPhase.SEALING);
  }

  private boolean seemsOmittedByMistake(String id) {
    return known.containsKey(id) || !typos.isEmpty();
  }

  private Async<Unit> readChunk(List<Source.Group> chunk, Optional<Set<SourcePartition>> named) {
    Async<Map<String, SourceResult<Source.GroupOffsets>>> readOffsets =
        round.await(done ->
            round.source().groupOffsets(chunk, named, Optional.of(remainingStateBytes), done));
    Async<Map<String, SourceResult<CopiedGroupSettings>>> readSettings =
        round.await(done -> round.source().groupSettings(chunk, done));
    return readOffsets.then(
        offsets -> readSettings.accept(settings -> addAll(chunk, offsets, settings)));
  }

  private void addAll(
      List<Source.Group> chunk,
      Map<String, SourceResult<Source.GroupOffsets>> offsets,
      Map<String, SourceResult<CopiedGroupSettings>> settings) {
    for (Source.Group group : chunk) {
      var own = Objects.requireNonNull(settings.get(group.id()));
      var read = Objects.requireNonNull(offsets.get(group.id()));
      if (round.selection().copiesGroup(group.id())) {
        read.handle(it -> add(group, it, own), reason -> unreadable.put(group.id(), reason));
      } else {
        addUnselected(group.id(), read);
      }
    }
  }

  /**
   * Names a group that a promotion leaves behind. It blocks the promotion only if that seems
   * unintended, and is a note before then.
   */
  private void addUnselected(String id, SourceResult<Source.GroupOffsets> read) {
    if (!(read instanceof SourceResult.Ok<Source.GroupOffsets>(var offsets))) {
      if (isPromoting()) {
        unselected.add(GroupFindings.unselected(round, id, false, List.of()));
      }
      return;
    }
    var used = offsets.committed().keySet().stream().filter(partitions::contains);
    List<String> topics = used.map(SourcePartition::topic).distinct().toList();
    if (!topics.isEmpty()) {
      unselected.add(
          GroupFindings.unselected(round, id, known.containsKey(id), typos)
              .in(topics)
              .advisory(!isPromoting()));
    }
  }

  /**
   * Returns the start offsets for the copy of a share group. Where the source has stored none, the
   * copy starts no later than the source would. An offset is later capped at the end of the copy.
   */
  private Map<SourcePartition, CopiedOffset> startOffsets(
      Source.Group group, Source.GroupOffsets offsets, SourceResult<CopiedGroupSettings> settings) {
    // Members may already hold records from a start that is not stored.
    long unset =
        !group.active() && settings instanceof SourceResult.Ok<CopiedGroupSettings>(var known)
            ? (known.startsAtEnd() ? END_OF_COPY : -1)
            : 0;
    Map<SourcePartition, CopiedOffset> starts = new HashMap<>();
    // A partition that was added to one of the group's topics starts at its beginning.
    offsets.committed().keySet().stream()
        .map(SourcePartition::topic)
        .distinct()
        .flatMap(topic -> byTopic.getOrDefault(topic, List.of()).stream())
        .forEach(it -> starts.put(it, new CopiedOffset(0, "")));
    offsets
        .committed()
        .forEach((id, it) -> starts.put(id, it.offset() < 0 ? new CopiedOffset(unset, "") : it));
    return starts;
  }

  private void add(
      Source.Group listed,
      Source.GroupOffsets offsets,
      SourceResult<CopiedGroupSettings> settings) {
    if (offsets.committed().isEmpty()) {
      known.remove(listed.id());
    }
    new SourceGroups.Positions(
            listed.isShare(),
            listed.active(),
            listed.isShare() ? startOffsets(listed, offsets, settings) : offsets.committed(),
            offsets.pending(),
            offsets.lags(),
            offsets.states(),
            settings)
        .of(partitions)
        .ifPresent(group -> {
          remainingBytes -= (long) OFFSET_BYTES * group.pending().size();
          remainingBytes -= group.isShare() ? (long) STATE_BYTES * group.committed().size() : 0;
          group.states().values().forEach(it -> remainingStateBytes -= it.state().sizeBytes());
          if (settings instanceof SourceResult.Ok<CopiedGroupSettings>(var known)) {
            known
                .values()
                .forEach((key, value) -> remainingBytes -= HeapSize.of(key) + HeapSize.of(value));
          }
          for (CopiedOffset offset : group.committed().values()) {
            remainingBytes -= OFFSET_BYTES + HeapSize.of(offset.metadata());
          }
          if (remainingBytes >= 0) {
            groups.put(listed.id(), group);
            known.put(listed.id(), listed);
          } else {
            incomplete =
                Optional.of(
                    "The source has too many group offsets, and only some are copied. Delete unused"
                        + " groups on the source, or increase the heap size of the controllers.");
          }
        });
  }
}
