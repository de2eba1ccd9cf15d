package io.dure.cli.queue;

import io.dure.admin.DeadLetterSetup;
import io.dure.admin.Position;
import io.dure.cli.client.Positions;
import io.dure.cli.client.ShareGroups;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.SettingText;
import io.dure.text.Units;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import picocli.CommandLine.Option;

/** The options of {@code dure queue create} that are stored as group settings. */
public final class QueueSettingOptions {
  static final String DEAD_LETTER_TOPIC = "errors.deadletterqueue.topic.name";
  private static final String COPY_RECORD = "errors.deadletterqueue.copy.record.enable";
  private static final String BY_DURATION = "by_duration:";

  enum Ordering {
    NONE,
    KEY
  }

  @Option(
      names = "--retry-delay",
      paramLabel = "DURATION",
      description = "Delay before the first retry, such as 1s. It doubles with each retry.")
  Optional<String> retryDelay = Optional.empty();

  @Option(
      names = "--max-retry-delay",
      paramLabel = "DURATION",
      description = "Maximum delay before a retry.")
  Optional<String> maxRetryDelay = Optional.empty();

  @Option(
      names = "--delivery-limit",
      paramLabel = "N",
      description = "Number of deliveries after which a record becomes a dead letter.")
  Optional<Integer> deliveryLimit = Optional.empty();

  @Option(
      names = "--lock",
      paramLabel = "DURATION",
      description = "Time that a worker has to acknowledge a record, such as 5m or 12h.")
  Optional<String> lock = Optional.empty();

  @Option(
      names = "--ordering",
      paramLabel = "MODE",
      description = "none, or key to deliver the records of each key one at a time, in order.")
  Optional<Ordering> ordering = Optional.empty();

  @Option(
      names = "--start",
      paramLabel = "POSITION",
      description =
          "Start in topics that are new to the queue: earliest, latest, or an age such as 1h"
              + " (default: earliest).")
  Optional<String> start = Optional.empty();

  @Option(
      names = "--dead-letter-topic",
      paramLabel = "NAME",
      description = "Topic for dead letters, which is created if necessary (default: dlq.GROUP).")
  Optional<String> deadLetterTopic = Optional.empty();

  @Option(
      names = "--no-dead-letters",
      description =
          "Write no dead letters. A failing record is retried until it succeeds, or skipped at"
              + " the --delivery-limit, or at a group.share.delivery.count.limit of the brokers.")
  boolean noDeadLetters;

  /**
   * Returns the settings to change: those of the options, and defaults for those that are not set.
   *
   * @param current the group's own settings
   * @param setup the required prefix of a dead-letter topic
   */
  Map<String, String> changes(String group, Map<String, String> current, DeadLetterSetup setup) {
    if (noDeadLetters && deadLetterTopic.isPresent()) {
      throw new CommandException("use only one of --dead-letter-topic and --no-dead-letters");
    }
    Map<String, String> changes = new TreeMap<>();
    BiConsumer<String, String> set = (key, text) -> changes.put(key, SettingText.parse(key, text));
    retryDelay.ifPresent(it -> set.accept("share.retry.delay.ms", it));
    maxRetryDelay.ifPresent(it -> set.accept("share.retry.delay.max.ms", it));
    lock.ifPresent(it -> set.accept("share.record.lock.duration.ms", it));
    deliveryLimit.ifPresent(it -> changes.put("share.delivery.count.limit", it.toString()));
    ordering.ifPresent(it -> changes.put("share.ordering", it.name().toLowerCase(Locale.ROOT)));
    if (start.isPresent() || !current.containsKey(ShareGroups.OFFSET_RESET)) {
      changes.put(ShareGroups.OFFSET_RESET, offsetReset(start.orElse("earliest")));
    }
    if (noDeadLetters) {
      changes.put(DEAD_LETTER_TOPIC, "");
    } else if (deadLetterTopic.isPresent() || !current.containsKey(DEAD_LETTER_TOPIC)) {
      String topic = deadLetterTopic.orElse(setup.defaultTopic(group));
      Optional<String> rejection = setup.rejection(topic, List.of());
      if (rejection.isPresent()) {
        throw new CommandException(rejection.get());
      }
      changes.put(DEAD_LETTER_TOPIC, topic);
      if (!current.containsKey(COPY_RECORD)) {
        changes.put(COPY_RECORD, "true");
      }
    }
    return changes;
  }

  /** Reports each duration other than 0 that has no unit, and therefore means milliseconds. */
  void warnOfMissingUnits(Consumer<String> lines) {
    BiConsumer<String, String> check =
        (name, text) -> {
          if (text.strip().matches("\\+?0*[1-9]\\d*")) {
            lines.accept("warning: %s %s means milliseconds; add a unit".formatted(name, text));
          }
        };
    retryDelay.ifPresent(it -> check.accept("--retry-delay", it));
    maxRetryDelay.ifPresent(it -> check.accept("--max-retry-delay", it));
    lock.ifPresent(it -> check.accept("--lock", it));
  }

  public static String offsetReset(String text) {
    if (text.equals("earliest") || text.equals("latest")) {
      return text;
    }
    try {
      return BY_DURATION + Duration.ofMillis(Units.parseDurationMs(text.replaceFirst("^-", "")));
    } catch (IllegalArgumentException e) {
      throw new CommandException(
          "--start expects earliest, latest or an age such as 1h, but got " + text);
    }
  }

  /** Returns the position that a value of {@code share.auto.offset.reset} selects. */
  public static Position position(String offsetReset, long nowMs) {
    if (offsetReset.startsWith(BY_DURATION)) {
      long ageMs = Duration.parse(offsetReset.substring(BY_DURATION.length())).toMillis();
      return new Position.Since(Math.max(0, nowMs - ageMs));
    }
    return Positions.parse(offsetReset);
  }
}
