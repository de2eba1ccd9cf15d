package io.dure.it.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.it.fixture.ClusterFork;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.CooperativeStickyAssignor;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a rolling replacement of the ten members of a group, from the classic protocol to the
 * consumer protocol and back, while the group is consuming.
 */
@Tag("soak")
class RollingProtocolIT {
  private static final String TOPIC = "rolled";
  private static final String GROUP = "rolling";
  private static final int MEMBERS = 10;
  private static final int PARTITIONS = 20;
  private static final long WAIT_S = 60;
  private static final Duration POLL = Duration.ofMillis(100);
  private static final long PRODUCED_EVERY_MS = 4;

  private final History history = new History();

  /** Records the actions of all members in order, and detects violations. */
  private static final class History {
    private final Map<Integer, String> owners = new HashMap<>();
    private final Map<Integer, Long> acknowledged = new HashMap<>();
    private final Map<Integer, Long> notBefore = new HashMap<>();
    private final Map<Integer, Set<Long>> read = new HashMap<>();
    private final List<String> violations = new ArrayList<>();
    private long redelivered;

    /** Records an assignment. The member must now read at or after the last acknowledged commit. */
    synchronized void onAssigned(String member, Collection<TopicPartition> partitions) {
      for (TopicPartition p : partitions) {
        String other = owners.put(p.partition(), member);
        if (other != null && !other.equals(member)) {
          violations.add(p + " is owned by both " + other + " and " + member);
        }
        notBefore.put(p.partition(), acknowledged.getOrDefault(p.partition(), 0L));
      }
    }

    synchronized void onRevoked(String member, Collection<TopicPartition> partitions) {
      partitions.forEach(p -> owners.remove(p.partition(), member));
    }

    synchronized void onClosed(String member) {
      owners.values().removeIf(member::equals);
    }

    synchronized void onRead(String member, ConsumerRecord<String, String> record) {
      int p = record.partition();
      if (!member.equals(owners.get(p))) {
        violations.add(member + " read partition " + p + ", which is owned by " + owners.get(p));
      }
      if (record.offset() < notBefore.getOrDefault(p, 0L)) {
        violations.add(
            member
                + (" read offset %d of partition %d, although a commit of offset %d was already"
                        + " acknowledged")
                    .formatted(record.offset(), p, notBefore.get(p)));
      }
      notBefore.put(p, record.offset() + 1);
      if (!read.computeIfAbsent(p, _ -> new HashSet<>()).add(record.offset())) {
        redelivered++;
      }
    }

    synchronized void committed(Map<TopicPartition, OffsetAndMetadata> offsets) {
      offsets.forEach((p, o) -> acknowledged.merge(p.partition(), o.offset(), Math::max));
    }

    synchronized boolean isBalanced() {
      var sizes = new HashMap<String, Integer>();
      owners.values().forEach(member -> sizes.merge(member, 1, Integer::sum));
      return owners.size() == PARTITIONS
          && sizes.size() == MEMBERS
          && sizes.values().stream().allMatch(n -> n == PARTITIONS / MEMBERS);
    }

    synchronized boolean hasAllBelow(Map<Integer, Long> ends) {
      return ends.entrySet().stream()
          .allMatch(e -> read.getOrDefault(e.getKey(), Set.of()).size() == e.getValue());
    }

    synchronized List<String> violations() {
      return List.copyOf(violations);
    }

    synchronized long redelivered() {
      return redelivered;
    }

    @Override
    public synchronized String toString() {
      return owners.toString();
    }
  }

  /** A member that commits the records of each poll after processing them. */
  private final class Member implements ConsumerRebalanceListener {
    private final String name;
    private final KafkaConsumer<String, String> consumer;
    private final Thread thread;
    private volatile boolean stopped;
    private volatile Optional<Exception> failure = Optional.empty();

    Member(String name, Map<String, Object> config) {
      this.name = name;
      this.consumer =
          new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
      this.thread = new Thread(this::run, name);
      consumer.subscribe(List.of(TOPIC), this);
      thread.start();
    }

    private void run() {
      try {
        while (!stopped) {
          ConsumerRecords<String, String> records = consumer.poll(POLL);
          var done = new HashMap<TopicPartition, OffsetAndMetadata>();
          for (ConsumerRecord<String, String> record : records) {
            history.onRead(name, record);
            done.put(
                new TopicPartition(record.topic(), record.partition()),
                new OffsetAndMetadata(record.offset() + 1));
          }
          commit(done);
        }
      } catch (Exception e) {
        failure = Optional.of(e);
      } finally {
        consumer.close();
        history.onClosed(name);
      }
    }

