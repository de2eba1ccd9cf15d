package io.dure.controller.election;

import io.dure.base.JoinedEpoch;
import io.dure.base.NodeId;
import io.dure.metadata.VotingSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The answers of a partition's replicas to the fence of one epoch, and which of them may lead it.
 *
 * <p>A committed record is held by {@code commitQuorum} replicas of the voting set that committed
 * it, so at least one of any {@link VotingSet#answersNeeded} replicas holds it. With fewer answers
 * nothing can be decided. While the replicas change, several voting sets may have committed
 * records, and enough answers of each are needed.
 *
 * @param answers the answers of all complete replicas. One that is in no voting set may lead, but
 *     does not count towards the answers needed. The answer of an incomplete replica is left out,
 *     as it may lack committed records.
 */
record FenceResponses(List<VotingSet> sets, Map<NodeId, FenceResponse> answers) {
  /**
   * How far a replica is, ordered by the last epoch that it joined, then by the end of its log.
   *
   * @param start where its log starts; not part of the order
   */
  record FenceResponse(int joinedEpoch, long start, long end) implements Comparable<FenceResponse> {
    boolean isComplete() {
      return !JoinedEpoch.isIncomplete(joinedEpoch);
    }

    /** The last epoch that the replica joined, even if it is incomplete; -1 if none is known. */
    int lastJoined() {
      return JoinedEpoch.last(joinedEpoch);
    }

    /**
     * The order for elections that may lose committed records. Replicas of which no joined epoch is
     * known come last, the longest of them first, whether they are incomplete or still being added.
     */
    static final Comparator<FenceResponse> MOST_HELD =
        Comparator.comparingInt(FenceResponse::lastJoined).thenComparingLong(FenceResponse::end);

    private static final Comparator<FenceResponse> ORDER =
        Comparator.comparingInt(FenceResponse::joinedEpoch).thenComparingLong(FenceResponse::end);

    @Override
    public int compareTo(FenceResponse other) {
      return ORDER.compare(this, other);
    }
  }

  boolean isEnough() {
    return sets.stream().allMatch(set -> answered(set) >= set.answersNeeded());
  }

  /**
   * The log start: everything before it is deleted. A deletion that was confirmed to a client is
   * durable on {@code commitQuorum} replicas of a voting set, as a commit is, so enough answers
   * include it. Deletions of earlier epochs are known from the appointment to the newest joined
   * epoch, so only replicas that joined that epoch count. Another one may have been lost when an
   * unclean election took place: new records may stand at the offsets that it has deleted.
   */
  long logStart() {
    return logStart(answers.values());
  }

  static long logStart(Collection<FenceResponse> all) {
    int newest = all.stream().mapToInt(FenceResponse::lastJoined).max().orElse(-1);
    return all.stream()
        .filter(each -> each.lastJoined() == newest)
        .mapToLong(FenceResponse::start)
        .max()
        .orElse(0);
  }

  private long answered(VotingSet set) {
    return set.replicas().stream().filter(answers::containsKey).count();
  }

  /**
   * The most advanced replica of {@code preference}, which must name all replicas of all voting
   * sets; of equal ones the first. Empty if there are not enough answers.
   */
  Optional<NodeId> furthest(Collection<NodeId> preference) {
    if (!isEnough()) {
      return Optional.empty();
    }
    Optional<NodeId> best = Optional.empty();
    Optional<FenceResponse> furthest = Optional.empty();
    for (NodeId node : preference) {
      FenceResponse fenceResponse = answers.get(node);
      if (fenceResponse != null
          && (furthest.isEmpty() || fenceResponse.compareTo(furthest.get()) > 0)) {
        best = Optional.of(node);
        furthest = Optional.of(fenceResponse);
      }
    }
    return best;
  }

  /**
   * Whether {@code node} certainly holds everything committed, even if it is not the most advanced
   * replica. A replica that joined an epoch holds everything committed before it. So only the
   * newest epoch matters in which a commit was possible, and a replica that joined a later epoch
   * holds everything. For a replica that joined just that epoch, {@link #committedAtMost} is
   * checked for every voting set, as any of them may be the one of that epoch.
   */
  boolean holdsAllCommitted(NodeId node) {
    FenceResponse fenceResponse = answers.get(node);
    if (!isEnough() || fenceResponse == null) {
      return false;
    }
    int newest = newestCommitted();
    return fenceResponse.joinedEpoch() > newest
        || (fenceResponse.joinedEpoch() == newest
            && sets.stream().allMatch(set -> fenceResponse.end() >= committedAtMost(set, newest)));
  }

  /**
   * The newest epoch that a commit quorum may have joined. Later epochs do not count: a leader that
   * reaches no follower joins one epoch after another alone, and would otherwise seem to be the
   * only possible leader.
   */
  private int newestCommitted() {
    return answers.values().stream()
        .mapToInt(FenceResponse::joinedEpoch)
        .filter(epoch ->
            sets.stream().anyMatch(set -> joined(set, epoch).count() >= leastOfQuorum(set)))
        .max()
        .orElse(-1);
  }

  /** The smallest number of replicas of any commit quorum of {@code set} that have answered. */
  private int leastOfQuorum(VotingSet set) {
    return (int) (set.commitQuorum() - (set.replicas().size() - answered(set)));
  }

  private Stream<FenceResponse> joined(VotingSet set, int epoch) {
    return set.replicas().stream()
        .flatMap(node -> Optional.ofNullable(answers.get(node)).stream())
        .filter(fenceResponse -> fenceResponse.joinedEpoch() >= epoch);
  }

  /**
   * An upper limit (exclusive) of what {@code set} has committed in {@code epoch}. Of the replicas
   * that committed a record, at least k = {@link #leastOfQuorum} have answered. All of these joined
   * the epoch or a later one, and their logs end after the record. So the k-th largest end among
   * such answers is an upper limit.
   */
  private long committedAtMost(VotingSet set, int epoch) {
    List<Long> ends =
        joined(set, epoch).map(FenceResponse::end).sorted(Comparator.reverseOrder()).toList();
    int behindRecord = leastOfQuorum(set);
    return ends.size() >= behindRecord ? ends.get(behindRecord - 1) : 0;
  }
}
