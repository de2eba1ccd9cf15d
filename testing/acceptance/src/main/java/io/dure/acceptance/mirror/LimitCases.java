package io.dure.acceptance.mirror;

import static io.dure.acceptance.mirror.Side.send;

import com.fasterxml.jackson.databind.JsonNode;
import io.dure.acceptance.Await;
import java.util.Map;

/** Cases in which a batch cannot be fetched. */
final class LimitCases {
  private static final String CLIENT_ID = "dure-mirror";

  private LimitCases() {}

  /** A batch exceeds the source's quota, so that every response is throttled and empty. */
  static void quota(Clusters c) throws Exception {
    Side source = c.source();
    source.create("quota-large");
    source.create("quota-small");
    source.create("unmirrored-quota");
    Mirror mirror = c.mirror("quota");
    mirror.await("the copy is in sync", it -> it.path("state").asText().equals("IN_SYNC"));
    source.setQuota(CLIENT_ID, 70_000.0);
    try (var producer = source.producer(Map.of("linger.ms", 0))) {
      String large = "x".repeat(900_000);
      send(producer, "unmirrored-quota", "k", large);
      Await.until(
          "the source applies the quota",
          Side.TIMEOUT,
          () -> RawLog.isThrottled(source.bootstrap(), Side.first("unmirrored-quota"), CLIENT_ID));
      send(producer, "quota-large", "k", large);
      for (int i = 0; i < 1_000; i++) {
        send(producer, "quota-small", "k", "v");
      }
      JsonNode status =
          mirror.await("the time behind grows", it -> it.path("behindMs").asLong() > 25_000);
      c.check(
          status.path("state").asText().equals("WAITING")
              && status.path("reason").asText().contains("quota")
              && status.path("lag").isNull(),
          "the mirror waits for the quota, and its lag is unknown",
          status);
      Mirror.Output doctor = mirror.dure("doctor");
      c.check(doctor.mentions("irror quota"), "doctor reports the mirror", doctor);
      JsonNode loss = mirror.run("failover", "--yes");
      // If the small records pass the quota, that response also reveals the missing large one.
      c.check(
          loss.path("contactAgeMs").asLong() > 25_000 || loss.path("lostOffsets").asLong() > 0,
          "failover does not count a throttled response as a contact",
          loss);
    } finally {
      source.setQuota(CLIENT_ID, null);
    }
    mirror.run("delete", "--yes");
  }

  /** A batch of 40 MB exceeds what a broker with a heap of 256 MB can receive. */
  static void hugeBatch(Clusters c) throws Exception {
    Side source = c.source();
    source.create("huge-batch", "max.message.bytes=50000000");
    source.create("huge-other");
    restart(c, 256);
    Mirror mirror = c.mirror("huge");
    c.awaitCopied("huge-batch", "huge-other");
    var limits = Map.<String, Object>of("max.request.size", 50 << 20, "buffer.memory", 50 << 20);
    try (var producer = source.producer(limits)) {
      send(producer, "huge-batch", "k", "x".repeat(40_000_000));
    }
    JsonNode stop = mirror.awaitStop("huge-batch");
    c.check(stop.toString().contains("heap"), "its partition stops, and names the heap", stop);
    source.write("huge-other", "0");
    c.checkCopied("the other topic is copied", "huge-other");
    mirror.await(
        "the other topic is in sync",
        it -> Mirror.topic(it, "huge-other").path("state").asText().equals("IN_SYNC"));
    restart(c, 512);
    mirror.run("resume");
    c.checkCopied("a larger heap is the remedy", "huge-batch");
    mirror.erase();
  }

  private static void restart(Clusters c, int heapMb) {
    c.dure().stop(1);
    c.dure().setHeapMb(heapMb);
    c.dure().restart(1);
  }
}
