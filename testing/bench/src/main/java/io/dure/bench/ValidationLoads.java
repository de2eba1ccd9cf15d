package io.dure.bench;

import io.dure.bench.ProduceFrames.Shape;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Measures what validation costs one broker, with the pre-encoded requests of {@link EncodedLoads}.
 * A record has 10 numbers and 10 texts, and about 1 KB. The topics take turns, and each turn's rate
 * is divided by that of the same records without validation in the turn before it.
 *
 * <p>The last rows have small requests for a topic without validation, while another one is flooded
 * with the JSON records. The flooded topic first checks nothing, and then its schema.
 */
@Command(
    name = "validation",
    mixinStandardHelpOptions = true,
    showDefaultValues = true,
    description = "Measures the rate of topics that validate their records.")
final class ValidationLoads implements Callable<Integer> {
  private static final int PAIRS = 10;
  private static final String TEXT = "Lorem ipsum dolor sit amet. ".repeat(3) + "0123456789";
  private static final long TURN_BYTES = 1L << 30;

  private record Case(String topic, String format, String setting) {}

  private static final List<Case> CASES =
      List.of(
          new Case("id", "avsc", "confluent.value.schema.validation=true"),
          new Case("avro", "avsc", "schema.validation=reject"),
          new Case("protobuf", "proto", "schema.validation=reject"),
          new Case("json", "json", "schema.validation=reject"),
          new Case("rule", "avsc", "record.rule=value.n0 >= 0 && value.t0 != ''"));

  @Option(names = "--runs", description = "Measured turns of each topic.")
  int runs = 3;

  @Option(names = "--warm-turns", description = "Turns of each topic that are not counted.")
  int warmTurns = 2;

  @Option(names = "--seconds", description = "Longest duration of a turn.")
  int seconds = 2;

  @Option(names = "--dir", description = "Directory for broker data.")
  Path dir = Path.of(System.getProperty("java.io.tmpdir"));

  @Override
  public Integer call() throws Exception {
    try (var cluster = new Cluster(Cluster.System.DURE, 1, dir, false, Optional.empty())) {
      Runtime.getRuntime().addShutdownHook(new Thread(cluster::abandon));
      cluster
          .withSetting("log.retention.bytes=" + (32 << 20))
          .withSetting("log.segment.bytes=" + (64 << 20));
      cluster.withSetting("log.retention.check.interval.ms=1000").startAll();
      cluster.process(1).awaitReady(Duration.ofMinutes(1));
      var loads = new EncodedLoads(cluster.clients(), cluster.pids());
      Map<String, Shape> shapes = new HashMap<>();
      for (Case each : CASES) {
        Shape shape = Shape.repeating(create(cluster, each));
        shapes.put(each.topic(), shape);
        compare(
            each.topic(),
            "records/s",
            () -> loads.produce("plain", seconds, TURN_BYTES, false, shape),
            () -> loads.produce(each.topic(), seconds, TURN_BYTES, false, shape));
      }
      Shape json = Objects.requireNonNull(shapes.get("json"));
      compare(
          "beside a flood",
          "requests/s",
          () -> beside(loads, "plain", json),
          () -> beside(loads, "json", json));
    }
    return 0;
  }

  private Figures beside(EncodedLoads loads, String flooded, Shape shape) throws Exception {
    try (var thread = Executors.newSingleThreadExecutor()) {
      Future<Figures> flood =
          thread.submit(() -> loads.produce(flooded, seconds, Long.MAX_VALUE, false, shape));
      Figures result = loads.small("small", seconds);
      flood.get();
      return result;
    }
  }

  private void compare(
      String name, String rate, Callable<Figures> plain, Callable<Figures> validated)
      throws Exception {
    for (int turn = -warmTurns; turn < runs; turn++) {
      Map<String, Double> without = plain.call().values();
      Map<String, Double> with = validated.call().values();
      if (turn >= 0) {
        System.out.printf(
            "%s: ratio %.2f%n  without: %s%n  with:    %s%n",
            name,
            with.getOrDefault(rate, 0.0) / without.getOrDefault(rate, 0.0),
            Report.format(without),
            Report.format(with));
      }
    }
  }

  /** Creates the topic and its subject, and returns a value as {@code dure produce} encodes it. */
  private static byte[] create(Cluster cluster, Case of) throws Exception {
    Path file =
        Files.writeString(
            cluster.directory().resolve("schema." + of.format()), schema(of.format()));
    DureCommand.run(cluster, "schema", "register", of.topic() + "-value", file.toString());
    DureCommand.run(cluster, "topic", "create", of.topic(), "-p", "6", "-c", of.setting());
    String json = fields("\"n%1$d\": 1234%1$d, \"t%1$d\": \"" + TEXT + "\"", ",");
    DureCommand.run(cluster, "produce", of.topic(), "-p", "0", "-m", "{" + json + "}");
    try (var consumer = cluster.clients().consumer()) {
      var first = new TopicPartition(of.topic(), 0);
      consumer.assign(List.of(first));
      consumer.seek(first, 0);
      return consumer.poll(Duration.ofMinutes(1)).iterator().next().value();
    }
  }

  private static String schema(String format) {
    String text =
        switch (format) {
          case "avsc" ->
              "{'type': 'record', 'name': 'R', 'fields': [%s]}"
                  .formatted(
                      fields(
                          "{'name': 'n%1$d', 'type': 'long'}, {'name': 't%1$d', 'type': 'string'}",
                          ","));
          case "proto" ->
              "syntax = 'proto3'; message R { %s }"
                  .formatted(fields("int64 n%1$d = 1%1$d; string t%1$d = 2%1$d;", " "));
          default ->
              "{'type': 'object', 'additionalProperties': false, 'required': ['n0'], 'properties': {%s}}"
                  .formatted(
                      fields("'n%1$d': {'type': 'integer'}, 't%1$d': {'type': 'string'}", ","));
        };
    return text.replace('\'', '"');
  }

  private static String fields(String pair, String separator) {
    return IntStream.range(0, PAIRS)
        .mapToObj(pair::formatted)
        .collect(Collectors.joining(separator));
  }
}
