package io.dure.acceptance.mirror;

import static io.dure.acceptance.mirror.Side.first;
import static io.dure.acceptance.mirror.Side.send;

import io.dure.acceptance.Await;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.IsolationLevel;

/** Cases with topics that the source compacts within seconds. */
final class CompactionCases {
  private static final String[] EAGER = {
    "cleanup.policy=compact",
    "segment.ms=200",
    "min.cleanable.dirty.ratio=0",
    "delete.retention.ms=3000"
  };

  private CompactionCases() {}

  /** A log with gaps, shrunken batches and emptied markers is copied. */
  static void gaps(Clusters c) throws Exception {
    String topic = "gaps";
    Side source = c.source();
    source.create(topic, EAGER);
    try (var plain = source.producer(Map.of());
        var aborting = source.transactional("gaps-a");
        var committing = source.transactional("gaps-b")) {
      for (int i = 0; i < 30; i++) {
        send(plain, topic, "key-" + i % 7, "value-" + i);
      }
      aborting.beginTransaction();
      send(aborting, topic, "key-1", "aborted");
      aborting.abortTransaction();
      committing.beginTransaction();
      send(committing, topic, "key-2", "committed");
      committing.commitTransaction();
      send(plain, topic, "key-3", null);
    }
    compactUntil(source, topic, CompactionCases::isEmptiedMarker);
    source.set(topic, "delete.retention.ms", "86400000");
    c.checks()
        .check(
            source.batches(first(topic)).getFirst().first() > 0,
            "the source's log starts with a gap",
            "no gap");

    Mirror mirror = c.mirror(topic);
    checkLastValues(c, topic);
    c.checkVerified(mirror);
    mirror.promote();
    checkLastValues(c, topic);
    mirror.run("delete");
  }

  /** The source removes a tombstone and a transaction's marker while the mirror is paused. */
  static void missedMarker(Clusters c) throws Exception {
    String topic = "marker";
    Side source = c.source();
    source.create(topic, EAGER);
    source.write(topic, "kept", "deleted");
    Mirror mirror;
    try (var producer = source.transactional(topic)) {
      producer.beginTransaction();
      send(producer, topic, "kept", "aborted");
      mirror = c.mirror(topic);
      c.checkCopied("an open transaction is copied", topic);
      mirror.run("pause");
      producer.abortTransaction();
    }
    try (var producer = source.producer(Map.of())) {
      send(producer, topic, "deleted", null);
    }
    compactUntil(source, topic, CompactionCases::isEmptiedMarker);
    mirror.run("resume");
    c.checkStop(mirror, topic, "COMPACTION_MISSED", 3);

    source.set(topic, "delete.retention.ms", "86400000");
    mirror.run("resume", "--recopy", "--yes", "--topics", topic);
    checkLastValues(c, topic);
    mirror.run("delete", "--erase-topics", "--yes");
  }

  /** The source removes only a tombstone while the mirror is paused. */
  static void missedTombstone(Clusters c) throws Exception {
    String topic = "tombstone";
    Side source = c.source();
    source.create(topic, EAGER);
    source.write(topic, "kept", "deleted");
    Mirror mirror = c.mirror(topic);
    c.awaitCopied(topic);
    mirror.run("pause");
    try (var producer = source.producer(Map.of("enable.idempotence", false))) {
      send(producer, topic, "deleted", null);
    }
    compactUntil(source, topic, batches -> batches.stream().noneMatch(batch -> batch.first() == 2));
    mirror.run("resume");
    c.checkStop(mirror, topic, "COMPACTION_MISSED", 2);
    mirror.run("delete", "--erase-topics", "--yes");
  }

  /** The source stops compacting a topic before the mirror reads the topic's settings again. */
  static void changedPolicy(Clusters c) throws Exception {
    String topic = "policy";
    Side source = c.source();
    source.create(
        topic, "cleanup.policy=compact", "segment.ms=1000", "min.cleanable.dirty.ratio=0.1");
    Mirror mirror = c.mirror(topic);
    c.awaitCopied(topic);
    source.set(topic, "cleanup.policy", "delete");
    try (var producer = source.producer(Map.of())) {
      for (int i = 0; i < 300; i++) {
        send(producer, topic, "key-" + i % 3, "value-" + i);
        Thread.sleep(100);
      }
    }
    mirror.promote();
    c.checks().checkEqual(300, c.copy().values(topic).size(), "the copy keeps all 300 records");
    mirror.run("delete");
  }

  /** The source's log ends with offsets that have no batch (KAFKA-17076). */
  static void gapAtEnd(Clusters c) throws Exception {
    String topic = "end-gap";
    Side source = c.source();
    source.create(topic, "cleanup.policy=compact");
    source.write(topic, Side.numbered("value", 20));
    c.kafka().stop(1);
    Files.createFile(c.kafka().segment(topic, 25));
    c.kafka().start(1);
    Await.until("the log ends at 25", Side.TIMEOUT, () -> source.offsets(first(topic)).end() == 25);
    Mirror mirror = c.mirror(topic);
    c.checkBlocked(mirror, "the gap", "gap", "Write one record");
    source.write(topic, "value-25");
    mirror.promote();
    c.checkCopied("one more record is the remedy", topic);
    mirror.run("delete");
  }

  private static boolean isEmptiedMarker(List<RawLog.Batch> batches) {
    return batches.stream().anyMatch(batch -> batch.isControl() && batch.records() == 0);
  }

  /** Writes records, which roll segments and start the cleaner, until the condition is met. */
  private static void compactUntil(Side side, String topic, Predicate<List<RawLog.Batch>> condition)
      throws Exception {
    try (var producer = side.producer(Map.of())) {
      Await.until(
          "the source compacts " + topic,
          Side.TIMEOUT,
          () -> {
            send(producer, topic, "tick", "tick");
            Thread.sleep(500);
            return condition.test(side.batches(first(topic)));
          });
    }
  }

  private static void checkLastValues(Clusters c, String topic) throws Exception {
    c.awaitCopied(topic);
    for (IsolationLevel isolation : IsolationLevel.values()) {
      c.checks()
          .checkEqual(
              lastValues(c.source(), topic, isolation),
              lastValues(c.copy(), topic, isolation),
              "each key of " + topic + " has the same last value and offset with " + isolation);
    }
  }

  private static Map<String, String> lastValues(Side side, String topic, IsolationLevel isolation)
      throws Exception {
    var values = new TreeMap<String, String>();
    for (ConsumerRecord<String, String> record : side.read(topic, isolation)) {
      values.compute(
          record.key(),
          (_, _) -> record.value() == null ? null : record.value() + "@" + record.offset());
    }
    return values;
  }
}
