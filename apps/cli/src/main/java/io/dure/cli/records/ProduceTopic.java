package io.dure.cli.records;

import static io.dure.text.ProgramName.DURE;

import io.dure.cli.client.OptionalDetails;
import io.dure.cli.client.Topics;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.CommandWords;
import io.dure.cli.terminal.MissingName;
import io.dure.cli.terminal.StandardStreams;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.config.TopicKeys;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/**
 * Checks whether the topic of {@code dure produce} exists before the producer can create it
 * automatically.
 */
record ProduceTopic(Admin admin, String name) {
  /** Fails unless a topic with {@code count} partitions has the wanted one. */
  static void requirePartition(String topic, int count, int wanted) {
    if (wanted < 0 || wanted >= count) {
      throw new CommandException(
          count == 1
              ? "topic %s has no partition %d; it has only partition 0".formatted(topic, wanted)
              : "topic %s has no partition %d; it has partitions 0 to %d"
                  .formatted(topic, wanted, count - 1));
    }
  }

  /** What the user can find out about the topic. */
  sealed interface State {}

  record Existing(int partitionCount) implements State {}

  record Missing() implements State {}

  /** The user is not authorized to describe the topic; the producer reports that error. */
  record Hidden() implements State {}

  State state() throws ExecutionException, InterruptedException {
    try {
      var described = admin.describeTopics(List.of(name)).allTopicNames().get();
      return new Existing(Objects.requireNonNull(described.get(name)).partitions().size());
    } catch (ExecutionException failure) {
      if (failure.getCause() instanceof UnknownTopicOrPartitionException) {
        return new Missing();
      }
      if (failure.getCause() instanceof TopicAuthorizationException) {
        return new Hidden();
      }
      throw failure;
    }
  }

  /** Returns empty if the user may not read the topic's settings. */
  Optional<Boolean> isCompacted() throws InterruptedException {
    return settings().map(it -> TopicKeys.CLEANUP_POLICY.get(it).contains("compact"));
  }

  /** Returns empty if the topic is missing, or the user may not read its settings. */
  Optional<Map<String, String>> settings() throws InterruptedException {
    return OptionalDetails.topicSettings(admin, name);
  }

  /**
   * Creates the topic if the user requests or confirms it. In a script without {@code --create},
   * the broker's settings decide, as for any producer.
   */
  void createOrWarn(boolean create) throws ExecutionException, InterruptedException, IOException {
    if (!create) {
      MissingName missing = MissingName.among("topic", name, admin.listTopics().names().get());
      if (!StandardStreams.isInteractive()) {
        missing.warn(
            "The first record creates %s if auto.create.topics.enable is true; --create suppresses this warning."
                .formatted(name));
        return;
      }
      missing.confirm();
    }
    create(Map.of());
  }

  /**
   * Fails if the topic would ignore delivery times, and creates a missing topic so that it does
   * not. A user who may not read the topic's settings is only warned.
   */
  void requireDeliveryTimes(boolean isMissing, boolean create)
      throws ExecutionException, InterruptedException {
    String setting = ProduceDelayOptions.TOPIC_SETTING;
    if (isMissing) {
      if (!create) {
        throw new CommandException(
            MissingName.among("topic", name, Topics.names(admin)).description()
                + " Add --create to create it with %s=true.".formatted(setting));
      }
      create(Map.of(setting, "true"));
      return;
    }
    Optional<Map<String, String>> config = settings();
    if (config.isEmpty()) {
      TerminalOutput.standardError()
          .line(
              "warning: cannot read the settings of %s; the delivery time requires %s=true"
                  .formatted(name, setting));
    } else if (!Boolean.parseBoolean(config.get().get(setting))) {
      throw new CommandException(
          "topic %s ignores delivery times; enable them with %s config set topic %s %s=true"
              .formatted(name, DURE, CommandWords.last(name), setting));
    }
  }

  private void create(Map<String, String> settings)
      throws ExecutionException, InterruptedException {
    try {
      admin
          .createTopics(
              List.of(new NewTopic(name, Optional.empty(), Optional.empty()).configs(settings)))
          .all()
          .get();
    } catch (ExecutionException failure) {
      if (!(failure.getCause() instanceof TopicExistsException)) {
        throw failure;
      }
    }
  }
}
