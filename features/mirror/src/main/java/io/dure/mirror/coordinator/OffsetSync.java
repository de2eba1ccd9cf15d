package io.dure.mirror.coordinator;

import io.dure.base.PartitionId;
import io.dure.metadata.MirrorImage;
import io.dure.mirror.source.SourcePartition;
import io.dure.model.MirrorFinding;
import io.dure.model.MirrorFinding.Code;
import io.dure.rpc.MirrorRequest;
import io.dure.rpc.PeerRequest;
import io.dure.runtime.loop.Async;
import io.dure.runtime.loop.Async.Unit;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/**
 * Sends the group offsets of a mirror's source to the group coordinators of this cluster, and then
 * copies the settings of the groups.
 */
final class OffsetSync {
  private static final int OFFSETS_PER_REQUEST = 200;
  private static final int CONCURRENT_REQUESTS = 64;
  private static final int ATTEMPTS = 4;

  /**
   * A request.
   *
   * @param topics the topics of its partitions, of which a switch covers all or none
   */
  private record Batch(MirrorRequest.CopyOffsets request, boolean isShare, List<String> topics) {}

  /** The requests of the last run that succeeded. Equal requests are not sent again. */
  private Map<Batch, PeerRequest.Outcome> stored = Map.of();

  /** The start of the last round that listed all groups. */
  private Optional<Long> listedMs = Optional.empty();

  /** For each group that the last run skipped, the last time at which it was copied, if known. */
  private Map<String, Optional<Long>> skipped = Map.of();

  /** The partitions for which a run has read all groups, and had a response for every offset. */
  private final Set<PartitionId> covered = new HashSet<>();

  private int groupCount;

  /** Returns whether the offsets for each of the partitions have been copied at least once. */
  boolean hasCopied(List<MirrorTopics.Partition> partitions) {
    return partitions.stream().allMatch(it -> covered.contains(it.id()));
  }

  int groupCount() {
    return groupCount;
  }

  /** Returns the monotonic time since which the offsets of every group have been copied. */
  Optional<Long> copiedAtMs() {
    return skipped.containsValue(Optional.<Long>empty())
        ? Optional.empty()
        : skipped.values().stream().flatMap(Optional::stream).min(Long::compare).or(() -> listedMs);
  }

  /** Makes the next run send all offsets, which renews them and undoes any late request. */
  void resendAll() {
    stored = Map.of();
  }

  /**
   * Copies the offsets of the groups for the given partitions.
   *
   * @param ends the committed end of each copy, at which offsets are capped. The offsets of a
   *     partition without an entry are not copied
   */
  Async<List<MirrorFinding>> run(
      Round round,
      SourceGroups all,
      List<MirrorTopics.Partition> partitions,
      Map<PartitionId, Long> ends) {
    SourceGroups source = all.ownedBy(GroupOwner.MIRROR);
    Map<SourcePartition, MirrorTopics.Partition> copies = new HashMap<>();
    partitions.stream()
        .filter(it -> ends.containsKey(it.id()))
        .forEach(it -> copies.put(it.source(), it));
    Set<String> incomplete = new HashSet<>(source.unreadable().keySet());
    incomplete.addAll(all.ownedBy(GroupOwner.UNKNOWN).groups().keySet());
    List<Batch> batches = new ArrayList<>();
    source
        .groups()
        .forEach((id, group) -> {
          batches.addAll(batches(round.mirror(), id, group, copies, ends));
          if (!group.pending().isEmpty()
              || !copies.keySet().containsAll(group.committed().keySet())) {
            incomplete.add(id);
          }
        });
    Map<Batch, PeerRequest.Outcome> outcomes = new HashMap<>(stored);
    outcomes.keySet().retainAll(new HashSet<>(batches));
    stored = Map.of();
    return send(round, batches, outcomes, ATTEMPTS)
        .then(_ -> {
          List<MirrorFinding> problems = new ArrayList<>(all.failures());
          source
              .groups()
              .forEach((id, it) -> redelivery(id, it, copies, ends).ifPresent(problems::add));
          Set<String> rejected = new HashSet<>();
          for (Batch batch : batches) {
            String id = batch.request().groupId();
            Optional<PeerRequest.Outcome> outcome = Optional.ofNullable(outcomes.get(batch));
            WireError error =
                outcome
                    .map(it -> WireError.of(it.errorCode()))
                    .orElse(WireError.COORDINATOR_NOT_AVAILABLE);
            // The start offsets of an active share group advance all the time, which is reported.
            if (error == WireError.FENCED_STATE_EPOCH
                && batch.isShare()
                && Objects.requireNonNull(source.groups().get(id)).active()) {
              continue;
            }
            problem(batch, outcome).ifPresent(problems::add);
            if (error != WireError.NONE) {
              rejected.add(id);
            }
            if (outcome.isEmpty()) {
              incomplete.add(id);
            }
          }
          if (all.isComplete() && outcomes.keySet().containsAll(batches)) {
            copies.values().forEach(it -> covered.add(it.id()));
          }
          outcomes.values().removeIf(it -> it.errorCode() != WireError.NONE.code());
          stored = outcomes;
          if (source.incomplete().isEmpty()) {
            onListed(round.startMs(), source.groups().size(), incomplete);
          }
          return GroupSettingsSync.run(round, source.of(copies.keySet()), rejected)
              .map(more -> Stream.concat(problems.stream(), more.stream()).toList());
        });
  }

