package io.dure.cli.group;

import static io.dure.text.ProgramName.DURE;

import io.dure.admin.OffsetReset;
import io.dure.admin.OffsetUndo;
import io.dure.admin.Position;
import io.dure.cli.client.FailureText;
import io.dure.cli.client.Positions;
import io.dure.cli.client.Topics;
import io.dure.cli.group.ResetHistory.Change;
import io.dure.cli.group.ResetHistory.Reset;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.CommandWords;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.errors.GroupSubscribedToTopicException;
import org.apache.kafka.common.errors.UnknownMemberIdException;

/** Plans and commits changes to the offsets of one group, and records them for undo. */
final class GroupOffsets {
  /**
   * @param changes what the history records, or restores in the case of an undo
   */
  record Plan(List<OffsetReset<TopicPartition>> resets, List<Change> changes) {
    boolean changesNoOffset() {
      return resets.stream().allMatch(it -> it.previous().equals(it.offset()));
    }
  }

  private final Admin admin;
  private final String group;
  private final ResetHistory history;
  private final Consumer<String> warnings;
  private final Map<TopicPartition, OffsetAndMetadata> committed = new HashMap<>();

  /** Reads the committed offsets. */
  GroupOffsets(Admin admin, String group, ResetHistory history, Consumer<String> warnings)
      throws ExecutionException, InterruptedException {
    this.admin = admin;
    this.group = group;
    this.history = history;
    this.warnings = warnings;
    committed.putAll(admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata().get());
    committed.values().removeIf(Objects::isNull);
  }

  /** Returns a group's committed offsets in order, and fails if it has none. */
  static Map<TopicPartition, Long> of(Admin admin, String group)
      throws ExecutionException, InterruptedException {
    Map<TopicPartition, Long> offsets = new TreeMap<>(GroupView.PARTITION_ORDER);
    for (var it : GroupView.read(admin, List.of(group)).getFirst().partitionStates()) {
      it.committed().ifPresent(offset -> offsets.put(it.partition(), offset));
    }
    if (offsets.isEmpty()) {
      throw new CommandException("group " + group + " has no committed offsets");
    }
    return offsets;
  }

  /** Returns the existing topics for which the group has committed offsets. */
  List<String> topics() throws ExecutionException, InterruptedException {
    Set<String> existing = Topics.names(admin);
    return committed.keySet().stream()
        .map(TopicPartition::topic)
        .filter(existing::contains)
        .distinct()
        .sorted()
        .toList();
  }

  /**
   * @param indexes the partitions of each topic; empty for all
   */
  Plan planReset(List<String> topics, List<Integer> indexes, Position position)
      throws ExecutionException, InterruptedException {
    var plan = new Plan(new ArrayList<>(), new ArrayList<>());
    Map<String, TopicDescription> described = Topics.describe(admin, topics);
    for (var to : Positions.resolve(admin, position, Topics.partitions(described, indexes))) {
      TopicPartition at = to.partition();
      Optional<OffsetAndMetadata> previous = committed(at);
      plan.resets()
          .add(
              OffsetReset.to(
                  Positions.requireInRange(to), previous.map(OffsetAndMetadata::offset)));
      plan.changes()
          .add(new Change(at, topicId(described, at), previous, Optional.of(to.offset())));
    }
    return plan;
  }

