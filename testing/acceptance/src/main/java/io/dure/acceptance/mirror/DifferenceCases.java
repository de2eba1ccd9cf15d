package io.dure.acceptance.mirror;

import static io.dure.acceptance.mirror.Side.first;
import static io.dure.acceptance.mirror.Side.numbered;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.zip.CRC32C;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;

/** Cases in which the clusters differ although the copy has no lag. */
final class DifferenceCases {
  private DifferenceCases() {}

  /** A trial run against the read-only copy commits an offset beyond the source's. */
  static void groupAhead(Clusters c) throws Exception {
    String topic = "ahead";
    String group = "trial";
    c.source().create(topic);
    c.source().write(topic, numbered("value", 100));
    c.source().commit(group, topic, 40);
    Mirror mirror = c.mirror(topic);
    c.checkEventually("the offset is copied", () -> c.copy().committed(group, topic) == 40);
    try (var consumer = c.copy().consumer(group)) {
      consumer.commitSync(Map.of(first(topic), new OffsetAndMetadata(100)));
    }
    c.checkBlocked(mirror, "a later offset on Dure", "OFFSETS_AHEAD", group);
    Mirror.Output output =
        mirror.dure("mirror", "promote", topic, "--yes", "--accept", "OFFSETS_AHEAD:" + group);
    c.check(output.status() == 0, "it can be accepted by name", output);
    JsonNode remaining = mirror.status().path("remaining");
    c.check(
        remaining.size() == 1 && output.mentions(remaining.at("/0/message").asText()),
        "promote prints the difference, and status keeps it",
        output + " " + remaining);
    mirror.run("delete");
  }

  /** An open transaction has a group's first offset, and no record. */
  static void pendingOffset(Clusters c) throws Exception {
    String topic = "pending";
    c.source().create(topic);
    c.source().write(topic, numbered("value", 20));
    Mirror mirror = c.mirror(topic);
    c.awaitCopied(topic);
    try (var producer = c.source().transactional(topic);
        var consumer = c.source().consumer(topic)) {
      producer.beginTransaction();
      producer.sendOffsetsToTransaction(
          Map.of(first(topic), new OffsetAndMetadata(12)), consumer.groupMetadata());
      c.checkBlocked(mirror, "an offset in an open transaction", "transaction");
      producer.commitTransaction();
    }
    mirror.promote();
    c.checks().checkEqual(12L, c.copy().committed(topic, topic), "the offset is copied");
    mirror.run("delete");
  }

  /** The first of 100 records differs, which only a complete comparison finds. */
  static void failedVerification(Clusters c) throws Exception {
    String topic = "different";
    c.source().create(topic);
    c.source().write(topic, numbered("value", 100));
    Mirror mirror = c.mirror(topic);
    c.awaitCopied(topic);
    changeFirstValue(c.kafka().segment(topic, 0));
    Mirror.Output verification = mirror.attempt("verify");
    c.check(
        verification.status() == 1 && verification.mentions("DIFFERENT"),
        "verify finds the difference",
        verification);
    c.dure().kill(1);
    c.dure().restart(1);
    c.checkBlocked(mirror, "a difference that was found before a restart", topic + "-0");
    mirror.run("promote", "--cancel");
    JsonNode status = mirror.status();
    c.check(status.path("state").asText().equals("STOPPED"), "the partition is stopped", status);
    mirror.run("resume", "--recopy", "--yes", "--topics", topic);
    c.checkCopied("--recopy removes the difference", topic);
    mirror.promote();
    mirror.run("delete");
  }

  /** Changes the last byte of the first batch's last value, and corrects the batch's checksum. */
  private static void changeFirstValue(Path segment) throws IOException {
    byte[] bytes = Files.readAllBytes(segment);
    int end = 12 + ByteBuffer.wrap(bytes).getInt(8);
    bytes[end - 2] = 'X';
    var checksum = new CRC32C();
    checksum.update(bytes, 21, end - 21);
    ByteBuffer.wrap(bytes).putInt(17, (int) checksum.getValue());
    Files.write(segment, bytes, StandardOpenOption.WRITE);
  }

  /** A forgotten producer writes to the source just before the mirror is deleted. */
  static void lateWrite(Clusters c) throws Exception {
    String topic = "late";
    c.source().create(topic);
    c.source().write(topic, "0");
    Mirror mirror = c.mirror(topic);
    c.awaitCopied(topic);
    Mirror.Output promotion = mirror.dure("mirror", "promote", topic, "--yes");
    c.check(
        promotion.status() == 0 && !promotion.mentions("has not ended"),
        "an ordinary promotion reports no fault",
        promotion);
    Thread.sleep(2_000);
    c.source().write(topic, numbered("late", 10));
    JsonNode status = mirror.status();
    c.check(status.path("grownAgeMs").isNumber(), "status has the age of its last reading", status);
    Mirror.Output deletion = mirror.dure("mirror", "delete", topic);
    c.check(
        deletion.status() == 1 && deletion.mentions(topic + "-0"),
        "delete reports the records that Dure lacks",
        deletion);
    mirror.run("delete", "--yes");
  }

  /** One of two selected topics already exists on Dure. */
  static void takenName(Clusters c) throws Exception {
    c.source().create("taken-free");
    c.source().write("taken-free", "0");
    Mirror mirror = c.mirror("taken");
    c.awaitCopied("taken-free");
    c.copy().create("taken-local");
    c.source().create("taken-local");
    JsonNode status =
        mirror.await("the topic is reported", it -> it.toString().contains("TOPIC_NOT_COPIED"));
    c.check(status.path("state").asText().equals("INCOMPLETE"), "the mirror is incomplete", status);
    Mirror.Output verification = mirror.attempt("verify");
    c.check(
        verification.status() == 1 && verification.mentions("taken-local"),
        "verify fails, and names the topic without a copy",
        verification);
    mirror.erase();
  }
}
