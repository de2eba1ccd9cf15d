package io.dure.cli.records;

import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.MissingName;
import io.dure.cli.terminal.StandardStreams;
import java.io.IOException;
import java.util.List;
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

  /**
   * Returns whether the topic does not exist. Returns false if the user is not authorized to
   * describe it; the producer reports that error.
   */
  boolean isMissing() throws ExecutionException, InterruptedException {
    try {
      admin.describeTopics(List.of(name)).allTopicNames().get();
      return false;
    } catch (ExecutionException failure) {
      if (failure.getCause() instanceof UnknownTopicOrPartitionException) {
        return true;
      }
      if (failure.getCause() instanceof TopicAuthorizationException) {
        return false;
      }
      throw failure;
    }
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
            "The first record creates %s if auto.create.topics.enable is true. Add --create if that is intended."
                .formatted(name));
        return;
      }
      missing.confirm();
    }
    try {
      admin
          .createTopics(List.of(new NewTopic(name, Optional.empty(), Optional.empty())))
          .all()
          .get();
    } catch (ExecutionException failure) {
      if (!(failure.getCause() instanceof TopicExistsException)) {
        throw failure;
      }
    }
  }
}