  /**
   * @param offsets an empty one deletes the committed offset
   * @param clamp whether an offset that is out of range is replaced with the nearest one
   */
  Plan planOffsets(Map<TopicPartition, Optional<Long>> offsets, boolean clamp)
      throws ExecutionException, InterruptedException {
    var plan = new Plan(new ArrayList<>(), new ArrayList<>());
    var outOfRange = new ArrayList<String>();
    Map<String, List<Integer>> topics = new TreeMap<>();
    for (TopicPartition it : offsets.keySet()) {
      topics.computeIfAbsent(it.topic(), _ -> new ArrayList<>()).add(it.partition());
    }
    Map<String, TopicDescription> described = Topics.describe(admin, topics.keySet());
    var partitions = new ArrayList<TopicPartition>();
    topics.forEach((name, indexes) ->
        partitions.addAll(Topics.partitions(Objects.requireNonNull(described.get(name)), indexes)));
    for (var log : Positions.resolve(admin, new Position.Latest(), partitions)) {
      TopicPartition at = log.partition();
      Optional<Long> wanted = Objects.requireNonNull(offsets.get(at));
      Optional<Long> offset = wanted.map(it -> Math.clamp(it, log.start(), log.end()));
      if (!offset.equals(wanted)) {
        outOfRange.add(
            new Position.Resolved<>(at, log.start(), log.end(), wanted.orElseThrow())
                .outOfRange(at.toString()));
      }
      Optional<Long> previous = committed(at).map(OffsetAndMetadata::offset);
      plan.resets().add(new OffsetReset<>(at, log.start(), log.end(), previous, offset));
      plan.changes().add(new Change(at, topicId(described, at), committed(at), offset));
    }
    if (!clamp && !outOfRange.isEmpty()) {
      throw new CommandException(
          String.join("\n", outOfRange)
              + "\nNo changes were made. Add --clamp to use the nearest offsets.");
    }
    outOfRange.forEach(it -> warnings.accept(it + "; the nearest offset is used"));
    return plan;
  }

  /** Commits a reset, and returns whether it can be undone. */
  boolean reset(Plan plan) throws ExecutionException, InterruptedException, IOException {
    Optional<Reset> earlier = readableHistory();
    boolean isRecorded = earlier.filter(it -> isRepeatedBy(it, plan)).isPresent() || record(plan);
    Map<TopicPartition, Optional<OffsetAndMetadata>> offsets = new HashMap<>();
    plan.changes()
        .forEach(it -> offsets.put(it.partition(), it.offset().map(OffsetAndMetadata::new)));
    var results = new ArrayList<KafkaFuture<Void>>();
    try {
      commit(offsets, results);
    } finally {
      // A reset that certainly changed nothing must not replace the one before it.
      if (isRecorded && isRejected(results)) {
        if (earlier.isPresent()) {
          history.write(earlier.get());
        } else {
          history.delete();
        }
      }
    }
    return isRecorded;
  }

  /** Deletes and commits offsets, and adds the result of each attempted partition to a list. */
  private void commit(
      Map<TopicPartition, Optional<OffsetAndMetadata>> offsets, List<KafkaFuture<Void>> results)
      throws ExecutionException, InterruptedException {
    var requests = OffsetUndo.of(offsets, committed.keySet());
    if (!requests.removed().isEmpty()) {
      var result = admin.deleteConsumerGroupOffsets(group, requests.removed());
      requests.removed().forEach(it -> results.add(result.partitionResult(it)));
      await(result.all());
    }
    if (!requests.restored().isEmpty()) {
      var result = admin.alterConsumerGroupOffsets(group, requests.restored());
      requests.restored().keySet().forEach(it -> results.add(result.partitionResult(it)));
      await(result.all());
    }
  }

  private static boolean isRejected(List<KafkaFuture<Void>> results) throws InterruptedException {
    for (KafkaFuture<Void> result : results) {
      try {
        result.get();
        return false;
      } catch (ExecutionException e) {
        if (!hasMembers(e) && !(e.getCause() instanceof AuthorizationException)) {
          return false;
        }
      }
    }
    return !results.isEmpty();
  }

  /** Returns whether the plan only repeats a reset, as a retry after a timeout does. */
  private static boolean isRepeatedBy(Reset earlier, Plan plan) {
    return plan.changesNoOffset() && targets(earlier.changes()).equals(targets(plan.changes()));
  }

  private static Set<Change> targets(List<Change> changes) {
    return changes.stream()
        .map(it -> new Change(it.partition(), it.topicId(), Optional.empty(), it.offset()))
        .collect(Collectors.toSet());
  }

