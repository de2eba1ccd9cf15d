package io.dure.it.mirror;

import static io.dure.it.fixture.MirrorPair.ORDERS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dure.it.fixture.MirrorPair;
import io.dure.rpc.MirrorState;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the commands report every known difference between two broker processes. */
@Tag("soak")
class MirrorDifferencesIT {
  @TempDir Path directory;

  private static void commit(Admin admin, String group, long offset) throws Exception {
    admin
        .alterConsumerGroupOffsets(group, Map.of(ORDERS, new OffsetAndMetadata(offset)))
        .all()
        .get();
  }

  private static String failure(MirrorPair.Side side, String line) throws Exception {
    var result = side.run(line);
    assertThat(result.status()).as("%s", result).isEqualTo(1);
    return result.out() + result.errors();
  }

  /** Starts a promotion, and waits until the command prints these blockers. */
  private static void awaitBlockers(MirrorPair.Side side, String options, String... texts)
      throws Exception {
    String promote = "mirror promote old --yes --timeout 5s";
    assertThat(failure(side, promote + options)).contains("the promotion continues");
    await()
        .atMost(Duration.ofMinutes(2))
        .untilAsserted(() -> assertThat(failure(side, promote)).contains(texts));
  }

  @Test
  @SuppressWarnings("removal")
  void differencesBlockUntilAcceptedAndRemainAfterARestart() throws Exception {
    try (var pair = new MirrorPair(directory);
        Admin source = pair.source.admin();
        Admin local = pair.target.admin()) {
      MirrorPair.Side target = pair.target;
      pair.source.createOrders();
      pair.source.write("a", "b");
      source.createTopics(List.of(new NewTopic("retired", 1, (short) 1))).all().get();
      commit(source, "app", 1);
      pair.mirror(2);

      source.deleteTopics(List.of("retired")).all().get();
      target.awaitMirror(MirrorState.INCOMPLETE, 2);
      assertThat(target.ok("mirror status")).contains("no lag", "--erase-topics --topics retired");
      assertThat(target.ok("mirror delete old --erase-topics --topics retired --yes"))
          .contains("erased topic retired");
      target.awaitMirror(MirrorState.IN_SYNC, 2);

      commit(local, "app", 2);
      local.createTopics(List.of(new NewTopic("both", 1, (short) 1))).all().get();
      source.createTopics(List.of(new NewTopic("both", 1, (short) 1))).all().get();
      target.awaitMirror(MirrorState.INCOMPLETE, 2);
      assertThat(failure(target, "mirror verify old")).contains("not compared: Topic 'both'");
      awaitBlockers(target, "", "--accept OFFSETS_AHEAD:app", "--accept TOPIC_NOT_COPIED:both");

      String accept = " --accept OFFSETS_AHEAD:app --accept TOPIC_NOT_COPIED";
      try (var producer =
          pair.source.producer(
              Map.of("transactional.id", "shop", "transaction.timeout.ms", "600000"))) {
        producer.initTransactions();
        producer.beginTransaction();
        producer.sendOffsetsToTransaction(
            Map.of(ORDERS, new OffsetAndMetadata(1)), new ConsumerGroupMetadata("first"));
        awaitBlockers(target, accept, "'first' has offsets in an open transaction");
        producer.commitTransaction();
      }
      assertThat(target.ok("mirror promote old --yes"))
          .contains("Restart the applications", "[OFFSETS_AHEAD]", "[TOPIC_NOT_COPIED]");
      assertThat(target.read("first")).containsExactly("1=b");

      target.broker().kill();
      target.broker().restart();
      target.broker().awaitReady();
      assertThat(target.ok("mirror status -o json")).contains("\"code\":\"OFFSETS_AHEAD\"");
      pair.source.write("late");
      assertThat(failure(target, "mirror delete old"))
          .contains("orders-0: offsets 2 to 2", "add --yes");
      assertThat(target.ok("mirror status"))
          .contains("source last checked", "[OFFSETS_AHEAD]")
          .containsPattern("promoted +2 +3");
      target.ok("mirror delete old --yes");
    }
  }
}
