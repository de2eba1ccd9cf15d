package io.dure.cli.records;

import static io.dure.text.ProgramName.DURE;

import io.dure.cli.client.FailureText;
import io.dure.cli.client.Topics;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.TerminalOutput;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/** The temporary topic of {@code dure perf}. It is also deleted if the command is interrupted. */
final class PerfTopic {
  static final String PREFIX = "dure-perf-";

  /** The retention frees the space if the command is killed. */
  private static final Map<String, String> SETTINGS =
      Map.of("cleanup.policy", "delete", "retention.ms", "3600000");

  private static final Map<String, String> DURE_SETTINGS =
      Map.of("restore.window.ms", "0", "backup.enable", "false");

  private final Admin admin;
  private final String name = PREFIX + UUID.randomUUID().toString().substring(0, 13);
  private boolean mayExist;
  private boolean isRemoved;

  PerfTopic(Admin admin) {
    this.admin = admin;
  }

  String name() {
    return name;
  }

  synchronized void create(int partitions, Optional<Short> replicas, Map<String, String> given)
      throws ExecutionException, InterruptedException {
    if (isRemoved) {
      throw new InterruptedException("interrupted");
    }
    requireDeletion();
    Map<String, String> portable = new HashMap<>(SETTINGS);
    portable.putAll(given);
    Map<String, String> all = new HashMap<>(DURE_SETTINGS);
    all.putAll(portable);
    var topic = new NewTopic(name, Optional.of(partitions), replicas);
    try {
      create(topic.configs(all));
    } catch (ExecutionException failure) {
      if (!(failure.getCause() instanceof InvalidConfigurationException)) {
        throw failure;
      }
      create(topic.configs(portable)); // for Apache Kafka
    }
  }

  private void create(NewTopic topic) throws ExecutionException, InterruptedException {
    mayExist = true;
    try {
      admin.createTopics(List.of(topic)).all().get();
    } catch (ExecutionException failure) {
      // The name is unique, so it exists only if the client has repeated this request.
      if (!(failure.getCause() instanceof TopicExistsException)) {
        mayExist = failure.getCause() instanceof RetriableException;
        throw failure;
      }
    }
  }

  /** Deletes the topic if it exists. If deletion is disabled, this fails even if it does not. */
  private void requireDeletion() throws ExecutionException, InterruptedException {
    try {
      admin.deleteTopics(List.of(name)).all().get();
    } catch (ExecutionException failure) {
      if (!(failure.getCause() instanceof UnknownTopicOrPartitionException)) {
        throw failure;
      }
    }
  }

  /** Waits until every leader serves its partition, and returns the replication factor. */
  int awaitLeaders(int timeoutMs) throws ExecutionException, InterruptedException {
    return Topics.afterCreation(
        timeoutMs,
        () -> {
          TopicDescription topic =
              Objects.requireNonNull(
                  admin
                      .describeTopics(
                          List.of(name),
                          new DescribeTopicsOptions().includeAuthorizedOperations(true))
                      .allTopicNames()
                      .get()
                      .get(name));
          requirePermissionToDelete(topic);
          Map<TopicPartition, OffsetSpec> ends = new HashMap<>();
          Topics.partitions(topic, List.of()).forEach(it -> ends.put(it, OffsetSpec.latest()));
          admin.listOffsets(ends).all().get();
          return topic.partitions().getFirst().replicas().size();
        });
  }

  /** Brokers reveal this only for a topic that exists. */
  private static void requirePermissionToDelete(TopicDescription topic) {
    Set<AclOperation> allowed = topic.authorizedOperations();
    if (allowed != null && !allowed.isEmpty() && !allowed.contains(AclOperation.DELETE)) {
      throw new CommandException(
          "nothing was written, because this user may not delete the topic; allow Delete on the topics "
              + PREFIX
              + "*");
    }
  }

  /** Deletes the topic, once. Returns false, after an error message, if it may remain. */
  synchronized boolean remove() {
    if (mayExist && !isRemoved) {
      try {
        requireDeletion();
        mayExist = false;
      } catch (ExecutionException | InterruptedException e) {
        TerminalOutput.standardError()
            .line(
                "error: the temporary topic may remain (%s); delete it with %s topic delete %s"
                    .formatted(
                        FailureText.message(Objects.requireNonNullElse(e.getCause(), e)),
                        DURE,
                        name));
      }
    }
    isRemoved = true;
    return !mayExist;
  }
}
