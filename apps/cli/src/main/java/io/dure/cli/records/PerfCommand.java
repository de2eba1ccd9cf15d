package io.dure.cli.records;

import static io.dure.text.Json.object;

import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.RequiredAccess;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.Plural;
import io.dure.cli.terminal.SettingText;
import io.dure.cli.terminal.SettingWarnings;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.text.Units;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code dure perf}: measures one producer on a temporary topic. */
@Command(
    name = "perf",
    mixinStandardHelpOptions = true,
    description = "Measure write throughput and latency with a temporary topic.")
public final class PerfCommand implements Callable<Integer>, RequiredAccess.Known {
  private static final int MAX_RECORD_BYTES = 64 << 20;

  /** An estimate of what a record adds to its value in a log, if it is alone in its batch. */
  private static final int RECORD_OVERHEAD_BYTES = 80;

  /** The Java producer's defaults, which the other commands replace. */
  private static final int REQUEST_BYTES = 1 << 20;

  private static final int REQUEST_TIMEOUT_MS = 30_000;

  private static final int MAX_WARM_UP_MS = 5_000;

  @Option(
      names = "--rate",
      paramLabel = "N",
      description = "Records per second (default: as many as possible).")
  long rate;

  @Option(
      names = "--record-size",
      paramLabel = "SIZE",
      description = "Size of each value, which is random (default: ${DEFAULT-VALUE}).")
  String recordSize = "1KiB";

  @Option(
      names = "--keys",
      paramLabel = "N",
      description = "Number of distinct keys (default: records have no key).")
  long keys;

  @Option(
      names = {"-p", "--partitions"},
      paramLabel = "N",
      description = "Number of partitions (default: ${DEFAULT-VALUE}).")
  int partitions = 6;

  @Option(
      names = {"-r", "--replicas"},
      paramLabel = "N",
      description = "Replication factor (default: the cluster's).")
  Optional<Short> replicas = Optional.empty();

  @Option(
      names = "--duration",
      paramLabel = "TIME",
      description = "Time to measure, after a warm-up of up to 5s (default: ${DEFAULT-VALUE}).")
  String duration = "20s";

  @Option(
      names = "--max-bytes",
      paramLabel = "SIZE",
      description = "Stop after writing this much, before replication (default: ${DEFAULT-VALUE}).")
  String maxBytes = "4GiB";

  @Option(
      names = "-c",
      paramLabel = "KEY=VALUE",
      description = "Topic setting, such as durability=replicated. May be repeated.")
  Map<String, String> configs = new LinkedHashMap<>();

  @Mixin ProduceSettings producerSettings = new ProduceSettings();
  @Mixin ClusterOptions cluster = new ClusterOptions();

  private final TerminalOutput messages = TerminalOutput.standardError();
  private int valueBytes;
  private long durationMs;
  private long maxRecords;
  private volatile boolean isInterrupted;

  @Override
  public RequiredAccess requiredAccess() {
    return new RequiredAccess(
        cluster,
        Stream.of("create", "write", "delete")
            .map(it -> "%s topic '%s*'".formatted(it, PerfTopic.PREFIX))
            .toList());
  }

  @Override
  public Integer call() throws Exception {
    readOptions();
    Map<String, Object> settings = cluster.connection().client();
    cluster.connection().requireMajority();
    try (Admin admin = Admin.create(settings)) {
      settings.putIfAbsent("max.request.size", Math.max(REQUEST_BYTES, 2 * valueBytes));
      settings.put("request.timeout.ms", REQUEST_TIMEOUT_MS);
      producerSettings.apply(settings, Math.max(cluster.timeoutMs, REQUEST_TIMEOUT_MS), valueBytes);
      var producer =
          new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
      var topic = new PerfTopic(admin);
      Runtime.getRuntime()
          .addShutdownHook(
              new Thread(() -> {
                isInterrupted = true;
                cleanUp(producer, topic);
              }));
      try {
        topic.create(partitions, replicas, configs);
        measure(producer, topic, ProduceSettings.millis(settings, "delivery.timeout.ms"));
      } catch (Exception e) {
        cleanUp(producer, topic);
        throw isInterrupted ? new CommandException("interrupted") : e;
      }
      return cleanUp(producer, topic) ? 0 : 1;
    }
  }

  /** The producer is closed first, because it could create the topic again. */
  private static synchronized boolean cleanUp(
      KafkaProducer<byte[], byte[]> producer, PerfTopic topic) {
    producer.close(Duration.ZERO);
    return topic.remove();
  }

