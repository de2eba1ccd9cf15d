package io.dure.operations;

import io.dure.base.NodeId;
import io.dure.doctor.Drain;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Derives the {@link Drain} of each broker from an image, which must contain all topics. */
public final class Drains {
  private final ClusterImage image;
  private final Map<NodeId, List<Drain.Led>> byLeader = new HashMap<>();

  public Drains(ClusterImage image) {
    this.image = image;
    for (TopicImage topic : image.topics()) {
      for (PartitionImage partition : topic.partitions()) {
        List<Integer> replicas = partition.members().stream().map(NodeId::value).toList();
        var led = new Drain.Led(topic.name(), partition.id().index(), replicas);
        partition
            .leader()
            .ifPresent(it -> byLeader.computeIfAbsent(it, _ -> new ArrayList<>()).add(led));
      }
    }
  }

  public Drain of(NodeId broker) {
    return Drain.of(
        broker.value(),
        byLeader.getOrDefault(broker, List.of()),
        id -> image.isLive(new NodeId(id)) && !image.isDrained(new NodeId(id)));
  }
}