    /**
     * Commits the offsets. Uncommitted records may be read again by the next owner of the
     * partition.
     */
    private void commit(Map<TopicPartition, OffsetAndMetadata> done) {
      if (done.isEmpty()) {
        return;
      }
      try {
        consumer.commitSync(done);
        history.committed(done);
      } catch (CommitFailedException | RebalanceInProgressException | RetriableException _) {
        // At-least-once delivery allows this.
      }
    }

    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
      history.onAssigned(name, partitions);
    }

    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
      history.onRevoked(name, partitions);
    }

    void stop() throws InterruptedException {
      stopped = true;
      thread.join(TimeUnit.SECONDS.toMillis(WAIT_S));
      assertThat(thread.isAlive()).as(name + " is still running").isFalse();
      assertThat(failure).as(name + "'s failure").isEmpty();
    }
  }

  /** Writes records to the partitions round-robin until it is stopped. */
  private static final class Load implements AutoCloseable {
    private final KafkaProducer<String, String> producer;
    private final Thread thread = new Thread(this::run, "load");
    private final Map<Integer, Long> ends = new HashMap<>();
    private volatile boolean stopped;

    Load(String bootstrap) {
      producer =
          new KafkaProducer<>(
              Map.of("bootstrap.servers", bootstrap),
              new StringSerializer(),
              new StringSerializer());
      thread.start();
    }

    private void run() {
      try {
        for (int i = 0; !stopped; i = (i + 1) % PARTITIONS) {
          producer.send(new ProducerRecord<>(TOPIC, i, "k", "v"));
          ends.merge(i, 1L, Long::sum);
          Thread.sleep(PRODUCED_EVERY_MS);
        }
      } catch (InterruptedException _) {
        // The thread was stopped.
      }
    }

    /** Returns the number of records in each partition. */
    Map<Integer, Long> stop() throws InterruptedException {
      stopped = true;
      thread.join();
      producer.flush();
      return Map.copyOf(ends);
    }

    @Override
    public void close() throws InterruptedException {
      stop();
      producer.close();
    }
  }

  private static Map<String, Object> consumerConfig(String bootstrap) {
    return new HashMap<>(
        Map.of(
            "bootstrap.servers",
            bootstrap,
            "group.id",
            GROUP,
            "group.protocol",
            "consumer",
            "auto.offset.reset",
            "earliest",
            "enable.auto.commit",
            false));
  }

  private static Map<String, Object> classicConfig(String bootstrap) {
    Map<String, Object> config = consumerConfig(bootstrap);
    config.put("group.protocol", "classic");
    config.put("partition.assignment.strategy", CooperativeStickyAssignor.class.getName());
    config.put("heartbeat.interval.ms", 300);
    return config;
  }

  @Test
  void rollingProtocolUpgradeAndDowngradeLosesNoRecords(@TempDir Path directory) throws Exception {
    try (ClusterFork cluster = ClusterFork.start(3, directory);
        Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrap()))) {
      String bootstrap = cluster.bootstrap();
      admin
          .createTopics(List.of(new NewTopic(TOPIC, Optional.of(PARTITIONS), Optional.empty())))
          .all()
          .get();
      var members = new ArrayList<Member>();
      try (var load = new Load(bootstrap)) {
        for (int i = 0; i < MEMBERS; i++) {
          members.add(new Member("old" + i, classicConfig(bootstrap)));
        }
        await("ten classic members own all partitions", history::isBalanced);

        for (int i = 0; i < MEMBERS; i++) {
          replace(members, new Member("new" + i, consumerConfig(bootstrap)));
        }
        assertThat(typeOf(admin)).isEqualTo(GroupType.CONSUMER);

        for (int i = 0; i < MEMBERS; i++) {
          replace(members, new Member("back" + i, classicConfig(bootstrap)));
        }
        assertThat(typeOf(admin)).isEqualTo(GroupType.CLASSIC);

        Map<Integer, Long> ends = load.stop();
        await("all records are consumed", () -> history.hasAllBelow(ends));
        System.out.println(
            "%d records, %d redelivered"
                .formatted(
                    ends.values().stream().mapToLong(Long::longValue).sum(),
                    history.redelivered()));
      } finally {
        members.forEach(m -> m.stopped = true);
        for (Member member : members) {
          member.stop();
        }
      }
      assertThat(history.violations()).isEmpty();
    }
  }

  /** Adds a member, stops the oldest one, and waits until the partitions are balanced. */
  private void replace(List<Member> members, Member next) throws InterruptedException {
    Member former = members.removeFirst();
    members.add(next);
    former.stop();
    await(next.name + " replaces " + former.name, history::isBalanced);
  }

  private static GroupType typeOf(Admin admin) throws Exception {
    return admin.describeConsumerGroups(List.of(GROUP)).all().get().get(GROUP).type();
  }

  private void await(String what, BooleanSupplier condition) {
    Awaitility.await(what)
        .pollInterval(Duration.ofMillis(50))
        .atMost(Duration.ofSeconds(WAIT_S))
        .untilAsserted(
            () -> assertThat(condition.getAsBoolean()).as("%s; owners %s", what, history).isTrue());
  }
}
