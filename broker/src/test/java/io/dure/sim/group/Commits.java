package io.dure.sim.group;

import io.dure.base.TopicId;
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
import java.util.Objects;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * The offset commits of the members. Each new owner of a partition gets a higher number, which it
 * commits as its offset. A commit may arrive late, after its sender has revoked the partition, was
 * removed from the group, or died.
 */
final class Commits {
  private static final int SENT_PER_MILLE = 60;

  private record PartitionKey(TopicId topic, int partition) {}

  private record Ownership(String owner, long number) {}

  private record InFlightCommit(long atMs, String sender, GroupCommand.CommitOffsets commit) {}

  private final SimRng rng;
  private final Map<PartitionKey, Ownership> ownerships = new HashMap<>();
  private final Map<PartitionKey, Long> committed = new HashMap<>();
  private final List<InFlightCommit> inFlight = new ArrayList<>();
  private long lastOwnership;

  /**
   * Creates the tracker.
   *
   * @param rng used only here, so that commits do not influence the other events of a run
   */
  Commits(SimRng rng) {
    this.rng = rng;
  }

  /** Records that {@code owner} reads these partitions. */
  void recordOwner(String owner, PartitionSet<TopicId> partitions) {
    partitions.forEach((topic, partition) -> {
      var place = new PartitionKey(topic, partition);
      Ownership before = ownerships.get(place);
      if (before == null || !before.owner().equals(owner)) {
        ownerships.put(place, new Ownership(owner, ++lastOwnership));
      }
    });
  }

  /** Sometimes sends a commit for all partitions that the member reads. */
  void maybeSend(
      String owner,
      MemberRef as,
      int epoch,
      PartitionSet<TopicId> owned,
      UnaryOperator<PartitionSet<TopicId>> existing,
      Function<TopicId, String> names,
      long nowMs) {
    PartitionSet<TopicId> partitions = existing.apply(owned);
    if (partitions.isEmpty() || !rng.chance(SENT_PER_MILLE)) {
      return;
    }
    var offsets = new ArrayList<GroupCommand.OffsetToCommit>();
    partitions.forEach((topic, partition) ->
        offsets.add(
            new GroupCommand.OffsetToCommit(
                new OffsetKey(names.apply(topic), topic, partition),
                ownerships
                    .getOrDefault(new PartitionKey(topic, partition), new Ownership(owner, 0))
                    .number(),
                -1,
                "")));
    long delayMs = rng.between(0, rng.pick(List.of(20, 500, 4_000, 15_000)));
    inFlight.add(
        new InFlightCommit(
            nowMs + delayMs,
            owner,
            new GroupCommand.CommitOffsets(GroupWorld.GROUP, as, epoch, -1, true, offsets)));
  }

  /** Returns the commits that arrive now, and removes them from the network. */
  List<GroupCommand.CommitOffsets> arriving(long nowMs) {
    List<InFlightCommit> due = inFlight.stream().filter(u -> u.atMs() <= nowMs).toList();
    inFlight.removeAll(due);
    return due.stream().map(InFlightCommit::commit).toList();
  }

  /**
   * Returns a description of the error in the response, or an empty string. An earlier owner must
   * not overwrite the offset of a later one.
   */
  String findViolation(GroupCommand.CommitOffsets commit, GroupResponse.Committed response) {
    for (int i = 0; i < commit.offsets().size(); i++) {
      GroupCommand.OffsetToCommit offset = commit.offsets().get(i);
      var place = new PartitionKey(offset.key().topicId(), offset.key().partition());
      long before = Objects.requireNonNullElse(committed.get(place), 0L);
      if (response.errors().get(i) != WireError.NONE) {
        continue;
      }
      if (offset.offset() < before) {
        return commit.member()
            + " overwrites the offset of a later owner of "
            + place
            + " with epoch "
            + commit.generation();
      }
      committed.put(place, offset.offset());
    }
    return "";
  }
}
