package io.dure.operations;

import io.dure.base.NodeId;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.TopicImage;
import io.dure.rpc.TeamReport;
import io.dure.rpc.TypedRequest;
import io.dure.security.Authorizer;
import java.util.List;
import java.util.Optional;

/**
 * The console's view of its broker and, through that broker, of the cluster. Thread-safe. Methods
 * that need data from the event loops block briefly.
 */
public interface NodeView {
  NodeId self();

  /**
   * Returns the latest committed image on this broker. It is empty until the broker has joined the
   * cluster.
   */
  ClusterImage image();

  /**
   * Returns short, human-readable reasons why this broker is not serving clients yet, or an empty
   * list if it is ready.
   */
  List<String> waitsFor();

  /** Returns the number of this broker's replicas that have yet to catch up after its start. */
  int unsyncedReplicas();

  /**
   * Returns this broker's view of the metadata quorum, or empty until it has joined the cluster.
   */
  Optional<Quorum> quorum();

  /**
   * @param controllerHere whether this broker is the active controller
   * @param committed the end offset (exclusive) of the records known to be committed
   * @param behind the number of records that are not yet durable on each broker; known only to the
   *     leader
   */
  record Quorum(
      Optional<NodeId> leader,
      int epoch,
      boolean controllerHere,
      long committed,
      List<NodeId> voters,
      List<Behind> behind) {
    public Quorum {
      voters = List.copyOf(voters);
      behind = List.copyOf(behind);
    }
  }

  record Behind(NodeId node, long records) {}

  /** Returns whether a message from the node arrived within about the last second. */
  boolean reachable(NodeId node);

  /** Returns whether replicas of the topic acknowledge records before flushing them. */
  boolean acknowledgesUnflushed(TopicImage topic);

  /** Returns whether the topic is compacted, by its own setting or by the brokers' default. */
  boolean isCompacted(TopicImage topic);

  /** Counts bytes against a user's consume quota, and returns how long the user is throttled. */
  long countConsumed(String principal, long bytes);

  /**
   * Returns all teams, without their lists of topics. The caller must filter the names of topics.
   */
  List<TeamReport> teams();

  Security security();

  /**
   * @param isSecure whether the cluster was created as a secure cluster, or was converted to one
   * @param authorizer the rules by which this broker evaluates ACLs; empty if ACLs are disabled
   * @param hasLogins whether a listener of this broker authenticates users by password
   */
  record Security(boolean isSecure, Optional<Authorizer> authorizer, boolean hasLogins) {}

  /** Sends a query to a broker, which may be this one. Blocks, and returns empty on timeout. */
  <R> Optional<R> request(NodeId node, TypedRequest<R> request);

  /** Returns the wall-clock time in milliseconds since the epoch. */
  long wallMs();
}
