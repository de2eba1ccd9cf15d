package io.dure.acceptance.combined;

import com.fasterxml.jackson.databind.JsonNode;
import io.dure.acceptance.Await;
import io.dure.acceptance.Checks;
import io.dure.acceptance.Scenario;
import io.dure.acceptance.ScenarioContext;
import io.dure.acceptance.streams.StreamsLoad;
import io.dure.s3.S3Server;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;

/**
 * Runs an exactly-once Streams application and a key-ordered queue on the tiered topics of a secure
 * cluster. The cluster is upgraded from the last release, loses a broker and fails over to a
 * standby, which is then restored from its backup. The commands are those of the manual.
 *
 * <p>Counts and joins must be exact in all three clusters. The queue may repeat a confirmed job
 * only if it was completed after the time that the failover or the point states, and the last
 * cluster must redrive all dead letters.
 */
public final class CombinedScenario implements Scenario {
  private static final Duration TIMEOUT = SecureCluster.TIMEOUT;
  private static final String URL = "s3://" + S3Server.BUCKET + "/combined";
  private static final String TIERED = " -c remote.storage.enable=true -c local.retention.ms=5s";

  /**
   * The jobs that wait in both clusters when the worker starts for the last time on the primary.
   */
  private static final int BACKLOG = 300;

  @Override
  public String name() {
    return "combined";
  }

  @Override
  public String description() {
    return "Kafka Streams and a queue on tiered topics through an upgrade, a failover and a restore";
  }

  @Override
  public void run(ScenarioContext context) throws Exception {
    new Run(context).all();
  }

  /** The state of one run. */
  private static final class Run {
    private final ScenarioContext context;
    private final Checks checks;
    private final Path current = Path.of(System.getenv("DURE_HOME"));
    private final Map<String, String> settings;
    private final StreamsLoad streams;
    private final QueueLoad queue;

    /** The time of the postponed job's retry, as the first cluster reports it. */
    private long retryMs;

    Run(ScenarioContext context) throws Exception {
      this.context = context;
      this.checks = context.checks();
      this.streams = new StreamsLoad(context);
      this.settings =
          Map.of(
              "backup.s3.endpoint.url", context.s3Server().endpoint(),
              "backup.url", URL,
              "backup.secret", "correct-horse-battery",
              "backup.interval.ms", "30000",
              "log.retention.check.interval.ms", "2000",
              "auto.create.topics.enable", "false",
              "offsets.topic.num.partitions", "3",
              "transaction.state.log.num.partitions", "3");
      this.queue = context.register(new QueueLoad(context));
    }

    void all() throws Exception {
      SecureCluster primary =
          create("primary", List.of(1, 2, 3), Path.of(System.getenv("DURE_RELEASED")));
      startApplications(primary);
      awaitTiered(primary);
      upgrade(primary);

      SecureCluster standby = create("standby", List.of(4), current);
      setUpStandby(primary, standby);
      loseController(primary);
      check(primary);

      failOver(primary, standby);
      JsonNode point = standby.json("backup create");
      awaitProgress();
      check(standby);
      int repeatedByFailover = queue.ledger.announcedRepeats();
      checks.check(
          repeatedByFailover <= BACKLOG,
          "the failover repeats only jobs that the primary completed last",
          repeatedByFailover + " jobs");

      SecureCluster restored = restore(standby, point);
      check(restored);
      int repeatedByRestore = queue.ledger.announcedRepeats();
      finishAllJobs(restored);
      streams.kill();
      checks.summary(
          "%,d counts exactly once; of %,d jobs, the failover repeated %d and the restore %d as announced, and %d followed a failed acknowledgement",
          streams.words(),
          queue.sent(),
          repeatedByFailover,
          repeatedByRestore,
          queue.ledger.unconfirmedRepeats());
    }

    private SecureCluster create(String name, List<Integer> ports, Path home) throws Exception {
      var cluster = context.register(new SecureCluster(context, name, ports, settings, home));
      cluster.create();
      return cluster;
    }