  private Optional<Reset> readableHistory() {
    try {
      return history.read();
    } catch (CommandException unreadable) {
      return Optional.empty();
    }
  }

  /** A reset must remain possible without a writable home directory, as in a container. */
  private boolean record(Plan plan) {
    try {
      history.write(new Reset(Instant.now().truncatedTo(ChronoUnit.SECONDS), plan.changes()));
      return true;
    } catch (IOException e) {
      warnings.accept(
          "this reset cannot be undone with --undo: %s; set XDG_STATE_HOME to a writable directory"
              .formatted(FailureText.message(e)));
    }
    try {
      history.delete();
    } catch (IOException e) {
      // An earlier reset may remain. Undo shows its time.
    }
    return false;
  }

  /** Returns the changes that undo a reset, except in topics that were deleted since. */
  Plan planUndo(Reset reset) throws ExecutionException, InterruptedException {
    var plan = new Plan(new ArrayList<>(), new ArrayList<>());
    var skipped = new LinkedHashSet<String>();
    reset.changes().forEach(it -> skipped.add(it.partition().topic()));
    Map<String, TopicDescription> described = Topics.existing(admin, skipped);
    Map<TopicPartition, Change> changes = new LinkedHashMap<>();
    for (Change change : reset.changes()) {
      TopicPartition at = change.partition();
      if (described.containsKey(at.topic()) && topicId(described, at).equals(change.topicId())) {
        changes.put(at, change);
        skipped.remove(at.topic());
      }
    }
    skipped.forEach(
        it -> warnings.accept("topic " + it + " was deleted after the reset and is skipped"));
    List<TopicPartition> partitions = List.copyOf(changes.keySet());
    for (Position.Resolved<TopicPartition> now :
        Positions.resolve(admin, new Position.Latest(), partitions)) {
      Change change = Objects.requireNonNull(changes.get(now.partition()));
      Optional<Long> offset = change.previous().map(OffsetAndMetadata::offset);
      if (offset.filter(it -> it < now.start() || it > now.end()).isPresent()) {
        warnings.accept(
            "offset %d is out of range for %s; consumers will apply auto.offset.reset"
                .formatted(offset.get(), now.partition()));
      }
      Optional<Long> current = committed(now.partition()).map(OffsetAndMetadata::offset);
      plan.resets()
          .add(new OffsetReset<>(now.partition(), now.start(), now.end(), current, offset));
      plan.changes().add(change);
    }
    return plan;
  }

  /** Commits an undo. The history is kept until it is complete, so that it can be retried. */
  void undo(Plan plan) throws ExecutionException, InterruptedException, IOException {
    var previous =
        plan.changes().stream().collect(Collectors.toMap(Change::partition, Change::previous));
    commit(previous, new ArrayList<>());
    history.delete();
  }

  private Optional<OffsetAndMetadata> committed(TopicPartition partition) {
    return Optional.ofNullable(committed.get(partition));
  }

  private static String topicId(Map<String, TopicDescription> described, TopicPartition partition) {
    return Objects.requireNonNull(described.get(partition.topic())).topicId().toString();
  }

  private void await(KafkaFuture<Void> change) throws ExecutionException, InterruptedException {
    try {
      change.get();
    } catch (ExecutionException failure) {
      if (hasMembers(failure)) {
        throw new CommandException("offsets were not reset: " + activeMembers(group));
      }
      throw failure;
    }
  }

  private static boolean hasMembers(ExecutionException failure) {
    return failure.getCause() instanceof UnknownMemberIdException
        || failure.getCause() instanceof GroupSubscribedToTopicException
        || failure.getCause() instanceof GroupNotEmptyException;
  }

  static String activeMembers(String group) {
    return "group %s has active members; stop its consumers first (%s group describe %s shows them)"
        .formatted(group, DURE, CommandWords.last(group));
  }
}
