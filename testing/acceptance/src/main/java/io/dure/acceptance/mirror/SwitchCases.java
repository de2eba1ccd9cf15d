package io.dure.acceptance.mirror;

import static io.dure.acceptance.mirror.Side.first;
import static io.dure.acceptance.mirror.Side.send;

import com.fasterxml.jackson.databind.JsonNode;
import io.dure.acceptance.Await;
import io.dure.acceptance.Clients;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.PolicyViolationException;

/** Cases about promotions and failovers. */
final class SwitchCases {
  private SwitchCases() {}

  /** Both clusters count producer IDs from 0. This case needs two new clusters. */
  static void producerIds(Clusters c) throws Exception {
    String topic = "ids";
    Side copy = c.copy();
    c.source().create(topic);
    var expected = new ArrayList<>(List.of("a", "b", "c", "d", "e", "f"));
    for (String value : expected) {
      c.source().write(topic, value);
    }
    copy.create("local");
    copy.transactional("ids").close();
    try (var early = copy.producer(Map.of())) {
      send(early, "local", "k", "v");
      long earlyId = copy.batches(first("local")).getFirst().producerId();
      List<Long> sourceIds =
          c.source().batches(first(topic)).stream().map(RawLog.Batch::producerId).toList();
      c.checks()
          .check(
              sourceIds.contains(earlyId),
              "a producer on Dure has an ID that the source also uses",
              earlyId + " and " + sourceIds);
      Mirror mirror = c.mirror(topic);
      c.awaitCopied(topic);
      mirror.promote();
      mirror.run("delete");
      c.checkRejected(
          "its record is rejected, not dropped as a duplicate",
          PolicyViolationException.class,
          () -> send(early, topic, "k", "early"));
    }
    for (String value : List.of("new-1", "new-2", "new-3")) {
      copy.write(topic, value);
      expected.add(value);
    }
    try (var producer = copy.transactional("ids")) {
      producer.beginTransaction();
      send(producer, topic, "k", "transactional");
      producer.commitTransaction();
      expected.add("transactional");
    }
    copy.awaitStable(topic);
    c.checks()
        .checkEqual(
            expected, copy.values(topic), "the records of new and restarted producers are stored");
  }

  /**
   * Each condition that would make a promotion inexact blocks it, and later writes are reported.
   */
  static void blockers(Clusters c) throws Exception {
    String topic = "blockers";
    Side source = c.source();
    source.create(topic);
    source.write(topic, "0");
    Mirror mirror = c.mirror(topic);
    c.copy().create(topic + "-taken");
    source.create(topic + "-taken");
    c.awaitCopied(topic);
    try (var member = Clients.consumer(source.bootstrap(), Map.of("group.id", "active-group"));
        var open = source.transactional(topic)) {
      member.subscribe(List.of(topic));
      Await.until(
          "the member consumes",
          Side.TIMEOUT,
          () -> !member.poll(Duration.ofMillis(200)).isEmpty());
      member.commitSync();
      Mirror.Output output = mirror.attempt("promote", "--yes", "--timeout", "5s");
      c.checks().check(output.status() == 1, "a blocked promotion times out", output.toString());
      checkBlocked(c, mirror, "a local topic with the same name", topic + "-taken");
      c.copy().admin().deleteTopics(List.of(topic + "-taken")).all().get();
      checkBlocked(c, mirror, "a group with members", "active-group");

      try (var writer = new SteadyWriter(source, topic)) {
        member.unsubscribe();
        checkBlocked(c, mirror, "a running producer", "written");
        open.beginTransaction();
        send(open, topic, "k", "open");
      }
      checkBlocked(c, mirror, "an open transaction", "transaction");
      mirror.run("pause");
      open.commitTransaction();
      checkBlocked(c, mirror, "a pause", "paused");
    }
    c.checkRejected(
        "the copy is still read-only",
        PolicyViolationException.class,
        () -> {
          c.copy().write(topic, "rejected");
          return "an acknowledgement";
        });
    mirror.run("resume");
    mirror.await(
        "the promotion completes by itself", status -> status.path("finished").asBoolean());
    c.checkCopied("the promoted copy is complete", topic, topic + "-taken");
    c.checks()
        .checkEqual(
            1L,
            c.copy().committed("active-group").get(first(topic)).offset(),
            "the group's offset is copied");

    long end = source.offsets(first(topic)).end();
    source.write(topic, "late");
    JsonNode grown =
        mirror.await("growth is reported", status -> !status.path("grown").isEmpty()).path("grown");
    c.checks()
        .check(
            grown.size() == 1
                && grown.at("/0/copiedEnd").asLong() == end
                && grown.at("/0/sourceEnd").asLong() == end + 1,
            "a write to the source after the promotion is reported",
            grown.toString());
    c.checks().checkEqual(end, c.copy().offsets(first(topic)).end(), "it is not copied");
    mirror.run("delete", "--yes");
  }

