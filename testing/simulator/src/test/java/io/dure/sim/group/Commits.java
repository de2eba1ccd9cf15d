package io.dure.sim.group;

import io.dure.coordinator.ProducerRef;
import io.dure.group.GroupCommand;
import io.dure.group.GroupResponse;
import io.dure.group.MemberRef;
import io.dure.group.OffsetKey;
import io.dure.group.member.PartitionSet;
import io.dure.sim.SimRng;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;

/**
 * The offset commits of the members. Each new owner of a partition or task gets a higher number,
 * which it commits as its offset. A commit may arrive late, after its sender has revoked the
 * partition, was removed from the group, or died.
 *
 * @param <K> what has the partitions that are assigned
 */
final class Commits<K extends Comparable<K>> {
  private static final int SENT_PER_MILLE = 60;
  private static final int ABORTED_PER_MILLE = 200;
  private static final int MAX_TRANSACTION_MS = 2_000;

  /**
   * A member at the time at which it commits.
   *
   * @param owner the name under which its ownership was recorded
   * @param isEntitled whether the commit must be accepted, evaluated when it arrives
   */
  record Sender(
      String owner, MemberRef as, int epoch, boolean isTransactional, BooleanSupplier isEntitled) {}

  /** A commit that arrives at {@code atMs}. */
  record Commit(
      long atMs,
      Sender sender,
      List<GroupCommand.OffsetToCommit> offsets,
      GroupCommand<GroupResponse.Committed> command) {}

  /** The end of a transaction, which is written at {@code atMs} or later. */
  record Marker(long atMs, long producerId, boolean commits) {}

  private record Place<K>(K key, int partition) {}

  private record Ownership<K>(String owner, Place<K> place) {}

  private final SimRng rng;
  private final Map<Place<K>, String> owners = new HashMap<>();
  private final Map<Ownership<K>, Long> numbers = new HashMap<>();
  private final Map<OffsetKey, Long> committed = new HashMap<>();
  private final List<Commit> inFlight = new ArrayList<>();
  private final List<Marker> markers = new ArrayList<>();
  private long lastOwnership;
  private long lastProducerId;

  /**
   * Creates the tracker.
   *
   * @param rng used only here, so that commits do not influence the other events of a run
   */
  Commits(SimRng rng) {
    this.rng = rng;
  }

  /** Records that {@code owner} reads these partitions. */
  void recordOwner(String owner, PartitionSet<K> partitions) {
    partitions.forEach((key, partition) -> {
      var place = new Place<>(key, partition);
      if (!owner.equals(owners.put(place, owner))) {
        numbers.put(new Ownership<>(owner, place), ++lastOwnership);
      }
    });
  }

  /**
   * Sometimes sends a commit for everything that the member owns.
   *
   * @param inputs returns the existing topic partitions that the owner of a partition reads
   */
  void maybeSend(
      Sender sender,
      PartitionSet<K> owned,
      BiFunction<K, Integer, List<OffsetKey>> inputs,
      long nowMs) {
    if (owned.isEmpty() || !rng.chance(SENT_PER_MILLE)) {
      return;
    }
    var offsets = new ArrayList<GroupCommand.OffsetToCommit>();
    owned.forEach((key, partition) -> {
      long number =
          numbers.getOrDefault(new Ownership<>(sender.owner(), new Place<>(key, partition)), 0L);
      for (OffsetKey input : inputs.apply(key, partition)) {
        offsets.add(new GroupCommand.OffsetToCommit(input, number, -1, ""));
      }
    });
    long atMs = nowMs + rng.between(0, rng.pick(List.of(20, 500, 4_000, 15_000)));
    String group = CoordinatorWorld.GROUP;
    GroupCommand<GroupResponse.Committed> command =
        sender.isTransactional()
            ? new GroupCommand.CommitInTransaction(
                group, beginTransaction(atMs), sender.as(), sender.epoch(), true, offsets)
            : new GroupCommand.CommitOffsets(group, sender.as(), sender.epoch(), -1, true, offsets);
    inFlight.add(new Commit(atMs, sender, offsets, command));
  }

  private ProducerRef beginTransaction(long arrivalMs) {
    long endMs = arrivalMs + rng.between(0, MAX_TRANSACTION_MS);
    markers.add(new Marker(endMs, ++lastProducerId, !rng.chance(ABORTED_PER_MILLE)));
    return new ProducerRef(lastProducerId, (short) 0);
  }

  /** Returns the commits that arrive now, and removes them from the network. */
  List<Commit> arriving(long nowMs) {
    List<Commit> due = inFlight.stream().filter(it -> it.atMs() <= nowMs).toList();
    inFlight.removeIf(it -> it.atMs() <= nowMs);
    return due;
  }

  /** Returns the markers that are due, and removes them. None precedes its transaction's commit. */
  List<Marker> ending(long nowMs) {
    long untilMs = inFlight.stream().mapToLong(Commit::atMs).reduce(nowMs, Math::min);
    List<Marker> due = markers.stream().filter(it -> it.atMs() < untilMs).toList();
    markers.removeAll(due);
    return due;
  }

  /**
   * Returns a description of the error in the response, or an empty string. An earlier owner must
   * not overwrite the offset of a later one, and the commit of an entitled sender must succeed.
   */
  String findViolation(Commit commit, GroupResponse.Committed response) {
    Sender sender = commit.sender();
    for (int i = 0; i < commit.offsets().size(); i++) {
      GroupCommand.OffsetToCommit offset = commit.offsets().get(i);
      WireError error = response.errors().get(i);
      if (error != WireError.NONE) {
        if (sender.isEntitled().getAsBoolean()) {
          return "the commit of %s with epoch %d fails with %s although it still owns %s"
              .formatted(sender.owner(), sender.epoch(), error, offset.key());
        }
      } else if (offset.offset() < committed.getOrDefault(offset.key(), 0L)) {
        return "%s overwrites the offset of a later owner of %s with epoch %d"
            .formatted(sender.owner(), offset.key(), sender.epoch());
      } else {
        committed.put(offset.key(), offset.offset());
      }
    }
    return "";
  }
}
