package io.dure.bench;

import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Measures the commands and the console's pages on one secure broker, with 20 topics and a thousand
 * records, and with 2,000 topics and two million records. It reports no elapsed times, so it
 * tolerates other work on the machine; {@link UserCosts} defines the figures.
 */
@Command(
    name = "sizes",
    mixinStandardHelpOptions = true,
    showDefaultValues = true,
    description = "Measures commands and console pages with few and many topics and records.")
final class Sizes implements Callable<Integer> {
  private static final int PARTITIONS = 6;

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

  /** The other commands depend on these, so they always run. */
  private static final String SETUP =
"""
apply topics.yaml
topic create linked copy -p %d
produce linked --key-separator ' ' < records
group reset app --topic linked --create --to earliest
group reset wide --topic $(paste -sd, names) --create --to earliest
queue create jobs --topic linked
"""
          .formatted(PARTITIONS);

  private static final String COMMANDS =
"""
topic list
consume linked -e > /dev/null
consume linked -e -o json > /dev/null
consume linked -e --key k7
consume linked -e --grep absent
consume linked -e --field id=7
consume linked -e --where 'value.id == 7'
consume linked -e --group all > /dev/null
consume linked -p 0 -e -o json > replay
produce copy --input json < replay
produce linked -k k7 -m again
group describe wide
group export wide > wide.csv
group reset wide --from-file wide.csv
group reset wide --undo
group delete wide
export > /dev/null
plan topics.yaml
doctor --bundle bundle.zip
config set topic linked retention.ms=30d
topic add-partitions copy --to 12
user create ann --read linked
acl list
team create web
team list
schema list
topic delete copy
topic restore copy
topic delete --regex 'tmp-.*' --purge --yes
""";

  private static final String SEARCHES =
"""
api/records?topic=linked&from=earliest&key=absent
api/records?topic=linked&from=earliest&field=id%3D7
api/records?topic=linked&from=earliest&where=value.id%3D%3D7
api/group?group=wide api/topics?sort=bytes api/security/acls api/security/teams
""";

  @Option(names = "--sizes", split = ",", description = "The sizes: ${COMPLETION-CANDIDATES}.")
  List<Size> sizes = List.of(Size.values());

  @Option(names = "--only", description = "Runs only the commands and pages with this pattern.")
  Pattern only = Pattern.compile("");

  @Option(names = "--tree", description = "Working tree whose Dure is measured.")
  String tree = System.getenv("DURE_HOME");

  @Option(names = "--dir", description = "Parent of the data directories.")
  Path dir = Path.of(System.getProperty("java.io.tmpdir"));

  @Option(names = "--timeout", description = "Time limit of the run in seconds.")
  int timeout = 1_800;

  private final Turns turns = new Turns(1, Optional.empty());
  private int failures;

  @Override
  public Integer call() throws Exception {
    Turns.limit(timeout);
    for (Size size : sizes) {
      try (var cluster = new Cluster(Cluster.System.DURE, 1, dir, false, Optional.empty(), tree)) {
        Runtime.getRuntime().addShutdownHook(new Thread(cluster::abandon));
        writeInput(cluster.directory(), size);
        cluster.with("--secure").startAll();
        cluster.process(1).awaitReady(Duration.ofMinutes(2));
        measure(new Subject(size.topics + " topics", cluster), size);
      }
    }
    turns.print();
    return Math.min(failures, 1);
  }

  private void measure(Subject subject, Size size) throws Exception {
    var costs = new UserCosts(subject.cluster(), Path.of(tree, "dure"));
    long timeMs = Instant.now().toEpochMilli();
    for (String command : SETUP.lines().toList()) {
      turns.record(command, subject, 0, costs.ofCommand(command));
    }
    // The last commands delete what the pages show.
    List<String> views =
        Stream.of(
                Stream.of((ReadOnlyViews.PAGES + SEARCHES).strip().split("\\s+")),
                ReadOnlyViews.COMMANDS.lines(),
                COMMANDS.lines())
            .flatMap(it -> it)
            .filter(only.asPredicate())
            .toList();
    for (String view : views) {
      String text = ReadOnlyViews.fill(view, size.records / PARTITIONS / 2, timeMs);
      try {
        boolean isPage = view.matches("(api|health)/.*|metrics");
        turns.record(view, subject, 0, isPage ? costs.ofPage(text) : costs.ofCommand(text));
      } catch (IOException e) {
        failures++;
        System.out.println("  " + e.getMessage());
      }
    }
  }

  /** Writes the names of the topics, a resource file with them, and records of about 150 bytes. */
  private static void writeInput(Path directory, Size size) throws IOException {
    List<String> names = IntStream.range(0, size.topics).mapToObj(it -> "tmp-" + it).toList();
    Files.write(directory.resolve("names"), names);
    Files.write(
        directory.resolve("topics.yaml"),
        Stream.concat(Stream.of("topics:"), names.stream().map("  %s: {partitions: 1}"::formatted))
            .toList());
    String note = "leave it at the door ".repeat(4);
    try (BufferedWriter out = Files.newBufferedWriter(directory.resolve("records"))) {
      for (int i = 0; i < size.records; i++) {
        out.write("k" + i + " {\"id\":" + i + ",\"customer\":{\"id\":" + i % 1_000 + "},");
        out.write("\"status\":\"paid\",\"note\":\"" + note + "\"}\n");
      }
    }
  }
}
