package io.dure.acceptance.mirror;

import static io.dure.acceptance.mirror.Side.first;

import io.dure.acceptance.Await;
import io.dure.acceptance.Clients;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartitionInfo;

/** Cases in which the source elects leaders. They add brokers 2 and 3 to the source. */
final class ElectionCases {
  private static final List<String> PROTOCOLS = List.of("classic", "consumer");
  private static final int ELECTIONS = 6;

  private ElectionCases() {}

  static void all(Clusters c) throws Exception {
    c.kafka().start(2, 3);
    try {
      highEpoch(c);
      uncleanElection(c);
    } finally {
      c.kafka().kill(2);
      c.kafka().kill(3);
      Await.until(
          "Kafka has fenced the killed brokers",
          Side.TIMEOUT,
          () -> c.source().admin().describeCluster().nodes().get().size() == 1);
    }
  }

  /** Consumers resume from offsets that they committed with a higher epoch than Dure's. */
  private static void highEpoch(Clusters c) throws Exception {
    String topic = "epochs";
    Side source = c.source();
    source.create(new NewTopic(topic, Map.of(0, List.of(2, 3))));
    Mirror mirror = c.mirror(topic);
    for (int i = 0; i < ELECTIONS; i++) {
      source.write(topic, "before-" + i);
      c.awaitCopied(topic);
      moveLeader(source, topic, i % 2 == 0 ? List.of(3, 2) : List.of(2, 3));
    }
    source.write(topic, "last");
    for (String protocol : PROTOCOLS) {
      consume(source, topic, protocol, ELECTIONS + 1);
    }
    source.write(topic, "unread");
    c.checkCopied("the copy follows " + ELECTIONS + " elections", topic);
    mirror.promote();
    c.copy().write(topic, "on Dure");

    int copyEpoch = c.copy().batches(first(topic)).getLast().leaderEpoch();
    for (String protocol : PROTOCOLS) {
      OffsetAndMetadata committed = source.committed(protocol).get(first(topic));
      c.checks()
          .check(
              committed.leaderEpoch().orElse(-1) > copyEpoch,
              "the source's offset has a higher epoch than Dure's log",
              committed + " and " + copyEpoch);
      c.checks()
          .checkEqual(
              "metadata",
              c.copy().committed(protocol).get(first(topic)).metadata(),
              "the offset's metadata is copied");
      c.checks()
          .checkEqual(
              List.of("unread", "on Dure"),
              consume(c.copy(), topic, protocol, 2),
              "a consumer with the " + protocol + " protocol resumes at its offset");
    }
    mirror.run("delete");
  }

  private static void moveLeader(Side side, String topic, List<Integer> replicas) throws Exception {
    var assignment = Optional.of(new NewPartitionReassignment(replicas));
    side.admin().alterPartitionReassignments(Map.of(first(topic), assignment)).all().get();
    Await.until(
        "broker " + replicas.getFirst() + " leads " + topic,
        Side.TIMEOUT,
        () -> {
          side.admin()
              .electLeaders(ElectionType.PREFERRED, Set.of(first(topic)))
              .partitions()
              .get();
          return state(side, topic).leader().id() == replicas.getFirst();
        });
  }

  /** Consumes in the group named after the protocol, commits, and leaves the group. */
  private static List<String> consume(Side side, String topic, String protocol, int count)
      throws Exception {
    var records = new ArrayList<ConsumerRecord<String, String>>();
    try (var consumer =
        Clients.consumer(
            side.bootstrap(), Map.of("group.id", protocol, "group.protocol", protocol))) {
      consumer.subscribe(List.of(topic));
      Await.until(
          "the " + protocol + " consumer receives " + count + " records",
          Side.TIMEOUT,
          () -> {
            consumer.poll(Duration.ofMillis(200)).forEach(records::add);
            return records.size() >= count;
          });
      var last = records.getLast();
      consumer.commitSync(
          Map.of(
              first(topic),
              new OffsetAndMetadata(last.offset() + 1, last.leaderEpoch(), "metadata")));
    }
    return records.stream().map(ConsumerRecord::value).toList();
  }

  /** A replica that lacks copied records becomes the leader, and writes others at their offsets. */
  private static void uncleanElection(Clusters c) throws Exception {
    String topic = "unclean";
    Side source = c.source();
    source.create(new NewTopic(topic, Map.of(0, List.of(2, 3))));
    source.write(topic, "0", "1");
    Mirror mirror = c.mirror(topic);
    c.kafka().kill(3);
    Await.until(
        "broker 3 leaves the ISR", Side.TIMEOUT, () -> state(source, topic).isr().size() == 1);
    source.write(topic, "lost-2", "lost-3");
    c.awaitCopied(topic);
    // Without the pause, the mirror would see the shorter log before it is written again.
    mirror.run("pause");
    c.kafka().kill(2);
    c.kafka().start(3);
    Await.until(
        "broker 3 is elected",
        Side.TIMEOUT,
        () -> {
          source
              .admin()
              .electLeaders(ElectionType.UNCLEAN, Set.of(first(topic)))
              .partitions()
              .get();
          return state(source, topic).leader().id() == 3;
        });
    source.write(topic, "new-2", "new-3", "new-4");
    // A restarted leader must still know the source's epoch of its last batch.
    c.dure().kill(1);
    c.dure().restart(1);
    mirror.run("resume");
    c.checkStop(mirror, topic, "SOURCE_TRUNCATED", 2);
    LossCases.checkKept(c, topic, "0", "1", "lost-2", "lost-3");
    Mirror.Output verification = mirror.attempt("verify");
    c.checks()
        .check(
            verification.json().at("/partitions/0/state").asText().equals("DIFFERENT"),
            "verify finds the difference",
            verification.toString());
    mirror.run("resume", "--recopy", "--yes", "--topics", topic);
    c.checkCopied("--recopy copies the new leader's log", topic);
    mirror.run("delete", "--erase-topics", "--yes");
  }

  private static TopicPartitionInfo state(Side side, String topic) throws Exception {
    return side.describe(topic).partitions().getFirst();
  }
}
