package io.dure.runtime.metadata;

import io.dure.base.Incarnation;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.metadata.BrokerImage;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import io.dure.runtime.host.LoopContext;
import io.dure.runtime.host.MetadataView;
import java.util.HashSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * The latest committed image and the last known leader of the metadata log. Written by the metadata
 * loop and read by all threads.
 */
final class PublishedMetadata implements MetadataView {
  /**
   * A node that has not reached a metadata leader for this long considers itself partitioned from
   * the majority.
   */
  private static final long MINORITY_MS = 1_000;

  private final LoopContext context;
  private long leaderSeenMs;
  private volatile ClusterImage image;
  private volatile Optional<NodeId> leader = Optional.empty();
  private volatile int leaderEpoch = -1;
  private volatile Optional<Incarnation> incarnation = Optional.empty();
  private volatile boolean minority;
  private volatile OptionalLong inContactSinceMs = OptionalLong.empty();

  /**
   * After an unclean shutdown, the partitions assigned to this node when this process was
   * registered.
   */
  private volatile Optional<Set<PartitionId>> assignedAtRegistration = Optional.empty();

  PublishedMetadata(LoopContext context, ClusterImage image) {
    this.context = context;
    this.image = image;
  }

  @Override
  public ClusterImage image() {
    return image;
  }

  @Override
  public Optional<Incarnation> incarnation() {
    return incarnation;
  }

  @Override
  public Optional<NodeId> leader() {
    return leader;
  }

  @Override
  public int leaderEpoch() {
    return leaderEpoch;
  }

  @Override
  public boolean isMinority() {
    return minority;
  }

  @Override
  public OptionalLong inContactSinceMs() {
    return inContactSinceMs;
  }

  @Override
  public boolean wasAssignedAtUncleanStop(PartitionId partition) {
    return !context.states().stoppedCleanly()
        && assignedAtRegistration.map(assigned -> assigned.contains(partition)).orElse(true);
  }

  void start() {
    leaderSeenMs = context.clock().nowMs();
  }

  /**
   * Publishes a newer committed image, and the registration of this process if the image contains
   * it.
   */
  void publish(ClusterImage newer) {
    image = newer;
    Optional<Incarnation> before = incarnation;
    incarnation =
        newer
            .broker(context.settings().self())
            .filter(broker -> broker.process().equals(context.settings().process()))
            .map(BrokerImage::incarnation);
    if (incarnation.isPresent() && !incarnation.equals(before)) {
      context.states().registered(incarnation.get(), context.loop());
      if (assignedAtRegistration.isEmpty() && !context.states().stoppedCleanly()) {
        assignedAtRegistration = Optional.of(assignedIn(newer));
      }
    }
  }

  private Set<PartitionId> assignedIn(ClusterImage newer) {
    Set<PartitionId> assigned = new HashSet<>();
    for (TopicImage topic : newer.topics()) {
      for (PartitionImage partition : topic.partitions()) {
        if (partition.hasMember(context.settings().self())) {
          assigned.add(partition.id());
        }
      }
    }
    return Set.copyOf(assigned);
  }

  void onLeader(int epoch, Optional<NodeId> newLeader) {
    leaderEpoch = epoch;
    leader = newLeader;
  }

  void onTick(long nowMs, OptionalLong contactSinceMs) {
    inContactSinceMs = contactSinceMs;
    if (leader.isPresent() && context.peerLiveness().reachable(leader.get())) {
      leaderSeenMs = nowMs;
    }
    minority = nowMs - leaderSeenMs > MINORITY_MS;
  }
}
