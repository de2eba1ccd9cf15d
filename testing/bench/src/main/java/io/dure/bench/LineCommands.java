package io.dure.bench;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Measures the CPU time of {@code dure produce} and {@code dure consume} beside kcat's, with one
 * broker and six partitions. The same lines are also read as CSV with an Avro schema of four
 * fields. Each command has 128 MiB of heap, which is less than its input.
 */
@Command(
    name = "lines",
    mixinStandardHelpOptions = true,
    showDefaultValues = true,
    description = "Measures produce and consume beside kcat, which must be installed.")
final class LineCommands implements Callable<Integer> {
  private static final String SCHEMA =
      """
      {"type": "record", "name": "R", "fields": [{"name": "id", "type": "long"}, {"name": "total", "type": "double"},
        {"name": "customer", "type": "string"}, {"name": "note", "type": "string"}]}\
      """;

  private static final String SCRIPT =
      """
      set -e
      export DURE_JVM_OPTS=-Xmx128m
      dure="$DURE_HOME/dure"
      measure() { TIMEFORMAT="$1: %U s user, %S s system, %R s elapsed"; time "${@:2}" > /dev/null; }
      "$dure" topic create kcat lines csv -p 6 > /dev/null
      "$dure" schema register csv schema.avsc > /dev/null
      measure 'kcat -P' kcat -b "$DURE_BOOTSTRAP" -P -t kcat -l lines.csv
      measure produce "$dure" produce lines < lines.csv
      measure 'produce --input csv' "$dure" produce csv --input csv < lines.csv
      measure 'kcat -C' kcat -b "$DURE_BOOTSTRAP" -C -t lines -e -q
      measure consume "$dure" consume lines -e
      measure 'consume -o csv' "$dure" consume csv -e -o csv
      "$dure" topic delete kcat lines csv --purge --yes > /dev/null
      """;

  @Option(names = "--lines", description = "Lines of 110 bytes.")
  int lines = 2_000_000;

  @Option(names = "--runs", description = "Repetitions.")
  int runs = 3;

  @Option(names = "--dir", description = "Directory for broker data.")
  Path dir = Path.of(System.getProperty("java.io.tmpdir"));

  @Override
  public Integer call() throws Exception {
    try (var cluster = new Cluster(Cluster.System.DURE, 1, dir, false, Optional.empty())) {
      Runtime.getRuntime().addShutdownHook(new Thread(cluster::abandon));
      cluster.startAll();
      Files.writeString(cluster.directory().resolve("schema.avsc"), SCHEMA);
      try (var out = Files.newBufferedWriter(cluster.directory().resolve("lines.csv"))) {
        out.write("id,total,customer,note\n");
        for (int i = 0; i < lines; i++) {
          out.write(
              ("%d,%d.%02d,customer-%d,".formatted(i, i % 997, i % 100, i % 5_003)
                  + "note ".repeat(22)),
              0,
              109);
          out.write('\n');
        }
      }
      cluster.process(1).awaitReady(Duration.ofMinutes(1));
      var script =
          new ProcessBuilder("bash", "-c", SCRIPT)
              .directory(cluster.directory().toFile())
              .inheritIO();
      script.environment().put("DURE_BOOTSTRAP", cluster.bootstrap());
      int status = 0;
      for (int run = 0; run < runs && status == 0; run++) {
        status = script.start().waitFor();
      }
      return status;
    }
  }
}
