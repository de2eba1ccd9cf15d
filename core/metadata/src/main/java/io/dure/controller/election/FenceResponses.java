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
 * The responses of a partition's replicas to the fence of one epoch, and the rules that determine
 * which replicas may lead it.
 *
 * <p>A committed record is stored on {@code commitQuorum} replicas of the voting set that committed
 * it, so at least one of any {@link VotingSet#requiredResponses} replicas has it. With fewer
 * responses nothing can be decided. During a replica change, several voting sets may have committed
 * records, and enough responses are required from each.
 *
 * @param responses the responses of all complete replicas. A replica that is in no voting set may
 *     lead, but does not count toward the required responses. The response of an incomplete replica
 *     is excluded, because the replica may lack committed records.
 */
record FenceResponses(List<VotingSet> sets, Map<NodeId, FenceResponse> responses) {
  /**
   * The position of a replica, ordered by its last joined epoch, then by its log end offset.
   *
   * @param start its log start offset; not part of the order
   */
  record FenceResponse(int joinedEpoch, long start, long end) implements Comparable<FenceResponse> {
    boolean isComplete() {
      return !JoinedEpoch.isIncomplete(joinedEpoch);
    }

    /** Returns the last epoch that the replica joined, even if it is incomplete; -1 if unknown. */
    int lastJoined() {
      return JoinedEpoch.last(joinedEpoch);
    }

    /**
     * The order for elections that may lose committed records. Replicas with no known joined epoch
     * rank lowest, the longest log first among them, whether they are incomplete or still being
     * added.
     */
    static final Comparator<FenceResponse> UNCLEAN_ORDER =
        Comparator.comparingInt(FenceResponse::lastJoined).thenComparingLong(FenceResponse::end);

    private static final Comparator<FenceResponse> ORDER =
        Comparator.comparingInt(FenceResponse::joinedEpoch).thenComparingLong(FenceResponse::end);

    @Override
    public int compareTo(FenceResponse other) {
      return ORDER.compare(this, other);
    }
  }

  boolean isEnough() {
    return sets.stream().allMatch(set -> responseCount(set) >= set.requiredResponses());
  }

  /**
   * Returns the log start offset; all earlier records are deleted. A deletion that was acknowledged
   * to a client is durable on {@code commitQuorum} replicas of a voting set, like a commit, so any
   * sufficient set of responses includes it. Deletions of earlier epochs are known from the
   * appointment to the newest joined epoch, so only replicas that joined that epoch are considered.
   * Any other replica may have been lost at the time of an unclean election, in which case new
   * records may occupy the offsets that it has deleted.
   */
  long logStart() {
    return logStart(responses.values());
  }

  static long logStart(Collection<FenceResponse> all) {
    int newest = all.stream().mapToInt(FenceResponse::lastJoined).max().orElse(-1);
    return all.stream()
        .filter(each -> each.lastJoined() == newest)
        .mapToLong(FenceResponse::start)
        .max()
        .orElse(0);
  }

  private long responseCount(VotingSet set) {
    return set.voters().stream().filter(responses::containsKey).count();
  }

  /**
   * Returns the most advanced replica of {@code preference}, which must contain all replicas of all
   * voting sets; ties go to the first. Returns empty if there are not enough responses.
   */
  Optional<NodeId> mostAdvanced(Collection<NodeId> preference) {
    if (!isEnough()) {
      return Optional.empty();
    }
    Optional<NodeId> best = Optional.empty();
    Optional<FenceResponse> mostAdvanced = Optional.empty();
    for (NodeId node : preference) {
      FenceResponse fenceResponse = responses.get(node);
      if (fenceResponse != null
          && (mostAdvanced.isEmpty() || fenceResponse.compareTo(mostAdvanced.get()) > 0)) {
        best = Optional.of(node);
        mostAdvanced = Optional.of(fenceResponse);
      }
    }
    return best;
  }

  /**
   * Returns whether {@code node} is guaranteed to have all committed records, even if it is not the
   * most advanced replica. A replica that joined an epoch has everything committed before that
   * epoch. Therefore only the newest epoch in which a commit was possible matters, and a replica
   * that joined a later epoch has all committed records. For a replica that joined exactly that
   * epoch, {@link #committedUpperBound} is checked for every voting set, because any of them may be
   * the voting set of that epoch.
   */
  boolean hasAllCommitted(NodeId node) {
    FenceResponse fenceResponse = responses.get(node);
    if (!isEnough() || fenceResponse == null) {
      return false;
    }
    int newest = newestCommitted();
    return fenceResponse.joinedEpoch() > newest
        || (fenceResponse.joinedEpoch() == newest
            && sets.stream()
                .allMatch(set -> fenceResponse.end() >= committedUpperBound(set, newest)));
  }

  /**
   * Returns the newest epoch that a commit quorum may have joined. Later epochs are ignored: a
   * leader that cannot reach any follower joins one epoch after another alone, and would otherwise
   * appear to be the only possible leader.
   */
  private int newestCommitted() {
    return responses.values().stream()
        .mapToInt(FenceResponse::joinedEpoch)
        .filter(epoch ->
            sets.stream().anyMatch(set -> joined(set, epoch).count() >= minQuorumResponses(set)))
        .max()
        .orElse(-1);
  }

  /**
   * Returns the minimum number of replicas in any commit quorum of {@code set} that have responded.
   */
  private int minQuorumResponses(VotingSet set) {
    return (int) (set.commitQuorum() - (set.voters().size() - responseCount(set)));
  }

  private Stream<FenceResponse> joined(VotingSet set, int epoch) {
    return set.voters().stream()
        .flatMap(node -> Optional.ofNullable(responses.get(node)).stream())
        .filter(fenceResponse -> fenceResponse.joinedEpoch() >= epoch);
  }

  /**
   * Returns an upper bound (exclusive) on the offsets that {@code set} has committed in {@code
   * epoch}. At least k = {@link #minQuorumResponses} of the replicas that committed a record have
   * responded. All of them joined the epoch or a later one, and their logs end after the record.
   * The k-th largest log end offset among such responses is therefore an upper bound.
   */
  private long committedUpperBound(VotingSet set, int epoch) {
    List<Long> ends =
        joined(set, epoch).map(FenceResponse::end).sorted(Comparator.reverseOrder()).toList();
    int minResponders = minQuorumResponses(set);
    return ends.size() >= minResponders ? ends.get(minResponders - 1) : 0;
  }
}