    private void startApplications(SecureCluster primary) throws Exception {
      String topics = String.join(" ", StreamsLoad.TOPICS);
      primary.run("backup create");
      // The timestamps of the application's records advance at a tenth of the real time.
      primary.run(
          "topic create %s -p %d -c segment.ms=1s".formatted(topics, StreamsLoad.PARTITIONS)
              + TIERED);
      primary.run(
          "topic create jobs -p %d -c segment.ms=10s -c share.deliver.later.enable=true"
                  .formatted(QueueLoad.PARTITIONS)
              + TIERED);
      primary.run(
          "topic create dlq.workers -p 1 -c segment.ms=10s -c errors.deadletterqueue.group.enable=true"
              + TIERED);
      primary.run(
          "user create shop --read %1$s jobs dlq.workers --write %1$s jobs --group %2$s workers --transactional-id %2$s-* --files on-primary"
              .formatted(topics, StreamsLoad.ID));
      primary.run("acl add shop all topic " + StreamsLoad.ID + "-*");
      primary.run(
          "queue create workers --topic jobs --ordering key --delivery-limit 10 --retry-delay 1d --max-retry-delay 1d");

      Map<String, Object> login = primary.login("on-primary/shop.properties");
      queue.connect(primary, login);
      queue.startWorker();
      queue.sendNew(1);
      streams.start("on-primary", primary.bootstrap(), primary.size(), login);
      Await.until(
          "the first job is postponed",
          TIMEOUT,
          () -> primary.json("queue describe workers").at("/0/delayed").asInt() == 1);
      primary.run("queue create workers --retry-delay 200 --max-retry-delay 1s");
      queue.startSending();
      awaitProgress();
    }

    private void upgrade(SecureCluster primary) throws Exception {
      for (int node = 1; node <= primary.size(); node++) {
        primary.upgrade(node, current);
        awaitProgress();
      }
      primary.awaitHealthy();
      primary.run("upgrade finalize --yes");
      JsonNode upgrade = primary.json("upgrade status");
      checks.check(
          upgrade.path("stage").asText().equals("finalized"),
          "the upgrade is finalized",
          upgrade.toString());
      awaitProgress();
      queue.checkDeliveries();
      retryMs = retryMs(primary);
    }

    private void setUpStandby(SecureCluster primary, SecureCluster standby) throws Exception {
      primary.run("user create mirror --read * --files from-primary");
      primary.run("acl add mirror describe-configs topic *");
      primary.run("acl add mirror describe group *");
      primary.run("acl add mirror describe-configs group *");
      primary.run("acl add mirror describe transactional-id *");
      primary.run("acl add mirror describe cluster");
      primary.run("acl add mirror describe-configs cluster");
      standby.run("mirror create dr --wide-acls --source-config from-primary/mirror.properties");
      standby.run("user create shop --files on-standby");
      Await.until("the standby has the queue", TIMEOUT, () -> QueueLoad.lag(standby) >= 0);
      standby.run(
          "config set group workers errors.deadletterqueue.topic.name=dlq.workers errors.deadletterqueue.copy.record.enable=true");
      awaitTiered(standby);
    }

    private void loseController(SecureCluster primary) throws Exception {
      int node = primary.admin().describeMetadataQuorum().quorumInfo().get().leaderId();
      checks.progress("kill -9 of broker %d, the controller", node);
      primary.kill(node);
      awaitProgress();
    }

    /**
     * The primary is lost while its worker runs. The application is idle, because a failover keeps
     * exactly-once processing only if the standby has all its transactions.
     */
    private void failOver(SecureCluster primary, SecureCluster standby) throws Exception {
      queue.stopWorker();
      queue.sendNew(BACKLOG);
      long lag = queue.ledger.heldCount(queue.sent() - BACKLOG) + BACKLOG;
      Await.until(
          "the standby has caught up",
          TIMEOUT,
          () -> QueueLoad.lag(standby) == lag && positions(primary).equals(positions(standby)));
      standby.run("mirror verify dr");
      JsonNode status = standby.json("mirror status dr").path(0);
      checks.check(
          status.path("state").asText().equals("IN_SYNC"),
          "the mirror is in sync",
          status.toString());

      int confirmed = queue.ledger.confirmedCount();
      queue.startWorker();
      Await.until(
          "the worker is within the backlog",
          TIMEOUT,
          () -> queue.ledger.confirmedCount() >= confirmed + BACKLOG / 3);
      checks.progress("kill -9 of the primary");
      primary.destroy();
      queue.stopWorker();
      queue.close();
      streams.kill();

      long beforeMs = System.currentTimeMillis();
      JsonNode result = standby.json("mirror failover dr --yes");
      checks.check(
          result.path("offsetsAgeMs").isNumber()
              && result.path("redeliveredRecords").asLong(-1) == 0,
          "the failover announces only the repetition of work since the last copy of the offsets",
          result.toString());
      queue.ledger.move(beforeMs - result.path("offsetsAgeMs").asLong());
      int lost = resumeOn(standby, "on-standby");
      checks.checkEqual(0, lost, "the standby has all inputs and jobs");
    }

