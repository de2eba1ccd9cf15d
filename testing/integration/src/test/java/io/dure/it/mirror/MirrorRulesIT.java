package io.dure.it.mirror;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dure.base.Repository;
import io.dure.exchanges.KafkaProcess;
import io.dure.it.fixture.ClusterFork;
import io.dure.it.fixture.MirrorPair;
import io.dure.it.fixture.RawConnection;
import io.dure.it.fixture.ShareQueue;
import io.dure.rpc.MirrorState;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AbortTransactionSpec;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The check, the status, the verification and the promotion of a mirror agree about its source. */
@Tag("soak")
class MirrorRulesIT {
  private static final String MAX_TIMEOUT = "transaction.max.timeout.ms";
  private static final long PRODUCER = 4_711;

  @TempDir private Path directory;

  @Test
  void deletedGroupStartsAgainAndNewTopicFailsTheVerification() throws Exception {
    try (var pair = new MirrorPair(directory)) {
      pair.source.createOrders();
      pair.source.write("a", "b");
      pair.source.ok("group reset shop --create --topic orders --to 2");
      pair.mirror(2);
      ShareQueue.until(
          "the offset to be copied",
          () -> pair.target.run("group export shop").out().contains("orders,0,2"));

      // A topic with this name is never copied, however soon the mirror notices it.
      pair.target.ok("topic create invoices");
      pair.source.ok("topic create invoices");
      var verification = pair.target.run("mirror verify old");
      assertThat(verification.status()).isEqualTo(1);
      assertThat(verification.out()).contains("not compared: Topic 'invoices'");

      pair.source.ok("group delete shop");
      pair.target.ok("mirror promote old --yes --topics orders");
      assertThat(pair.target.read("shop")).containsExactly("0=a", "1=b");
    }
  }

  /** Needs the jars of Apache Kafka, which {@code ./dev compare} downloads. */
  @Test
  void hangingTransactionAndBrokerLimitOfKafkaAreReportedBeforeThePromotion() throws Exception {
    Path fetched = Repository.file("testing/bench/kafka/target/lib");
    Path libraries = Path.of(System.getProperty("dure.it.kafka", fetched.toString()));
    assumeTrue(Files.isDirectory(libraries), "Apache Kafka is not in " + libraries);
    var settings =
        List.of("transaction.partition.verification.enable=false", MAX_TIMEOUT + "=3600000");
    try (var kafka = KafkaProcess.start(libraries, settings);
        var dure = ClusterFork.start(1, directory)) {
      var source = new MirrorPair.Side(dure.broker(1), "127.0.0.1:" + kafka.port());
      var target = new MirrorPair.Side(dure.broker(1), dure.bootstrap());
      source.createOrders();
      source.write("a");
      hang(kafka.port());
      String[] texts = {
        "orders-0 has a hanging transaction", "--start-offset 1", MAX_TIMEOUT + "=3600000"
      };

      var check = target.run("mirror check --from " + source.address());
      assertThat(check.status()).isEqualTo(1);
      assertThat(check.out()).contains(texts).contains("2 findings would block");
      target.ok("mirror create old --skip-check --from " + source.address());
      target.awaitMirror(MirrorState.INCOMPLETE, 2);
      ShareQueue.until(
          "the status to report both",
          () -> Stream.of(texts).allMatch(target.ok("mirror status old")::contains));

      try (Admin admin = source.admin()) {
        admin
            .abortTransaction(new AbortTransactionSpec(MirrorPair.ORDERS, PRODUCER, (short) 0, 0))
            .all()
            .get();
      }
      assertThat(target.ok("mirror promote old --yes --accept SETTINGS_NOT_COPIED:" + MAX_TIMEOUT))
          .contains("at the switch: [SETTINGS_NOT_COPIED]");
      assertThat(target.read("any")).containsExactly("0=a");
    }
  }

  /** Writes yesterday's transactional batch for a producer that no coordinator knows. */
  private static void hang(int port) throws Exception {
    var record =
        new SimpleRecord(System.currentTimeMillis() - Duration.ofDays(1).toMillis(), new byte[1]);
    var records =
        MemoryRecords.withTransactionalRecords(Compression.NONE, PRODUCER, (short) 0, 0, record);
    var request =
        new ProduceRequestData()
            .setAcks((short) -1)
            .setTimeoutMs(30_000)
            .setTransactionalId("lost");
    request
        .topicData()
        .add(
            new ProduceRequestData.TopicProduceData()
                .setName(MirrorPair.ORDERS.topic())
                .setPartitionData(
                    List.of(new ProduceRequestData.PartitionProduceData().setRecords(records))));
    try (var connection = new RawConnection(port)) {
      ProduceResponseData response = connection.sendAndReceive(ApiKeys.PRODUCE, 9, request);
      assertThat(response.responses().iterator().next().partitionResponses().getFirst().errorCode())
          .isZero();
    }
  }
}
