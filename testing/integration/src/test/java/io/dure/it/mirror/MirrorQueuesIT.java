package io.dure.it.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.it.fixture.MirrorPair;
import io.dure.it.fixture.ShareQueue;
import java.nio.file.Path;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Moves a queue from one cluster to another, with unmodified share consumers. */
@Tag("soak")
class MirrorQueuesIT {
  @TempDir private Path directory;

  @Test
  void waitingRecordsAreDeliveredAfterThePromotion() throws Exception {
    try (var pair = new MirrorPair(directory);
        var before = new ShareQueue(pair.source.address(), "orders");
        var after = new ShareQueue(pair.target.address(), "orders")) {
      before.configure("share.ordering=key");
      before.create();
      before.enableDeadLetters();
      before.send("a1", "b1");
      try (var worker = before.consumer()) {
        ShareQueue.accept(worker, 2);
      }
      before.awaitCompleted(2);
      before.send("a2", "a3", "b2");

      assertThat(pair.target.ok("mirror check --from " + pair.source.address()))
          .contains("errors.deadletterqueue.topic.name=dlq.orders");
      pair.target.ok("mirror create old --from " + pair.source.address());
      ShareQueue.until(
          "the dead-letter topic to be reported",
          () -> pair.target.run("mirror status old").out().contains("name=dlq.orders"));
      pair.target.ok(
          "config set group orders errors.deadletterqueue.topic.name=dlq.orders"
              + " errors.deadletterqueue.copy.record.enable=true");
      pair.target.ok("mirror promote old --yes");

      var worker = after.consumer();
      var first = ShareQueue.hold(worker);
      assertThat(first).as("in key order").map(it -> it.value()).containsExactly("a2", "b2");
      worker.acknowledge(first.getFirst(), AcknowledgeType.REJECT);
      worker.acknowledge(first.getLast(), AcknowledgeType.ACCEPT);
      ShareQueue.commit(worker);
      assertThat(ShareQueue.accept(worker, 1)).hasToString("[a3#1]");
      after.awaitDeadLetter("a2");
    }
  }

  @Test
  void queueThatWasNotCopiedGetsItsBacklogWithTheRemedyOfTheFailover() throws Exception {
    try (var pair = new MirrorPair(directory);
        var after = new ShareQueue(pair.target.address(), "orders")) {
      MirrorPair.Side target = pair.target;
      pair.source.createOrders();
      pair.source.write("a", "b");
      pair.mirror(2);
      target.ok("mirror pause old");
      target.broker().kill();
      target.broker().restart();
      target.broker().awaitReady();

      var verification = target.run("mirror verify old");
      assertThat(verification.status()).isEqualTo(1);
      assertThat(verification.out()).contains("1 of 1 partition equal", "It is unknown");
      target.ok("mirror verify old --topics .*");

      assertThat(target.ok("mirror failover old --yes")).contains("queue reset");
      assertThat(target.ok("mirror status old"))
          .contains("[OFFSETS_NOT_COPIED]", "queue create --start earliest", "add -b ");
      target.ok("queue create orders --topic orders --start earliest");
      assertThat(ShareQueue.accept(after.consumer(), 2)).hasToString("[a#1, b#1]");
    }
  }
}
