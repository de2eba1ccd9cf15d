package io.dure.acceptance.mirror;

import static io.dure.acceptance.mirror.Side.first;
import static io.dure.acceptance.mirror.Side.send;

import io.dure.acceptance.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.PolicyViolationException;

/** Cases in which a mirror follows a healthy source. */
final class CopyCases {
  /** The source's defaults, which differ from Dure's. */
  static final Map<String, String> SOURCE_DEFAULTS =
      Map.of("log.retention.ms", "-1", "message.max.bytes", "3000000");

  private static final List<String> CODECS = List.of("none", "gzip", "snappy", "lz4", "zstd");

  private CopyCases() {}

  /** Batches of every kind arrive unchanged, and the copy is read-only until it is promoted. */
  static void batches(Clusters c) throws Exception {
    Side source = c.source();
    String[] topics = {"batches-codecs", "batches-time", "batches-txn", "batches-start"};
    source.create("batches-codecs");
    source.create("batches-time", "message.timestamp.type=LogAppendTime");
    source.create("batches-txn");
    source.create("batches-start");
    for (String codec : CODECS) {
      writeBatch(source, "batches-codecs", codec);
      writeBatch(source, "batches-time", codec);
    }
    writeTransactions(source, "batches-txn");
    writeBatch(source, "batches-start", "none");
    source.deleteRecords("batches-start", 3);

    Mirror mirror = c.mirror("batches");
    c.checkCopied(
        "compression, LogAppendTime, transactions and a deleted prefix are copied", topics);
    c.checks()
        .check(
            source.batches(first("batches-start")).getFirst().first() == 0
                && c.copy().values("batches-start").equals(List.of("none-3", "none-4")),
            "the deleted records of the first batch stay hidden",
            c.copy().values("batches-start").toString());
    writeTransactions(source, "batches-txn");
    source.deleteRecords("batches-codecs", 7);
    c.checkCopied("later records and deletions follow", topics);
    c.checkVerified(mirror);
    checkReadOnly(c, "batches-codecs");

    mirror.promote();
    for (String topic : topics) {
      c.checks()
          .checkEqual(
              source.values(topic),
              c.copy().values(topic),
              "consumers read the same values from " + topic);
    }
    try (var producer = c.copy().producer(Map.of())) {
      c.checks()
          .checkEqual(
              source.offsets(first("batches-txn")).end(),
              send(producer, "batches-txn", "k", "v"),
              "the first record after the promotion gets the source's next offset");
    }
    mirror.run("delete");
  }

  /** Writes five records with headers as one batch. */
  private static void writeBatch(Side side, String topic, String codec) throws Exception {
    try (var producer = side.producer(Map.of("compression.type", codec, "linger.ms", 60_000))) {
      var sent = new ArrayList<Future<?>>();
      for (int i = 0; i < 5; i++) {
        var record = new ProducerRecord<>(topic, 0, "key-" + i, codec + "-" + i);
        record.headers().add("header", new byte[] {(byte) i});
        sent.add(producer.send(record));
      }
      producer.flush();
      for (Future<?> one : sent) {
        one.get();
      }
    }
  }

  /** Writes two interleaved transactions, of which one is aborted. */
  private static void writeTransactions(Side side, String topic) throws Exception {
    try (var committing = side.transactional(topic + "-a");
        var aborting = side.transactional(topic + "-b")) {
      committing.beginTransaction();
      aborting.beginTransaction();
      send(committing, topic, "a", "committed-1");
      send(aborting, topic, "b", "aborted");
      send(committing, topic, "a", "committed-2");
      aborting.abortTransaction();
      committing.commitTransaction();
    }
    side.awaitStable(topic);
  }

  private static void checkReadOnly(Clusters c, String topic) {
    Admin admin = c.copy().admin();
    Map<String, Callable<?>> changes = new LinkedHashMap<>();
    changes.put(
        "Produce",
        () -> {
          c.copy().write(topic, "rejected");
          return "an acknowledgement";
        });
    changes.put(
        "DeleteRecords",
        () ->
            admin.deleteRecords(Map.of(first(topic), RecordsToDelete.beforeOffset(9))).all().get());
    changes.put(
        "CreatePartitions",
        () -> admin.createPartitions(Map.of(topic, NewPartitions.increaseTo(2))).all().get());
    changes.put("DeleteTopics", () -> admin.deleteTopics(List.of(topic)).all().get());
    changes.forEach((api, change) ->
        c.checkRejected("the copy rejects " + api, PolicyViolationException.class, change));
  }

