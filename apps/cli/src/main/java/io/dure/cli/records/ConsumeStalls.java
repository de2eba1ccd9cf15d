package io.dure.cli.records;

import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.DamageRemedy;
import io.dure.cli.terminal.Plural;
import io.dure.model.TierUsage;
import io.dure.rpc.BackupAdminRequest.DescribeTiers;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * Explains why tiered partitions do not advance. Kafka's consumer retries a storage error without
 * reporting it, so the cause is requested from the leaders.
 */
final class ConsumeStalls {
  static final long MIN_INTERVAL_MS = 3_000;

  /** The interval grows, because a slow reader of the output also makes partitions wait. */
  private static final long MAX_INTERVAL_MS = 30_000;

  /** Requests the state of tiered topics. */
  interface Tiers {
    DescribeTiers.Response describe(List<String> topics) throws InterruptedException;
  }

  /** The destination of the warnings. */
  interface Warnings {
    void print(String line);
  }

  /** A position at which a warning was printed. */
  private record Stall(long offset, boolean isLost) {}

  private final Consumer<?, ?> consumer;
  private final Tiers tiers;
  private final Warnings warnings;
  private final String selectionOptions;
  private final LongSupplier nowMs;
  private final Map<TopicPartition, Stall> reported = new HashMap<>();
  private Map<TopicPartition, Long> positions = Map.of();
  private long intervalMs = MIN_INTERVAL_MS;
  private long checkedMs;

  ConsumeStalls(
      Consumer<?, ?> consumer,
      Tiers tiers,
      Warnings warnings,
      String selectionOptions,
      LongSupplier nowMs) {
    this.consumer = consumer;
    this.tiers = tiers;
    this.warnings = warnings;
    this.selectionOptions = selectionOptions;
    this.nowMs = nowMs;
    this.checkedMs = nowMs.getAsLong();
  }

  /** Prints one warning for each position that cannot be read. Must be called after each poll. */
  void check() throws InterruptedException {
    if (nowMs.getAsLong() - checkedMs < intervalMs) {
      return;
    }
    Map<TopicPartition, Long> earlier = positions;
    positions = new HashMap<>();
    unfinished().forEach(it -> position(it).ifPresent(offset -> positions.put(it, offset)));
    reported.entrySet().removeIf(it -> !isAt(it.getKey(), it.getValue().offset()));
    List<TopicPartition> stalled =
        positions.keySet().stream()
            .filter(it -> Objects.equals(positions.get(it), earlier.get(it)))
            .filter(it -> !isLost(it) && consumer.currentLag(it).orElse(1) > 0)
            .toList();
    if (!stalled.isEmpty()) {
      var response =
          tiers.describe(stalled.stream().map(TopicPartition::topic).distinct().toList());
      for (TopicPartition partition : stalled) {
        Optional.ofNullable(response.of(partition.topic()).get(partition.partition()))
            .ifPresent(it -> report(partition, it));
      }
      intervalMs = Math.min(MAX_INTERVAL_MS, 2 * intervalMs);
    }
    checkedMs = nowMs.getAsLong();
  }

  private void report(TopicPartition partition, TierUsage usage) {
    long offset = positions.getOrDefault(partition, -1L);
    var stall = new Stall(offset, usage.lost().isPresent());
    // The leader reports its last failure, which another consumer may have caused.
    if (usage.problem().isEmpty()
        || usage.lost().filter(it -> !it.contains(offset)).isPresent()
        || stall.equals(reported.put(partition, stall))) {
      return;
    }
    warnings.print(
        "warning: %s waits at offset %d: %s".formatted(partition, offset, usage.problem().get()));
    usage
        .lost()
        .ifPresent(lost -> {
          warnings.print(
              "  " + DamageRemedy.of(selectionOptions, partition.topic(), partition.partition()));
          warnings.print(
              "  To read the later records without a group, use --partition %d --offset %d"
                  .formatted(partition.partition(), lost.end()));
        });
  }

  /** Returns whether all partitions that are not paused wait at lost objects. */
  boolean isBlocked() {
    if (reported.isEmpty()) {
      return false;
    }
    Set<TopicPartition> unfinished = unfinished();
    return !unfinished.isEmpty() && unfinished.stream().allMatch(this::isLost);
  }

  /** Fails a read with an end that it cannot reach. */
  void requireNotBlocked() {
    if (isBlocked()) {
      throw new CommandException(
          "not all records were read, because objects are lost in "
              + Plural.shortList("partition", unfinished()));
    }
  }

  private boolean isLost(TopicPartition partition) {
    Stall stall = reported.get(partition);
    return stall != null && stall.isLost() && isAt(partition, stall.offset());
  }

  private boolean isAt(TopicPartition partition, long offset) {
    return consumer.assignment().contains(partition)
        && position(partition).equals(Optional.of(offset));
  }

  private Set<TopicPartition> unfinished() {
    Set<TopicPartition> partitions = new HashSet<>(consumer.assignment());
    partitions.removeAll(consumer.paused());
    return partitions;
  }

  private Optional<Long> position(TopicPartition partition) {
    try {
      return Optional.of(consumer.position(partition, Duration.ZERO));
    } catch (TimeoutException _) {
      return Optional.empty(); // the partition has no leader
    }
  }
}
