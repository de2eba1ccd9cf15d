package io.dure.bench;

import io.dure.test.FreePorts;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Measures the commands and the console's pages with 20 topics and a thousand records, and with
 * 2,000 topics and two million records. Most run on one secure broker with a backup, which is then
 * restored and mirrored to other brokers. {@link SizesSteps} lists them, and {@link UserCosts}
 * defines the figures.
 */
@Command(
    name = "sizes",
    mixinStandardHelpOptions = true,
    showDefaultValues = true,
    description = "Measures commands and console pages with few and many topics and records.")
final class Sizes implements Callable<Integer> {
  private static final String ORDER_SCHEMA =
      """
      {"type": "record", "name": "Order", "fields": [
        {"name": "id", "type": "long"},
        {"name": "customer", "type":
          {"type": "record", "name": "Customer", "fields": [{"name": "id", "type": "long"}]}},
        {"name": "status", "type": "string"},
        {"name": "note", "type": "string"}]}
      """;

  enum Size {
    LARGE(2_000, 2_000_000),
    SMALL(20, 1_000);

    final int topics;
    final int records;

    Size(int topics, int records) {
      this.topics = topics;
      this.records = records;
    }
  }

  @Option(names = "--sizes", split = ",", description = "The sizes: ${COMPLETION-CANDIDATES}.")
  List<Size> sizes = List.of(Size.values());

  @Option(names = "--only", description = "Runs only the commands and pages with this pattern.")
  Pattern only = Pattern.compile("");

  @Option(names = "--tree", description = "Working tree whose Dure is measured.")
  String tree = System.getenv("DURE_HOME");

  @Option(names = "--dir", description = "Parent of the data directories.")
  Path dir = Path.of(System.getProperty("java.io.tmpdir"));

  @Option(names = "--timeout", description = "Time limit of the run in seconds.")
  int timeout = 3_600;

  private final Turns turns = new Turns(1, Optional.empty());
  private int failures;

  @Override
  public Integer call() throws Exception {
    Turns.limit(timeout);
    for (Size size : sizes) {
      try (Cluster cluster = newCluster(1)) {
        measure(cluster, size);
      }
    }
    turns.print();
    return Math.min(failures, 1);
  }

  private Cluster newCluster(int nodes) throws IOException {
    var cluster = new Cluster(Cluster.System.DURE, nodes, dir, false, Optional.empty(), tree);
    Runtime.getRuntime().addShutdownHook(new Thread(cluster::abandon));
    return cluster;
  }

  private UserCosts start(Cluster cluster) throws IOException {
    cluster.startAll();
    for (int node = 1; node <= cluster.nodes(); node++) {
      cluster.process(node).awaitReady(Duration.ofMinutes(2));
    }
    return new UserCosts(cluster, Path.of(tree, "dure"));
  }

  private void measure(Cluster cluster, Size size) throws Exception {
    Path directory = cluster.directory().toAbsolutePath();
    String backupUrl = "file://" + directory.resolve("backup");
    String source =
        "--from %s --source-config %s"
            .formatted(cluster.bootstrap(), directory.resolve(UserCosts.CLIENT_FILE));
    writeInput(directory, size);
    cluster.with("--secure", "--registry", "127.0.0.1:" + FreePorts.next());
    UserCosts costs = start(cluster.withSetting("backup.url=" + backupUrl));
    long timeMs = Instant.now().toEpochMilli();
    var run =
        new Run(
            new Subject(size.topics + " topics", cluster),
            step ->
                ReadOnlyViews.fill(step, size.records / SizesSteps.PARTITIONS / 2, timeMs)
                    .replace("{backup}", "--from " + backupUrl)
                    .replace("{source}", source));
    for (String step : SizesSteps.SETUP.lines().toList()) {
      run.measure(costs, step);
    }
    run.selected(costs, ReadOnlyViews.PAGES.strip().replaceAll("\\s+", "\n"), SizesSteps.PAGES);
    run.selected(
        costs,
        ReadOnlyViews.COMMANDS,
        SizesSteps.RECORDS,
        SizesSteps.TYPED,
        SizesSteps.ADMINISTRATION);
    run.selected(costs, SizesSteps.SECURITY, SizesSteps.BACKUP);
    if (isSelected(SizesSteps.RESTORE)) {
      try (Cluster empty = newCluster(1)) {
        run.selected(start(empty), SizesSteps.RESTORE);
      }
    }
    if (isSelected(SizesSteps.MIRROR + SizesSteps.BROKERS)) {
      try (Cluster target = newCluster(3)) {
        measureOnThreeBrokers(target, run);
      }
    }
    run.selected(costs, SizesSteps.DELETIONS, SizesSteps.OFFBOARDING);
  }

  private void measureOnThreeBrokers(Cluster cluster, Run run) throws Exception {
    UserCosts costs = start(cluster);
    run.selected(costs, SizesSteps.MIRROR);
    try (var producer = cluster.clients().producer(Map.of("transactional.id", "open"))) {
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>("linked", new byte[1])).get();
      cluster.process(cluster.join()).awaitReady(Duration.ofMinutes(2));
      run.selected(costs, SizesSteps.BROKERS);
    }
  }

  private boolean isSelected(String steps) {
    return steps.lines().anyMatch(only.asPredicate());
  }

  /** Measures the steps of one size. */
  private final class Run {
    private final Subject subject;
    private final UnaryOperator<String> placeholders;

    Run(Subject subject, UnaryOperator<String> placeholders) {
      this.subject = subject;
      this.placeholders = placeholders;
    }

    /** Measures the steps that {@code --only} selects, and continues after a failure. */
    void selected(UserCosts costs, String... lists) throws Exception {
      for (String step : Stream.of(lists).flatMap(String::lines).toList()) {
        try {
          if (isSelected(step)) {
            measure(costs, step);
          }
        } catch (IOException e) {
          failures++;
          System.out.println("  " + e.getMessage());
        }
      }
    }

    void measure(UserCosts costs, String step) throws Exception {
      String text = placeholders.apply(step);
      boolean isPage = step.matches("(api|health)/.*|metrics");
      turns.record(step, subject, 0, isPage ? costs.ofPage(text) : costs.ofCommand(text));
    }
  }

  private static void writeTopics(Path file, String prefix, Size size) throws IOException {
    Stream<String> entries =
        IntStream.range(0, size.topics).mapToObj(it -> "  " + prefix + it + ": {partitions: 1}");
    Files.write(file, Stream.concat(Stream.of("topics:"), entries).toList());
  }

  /** Writes the names of the topics, their resource files, schemas, and records of 150 bytes. */
  private static void writeInput(Path directory, Size size) throws IOException {
    List<String> names = IntStream.range(0, size.topics).mapToObj(it -> "tmp-" + it).toList();
    Files.write(directory.resolve("names"), names);
    writeTopics(directory.resolve("topics.yaml"), "tmp-", size);
    writeTopics(directory.resolve("crew.yaml"), "crew-", size);
    Files.writeString(directory.resolve("typed.avsc"), ORDER_SCHEMA);
    Files.writeString(directory.resolve("order.avsc"), "\"string\"");
    String note = "leave it at the door ".repeat(4);
    try (BufferedWriter out = Files.newBufferedWriter(directory.resolve("records"))) {
      for (int i = 0; i < size.records; i++) {
        out.write("k" + i + " {\"id\":" + i + ",\"customer\":{\"id\":" + i % 1_000 + "},");
        out.write("\"status\":\"paid\",\"note\":\"" + note + "\"}\n");
      }
    }
  }
}
