package io.dure.acceptance.mirror;

import static io.dure.acceptance.mirror.Side.first;
import static io.dure.acceptance.mirror.Side.numbered;

import io.dure.acceptance.Await;
import io.dure.acceptance.Clients;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Cases with a share group that has completed 10 records. Kafka reports the start offset from
 * before the last acknowledgment, so these records may be delivered again if others wait.
 */
final class QueueCases {
  private static final String SETTING = "share.record.lock.duration.ms";
  private static final List<String> WAITING = List.of(numbered("waiting", 50));

  private QueueCases() {}

  /** Another 50 records wait. */
  static void backlog(Clusters c) throws Exception {
    String name = "queue-backlog";
    c.source().create(name);
    startQueue(c.source(), name).close();
    c.source().write(name, WAITING.toArray(String[]::new));
    Mirror mirror = c.mirror(name);
    c.checkBlocked(mirror, "a repeated delivery", "RECORDS_REDELIVERED");
    mirror.run("promote", "--yes", "--accept", "RECORDS_REDELIVERED:" + name);
    checkDelivered(c, name, 10);
    mirror.run("delete");
  }

  /** No record waits, and the next 50 are written to Dure before a worker starts. */
  static void drained(Clusters c) throws Exception {
    String name = "queue-drained";
    c.source().create(name);
    Mirror mirror = c.mirror(name);
    try (var _ = startQueue(c.source(), name)) {
      c.checkBlocked(mirror, "a worker on the source", "GROUP_ACTIVE", name);
    }
    mirror.promote();
    c.copy().write(name, WAITING.toArray(String[]::new));
    checkDelivered(c, name, 0);
    mirror.run("delete");
  }

  static void failover(Clusters c) throws Exception {
    String name = "queue-failover";
    c.source().create(name);
    startQueue(c.source(), name).close();
    c.source().write(name, WAITING.toArray(String[]::new));
    Mirror mirror = c.mirror(name);
    c.awaitCopied(name);
    mirror.await("the group is copied", status -> status.path("offsetsAgeMs").isNumber());
    mirror.run("failover", "--yes");
    checkDelivered(c, name, 10);
    mirror.run("delete");
  }

  /** Returns the group's only worker, which has accepted the first 10 records. */
  private static KafkaShareConsumer<String, String> startQueue(Side side, String name)
      throws Exception {
    var change = new AlterConfigOp(new ConfigEntry(SETTING, "20000"), AlterConfigOp.OpType.SET);
    side.admin().incrementalAlterConfigs(Map.of(group(name), List.of(change))).all().get();
    Await.until(
        "the group exists",
        Side.TIMEOUT,
        () -> {
          side.admin().alterShareGroupOffsets(name, Map.of(first(name), 0L)).all().get();
          return startOffset(side, name) == 0;
        });
    side.write(name, numbered("done", 10));
    var worker = Clients.shareConsumer(side.bootstrap(), name, Map.of());
    worker.subscribe(List.of(name));
    receive(worker, "done-9");
    return worker;
  }

  /** Accepts records up to the given one, and returns their values. */
  private static List<String> receive(KafkaShareConsumer<String, String> worker, String last)
      throws Exception {
    var values = new ArrayList<String>();
    Await.until(
        "the worker receives " + last,
        Side.TIMEOUT,
        () -> {
          worker.poll(Duration.ofMillis(200)).forEach(record -> values.add(record.value()));
          return values.contains(last);
        },
        values::toString);
    worker.commitSync();
    return values;
  }

  private static void checkDelivered(Clusters c, String name, int maxRepeated) throws Exception {
    try (var worker = Clients.shareConsumer(c.copy().bootstrap(), name, Map.of())) {
      worker.subscribe(List.of(name));
      List<String> values = receive(worker, WAITING.getLast());
      c.check(
          values.containsAll(WAITING) && values.size() <= WAITING.size() + maxRepeated,
          "a worker on Dure receives the 50 records, and at most " + maxRepeated + " others",
          values);
    }
    var settings = c.copy().admin().describeConfigs(List.of(group(name))).all().get();
    String value = settings.get(group(name)).get(SETTING).value();
    c.checks().checkEqual("20000", value, "the group's setting is copied");
  }

  private static long startOffset(Side side, String name) throws Exception {
    var result = side.admin().listShareGroupOffsets(Map.of(name, new ListShareGroupOffsetsSpec()));
    return result.partitionsToOffsetInfo(name).get().get(first(name)).startOffset();
  }

  private static ConfigResource group(String name) {
    return new ConfigResource(ConfigResource.Type.GROUP, name);
  }
}