    /** Returns the ends of all partitions, and the offsets of the application. */
    private static List<Map<TopicPartition, Long>> positions(SecureCluster cluster)
        throws Exception {
      Admin admin = cluster.admin();
      Map<TopicPartition, Long> committed = new HashMap<>();
      admin
          .listConsumerGroupOffsets(StreamsLoad.ID)
          .partitionsToOffsetAndMetadata()
          .get()
          .forEach((partition, it) -> committed.put(partition, it.offset()));
      return List.of(
          cluster.offsets(admin.listTopics().names().get(), OffsetSpec.latest()), committed);
    }

    private SecureCluster restore(SecureCluster standby, JsonNode point) throws Exception {
      String url = URL + "/" + standby.admin().describeCluster().clusterId().get();
      queue.stopWorker();
      queue.close();
      streams.kill();
      standby.destroy();

      SecureCluster restored = create("restored", List.of(5), current);
      restored.run("backup list --from " + url);
      restored.run(
          "backup restore --from %s --point %s --yes".formatted(url, point.path("name").asText()));
      queue.ledger.move(point.required("timeMs").asLong());
      int lost = resumeOn(restored, "on-restored");
      checks.check(lost > 0, "the point is from the middle of the work", "nothing is missing");
      return restored;
    }

    /** Returns the number of inputs and jobs that their sources had to repeat. */
    private int resumeOn(SecureCluster cluster, String name) throws Exception {
      Map<String, Object> login = cluster.login("on-standby/shop.properties");
      int lost = queue.connect(cluster, login);
      queue.startWorker();
      lost += streams.start(name, cluster.bootstrap(), cluster.size(), login);
      queue.startSending();
      awaitProgress();
      return lost;
    }

    /** Redrives the dead letters of all three clusters, and ends the delays of a day. */
    private void finishAllJobs(SecureCluster restored) throws Exception {
      checks.checkEqual(retryMs, retryMs(restored), "the postponed job has kept its retry time");
      JsonNode held = restored.json("queue pending workers --max 500");
      queue.ledger.repair();
      int redriven = restored.json("queue redrive workers --all --yes").path("redriven").asInt();
      checks.checkEqual(queue.poison().size(), redriven, "every dead job is redriven");
      for (JsonNode job : held) {
        if (job.path("due").isNumber()) {
          restored.run(
              "queue retry workers --topic jobs --partition %s --offset %s"
                  .formatted(job.path("partition"), job.path("offset")));
        }
      }
      queue.check();
      Await.until(
          "the old backup is no longer needed",
          TIMEOUT,
          () -> restored.run("backup status").contains("other locations: none is needed"));
    }

    /** Returns the time of the retry that the first job waits for. */
    private static long retryMs(SecureCluster cluster) throws Exception {
      String key = new Job(0).key();
      return cluster
          .json("queue pending workers --max 500")
          .valueStream()
          .filter(it -> it.path("keyExcerpt").asText().equals(key))
          .mapToLong(it -> it.required("due").asLong())
          .findFirst()
          .orElseThrow();
    }

    private void awaitProgress() throws Exception {
      streams.awaitProgress();
      queue.awaitProgress();
      checks.progress("the application and the worker make progress (%,d jobs)", queue.sent());
    }

    /** Waits until every partition of the applications has records that are only in the bucket. */
    private void awaitTiered(SecureCluster cluster) throws Exception {
      var topics = new ArrayList<>(StreamsLoad.TOPICS);
      topics.addAll(List.of(QueueLoad.TOPIC, QueueLoad.DEAD_LETTERS));
      Map<TopicPartition, Long> starts = new HashMap<>();
      Await.until(
          "records have left the disks",
          TIMEOUT,
          () -> {
            starts.putAll(cluster.offsets(topics, OffsetSpec.earliestLocal()));
            return starts.values().stream().allMatch(it -> it > 0);
          },
          () -> "the local logs start at " + starts);
      checks.progress("records of all %d partitions have left the disks", starts.size());
    }

    /** Stops the sources, and checks all results so far. */
    private void check(SecureCluster cluster) throws Exception {
      streams.stopSending();
      queue.stopSending();
      streams.check(cluster.admin());
      queue.check();
      checks.checkEqual(
          queue.poison(),
          Set.copyOf(queue.read(QueueLoad.DEAD_LETTERS)),
          "exactly the rejected jobs have dead letters");
      checks.checkEqual(
          queue.poison().size(),
          cluster.json("queue describe workers").at("/0/deadNow").asInt(),
          "all of them are dead");
    }
  }
}
