package io.dure.mirror.coordinator;

import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.MirrorImage;
import io.dure.metadata.MirroredTopic;
import io.dure.mirror.source.SourcePartition;
import io.dure.model.MirrorFinding;
import io.dure.model.MirrorFinding.Code;
import io.dure.rpc.MirrorRequest;
import io.dure.rpc.MirrorRequest.CopiedOffset;
import io.dure.rpc.PeerRequest;
import io.dure.rpc.ShareRequest.DeliveryState;
import io.dure.runtime.loop.Async;
import io.dure.runtime.loop.Async.Unit;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Sends the group offsets of a mirror's source to the group coordinators of this cluster, and then
 * copies the settings of the groups.
 *
 * <p>The source may omit denied groups from its list, so each pass first lists the offsets of this
 * cluster, and requests the groups that have copies by name. An offset that must change but cannot
 * be stored blocks a promotion.
 */
final class OffsetSync {
  private static final int OFFSETS_PER_REQUEST = 200;

  /** Only a single delivery state makes a request larger. */
  private static final int STATE_BYTES_PER_REQUEST = 256 << 10;

  private static final int CONCURRENT_REQUESTS = 64;
  private static final int ATTEMPTS = 4;

  /**
   * A request.
   *
   * @param topics the topics of its partitions, of which a switch covers all or none
   */
  private record Batch(
      String group, MirrorRequest<PeerRequest.Outcome> request, List<String> topics) {}

  /** The requests of the last run that succeeded. Equal requests are not sent again. */
  private Map<Batch, PeerRequest.Outcome> stored = Map.of();

  /** The start of the last round that listed all groups. */
  private Optional<Long> listedMs = Optional.empty();

  /** For each group that the last run skipped, the last time at which it was copied, if known. */
  private Map<String, Optional<Long>> skipped = Map.of();

  /** The partitions for which a run has read all groups, and had a response for every offset. */
  private final Set<PartitionId> covered = new HashSet<>();

