package io.dure.cli.demo;

import static io.dure.cli.demo.DemoBrokers.STANDALONE_BROKER;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.dure.cli.client.DureAdmin;
import io.dure.model.BackupStatus;
import io.dure.model.PointRef;
import io.dure.model.RestoreOptions;
import io.dure.rpc.BackupAdminRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.function.Predicate;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/** The backup in the demo: a broker loses its data, and a new one is restored from a directory. */
record BackupSteps(String address, DureAdmin admin) {
  private static final int TRANSFERS_BEFORE_POINT = 30;

  static void run(DemoContext demoContext) throws Exception {
    demoContext.beginStep("Backing up a broker during transactions, erasing it, and restoring it");
    DemoBrokers brokers = demoContext.demoBrokers();
    String address = brokers.address(STANDALONE_BROKER);
    var run = new BackupSteps(address, DureAdmin.of(Map.of("bootstrap.servers", address), 30_000));
    String url = "backup.url=file://" + brokers.directory().toAbsolutePath().resolve("backup");
    brokers.startEmpty(STANDALONE_BROKER, "-c", url);
    PointRef point = run.transferUntilPoint();
    brokers.startEmpty(STANDALONE_BROKER);
    demoContext.log("the broker was killed and its data was deleted; restoring " + point.name());
    run.admin.call(new BackupAdminRequest.RestoreBackup(point, RestoreOptions.CLUSTER, false));
    var finished = BackupStatus.Phase.FINISHED;
    run.await("the restore is complete", it -> it.restore().orElseThrow().phase() == finished);
    List<String> debits = run.committed("debits");
    List<String> credits = run.committed("credits");
    boolean whole = debits.size() >= TRANSFERS_BEFORE_POINT && debits.equals(credits);
    String seen = debits.size() + " debits and " + credits.size() + " credits, compared one by one";
    demoContext.check(
        14,
        "a restore keeps transactions whole",
        new Observation(
            whole, debits.size() + " debits match " + credits.size() + " credits", seen));
  }

  private PointRef transferUntilPoint() throws Exception {
    var point = new FutureTask<>(this::takePoint);
    try (var producer = SetupSteps.stringProducer(address, Map.of("transactional.id", "bank"))) {
      producer.initTransactions();
      for (int transfer = 0; !point.isDone(); transfer++) {
        if (transfer == TRANSFERS_BEFORE_POINT) {
          Thread.ofPlatform().daemon().start(point);
        }
        producer.beginTransaction();
        producer.send(new ProducerRecord<>("debits", 0, "", "transfer " + transfer)).get();
        producer.send(new ProducerRecord<>("credits", 0, "", "transfer " + transfer)).get();
        producer.commitTransaction();
      }
    }
    return point.get();
  }

  private PointRef takePoint() throws Exception {
    long ms = admin.call(new BackupAdminRequest.CreateRestorePoint(false, false)).requestedMs();
    var status = await("a point is stored", it -> it.newest().orElseThrow().timeMs() >= ms);
    return new PointRef(status.url().orElseThrow(), status.newest().orElseThrow().name());
  }

  private BackupStatus await(String what, Predicate<BackupStatus> condition) throws Exception {
    var describe = new BackupAdminRequest.DescribeBackup();
    DemoBrokers.await(what, () -> condition.test(admin.call(describe)));
    return admin.call(describe);
  }

  private List<String> committed(String topic) throws InterruptedException {
    var partition = new TopicPartition(topic, 0);
    List<String> values = new ArrayList<>();
    try (var reader = ReadResult.consumer(address, Map.of("isolation.level", "read_committed"))) {
      reader.assign(List.of(partition));
      DemoBrokers.await(
          topic + " is read",
          () -> {
            reader
                .poll(Duration.ofMillis(50))
                .forEach(r -> values.add(new String(r.value(), UTF_8)));
            return reader.currentLag(partition).orElse(1) == 0;
          });
    }
    return values;
  }
}
