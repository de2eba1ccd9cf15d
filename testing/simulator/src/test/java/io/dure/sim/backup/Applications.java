package io.dure.sim.backup;

import io.dure.backup.store.BackupException;
import io.dure.base.PartitionId;
import io.dure.broker.request.InternalTopics;
import io.dure.group.GroupCommand;
import io.dure.group.share.ShareCommand;
import io.dure.log.format.BatchBuilder;
import io.dure.log.format.LogRecord;
import io.dure.runtime.loop.Async;
import io.dure.sim.SimRng;
import io.dure.sim.broker.Client;
import io.dure.sim.broker.RecordLog;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * Two applications. One counts keys exactly once, as Kafka Streams would: from {@link #INPUT}
 * through {@link #REPARTITION} to {@link #CHANGELOG} and {@link #OUTPUT}. The other copies {@link
 * #EVENTS} to {@link #COPIES} at least once. A task restarts after any error.
 */
final class Applications {
  static final String INPUT = "input";
  static final String REPARTITION = "repartition";
  static final String CHANGELOG = "changelog";
  static final String OUTPUT = "output";
  static final String EVENTS = "events";
  static final String COPIES = "copies";
  static final String COUNTER = "counter";
  static final String COPIER = "copier";
  static final String QUEUE = "queue";

  /** The partition that a task reads. */
  record Source(String group, String topic, int partition) {}

  static final List<Source> SOURCES =
      List.of(
          new Source(COUNTER, INPUT, 0),
          new Source(COUNTER, INPUT, 1),
          new Source(COUNTER, REPARTITION, 0),
          new Source(COUNTER, REPARTITION, 1),
          new Source(COPIER, EVENTS, 0));

  private record Target(String topic, int partition) {}

  private final Deployment site;
  private final SimRng rng;
  private final Client client;
  private boolean isFed = true;
  private boolean isRunning = true;
  private long commits;

  Applications(Deployment site) {
    this.site = site;
    this.rng = site.rng.split();
    this.client = new Client(site.brokers);
  }

  static void createTopics(Deployment site) {
    site.createTopic(InternalTopics.OFFSETS, 2, BackupProfile.compacted());
    site.createTopic(INPUT, 2, Map.of());
    site.createTopic(REPARTITION, 2, Map.of());
    site.createTopic(CHANGELOG, 2, BackupProfile.compacted());
    site.createTopic(OUTPUT, 1, Map.of());
    site.createTopic(EVENTS, 1, Map.of());
    site.createTopic(COPIES, 1, Map.of());
  }

  /** Counts a key. Every third occurrence deletes it, which returns empty. */
  static Optional<String> count(Map<String, String> state, String key) {
    int count = Integer.parseInt(state.getOrDefault(key, "0")) + 1;
    if (count == 3) {
      state.remove(key);
      return Optional.empty();
    }
    state.put(key, Integer.toString(count));
    return Optional.of(Integer.toString(count));
  }

  static String idOf(int partition, LogRecord record) {
    return partition + ":" + record.offset();
  }

  void start() {
    site.createTopic(InternalTopics.TRANSACTIONS, 2, Map.of("cleanup.policy", "compact"));
    SOURCES.forEach(source -> new Task(source).restart());
    feed();
  }

  void stopInput() {
    isFed = false;
  }

  void stop() {
    isRunning = false;
  }

  long commits() {
    return commits;
  }

  private void feed() {
    if (!isFed) {
      return;
    }
    String topic = rng.below(3) == 0 ? EVENTS : INPUT;
    PartitionId partition = site.partition(topic, topic.equals(INPUT) ? rng.below(2) : 0);
    var batch = new BatchBuilder();
    for (int left = rng.below(3); left >= 0; left--) {
      Client.add(batch, "k" + rng.below(16), Optional.of(""), site.wallMs());
    }
    client.produce(topic, partition, batch, Optional.empty()).run(_ -> {}, _ -> {});
    if (rng.chance(50)) {
      moveQueue();
    }
    site.scheduler.afterMs(rng.between(5, 70), this::feed);
  }

  private void moveQueue() {
    PartitionId partition = site.partition(INPUT, 0);
    var move =
        new ShareCommand.AlterOffsets(QUEUE, Map.of(partition, site.committed(partition).end()));
    site.brokers
        .coordinatorOf(InternalTopics.OFFSETS, QUEUE)
        .ifPresent(it ->
            it.handlers()
                .groups()
                .submit(
                    QUEUE,
                    new GroupCommand.OfShare<>(move, it.view().image()),
                    it.sim().loop(),
                    _ -> {}));
  }

  /** Processes one partition. It takes the records from the committed logs, without fetching. */
  private final class Task {
    private final Source source;
    private final PartitionId input;
    private Optional<Client.Producer> producer = Optional.empty();
    private Map<String, String> state = Map.of();
    private long position;

    Task(Source source) {
      this.source = source;
      this.input = site.partition(source.topic(), source.partition());
    }

    void restart() {
      Async<Async.Unit> fenced =
          source.group().equals(COPIER)
              ? Async.DONE
              : client
                  .init(source.topic() + source.partition())
                  .accept(it -> producer = Optional.of(it));
      continueAfter(
          fenced
              .then(_ -> client.fetchOffset(source.group(), source.topic(), source.partition()))
              .accept(offset -> {
                position = offset;
                RecordLog changelog = site.committed(site.partition(CHANGELOG, input.index()));
                state = changelog.state(changelog.end());
              }));
    }

    private void continueAfter(Async<Async.Unit> step) {
      step.run(
          _ -> later(this::process),
          e -> {
            site.log(() -> source + " restarts: " + e.text());
            later(this::restart);
          });
    }

    private void later(Runnable next) {
      if (isRunning) {
        site.scheduler.afterMs(rng.between(2, 60), next);
      }
    }

    private void process() {
      RecordLog log = site.committed(input);
      long stable = log.lastStable();
      List<LogRecord> records =
          log.visible(position, log.end()).stream()
              .filter(it -> it.offset() < stable)
              .limit(isFed ? 8 : 100)
              .toList();
      if (records.isEmpty()) {
        later(this::process);
        return;
      }
      Map<Target, BatchBuilder> batches = new LinkedHashMap<>();
      records.forEach(it -> transform(it, batches));
      long next = records.getLast().offset() + 1;
      continueAfter(
          Async.each(
                  batches.entrySet(),
                  2,
                  it ->
                      client.produce(
                          it.getKey().topic(),
                          site.partition(it.getKey().topic(), it.getKey().partition()),
                          it.getValue(),
                          producer))
              .then(_ -> commit(next))
              .accept(_ -> {
                position = next;
                commits++;
                if (!source.topic().equals(INPUT) && rng.below(2) == 0) {
                  client.deleteRecords(source.topic(), input, next).run(_ -> {}, _ -> {});
                }
              }));
    }

    private void transform(LogRecord record, Map<Target, BatchBuilder> batches) {
      String key = RecordLog.text(record.key());
      String id = idOf(input.index(), record);
      BiConsumer<Target, Optional<String>> write =
          (target, value) ->
              Client.add(
                  batches.computeIfAbsent(target, _ -> new BatchBuilder()),
                  key,
                  value,
                  site.wallMs());
      switch (source.topic()) {
        case INPUT -> write.accept(new Target(REPARTITION, key.hashCode() & 1), Optional.of(id));
        case EVENTS -> write.accept(new Target(COPIES, 0), Optional.of(id));
        default -> {
          Optional<String> count = count(state, key);
          write.accept(new Target(CHANGELOG, input.index()), count);
          write.accept(new Target(OUTPUT, 0), Optional.of(id + "=" + count.orElse("0")));
        }
      }
    }

    private Async<Async.Unit> commit(long offset) {
      if (producer.isEmpty()) {
        return client.commitOffset(source.group(), source.topic(), input.index(), offset);
      }
      Client.Producer current = producer.get();
      return client
          .commitOffset(current, source.group(), source.topic(), input.index(), offset)
          .then(_ -> {
            if (rng.chance(40)) {
              throw BackupException.retriable("a crash");
            }
            boolean commit = !rng.chance(80);
            return client
                .end(current, commit)
                .accept(it -> {
                  producer = Optional.of(it);
                  if (!commit) {
                    throw BackupException.retriable("an abort");
                  }
                });
          });
    }
  }
}
