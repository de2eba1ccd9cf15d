package io.dure.cli.records;

import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.text.SimilarName;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.config.ConfigDef;
import picocli.CommandLine.Option;

/** The options of {@code dure produce} and {@code dure perf} that configure the producer. */
final class ProduceSettings {
  private static final String REQUEST_SIZE = ProducerConfig.MAX_REQUEST_SIZE_CONFIG;
  private static final String TRANSACTIONAL_ID = ProducerConfig.TRANSACTIONAL_ID_CONFIG;
  private static final int KEY_AND_HEADER_BYTES = 1 << 20;
  private static final int DEFAULT_BUFFER_BYTES = 32 << 20;

  @Option(
      names = {"-z", "--compression"},
      paramLabel = "CODEC",
      defaultValue = "none",
      description =
          "Compression codec: none, gzip, snappy, lz4, or zstd (default: ${DEFAULT-VALUE}).")
  String compression = "none";

  @Option(
      names = {"-X", "--producer-setting"},
      paramLabel = "KEY=VALUE",
      description = "Setting of Kafka's Java producer, such as acks=1. May be repeated.")
  Map<String, String> given = Map.of();

  void validate() {
    for (String key : given.keySet()) {
      if (key.matches("(bootstrap|security|sasl|ssl)\\..*")) {
        throw new CommandException(
            "-X cannot set " + key + "; use --bootstrap, --command-config or --profile");
      }
      if (key.matches("transaction.*|(key|value)\\.serializer")) {
        throw new CommandException(
            "-X cannot set "
                + key
                + ", because this command uses no transactions and no serializers");
      }
      if (!ProducerConfig.configNames().contains(key)) {
        throw new CommandException(
            "-X %s is not a setting of Kafka's Java producer%s"
                .formatted(
                    key,
                    SimilarName.of(key, ProducerConfig.configNames())
                        .map(name -> "; did you mean " + name + "?")
                        .orElse("")));
      }
    }
  }

  /**
   * Turns a client's settings into the producer's. The producer accepts every record that fits its
   * buffer, so that the broker applies the topic's limit, which a writer may not be allowed to
   * read.
   */
  void apply(Map<String, Object> settings, int timeoutMs, long largestValueBytes) {
    if (settings.remove(TRANSACTIONAL_ID) != null) {
      // Using an application's ID would also fence that application.
      TerminalOutput.standardError()
          .line(
              "warning: "
                  + TRANSACTIONAL_ID
                  + " is ignored, because this command uses no transactions");
    }
    settings.remove("default.api.timeout.ms");
    settings.put("acks", "all");
    settings.put("linger.ms", 5);
    settings.put("compression.type", compression);
    settings.put("max.block.ms", timeoutMs);
    int limitBytes =
        Math.clamp(
            largestValueBytes + KEY_AND_HEADER_BYTES, DEFAULT_BUFFER_BYTES, Integer.MAX_VALUE);
    settings.putIfAbsent(REQUEST_SIZE, limitBytes);
    settings.putIfAbsent("buffer.memory", limitBytes);
    settings.putAll(given);
    // The producer requires this to exceed the sum of linger.ms and request.timeout.ms.
    long leastMs =
        Math.max(100, millis(settings, "linger.ms")) + millis(settings, "request.timeout.ms");
    if (!given.containsKey("delivery.timeout.ms")) {
      settings.put("delivery.timeout.ms", Math.clamp(leastMs, timeoutMs, Integer.MAX_VALUE));
    }
  }

  /** Returns a size of batches at which all partitions together use a quarter of the buffer. */
  static int batchBytes(int partitions, int topicLimitBytes) {
    int share = DEFAULT_BUFFER_BYTES / 4 / partitions;
    return Math.clamp(Math.min(share, topicLimitBytes / 2), 16 << 10, 256 << 10);
  }

  static long millis(Map<String, Object> settings, String key) {
    return ((Number)
            ConfigDef.parseType(key, settings.getOrDefault(key, 0).toString(), ConfigDef.Type.LONG))
        .longValue();
  }
}
