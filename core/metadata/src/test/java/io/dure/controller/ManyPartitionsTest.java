package io.dure.controller;

import static io.dure.controller.TestCluster.node;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the controller with 100,000 partitions on ten brokers. */
class ManyPartitionsTest {
  private static final int TOPICS = 100;
  private static final int PARTITIONS = 1_000;
  private static final int BROKERS = 10;
  private static final NodeId DEAD = node(2);

  private final TestCluster cluster = TestCluster.of(BROKERS);

  private Stream<PartitionImage> partitions() {
    return cluster.image.topics().stream().map(TopicImage::partitions).flatMap(List::stream);
  }

  @Test
  @Tag("slow")
  void controllerStaysIdleAndFailsOverWithFewMessages() {
    for (int topic = 0; topic < TOPICS; topic++) {
      cluster.create("t" + topic, PARTITIONS, 3);
    }
    assertThat(partitions()).hasSize(TOPICS * PARTITIONS);
    int written = cluster.log.size();
    cluster.advanceTime(60_000, IntStream.rangeClosed(1, BROKERS).toArray());
    // The balancer may move a few replicas.
    assertThat(cluster.log.size() - written).isLessThan(10);
    cluster.fences.clear();
    cluster.batchSizes.clear();

    cluster.disconnect(DEAD.value());
    assertThat(cluster.fences.size()).isLessThan(2 * BROKERS);
    cluster.respondToAllFences();

    assertThat(partitions())
        .allMatch(
            partition -> partition.leader().filter(leader -> !leader.equals(DEAD)).isPresent());
    assertThat(cluster.batchSizes).allMatch(size -> size <= 1_000).hasSizeLessThan(30);
  }

  @Test
  void newControllerDefersOtherPartitionsUntilAfterLargeFailover() {
    cluster.create("t", 10 * PARTITIONS, 3);
    int[] others = IntStream.rangeClosed(1, BROKERS).filter(each -> each != DEAD.value()).toArray();
    cluster.takeOver(3);
    cluster.disconnect(DEAD.value());
    cluster.respondToAllFences();
    cluster.fences.clear();

    cluster.advanceTime(500, others);
    assertThat(cluster.fences).isEmpty();

    cluster.advanceTime(1_000, others);
    assertThat(cluster.fences).isNotEmpty();
  }
}