  /**
   * Counts the records after the start offsets that a share group has completed. That requires a
   * source at rest, so only the partitions of a promotion are considered.
   */
  private static Optional<MirrorFinding> redelivery(
      String id,
      SourceGroups.Positions group,
      Map<SourcePartition, MirrorTopics.Partition> copies,
      Map<PartitionId, Long> ends) {
    long records = 0;
    Set<String> topics = new TreeSet<>();
    for (var lag : group.lags().entrySet()) {
      MirrorTopics.Partition copy = copies.get(lag.getKey());
      if (copy != null && copy.switching() && !group.active() && lag.getValue() != 0) {
        long start = Objects.requireNonNull(group.committed().get(lag.getKey())).offset();
        long completed =
            Objects.requireNonNull(ends.get(copy.id())) - start - Math.max(0, lag.getValue());
        if (completed > 0) {
          records += completed;
          topics.add(lag.getKey().topic());
        }
      }
    }
    String message =
        "Share group %s has completed up to %d record(s) after the start offset that the source reports, and would receive them again. Let its workers complete all records on the source."
            .formatted(Messages.quoted(id), records);
    return Optional.of(
            Code.RECORDS_REDELIVERED.of(id, message).withAmount(records).in(List.copyOf(topics)))
        .filter(it -> it.amount() > 0);
  }

  private void onListed(long atMs, int groups, Set<String> incomplete) {
    Map<String, Optional<Long>> next = new HashMap<>();
    incomplete.forEach(id -> next.put(id, skipped.getOrDefault(id, listedMs)));
    skipped = next;
    listedMs = Optional.of(atMs);
    groupCount = groups;
  }

  private static List<Batch> batches(
      MirrorImage mirror,
      String groupId,
      SourceGroups.Positions group,
      Map<SourcePartition, MirrorTopics.Partition> copies,
      Map<PartitionId, Long> ends) {
    List<Batch> batches = new ArrayList<>();
    for (boolean switching : List.of(true, false)) {
      List<List<MirrorTopics.Partition>> chunks =
          group.committed().keySet().stream()
              .flatMap(it -> Optional.ofNullable(copies.get(it)).stream())
              .filter(it -> it.switching() == switching)
              .gather(Gatherers.windowFixed(OFFSETS_PER_REQUEST))
              .toList();
      for (List<MirrorTopics.Partition> chunk : chunks) {
        Map<PartitionId, MirrorRequest.CopiedOffset> offsets = new LinkedHashMap<>();
        for (MirrorTopics.Partition partition : chunk) {
          var offset = Objects.requireNonNull(group.committed().get(partition.source()));
          long end = Objects.requireNonNull(ends.get(partition.id()));
          // Kafka reports a share group's start offset from before its last acknowledgment.
          long position = switching && group.hasDrained(partition.source()) ? end : offset.offset();
          offsets.put(
              partition.id(),
              new MirrorRequest.CopiedOffset(Math.min(position, end), offset.metadata()));
        }
        batches.add(
            new Batch(
                new MirrorRequest.CopyOffsets(groupId, mirror.id(), mirror.step(), offsets),
                group.isShare(),
                chunk.stream().map(it -> it.source().topic()).distinct().toList()));
      }
    }
    return batches;
  }

  /** Sends the batches that have no outcome yet, and adds the outcomes that are not temporary. */
  private static Async<Unit> send(
      Round round, List<Batch> batches, Map<Batch, PeerRequest.Outcome> outcomes, int attempts) {
    List<Batch> unsent = batches.stream().filter(it -> !outcomes.containsKey(it)).toList();
    if (unsent.isEmpty()) {
      return Async.DONE;
    }
    Function<Batch, Async<?>> sendOne =
        batch ->
            GroupCoordinators.send(round, batch.request(), batch.isShare())
                .accept(outcome -> outcome.ifPresent(it -> outcomes.put(batch, it)));
    return GroupCoordinators.create(round)
        .then(_ -> Async.each(unsent, CONCURRENT_REQUESTS, sendOne))
        .then(_ ->
            attempts == 1 || outcomes.keySet().containsAll(unsent)
                ? Async.DONE
                : round
                    .pause(round.timing().switchMs())
                    .then(_ -> send(round, unsent, outcomes, attempts - 1)));
  }

  private static Optional<MirrorFinding> problem(
      Batch batch, Optional<PeerRequest.Outcome> outcome) {
    String group = batch.request().groupId();
    String subject = "The offsets of group " + Messages.quoted(group);
    if (outcome.isEmpty()) {
      String reason =
          " are not copied yet, because its coordinator in this cluster is unavailable.";
      return Optional.of(Code.OFFSETS_PENDING.of(group, subject + reason).in(batch.topics()));
    }
    short error = outcome.get().errorCode();
    Code code =
        error == WireError.NONE.code()
            ? Code.OFFSETS_AHEAD
            : error == WireError.NON_EMPTY_GROUP.code()
                ? Code.GROUP_ACTIVE_HERE
                : Code.OFFSETS_NOT_COPIED;
    return outcome
        .get()
        .message()
        .map(it -> code.of(group, subject + " are not copied. " + it).in(batch.topics()));
  }
}
