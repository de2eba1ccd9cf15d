package io.dure.acceptance.streams;

import io.dure.acceptance.Await;
import io.dure.acceptance.Child;
import io.dure.acceptance.ScenarioContext;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;

/**
 * The exactly-once application with a steady source of input, which can move from one cluster to
 * the next. Not thread-safe.
 */
public final class StreamsLoad {
  /** The application's group, and the prefix of its internal topics and transactional IDs. */
  public static final String ID = StreamsApp.ID;

  public static final List<String> TOPICS =
      Stream.concat(Topology.INPUTS.stream(), Topology.OUTPUTS.stream()).toList();
  public static final int PARTITIONS = Topology.PARTITIONS;

  /** Enough for 50 minutes. */
  private static final int LINES = 30_000;

  private static final int PER_SECOND = 30;
  private static final long SEED = 1_213;
  private static final String STATE = "app";
  private static final List<String> SETTINGS =
      List.of("num.stream.threads=1", "commit.interval.ms=1000", "transaction.timeout.ms=60000");

  private final ScenarioContext context;
  private final Inputs inputs =
      Inputs.of(SEED, LINES, System.currentTimeMillis() - Duration.ofMinutes(10).toMillis());
  private Application application;
  private Child instance;
  private Feed feed;

  /** The number of inputs that earlier feeds have sent. */
  private int sent;

  public StreamsLoad(ScenarioContext context) {
    this.context = context;
  }

  /**
   * Starts the application and its source, which first repeats the inputs that the cluster lacks.
   *
   * @return the number of these inputs
   */
  public int start(String name, String bootstrap, int replicas, Map<String, Object> security)
      throws Exception {
    application = new Application(context, bootstrap, replicas, security);
    instance = application.start(name, STATE, Application.Release.OF_TOOLS, SETTINGS);
    List<Inputs.Input> missing = application.missing(inputs.first(sent));
    try (var repetition = new Feed(bootstrap, missing, 100 * PER_SECOND, security)) {
      repetition.awaitAcknowledged(1);
    }
    application.awaitRunning(instance);
    List<Inputs.Input> rest = inputs.all().subList(sent, inputs.all().size());
    feed = context.register(new Feed(bootstrap, rest, PER_SECOND, security));
    return missing.size();
  }

  /** Waits until the application has counted input that is sent from now on. */
  public void awaitProgress() throws Exception {
    int counts = inputs.first(sent + feed.acknowledged() + PER_SECOND).words();
    Progress progress = application.progress();
    Await.until(
        counts + " counts",
        Application.TIMEOUT,
        () -> progress.counts() >= counts,
        () -> progress + "; " + feed.firstError());
  }

  public void stopSending() throws InterruptedException {
    feed.stop();
    sent += feed.acknowledged();
    context.checks().checkEqual("", feed.firstError(), "every input is acknowledged");
  }

  /** Waits until the application has processed all input, and checks its whole output. */
  public void check(Admin admin) throws Exception {
    Await.until("all input is consumed", Application.TIMEOUT, () -> consumed(admin) == sent);
    application.awaitResults(inputs.first(sent), 1);
    application.compare(inputs.first(sent), 1);
  }

  private static long consumed(Admin admin) throws Exception {
    var offsets = admin.listConsumerGroupOffsets(ID).partitionsToOffsetAndMetadata().get();
    return offsets.entrySet().stream()
        .filter(it -> Topology.INPUTS.contains(it.getKey().topic()))
        .mapToLong(it -> it.getValue().offset())
        .sum();
  }

  /** Kills the application, and deletes its state, which the next cluster may not cover. */
  public void kill() throws InterruptedException, IOException {
    instance.kill();
    application.progress().close();
    application.checkNoThreadDied();
    ScenarioContext.delete(application.state(STATE));
  }

  /** Returns the number of words that have been sent, each of which causes one count. */
  public int words() {
    return inputs.first(sent).words();
  }
}