  private void readOptions() {
    producerSettings.validate();
    configs.replaceAll(SettingText::parse);
    long size = parse("--record-size", recordSize, Units::parseBytes);
    require(size >= 0 && size <= MAX_RECORD_BYTES, "--record-size must be between 0 and 64MiB");
    valueBytes = (int) size;
    durationMs = parse("--duration", duration, Units::parseDurationMs);
    require(
        durationMs >= 1_000 && durationMs <= TimeUnit.DAYS.toMillis(1),
        "--duration must be between 1s and 1d");
    maxRecords = parse("--max-bytes", maxBytes, Units::parseBytes) / (size + RECORD_OVERHEAD_BYTES);
    require(maxRecords >= 5, "--max-bytes must allow at least five records");
    require(rate >= 0, "--rate must not be negative");
    require(keys >= 0, "--keys must not be negative");
    require(partitions >= 1, "--partitions must be at least 1");
  }

  private static long parse(String option, String text, ToLongFunction<String> parser) {
    try {
      return parser.applyAsLong(text);
    } catch (IllegalArgumentException e) {
      throw new CommandException(option + ": " + e.getMessage());
    }
  }

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw new CommandException(message);
    }
  }

  private void measure(KafkaProducer<byte[], byte[]> producer, PerfTopic topic, long deliveryMs)
      throws ExecutionException, InterruptedException {
    int factor = topic.awaitLeaders(cluster.timeoutMs);
    messages.line(
        "writing to %s, with %s and replication factor %d"
            .formatted(topic.name(), Plural.count(partitions, "partition"), factor));
    var load = new PerfLoad(producer, topic.name(), new PerfLoad.Shape(rate, valueBytes, keys));
    long warmUpMs = Math.min(MAX_WARM_UP_MS, durationMs / 2);
    long left =
        maxRecords
            - load.run(warmUpMs, maxRecords / 5, deliveryMs, it -> progress("warm-up", it))
                .records();
    var seconds = new AtomicInteger();
    PerfLoad.Result result =
        load.run(
            durationMs, left, deliveryMs, it -> progress(seconds.incrementAndGet() + " s", it));

    List<String> warnings = new ArrayList<>();
    if (result.records() == left) {
      warnings.add("the measurement ended early, at --max-bytes " + maxBytes);
    }
    if (result.perSecond() < 0.95 * rate) {
      warnings.add("the cluster or this client did not reach --rate " + rate);
    }
    report(result, factor, SettingWarnings.print(warnings));
  }

  private void progress(String label, PerfLoad.Result second) {
    messages.line(
        "%8s %,10.0f records/s %8.1f MB/s   %s"
            .formatted(
                label,
                second.perSecond(),
                second.perSecond() * valueBytes / 1e6,
                second.records() == 0
                    ? "no acknowledgement"
                    : "p99 %.1f ms".formatted(second.ms(99))));
  }

  private void report(PerfLoad.Result result, int factor, List<String> warnings) {
    double bytesPerSecond = result.perSecond() * valueBytes;
    Map<String, Object> json =
        object(
            "partitions",
            partitions,
            "replicationFactor",
            factor,
            "recordBytes",
            valueBytes,
            "keys",
            keys,
            "records",
            result.records(),
            "durationMs",
            Math.round(result.seconds() * 1e3),
            "recordsPerSecond",
            Math.round(result.perSecond()),
            "bytesPerSecond",
            Math.round(bytesPerSecond),
            "latencyMs",
            object(
                "p50",
                result.ms(50),
                "p95",
                result.ms(95),
                "p99",
                result.ms(99),
                "p999",
                result.ms(99.9),
                "max",
                result.ms(100)),
            "warnings",
            warnings);
    String throughput =
        "throughput  %,.0f records/s, %.1f MB/s (%,d records in %.1f s)"
            .formatted(
                result.perSecond(), bytesPerSecond / 1e6, result.records(), result.seconds());
    String latency =
        "latency     p50 %.1f ms, p95 %.1f ms, p99 %.1f ms, p99.9 %.1f ms, max %.1f ms"
            .formatted(
                result.ms(50), result.ms(95), result.ms(99), result.ms(99.9), result.ms(100));
    String advice =
        rate > 0
            ? ""
            : "\nAt full speed, records wait in the producer. Use --rate to measure the latency of a given load.";
    cluster.format().print(json, throughput + "\n" + latency + advice);
  }
}
