package io.dure.runtime;

import io.dure.base.Incarnation;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import io.dure.runtime.host.LoopContext;
import io.dure.runtime.host.MetadataView;
import io.dure.runtime.partition.LoopReplicas;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/**
 * Publishes each new committed image to the replicas on all event loops and to listeners. Accessed
 * only from the metadata loop, except for {@link #addListener}.
 */
final class ImagePublisher {
  private final LoopContext context;
  private final MetadataView metadata;
  private final List<LoopReplicas> replicasByLoop;
  private final BrokerLifecycle brokerLifecycle;
  private final CopyOnWriteArrayList<Consumer<ClusterImage>> listeners =
      new CopyOnWriteArrayList<>();
  private boolean markingIncomplete;

  ImagePublisher(
      LoopContext context,
      MetadataView metadata,
      List<LoopReplicas> replicasByLoop,
      BrokerLifecycle brokerLifecycle) {
    this.context = context;
    this.metadata = metadata;
    this.replicasByLoop = replicasByLoop;
    this.brokerLifecycle = brokerLifecycle;
  }

  void addListener(Consumer<ClusterImage> listener) {
    listeners.add(listener);
  }

  void publish(ClusterImage image) {
    context.peerLiveness().onImage(image);
    Optional<Incarnation> incarnation = metadata.incarnation();
    if (incarnation.isPresent() && context.states().isInDoubt()) {
      markReplicasIncomplete(image);
    } else {
      for (LoopReplicas replicas : replicasByLoop) {
        replicas.loop().run(() -> replicas.onImage(image, incarnation));
      }
    }
    listeners.forEach(listener -> listener.accept(image));
    brokerLifecycle.onImage();
  }

  /**
   * Durably marks all replicas currently assigned to this node as incomplete, before any of them is
   * opened. Replicas of topics created later have lost no data.
   */
  private void markReplicasIncomplete(ClusterImage image) {
    if (markingIncomplete) {
      return;
    }
    markingIncomplete = true;
    NodeId self = context.settings().self();
    Map<PartitionId, Integer> epochs = new HashMap<>();
    for (TopicImage topic : image.topics()) {
      for (PartitionImage partition : topic.partitions()) {
        if (partition.hasMember(self) && partition.epoch() >= 0) {
          epochs.put(partition.id(), partition.epoch());
        }
      }
    }
    context
        .states()
        .markUnknownReplicasIncomplete(
            epochs,
            context.loop(),
            () -> {
              markingIncomplete = false;
              publish(metadata.image());
            });
  }
}
