package io.dure.sim.group;

import io.dure.base.TopicId;
import io.dure.group.GroupAnswer;
import io.dure.group.GroupCommand;
import io.dure.group.MemberRef;
import io.dure.group.OffsetKey;
import io.dure.group.consumer.PartitionSet;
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
 * The offset commits of the members. Each time a partition gets another owner, that owner gets a
 * higher number and commits it as offset. A commit may arrive late, after its sender has given the
 * partition up, was removed from the group, or died.
 */
final class Commits {
  private static final int SENT_PER_MILLE = 60;

  private record Place(TopicId topic, int partition) {}

  private record Tenure(String owner, long number) {}

  private record UnderWay(long atMs, String sender, GroupCommand.CommitOffsets commit) {}

  private final SimRng rng;
  private final Map<Place, Tenure> tenures = new HashMap<>();
  private final Map<Place, Long> committed = new HashMap<>();
  private final List<UnderWay> underWay = new ArrayList<>();
  private long lastTenure;

  /**
   * @param rng used only here, so that commits do not influence the other events of a run
   */
  Commits(SimRng rng) {
    this.rng = rng;
  }

  /** Records that {@code owner} reads these partitions. */
  void owns(String owner, PartitionSet partitions) {
    partitions.forEach((topic, partition) -> {
      var place = new Place(topic, partition);
      Tenure before = tenures.get(place);
      if (before == null || !before.owner().equals(owner)) {
        tenures.put(place, new Tenure(owner, ++lastTenure));
      }
    });
  }

  /** Sometimes sends a commit for all partitions that the member reads. */
  void maybeSend(
      String owner,
      MemberRef as,
      int epoch,
      PartitionSet owned,
      UnaryOperator<PartitionSet> existing,
      Function<TopicId, String> names,
      long nowMs) {
    PartitionSet partitions = existing.apply(owned);
    if (partitions.isEmpty() || !rng.chance(SENT_PER_MILLE)) {
      return;
    }
    var offsets = new ArrayList<GroupCommand.OffsetToCommit>();
    partitions.forEach((topic, partition) ->
        offsets.add(
            new GroupCommand.OffsetToCommit(
                new OffsetKey(names.apply(topic), topic, partition),
                tenures.getOrDefault(new Place(topic, partition), new Tenure(owner, 0)).number(),
                -1,
                "")));
    long delayMs = rng.between(0, rng.pick(List.of(20, 500, 4_000, 15_000)));
    underWay.add(
        new UnderWay(
            nowMs + delayMs,
            owner,
            new GroupCommand.CommitOffsets(GroupWorld.GROUP, as, epoch, -1, true, offsets)));
  }

  /** Returns the commits that arrive now, and removes them from the network. */
  List<GroupCommand.CommitOffsets> arriving(long nowMs) {
    List<UnderWay> due = underWay.stream().filter(u -> u.atMs() <= nowMs).toList();
    underWay.removeAll(due);
    return due.stream().map(UnderWay::commit).toList();
  }

  /**
   * Returns why the answer is wrong, or an empty text: an older owner must not overwrite the offset
   * of a later one.
   */
  String fault(GroupCommand.CommitOffsets commit, GroupAnswer.Committed answer) {
    for (int i = 0; i < commit.offsets().size(); i++) {
      GroupCommand.OffsetToCommit offset = commit.offsets().get(i);
      var place = new Place(offset.key().topicId(), offset.key().partition());
      long before = Objects.requireNonNullElse(committed.get(place), 0L);
      if (answer.errors().get(i) != WireError.NONE) {
        continue;
      }
      if (offset.offset() < before) {
        return commit.member()
            + " commits over a later owner of "
            + place
            + " with epoch "
            + commit.generation();
      }
      committed.put(place, offset.offset());
    }
    return "";
  }
}
