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

/** Cases with a share group that has processed 10 records, and has 50 more waiting. */
final class QueueCases {
  private static final String SETTING = "share.record.lock.duration.ms";

  private QueueCases() {}

  static void promotion(Clusters c) throws Exception {
    String name = "queue-promoted";
    c.source().create(name);
    Mirror mirror = c.mirror(name);
    try (var worker = startQueue(c.source(), name)) {
      c.checkBlocked(mirror, "a worker on the source", name, "member");
      mirror.run("promote", "--cancel");
    }
    c.source().write(name, numbered("waiting", 50));
    mirror.promote();
    checkQueue(c, name);
    mirror.run("delete");
  }

  static void failover(Clusters c) throws Exception {
    String name = "queue-failed-over";
    c.source().create(name);
    startQueue(c.source(), name).close();
    c.source().write(name, numbered("waiting", 50));
    Mirror mirror = c.mirror(name);
    c.awaitCopied(name);
    c.checkEventually("the start offset is copied", () -> startOffset(c.copy(), name) == 10);
    mirror.run("failover", "--yes");
    checkQueue(c, name);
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

  private static void checkQueue(Clusters c, String name) throws Exception {
    try (var worker = Clients.shareConsumer(c.copy().bootstrap(), name, Map.of())) {
      worker.subscribe(List.of(name));
      c.checks()
          .checkEqual(
              List.of(numbered("waiting", 50)),
              receive(worker, "waiting-49"),
              "a worker on Dure receives exactly the 50 waiting records");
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
