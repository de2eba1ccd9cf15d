package io.dure.acceptance.mirror;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Cases in which the source loses records. The copy must stop, and keep what it has. */
final class LossCases {
  private LossCases() {}

  /** The source deletes one of two topics. */
  static void deleted(Clusters c) throws Exception {
    String[] topics = {"deleted-gone", "deleted-kept"};
    for (String topic : topics) {
      c.source().create(topic);
      c.source().write(topic, "0");
    }
    Mirror mirror = c.mirror("deleted");
    c.awaitCopied(topics);
    c.source().admin().deleteTopics(List.of(topics[0])).all().get();
    c.checkBlocked(mirror, "a deleted topic", topics[0], "deleted on the source");
    mirror.run("promote", "--cancel");
    JsonNode status = mirror.status();
    c.check(status.path("lag").asLong(-1) == 0, "the other topic's lag is known", status);
    checkKept(c, topics[0], "0");
    mirror.run("delete", "--topics", topics[0], "--erase-topics", "--yes");
    mirror.promote();
    Set<String> names = c.copy().admin().listTopics().names().get();
    c.check(!names.contains(topics[0]), "its copy can be erased alone", names);
    checkKept(c, topics[1], "0");
    mirror.run("delete");
  }

  /** The source's topic is deleted, and created again with more records than the copy has. */
  static void recreated(Clusters c) throws Exception {
    String topic = "recreated";
    Side source = c.source();
    source.create(topic);
    source.write(topic, "old-0", "old-1");
    Mirror mirror = c.mirror(topic);
    c.awaitCopied(topic);
    source.admin().deleteTopics(List.of(topic)).all().get();
    mirror.await(
        "the lag of a deleted topic is unknown",
        status -> Mirror.topic(status, topic).path("lag").isNull());
    checkKept(c, topic, "old-0", "old-1");
    source.create(topic);
    source.write(topic, "new-0", "new-1", "new-2");
    c.checkStop(mirror, topic, "TOPIC_RECREATED", 2);
    checkKept(c, topic, "old-0", "old-1");
    mirror.run("resume", "--recopy", "--yes", "--topics", topic);
    c.checkCopied("--recopy copies the new topic", topic);
    mirror.run("delete", "--erase-topics", "--yes");
  }

  /** The only replica loses its last batches, as in a power failure, and is written again. */
  static void powerFailure(Clusters c) throws Exception {
    String topic = "power";
    Side source = c.source();
    source.create(topic);
    source.write(topic, "0", "1");
    Path segment = c.kafka().segment(topic, 0);
    long flushedBytes = Files.size(segment);
    source.write(topic, "lost-2", "lost-3");
    Mirror mirror = c.mirror(topic);
    mirror.await("the lag is 0", status -> status.path("lag").asLong(-1) == 0);

    c.kafka().kill(1);
    JsonNode status =
        mirror.await("the outage is reported", it -> it.path("sourceProblem").isTextual());
    c.checks()
        .check(
            status.path("lag").isNull(),
            "an unreachable source has no lag of 0",
            status.toString());
    mirror.run("pause");
    try (FileChannel file = FileChannel.open(segment, StandardOpenOption.WRITE)) {
      file.truncate(flushedBytes);
    }
    c.kafka().start(1);
    source.write(topic, "new-2", "new-3", "new-4");
    mirror.run("resume");
    c.checkStop(mirror, topic, "SOURCE_TRUNCATED", 2);
    checkKept(c, topic, "0", "1", "lost-2", "lost-3");
    mirror.run("failover", "--yes");
    c.copy().write(topic, "4");
    checkKept(c, topic, "0", "1", "lost-2", "lost-3", "4");
    mirror.run("delete");
  }

  /** The source is restored from a snapshot, and writes other records in the same leader epoch. */
  static void restoredSnapshot(Clusters c) throws Exception {
    String topic = "snapshot";
    Side source = c.source();
    Path data = c.kafka().data(1);
    Path snapshot = data.resolveSibling("snapshot");
    source.create(topic);
    source.write(topic, Side.numbered("old", 10));
    c.kafka().stop(1);
    try (Stream<Path> files = Files.walk(data)) {
      for (Path file : files.toList()) {
        Files.copy(file, snapshot.resolve(data.relativize(file)));
      }
    }
    c.kafka().start(1);
    source.write(topic, Side.numbered("lost", 10));
    Mirror mirror = c.mirror(topic);
    c.awaitCopied(topic);
    int epoch = source.batches(Side.first(topic)).getLast().leaderEpoch();
    mirror.run("pause");

    c.kafka().stop(1);
    Files.move(data, data.resolveSibling("abandoned"));
    Files.move(snapshot, data);
    c.kafka().start(1);
    source.write(topic, Side.numbered("new", 40));
    int reused = source.batches(Side.first(topic)).getLast().leaderEpoch();
    c.checks().checkEqual(epoch, reused, "the source reuses its leader epoch");
    mirror.run("resume");
    JsonNode stop = mirror.awaitStop(topic);
    c.check(
        stop.path("cause").asText().equals("SOURCE_TRUNCATED") && stop.path("offset").asInt() >= 10,
        "snapshot stops with SOURCE_TRUNCATED",
        stop);
    c.checks().checkEqual(20L, c.copy().offsets(Side.first(topic)).end(), "nothing is appended");
    mirror.run("resume", "--recopy", "--yes", "--topics", topic);
    c.checkCopied("--recopy copies the restored log", topic);
    mirror.erase();
  }

  /** Another cluster, with a longer topic of the same name, takes over the source's address. */
  static void otherCluster(Clusters c) throws Exception {
    String topic = "replaced";
    c.source().create(topic);
    c.source().write(topic, "old-0", "old-1");
    Mirror mirror = c.mirror(topic);
    c.awaitCopied(topic);
    c.kafka().replace();
    try (var other = new Side(c.kafka().bootstrap())) {
      other.create(topic);
      other.create(topic + "-more");
      other.write(topic, "new-0", "new-1", "new-2");
      String id = other.admin().describeCluster().clusterId().get();
      JsonNode status =
          mirror.await(
              "the other cluster is reported",
              it -> it.path("sourceProblem").asText().contains(id));
      c.checks().check(status.path("lag").isNull(), "the lag is unknown", status.toString());
    }
    Mirror.Output promotion = mirror.attempt("promote", "--yes", "--timeout", "10s");
    c.checks().check(promotion.status() == 1, "the promotion is blocked", promotion.toString());
    checkKept(c, topic, "old-0", "old-1");
    Set<String> topics = c.copy().admin().listTopics().names().get();
    c.checks()
        .check(
            !topics.contains(topic + "-more"),
            "no topic of the other cluster is created",
            topics.toString());
  }

  static void checkKept(Clusters c, String topic, String... values) throws Exception {
    c.checks()
        .checkEqual(
            List.of(values),
            c.copy().values(topic),
            "the copy of " + topic + " has " + List.of(values));
  }
}