  /**
   * By share group. A finding outlasts the runs that cannot read its group, as before a failover.
   */
  private final Map<String, MirrorFinding> redeliveries = new TreeMap<>();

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
   * @param ranges the range of each copy, at whose end offsets are capped. The offsets of a
   *     partition without an entry are not copied
   */
  Async<List<MirrorFinding>> run(
      Round round,
      SourceGroups all,
      List<MirrorTopics.Partition> partitions,
      Map<PartitionId, CopyRange> ranges) {
    SourceGroups source = all.ownedBy(GroupOwner.MIRROR);
    Map<SourcePartition, MirrorTopics.Partition> copies = new HashMap<>();
    partitions.stream()
        .filter(it -> ranges.containsKey(it.id()))
        .forEach(it -> copies.put(it.source(), it));
    Set<String> incomplete = new HashSet<>(source.unreadable().keySet());
    incomplete.addAll(all.ownedBy(GroupOwner.UNKNOWN).groups().keySet());
    redeliveries
        .keySet()
        .removeIf(id ->
            source.incomplete().isEmpty()
                && !incomplete.contains(id)
                && !source.groups().containsKey(id));
    List<Batch> batches = new ArrayList<>();
    source
        .groups()
        .forEach((id, group) -> {
          Map<SourcePartition, QueueTransfer> transfers = transfers(round, group, copies, ranges);
          batches.addAll(batches(round.mirror(), id, group, copies, ranges, transfers));
          if (!group.pending().isEmpty()
              || !copies.keySet().containsAll(group.committed().keySet())) {
            incomplete.add(id);
          } else {
            redeliveries.remove(id);
          }
          QueueTransfer.redelivery(
                  id, group, transfers, it -> Objects.requireNonNull(copies.get(it)).switching())
              .ifPresent(it ->
                  redeliveries.merge(
                      id, it, (old, now) -> old.amount() > now.amount() ? old : now));
        });
    Map<Batch, PeerRequest.Outcome> outcomes = new HashMap<>(stored);
    outcomes.keySet().retainAll(new HashSet<>(batches));
    stored = Map.of();
    return send(round, batches, outcomes, ATTEMPTS)
        .then(_ -> {
          List<MirrorFinding> problems = new ArrayList<>(all.failures());
          problems.addAll(redeliveries.values());
          Set<String> rejected = new HashSet<>();
          for (Batch batch : batches) {
            String id = batch.group();
            Optional<PeerRequest.Outcome> outcome = Optional.ofNullable(outcomes.get(batch));
            WireError error =
                outcome
                    .map(it -> WireError.of(it.errorCode()))
                    .orElse(WireError.COORDINATOR_NOT_AVAILABLE);
            // The start offsets of an active share group advance all the time, which is reported.
            if (error == WireError.FENCED_STATE_EPOCH
                && batch.request() instanceof MirrorRequest.CopyStartOffsets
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

  /** Returns the states for the copies of a share group's partitions. Other groups have none. */
  private static Map<SourcePartition, QueueTransfer> transfers(
      Round round,
      SourceGroups.Positions group,
      Map<SourcePartition, MirrorTopics.Partition> copies,
      Map<PartitionId, CopyRange> ranges) {
    ClusterImage image = round.image();
    Map<SourcePartition, QueueTransfer> transfers = new HashMap<>();
    for (SourcePartition partition : group.committed().keySet()) {
      MirrorTopics.Partition copy = copies.get(partition);
      if (copy != null && group.isShare()) {
        Optional<TopicId> origin =
            image
                .mirrors()
                .topic(copy.id().topic())
                .map(MirroredTopic::sourceId)
                .filter(it -> !it.equals(TopicId.ZERO));
        CopyRange range = Objects.requireNonNull(ranges.get(copy.id()));
        transfers.put(
            partition, QueueTransfer.of(group, partition, range, copy.switching(), origin));
      }
    }
    return transfers;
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
      Map<PartitionId, CopyRange> ranges,
      Map<SourcePartition, QueueTransfer> transfers) {
    List<MirrorTopics.Partition> partitions =
        group.committed().keySet().stream()
            .flatMap(it -> Optional.ofNullable(copies.get(it)).stream())
            .toList();
    List<Batch> batches = new ArrayList<>();
    for (List<MirrorTopics.Partition> chunk : chunks(partitions, transfers)) {
      Map<PartitionId, CopiedOffset> offsets = new LinkedHashMap<>();
      Map<PartitionId, DeliveryState> states = new LinkedHashMap<>();
      for (MirrorTopics.Partition partition : chunk) {
        if (group.isShare()) {
          DeliveryState state = Objects.requireNonNull(transfers.get(partition.source())).state();
          offsets.put(partition.id(), new CopiedOffset(state.start(), ""));
          states.put(partition.id(), state);
        } else {
          CopiedOffset offset = Objects.requireNonNull(group.committed().get(partition.source()));
          long end = Objects.requireNonNull(ranges.get(partition.id())).end();
          offsets.put(
              partition.id(), new CopiedOffset(Math.min(offset.offset(), end), offset.metadata()));
        }
      }
      states.values().removeIf(it -> it.topics().isEmpty());
      var request = new MirrorRequest.CopyOffsets(groupId, mirror.id(), mirror.step(), offsets);
      batches.add(
          new Batch(
              groupId,
              group.isShare() ? new MirrorRequest.CopyStartOffsets(request, states) : request,
              chunk.stream().map(it -> it.source().topic()).distinct().toList()));
    }
    return batches;
  }

  /** Divides partitions among requests. A switch covers all partitions of a request, or none. */
  private static List<List<MirrorTopics.Partition>> chunks(
      List<MirrorTopics.Partition> partitions, Map<SourcePartition, QueueTransfer> transfers) {
    List<List<MirrorTopics.Partition>> chunks = new ArrayList<>();
    long bytes = 0;
    for (MirrorTopics.Partition partition :
        partitions.stream().sorted(Comparator.comparing(it -> !it.switching())).toList()) {
      QueueTransfer transfer = transfers.get(partition.source());
      long stateBytes = transfer == null ? 0 : transfer.state().sizeBytes();
      if (chunks.isEmpty()
          || chunks.getLast().size() == OFFSETS_PER_REQUEST
          || chunks.getLast().getFirst().switching() != partition.switching()
          || bytes + stateBytes > STATE_BYTES_PER_REQUEST) {
        chunks.add(new ArrayList<>());
        bytes = 0;
      }
      chunks.getLast().add(partition);
      bytes += stateBytes;
    }
    return chunks;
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
            GroupCoordinators.send(round, batch.group(), batch.request())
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
    String group = batch.group();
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
