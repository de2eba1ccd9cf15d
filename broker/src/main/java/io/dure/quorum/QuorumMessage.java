package io.dure.quorum;

import io.dure.base.Assurance;
import io.dure.codec.Id;

/** A message by which the voters of the metadata log elect its leader. */
public sealed interface QuorumMessage {
  /**
   * A candidate asks for a vote. With {@code preVote} it only asks whether it would get the vote,
   * and the receiver persists nothing (Ongaro's thesis, 9.6). The larger (joinedEpoch, end) wins,
   * as in the appointment of a partition's leader.
   *
   * @param cededEpoch the newest epoch whose leader is known to have asked for a transfer of
   *     leadership, so that voters need not miss it first; -1: none
   */
  @Id(1)
  record VoteRequest(int epoch, boolean preVote, int joinedEpoch, long end, int cededEpoch)
      implements QuorumMessage {}

  @Id(2)
  record VoteResponse(int epoch, boolean preVote, boolean granted, Assurance assurance)
      implements QuorumMessage {}

  /** The leader of {@code epoch} asks a voter to stand for election at once. */
  @Id(3)
  record TimeoutNow(int epoch) implements QuorumMessage {}

  /**
   * A voter that may have lost its votes requests the epochs of the others. The response is a
   * rejected pre-vote, which states the epoch.
   */
  @Id(4)
  record EpochRequest() implements QuorumMessage {}
}
