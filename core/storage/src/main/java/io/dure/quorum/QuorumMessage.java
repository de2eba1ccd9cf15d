package io.dure.quorum;

import io.dure.base.Assurance;
import io.dure.codec.Id;

/** A message that the voters of the metadata log exchange to elect its leader. */
public sealed interface QuorumMessage {
  /**
   * A candidate requests a vote. With {@code preVote} it only checks whether it would get the vote,
   * and the receiver persists nothing (Ongaro's thesis, 9.6). The larger (joinedEpoch, end) wins,
   * as in the appointment of a partition leader.
   *
   * @param transferEpoch the newest epoch whose leader is known to have requested a leadership
   *     transfer, so that voters need not time out on it first; -1 if none
   */
  @Id(1)
  record VoteRequest(int epoch, boolean preVote, int joinedEpoch, long end, int transferEpoch)
      implements QuorumMessage {}

  @Id(2)
  record VoteResponse(int epoch, boolean preVote, boolean granted, Assurance assurance)
      implements QuorumMessage {}

  /** The leader of {@code epoch} requests that a voter start an election immediately. */
  @Id(3)
  record TimeoutNow(int epoch) implements QuorumMessage {}

  /**
   * A voter that may have lost its votes requests the epochs of the other voters. The response is a
   * rejected pre-vote, which contains the epoch.
   */
  @Id(4)
  record EpochRequest() implements QuorumMessage {}
}