  /** The source's defaults, changed settings, new partitions and new topics follow. */
  static void settings(Clusters c) throws Exception {
    Side source = c.source();
    Side copy = c.copy();
    source.create("settings-a", "flush.messages=1", "segment.ms=100000");
    source.create("settings-excluded");
    try (var producer = source.producer(Map.of("max.request.size", 3_000_000))) {
      long yearAgoMs = System.currentTimeMillis() - Duration.ofDays(365).toMillis();
      producer.send(new ProducerRecord<>("settings-a", 0, yearAgoMs, "old", "old")).get();
      send(producer, "settings-a", "large", "x".repeat(2_500_000));
    }
    Mirror mirror = c.mirror("settings", "--exclude", ".*-excluded");
    c.checkCopied("a year-old record and a record of 2.5 MB are copied", "settings-a");
    for (String key : List.of("retention.ms", "max.message.bytes")) {
      c.checks()
          .checkEqual(
              source.setting("settings-a", key),
              copy.setting("settings-a", key),
              "the source's default of " + key + " applies");
    }

    source.set("settings-a", "retention.bytes", "123456789");
    source.admin().createPartitions(Map.of("settings-a", NewPartitions.increaseTo(3))).all().get();
    source.create("settings-b");
    source.write("settings-b", "new topic");
    Await.until(
        "the partitions exist", Side.TIMEOUT, () -> source.partitions("settings-a").size() == 3);
    try (var producer = source.producer(Map.of())) {
      producer.send(new ProducerRecord<>("settings-a", 2, "k", "new partition")).get();
    }
    c.checkCopied("new partitions and topics follow", "settings-a", "settings-b");
    c.checkEventually(
        "a changed setting follows",
        () -> copy.setting("settings-a", "retention.bytes").equals("123456789"));

    source.set("settings-b", "retention.bytes", "987654321");
    mirror.promote();
    c.checks()
        .checkEqual(
            "987654321",
            copy.setting("settings-b", "retention.bytes"),
            "a promotion copies the last change of a setting");
    Set<String> topics = copy.admin().listTopics().names().get();
    c.checks()
        .check(
            !topics.contains("settings-excluded"),
            "an excluded topic is not copied",
            topics.toString());
    mirror.run("delete");
  }

  /** The mirror keeps to its rate limit, and completes a copy that the source throttles. */
  static void rates(Clusters c) throws Exception {
    c.source().create("rates");
    Mirror mirror = c.mirror("rates", "--rate-limit", "500KB");
    c.source().write("rates", "first");
    c.awaitCopied("rates");
    double limited = secondsToCopy(c, mirror, 80);
    c.checks()
        .check(
            limited >= 12, "8 MB take at least 12 s at a rate limit of 500 KB/s", limited + " s");

    mirror.run("alter", "--rate-limit", "100MB");
    c.source().setQuota(null, 200_000.0);
    try {
      // Kafka permits a burst of eleven seconds' worth of the quota.
      double throttled = secondsToCopy(c, mirror, 60);
      c.checks()
          .check(
              throttled >= 12, "6 MB take at least 12 s at a quota of 200 KB/s", throttled + " s");
      c.checks().progress("%.1f s with the rate limit, %.1f s with the quota", limited, throttled);
    } finally {
      c.source().setQuota(null, null);
    }
    c.checkCopied("the throttled copy is complete", "rates");
    mirror.run("delete", "--erase-topics", "--yes");
  }

  /** Writes records of 100 KB while the mirror is paused, and measures the time to catch up. */
  private static double secondsToCopy(Clusters c, Mirror mirror, int records) throws Exception {
    mirror.run("pause");
    try (var producer = c.source().producer(Map.of())) {
      for (int i = 0; i < records; i++) {
        send(producer, "rates", "k", "x".repeat(100_000));
      }
    }
    double start = c.checks().seconds();
    mirror.run("resume");
    c.awaitCopied("rates");
    return c.checks().seconds() - start;
  }
}
