package io.dure.mirror.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.metadata.MetadataRecord;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponsePartition;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;

/** The check reports what would block a promotion after the applications have stopped. */
class SharedRulesCheckTest extends SourceCheckFixture {
  private static final long PRODUCER = 7;
  private static final long DAY_MS = 86_400_000;

  /** The first offset of the open transaction of orders-0 in successive responses. */
  private LongSupplier firstOffset = () -> 500;

  private void openTransaction(long ageMs) {
    lastStable = 500;
    link.on(
        ApiKeys.DESCRIBE_PRODUCERS,
        _ -> {
          var producer =
              new DescribeProducersResponseData.ProducerState()
                  .setProducerId(PRODUCER)
                  .setLastTimestamp(cluster.wallMs() - ageMs)
                  .setCurrentTxnStartOffset(firstOffset.getAsLong());
          var partition =
              new DescribeProducersResponseData.PartitionResponse()
                  .setActiveProducers(List.of(producer));
          var topic =
              new DescribeProducersResponseData.TopicResponse()
                  .setName("orders")
                  .setPartitions(List.of(partition));
          return new DescribeProducersResponseData().setTopics(List.of(topic));
        });
  }

  private void coordinate(int partition) {
    var listed = new ListTransactionsResponseData.TransactionState().setTransactionalId("app");
    link.on(
        ApiKeys.LIST_TRANSACTIONS,
        _ -> new ListTransactionsResponseData().setTransactionStates(List.of(listed)));
    var state = new DescribeTransactionsResponseData.TransactionState().setProducerId(PRODUCER);
    state
        .topics()
        .add(
            new DescribeTransactionsResponseData.TopicData()
                .setTopic("orders")
                .setPartitions(List.of(partition)));
    link.on(
        ApiKeys.DESCRIBE_TRANSACTIONS,
        _ -> new DescribeTransactionsResponseData().setTransactionStates(List.of(state)));
  }

  @Test
  void oldTransactionThatNoCoordinatorHasBlocks() {
    openTransaction(DAY_MS);
    assertThat(findings())
        .startsWith("!Partition orders-0 has a hanging transaction")
        .endsWith("abort --topic orders --partition 0 --start-offset 500");
    coordinate(1);
    assertThat(findings()).as("the producer has moved on").startsWith("!Partition orders-0 has");
  }

  @Test
  void transactionWithOldTimestampsDoesNotHangWhileItsCoordinatorHasIt() {
    openTransaction(DAY_MS);
    coordinate(0);
    assertThat(findings()).isEmpty();
  }

  @Test
  void transactionThatEndsDuringTheCheckDoesNotHang() {
    openTransaction(DAY_MS);
    firstOffset = new AtomicLong(500)::getAndIncrement;
    assertThat(findings()).isEmpty();
  }

  @Test
  void uncertainTransactionIsANote() {
    openTransaction(1_000);
    assertThat(findings()).isEmpty();
    openTransaction(300_000);
    assertThat(findings()).startsWith(" Partition orders-0 may have a hanging");
    openTransaction(DAY_MS);
    link.on(
        ApiKeys.LIST_TRANSACTIONS,
        _ ->
            new ListTransactionsResponseData()
                .setErrorCode(WireError.COORDINATOR_LOAD_IN_PROGRESS.code()));
    assertThat(findings()).startsWith(" Partition orders-0 may have a hanging");
  }

  @Test
  void moreGenerousBrokerLimitsBlockUntilThisClusterHasThem() {
    overrides.putAll(
        Map.of(
            "transaction.max.timeout.ms",
            "3600000",
            "group.min.session.timeout.ms",
            "1000",
            "group.max.session.timeout.ms",
            "5",
            "group.max.size",
            "many",
            "offset.metadata.max.bytes",
            "65536"));
    assertThat(findings())
        .contains(
            "!The source's brokers have transaction.max.timeout.ms=3600000, but this cluster's have 900000",
            "!The source's brokers have group.min.session.timeout.ms=1000",
            " The source's brokers have offset.metadata.max.bytes=65536")
        .doesNotContain("have group.max.");
    nodeSettings.putAll(overrides);
    assertThat(findings()).doesNotContain("!");
  }

  @Test
  void queueThatWouldRepeatRecordsOrLoseASettingIsReported() {
    cluster.write(new MetadataRecord.FeatureLevelSet("share.version", 2));
    link.shareGroup(
        "jobs",
        "orders",
        new DescribeShareGroupOffsetsResponsePartition().setStartOffset(END - 5_001).setLag(1));
    assertThat(findings())
        .contains(" Share group 'jobs' has completed up to 5000 record(s)")
        .doesNotContain("!");
    overrides.put("share.record.lock.duration.ms", "50000000");
    int records = controller.log.size();
    assertThat(findings()).containsPattern("!The settings of group 'jobs' .*record.lock");
    overrides.put("share.record.lock.duration.ms", "20000");
    assertThat(findings()).doesNotContain("!");
    assertThat(controller.log).as("the check changes nothing").hasSize(records);
  }
}
