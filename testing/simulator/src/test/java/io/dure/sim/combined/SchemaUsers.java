package io.dure.sim.combined;

import static io.dure.sim.Violation.require;
import static io.dure.sim.broker.CompleteBrokers.ADMINISTRATOR;

import io.dure.backup.format.RestorePoint;
import io.dure.base.PartitionId;
import io.dure.log.format.BatchBuilder;
import io.dure.metadata.RegistryTopic;
import io.dure.runtime.loop.Async;
import io.dure.sim.broker.Client;
import io.dure.sim.broker.RecordLog;
import io.dure.sim.registry.RegistryModel;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Producers that register schemas, and write records whose value is the ID. In all clusters of a
 * run, an ID means only one schema. Each record has its schema, also in every restore point, unless
 * a failover has lost that.
 */
final class SchemaUsers {
  static final String LOST = "reads of a lost schema";
  static final String UNREADABLE = "reads of a record's lost schema";
  static final String NO_TOPIC = "moves before the first schema was copied";

  private static final Pattern ID = Pattern.compile("\"id\":(\\d+)");

  private final Run run;
  private final Consumer<String> count;
  private final RegistryModel model = new RegistryModel();
  private final Set<Integer> lostInFailover = new HashSet<>();
  private Tasks tasks;
  private int schemas;
  private long written;

  SchemaUsers(Run run, Consumer<String> count) {
    this.run = run;
    this.count = count;
    tasks = new Tasks(run);
  }

  long written() {
    return written;
  }

  void start(Site site) {
    tasks = new Tasks(run);
    for (Partition partition : run.profile().partitions()) {
      tasks.repeat("a producer", 120, () -> write(site, partition));
    }
  }

  /** Lets the producers complete their steps. */
  void stop() {
    tasks.stop();
    run.await("the producers stop", tasks::isIdle);
  }

  /** Stops the producers once they have the last responses of a destroyed cluster. */
  void abandon() {
    tasks.stop();
    run.scheduler().runForMs(5);
  }

  private Async<?> write(Site site, Partition partition) {
    // An earlier schema may have been lost, and then gets another ID.
    int number = site.rng.chance(800) ? ++schemas : site.rng.below(schemas + 1);
    return model
        .register(
            site.brokers.as(ADMINISTRATOR),
            partition.topic() + "-value",
            RegistryModel.schema(number))
        .then(id -> {
          var batch = Client.add(new BatchBuilder(), "k", Optional.of(id.toString()), run.wallMs());
          return new Client(site.brokers)
              .produce(partition.topic(), site.idOf(partition), batch, Optional.empty());
        })
        .accept(_ -> written++);
  }

  void arrive(Site site, Move move) {
    if (schemas(site).end() == 0) {
      count.accept(NO_TOPIC);
    }
    model.allowLoss(_ -> move != Move.PROMOTION);
    readAll(site, move == Move.FAILOVER);
  }

  /** Reads every ID that any cluster has assigned, as a consumer or a running producer would. */
  void readAll(Site site, boolean afterFailover) {
    Set<Integer> used = new HashSet<>();
    run.profile()
        .partitions()
        .forEach(it -> ids(site.committed(it), Long.MAX_VALUE).forEach(used::add));
    for (int id : model.ids()) {
      if (run.retry(
              "schema " + id + " is read", () -> model.read(site.brokers.as(ADMINISTRATOR), id))
          .isPresent()) {
        continue;
      }
      if (afterFailover) {
        lostInFailover.add(id);
      }
      count.accept(used.contains(id) ? UNREADABLE : LOST);
      require(
          !used.contains(id) || lostInFailover.contains(id),
          "a record has its schema",
          () -> "ID " + id);
    }
  }

  void checkPoint(Site site, RestorePoint point) {
    Set<Integer> stored = new HashSet<>(lostInFailover);
    for (var record : schemas(site).visible(0, endIn(point, RegistryTopic.NAME, 0))) {
      ID.matcher(RecordLog.text(record.value()))
          .results()
          .forEach(it -> stored.add(Integer.valueOf(it.group(1))));
    }
    for (Partition partition : run.profile().partitions()) {
      ids(site.committed(partition), endIn(point, partition.topic(), partition.index()))
          .forEach(id ->
              require(
                  stored.contains(id),
                  "a restore point has the schemas of its records",
                  () -> point.name() + " lacks schema " + id + " of " + partition));
    }
  }

  private static long endIn(RestorePoint point, String topic, int index) {
    return point.topics().stream()
        .filter(it -> it.name().equals(topic) && it.kind() == RestorePoint.Kind.USER)
        .mapToLong(it -> it.partitions().get(index).end())
        .sum();
  }

  private static Stream<Integer> ids(RecordLog log, long end) {
    return log.visible(0, end).stream()
        .filter(it -> !RecordLog.isProbe(it))
        .map(it -> Integer.valueOf(RecordLog.text(it.value())));
  }

  static RecordLog schemas(Site site) {
    return site.image()
        .topic(RegistryTopic.NAME)
        .map(it -> site.committed(new PartitionId(it.id(), 0)))
        .orElseGet(RecordLog::new);
  }
}