  private static void checkBlocked(Clusters c, Mirror mirror, String cause, String word)
      throws Exception {
    Predicate<JsonNode> isNamed = status -> status.path("blockers").toString().contains(word);
    JsonNode status =
        mirror.await(cause + " is reported", isNamed.or(it -> it.path("finished").asBoolean()));
    c.checks().check(isNamed.test(status), cause + " blocks the promotion", status.toString());
  }

  /** Writes to a topic ten times a second until it is closed. */
  private static final class SteadyWriter implements AutoCloseable {
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final KafkaProducer<String, String> producer;

    SteadyWriter(Side side, String topic) {
      producer = side.producer(Map.of());
      timer.scheduleAtFixedRate(
          () -> producer.send(new ProducerRecord<>(topic, "steady")),
          0,
          100,
          TimeUnit.MILLISECONDS);
    }

    @Override
    public void close() {
      timer.close();
      producer.close();
    }
  }

  /**
   * A failover aborts an open transaction, but not one that began earlier and was committed beyond
   * the last stable offset.
   */
  static void failover(Clusters c) throws Exception {
    String topic = "failover";
    Side source = c.source();
    Side copy = c.copy();
    source.create(topic);
    source.write(topic, "plain");
    try (var committed = source.transactional("failover-a");
        var open = source.transactional("failover-b")) {
      committed.beginTransaction();
      send(committed, topic, "a", "committed");
      open.beginTransaction();
      long openAt = send(open, topic, "b", "open");
      committed.commitTransaction();
      Await.until(
          "the marker is written",
          Side.TIMEOUT,
          () -> source.offsets(first(topic)).stable() == openAt);
      source
          .admin()
          .alterConsumerGroupOffsets("ahead", Map.of(first(topic), new OffsetAndMetadata(100)))
          .all()
          .get();
      Mirror mirror = c.mirror(topic);
      c.checkCopied("records beyond the last stable offset are copied", topic);
      c.checkEventually(
          "a group's offset is capped at the copy's end",
          () -> copy.committed("ahead").get(first(topic)).offset() == 4);

      JsonNode result = mirror.run("failover", "--yes");
      c.checks()
          .check(
              result.path("abortedTransactions").asInt() == 1
                  && result.at("/partitions/0/transactions/0/firstOffset").asLong() == openAt,
              "the failover names the aborted transaction",
              result.toString());
      mirror.run("delete");
      open.commitTransaction();
    }
    c.checks()
        .checkEqual(
            new Side.Offsets(0, 5, 5),
            copy.offsets(first(topic)),
            "one marker is added and no transaction is open");
    try (var restarted = copy.transactional("failover-b")) {
      restarted.beginTransaction();
      send(restarted, topic, "b", "again");
      restarted.commitTransaction();
    }
    copy.awaitStable(topic);
    LossCases.checkKept(c, topic, "plain", "committed", "again");
  }
}
