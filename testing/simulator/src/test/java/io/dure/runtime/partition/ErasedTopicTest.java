package io.dure.runtime.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.controller.api.Command;
import io.dure.log.PartitionLog;
import io.dure.runtime.partition.api.Partitions.AppendOutcome;
import io.dure.sim.SimClient;
import io.dure.sim.SimCluster;
import io.dure.sim.SimNode;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A replica stays open for a moment after its node has published the erasure of its topic. */
class ErasedTopicTest {
  private final SimCluster cluster =
      new SimCluster(1, 1, 2).withSettings(_ -> Map.of("restore.window.ms", "0")).startAll();
  private final SimClient client = new SimClient(cluster);

  /**
   * The erasure also removes the restrictions of a mirror's copy, which must never accept a write.
   */
  @Test
  void appendThatMeetsTheErasureIsRejected() {
    client.awaitServing();
    TopicId topic = client.createTopic("t", 8, 1);
    PartitionId partition =
        IntStream.range(0, 8)
            .mapToObj(i -> new PartitionId(topic, i))
            .filter(it -> PartitionRouter.loopOf(it, 2) == 1)
            .findFirst()
            .orElseThrow();
    client.produceUntilCommitted(partition, "first");
    SimNode node = cluster.sim(client.awaitLeader(partition));
    var outcome = new SimClient.Pending<AppendOutcome>();
    node.loopOf(1).freeze();
    node.node()
        .partitions()
        .append(partition, SimClient.batch("late"), -1, Long.MAX_VALUE, Runnable::run, outcome);
    PartitionLog log = node.node().replicasByLoop().get(1).host(partition).orElseThrow().log();
    node.node()
        .command(
            new Command.DeleteTopics(List.of(new Command.TopicRef.ById(topic))),
            Runnable::run,
            _ -> {});
    cluster.runUntil("the erasure", 500, () -> node.node().completeImage().topic(topic).isEmpty());

    node.loopOf(1).thaw();
    client.awaitResponse(outcome);

    assertThat(outcome.get()).isInstanceOf(AppendOutcome.Rejected.class);
    assertThat(log.endOffset()).isEqualTo(1);
  }
}
