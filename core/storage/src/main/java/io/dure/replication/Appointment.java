package io.dure.replication;

import io.dure.base.Incarnation;
import io.dure.base.NodeId;
import io.dure.log.format.LogPosition;
import java.util.List;

/**
 * The leader and the voting set of one epoch, as committed in the metadata log or, for the metadata
 * log itself, as decided by the election.
 *
 * @param leaderIncarnation the incarnation of the leader's process; no other process may lead the
 *     epoch
 * @param replicas all voting replicas, including the leader, in preference order
 * @param learners replicas that replicate the log but do not vote, and whose acknowledgments do not
 *     count
 * @param commitQuorum the number of replicas that must store a record durably before it is
 *     committed; at least a majority
 * @param remoteEnd the end of the committed records that are kept outside the replicas. A leader
 *     whose log does not continue them discards it, and resumes there
 */
public record Appointment(
    int epoch,
    NodeId leader,
    Incarnation leaderIncarnation,
    List<NodeId> replicas,
    List<NodeId> learners,
    int commitQuorum,
    LogPosition remoteEnd) {
  public Appointment {
    replicas = List.copyOf(replicas);
    learners = List.copyOf(learners);
  }

  /** Creates the appointment for a log without remote records. */
  public Appointment(
      int epoch,
      NodeId leader,
      Incarnation leaderIncarnation,
      List<NodeId> replicas,
      List<NodeId> learners,
      int commitQuorum) {
    this(epoch, leader, leaderIncarnation, replicas, learners, commitQuorum, LogPosition.START);
  }
}
