package io.dure.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.broker.replica.DescribeLogDirsHandler;
import io.dure.broker.request.FakeReply;
import io.dure.broker.request.FakeVolume;
import io.dure.wire.WireError;
import java.util.List;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData.DescribableLogDirTopic;
import org.apache.kafka.common.message.DescribeLogDirsRequestData.DescribableLogDirTopicCollection;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsPartition;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that DescribeLogDirs returns the sizes of a broker's replicas and reports offline replicas.
 */
class DescribeLogDirsTest {
  private final FakeCluster cluster = new FakeCluster();
  private final FakePartitions partitions = new FakePartitions();

  @BeforeEach
  void setUp() {
    TopicId orders = cluster.topic("orders", 2);
    partitions.lead(new PartitionId(orders, 0), 5);
    partitions.lead(new PartitionId(orders, 1), 7);
    partitions.lead(new PartitionId(cluster.topic("bills", 1), 0), 1);
  }

  private DescribeLogDirsResult describe(DescribeLogDirsRequestData request, int version) {
    List<DescribeLogDirsResult> results = describeAll(request, version);
    assertThat(results).hasSize(1);
    return results.getFirst();
  }

  private List<DescribeLogDirsResult> describeAll(DescribeLogDirsRequestData request, int version) {
    var reply = new FakeReply<DescribeLogDirsResponseData>(ApiKeys.DESCRIBE_LOG_DIRS, version);
    new DescribeLogDirsHandler(cluster, partitions, new FakeVolume())
        .handle(request, cluster.request(version), reply);
    cluster.loop.turn();
    return reply.get().results();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5})
  void nullTopicListReturnsAllPartitionSizes(int version) {
    DescribeLogDirsResult directory =
        describe(new DescribeLogDirsRequestData().setTopics(null), version);

    assertThat(directory.logDir()).isEqualTo("/data");
    assertThat(directory.topics()).extracting(t -> t.name()).containsExactly("bills", "orders");
    assertThat(directory.topics().getLast().partitions())
        .extracting(DescribeLogDirsPartition::partitionSize)
        .containsExactlyInAnyOrder(50L, 70L);
    if (version >= 4) {
      assertThat(directory.totalBytes()).isEqualTo(1_000);
      assertThat(directory.usableBytes()).isEqualTo(600);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 5})
  void returnsOnlyRequestedPartitions(int version) {
    var topics = new DescribableLogDirTopicCollection();
    topics.add(new DescribableLogDirTopic().setTopic("orders").setPartitions(List.of(1, 9)));
    topics.add(new DescribableLogDirTopic().setTopic("nowhere").setPartitions(List.of(0)));

    DescribeLogDirsResult directory =
        describe(new DescribeLogDirsRequestData().setTopics(topics), version);

    assertThat(directory.topics())
        .singleElement()
        .satisfies(t -> {
          assertThat(t.name()).isEqualTo("orders");
          assertThat(t.partitions())
              .singleElement()
              .satisfies(p -> assertThat(p.partitionIndex()).isEqualTo(1));
        });
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 5})
  void emptyTopicListReturnsNoPartitions(int version) {
    assertThat(describe(new DescribeLogDirsRequestData(), version).topics()).isEmpty();
  }

  @Test
  void failedReplicaIsReportedAsSeparateLogDirWithStorageError() {
    partitions.failed(new PartitionId(cluster.topic("lost", 1), 0), "lost-0");

    List<DescribeLogDirsResult> all =
        describeAll(new DescribeLogDirsRequestData().setTopics(null), 5);

    assertThat(all).hasSize(2);
    assertThat(all.getFirst().errorCode()).isZero();
    assertThat(all.getLast().logDir()).isEqualTo("/data/lost-0");
    assertThat(all.getLast().errorCode()).isEqualTo(WireError.KAFKA_STORAGE_ERROR.code());
  }
}
