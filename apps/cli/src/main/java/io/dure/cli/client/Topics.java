package io.dure.cli.client;

import static io.dure.text.ProgramName.DURE;

import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.Plural;
import io.dure.text.SimilarName;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/** Looks up the topics and partitions that are named on the command line. */
public final class Topics {
  private static final int RETRY_BACKOFF_MS = 100;

  /** The error message for missing topics, with a placeholder for their names. */
  public static final String NO_SUCH_TOPIC =
      "no such topic: %s; " + DURE + " topic list shows all topics";

  private Topics() {}

  /** Returns the names of all topics that the user may describe, including internal ones. */
  public static Set<String> names(Admin admin) throws ExecutionException, InterruptedException {
    return admin.listTopics(new ListTopicsOptions().listInternal(true)).names().get();
  }

  /** Returns the description of a topic, and fails with a suggestion if it does not exist. */
  public static TopicDescription describe(Admin admin, String name)
      throws ExecutionException, InterruptedException {
    return Objects.requireNonNull(describe(admin, List.of(name)).get(name));
  }

  /** Like {@link #existing}, but fails with a suggestion if a topic does not exist. */
  public static Map<String, TopicDescription> describe(Admin admin, Collection<String> names)
      throws ExecutionException, InterruptedException {
    Map<String, TopicDescription> found = existing(admin, names);
    for (String name : names) {
      if (!found.containsKey(name)) {
        throw missing(admin, List.of(name));
      }
    }
    return found;
  }

  /** Describes the topics with one request, and returns those that exist in the given order. */
  public static Map<String, TopicDescription> existing(Admin admin, Collection<String> names)
      throws ExecutionException, InterruptedException {
    var results = admin.describeTopics(new HashSet<>(names)).topicNameValues();
    Map<String, TopicDescription> found = new LinkedHashMap<>();
    for (String name : names) {
      try {
        found.put(name, Objects.requireNonNull(results.get(name)).get());
      } catch (ExecutionException failure) {
        if (!(failure.getCause() instanceof UnknownTopicOrPartitionException)) {
          throw failure;
        }
      }
    }
    return found;
  }

  /** Returns the error for those of the topics that do not exist, with similar names. */
  public static CommandException missing(Admin admin, Collection<String> wanted)
      throws ExecutionException, InterruptedException {
    Set<String> known = names(admin);
    List<String> missing = wanted.stream().filter(name -> !known.contains(name)).toList();
    List<String> similar =
        missing.stream().flatMap(name -> SimilarName.of(name, known).stream()).distinct().toList();
    return new CommandException(
        NO_SUCH_TOPIC.formatted(String.join(", ", missing))
            + (similar.isEmpty() ? "" : "\nDid you mean " + String.join(", ", similar) + "?"));
  }

  /**
   * Returns the given partitions of a topic in ascending order, and fails if any does not exist.
   *
   * @param indexes empty for all partitions
   */
  public static List<TopicPartition> partitions(TopicDescription topic, List<Integer> indexes) {
    int count = topic.partitions().size();
    List<Integer> unknown = indexes.stream().filter(p -> p < 0 || p >= count).distinct().toList();
    if (!unknown.isEmpty()) {
      throw new CommandException(
          "topic %s has no %s; it has %s"
              .formatted(
                  topic.name(),
                  Plural.list("partition", unknown),
                  count == 1 ? "only partition 0" : "partitions 0 to " + (count - 1)));
    }
    return IntStream.range(0, count)
        .filter(index -> indexes.isEmpty() || indexes.contains(index))
        .mapToObj(index -> new TopicPartition(topic.name(), index))
        .toList();
  }

  /** Like {@link #partitions(TopicDescription, List)}, for one topic after another. */
  public static List<TopicPartition> partitions(
      Map<String, TopicDescription> topics, List<Integer> indexes) {
    return topics.values().stream().flatMap(it -> partitions(it, indexes).stream()).toList();
  }

  /** A request about a topic. */
  @FunctionalInterface
  public interface Query<T> {
    T run() throws ExecutionException, InterruptedException;
  }

  /**
   * Repeats a query, because Apache Kafka confirms a creation before its brokers have learned of
   * the topic.
   */
  public static <T> T afterCreation(int timeoutMs, Query<T> query)
      throws ExecutionException, InterruptedException {
    long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
    while (true) {
      try {
        return query.run();
      } catch (ExecutionException failure) {
        if (!(failure.getCause() instanceof RetriableException)
            || System.nanoTime() - deadlineNs >= 0) {
          throw failure;
        }
      }
      Thread.sleep(RETRY_BACKOFF_MS);
    }
  }
}
