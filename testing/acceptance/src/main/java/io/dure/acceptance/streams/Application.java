package io.dure.acceptance.streams;

import io.dure.acceptance.Await;
import io.dure.acceptance.Brokers;
import io.dure.acceptance.Checks;
import io.dure.acceptance.Child;
import io.dure.acceptance.Clients;
import io.dure.acceptance.ScenarioContext;
import io.dure.acceptance.mirror.Kafka;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.clients.admin.Admin;

/** The instances of {@link StreamsApp} on one cluster, and the checks of their output. */
final class Application {
  static final Duration TIMEOUT = Duration.ofSeconds(180);

  /** The release of Kafka Streams that an instance runs on. */
  enum Release {
    /** The release of this program's class path. */
    OF_TOOLS,
    /** The release that Dure is compared with. */
    CURRENT;

    String classPath() throws IOException {
      String own = System.getProperty("java.class.path");
      if (this == OF_TOOLS) {
        return own;
      }
      String name = "streams-" + Kafka.currentVersion();
      Path libraries = Path.of(System.getenv("DURE_HOME"), "testing/acceptance/target", name);
      if (!Files.isDirectory(libraries)) {
        throw new NoSuchFileException(libraries.toString());
      }
      return libraries + "/*:" + own;
    }
  }

  private final ScenarioContext context;
  private final Checks checks;
  private final String bootstrap;
  private final int replicas;
  private final Map<String, Object> security;
  private final Progress progress;
  private final List<String> output = new CopyOnWriteArrayList<>();

  /** Creates the input and output topics. */
  Application(ScenarioContext context, Brokers brokers) throws Exception {
    this(context, createTopics(brokers), brokers.count(), Map.of());
  }

  /**
   * Uses topics that exist.
   *
   * @param security the settings with which clients authenticate
   */
  Application(
      ScenarioContext context, String bootstrap, int replicas, Map<String, Object> security) {
    this.context = context;
    this.checks = context.checks();
    this.bootstrap = bootstrap;
    this.replicas = replicas;
    this.security = security;
    this.progress = context.register(new Progress(bootstrap, security));
  }

  /** Returns the address of the brokers. */
  private static String createTopics(Brokers brokers) throws Exception {
    try (Admin admin = Clients.admin(brokers.bootstrap())) {
      Clients.create(admin, Topology.PARTITIONS, brokers.count(), Topology.INPUTS);
      Clients.create(admin, Topology.PARTITIONS, brokers.count(), Topology.OUTPUTS);
    }
    return brokers.bootstrap();
  }

  Progress progress() {
    return progress;
  }

  /** Returns the state directory with this name. */
  Path state(String name) {
    return context.directory().resolve("state-" + name);
  }

  /**
   * Starts an instance.
   *
   * @param state names the state directory, which also holds the process ID
   * @param settings each in the form {@code KEY=VALUE}
   */
  Child start(String name, String state, Release release, List<String> settings)
      throws IOException {
    var args = new ArrayList<String>();
    args.add(bootstrap);
    args.add(state(state).toString());
    args.add("replication.factor=" + replicas);
    security.forEach((key, value) -> args.add(key + "=" + value));
    args.addAll(settings);
    return context.register(
        Child.start(
            context.directory(),
            name,
            line -> output.add(name + ": " + line),
            StreamsApp.class.getName(),
            args,
            release.classPath()));
  }

  /** Returns the rest of the instance's first line that has the prefix. */
  Optional<String> printed(Child instance, String prefix) {
    String start = instance + ": " + prefix;
    return output.stream()
        .filter(line -> line.startsWith(start))
        .findFirst()
        .map(line -> line.substring(start.length()));
  }

  void awaitRunning(Child instance) throws Exception {
    long tookMs =
        Await.until(
            instance + " is running",
            TIMEOUT,
            () -> printed(instance, "state RUNNING").isPresent(),
            () -> "output: " + events());
    checks.progress(
        "the %s instance is running on %s (waited %d ms)",
        instance, printed(instance, "version ").orElseThrow(), tookMs);
  }

  void leave(Child instance) throws Exception {
    instance.stop();
    checks.check(
        printed(instance, "left").isPresent(),
        "the " + instance + " instance shuts down cleanly",
        events().toString());
  }

  void checkNoThreadDied() {
    List<String> died = output.stream().filter(line -> line.contains(": died ")).toList();
    checks.check(died.isEmpty(), "no thread of the application died", String.join("\n", died));
  }

  private List<String> events() {
    return output.stream().filter(line -> !line.contains(": " + Queries.ANSWER)).toList();
  }

  /** Returns those of the inputs that the cluster does not have. */
  List<Inputs.Input> missing(Inputs inputs) throws Exception {
    Set<Inputs.Input> present = new HashSet<>();
    for (String topic : Topology.INPUTS) {
      var partitions = Clients.partitions(topic, Topology.PARTITIONS);
      for (var it : Clients.readAll(bootstrap, security, partitions, TIMEOUT)) {
        present.add(new Inputs.Input(topic, it.key(), it.value(), it.timestamp()));
      }
    }
    return inputs.all().stream().filter(it -> !present.contains(it)).toList();
  }

  /** Waits until there are as many results as the inputs cause in that number of rounds. */
  void awaitResults(Inputs inputs, int rounds) throws Exception {
    int counts = inputs.words() * rounds;
    int pairs = inputs.pairs().size() * rounds;
    long tookMs =
        Await.until(
            counts + " counts and " + pairs + " pairs",
            TIMEOUT,
            () -> progress.counts() >= counts && progress.pairs() >= pairs,
            progress::toString);
    checks.progress("%s (waited %d ms)", progress, tookMs);
  }

  /** Checks that the output is exactly that of the inputs, repeated once per round. */
  void compare(Inputs inputs, int rounds) throws Exception {
    Outputs outputs = Outputs.read(bootstrap, security);
    String times = rounds == 1 ? "" : ", " + rounds + " times";
    checkEmpty(
        outputs.wrongCounts(inputs.counts(), rounds),
        "%,d counts of %d words form the sequence 1, 2, … n for each word%s"
            .formatted(rounds * inputs.words(), inputs.counts().size(), times));
    checkEmpty(
        outputs.wrongPairs(inputs.pairs(), rounds),
        "%,d pairs within the window each appear once%s".formatted(inputs.pairs().size(), times));
  }

  private void checkEmpty(Collection<String> wrong, String what) {
    List<String> some = wrong.stream().limit(5).toList();
    checks.check(wrong.isEmpty(), what, wrong.size() + " are wrong: " + String.join("; ", some));
  }
}
