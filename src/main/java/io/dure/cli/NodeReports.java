package io.dure.cli;

import static io.dure.base.Json.object;

import io.dure.base.MemoryUse;
import io.dure.base.QuotaWait;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Reads what single nodes report of themselves. They report it as read-only settings, which Kafka's
 * Admin client can read. Nodes of an earlier release and of Apache Kafka report nothing.
 */
final class NodeReports {
  private final Admin admin;
  private final long timeoutMs;

  NodeReports(Admin admin, long timeoutMs) {
    this.admin = admin;
    this.timeoutMs = timeoutMs;
  }

  /** The replica of a partition on a node. */
  record Replica(int node, String topic, int partition) {}

  /**
   * What a replica holds, committed or not.
   *
   * @param joinedEpoch the last epoch that it joined; negative if none counts
   * @param end exclusive; -1 if the replica is out of use and its end is unknown
   * @param flaw why it is incomplete; empty if it is complete
   */
  record Copy(
      int joinedEpoch, int lastEpoch, long start, long end, long sizeBytes, Optional<String> flaw) {
    private static Copy of(Map<String, String> told) {
      return new Copy(
          Integer.parseInt(told.getOrDefault("joined.epoch", "-1")),
          Integer.parseInt(told.getOrDefault("last.epoch", "-1")),
          Long.parseLong(told.getOrDefault("start", "0")),
          Long.parseLong(told.getOrDefault("end", "0")),
          Long.parseLong(told.getOrDefault("bytes", "0")),
          Optional.ofNullable(told.get("flaw")));
    }

    boolean isUsable() {
      return end >= 0;
    }

    Map<String, Object> asMap() {
      return object(
          "complete", flaw.isEmpty(),
          "flaw", flaw,
          "start", start,
          "end", end,
          "joinedEpoch", joinedEpoch,
          "lastEpoch", lastEpoch,
          "sizeBytes", sizeBytes);
    }
  }

  /**
   * Returns for each reporting node the live nodes from which it receives no messages, and for how
   * many milliseconds.
   */
  Map<Integer, Map<Integer, Long>> unheard(Collection<Integer> nodes) throws InterruptedException {
    Map<Integer, String> names = new LinkedHashMap<>();
    nodes.forEach(node -> names.put(node, "links." + node));
    Map<Integer, Map<Integer, Long>> unheard = new HashMap<>();
    ask(names)
        .forEach((node, told) -> {
          Map<Integer, Long> silent = new HashMap<>();
          try {
            told.forEach((other, ms) -> silent.put(Integer.valueOf(other), Long.valueOf(ms)));
            unheard.put(node, silent);
          } catch (NumberFormatException e) {
            // It tells in a way that is not known here, which says nothing of the other nodes.
          }
        });
    return unheard;
  }

  /** Returns for each reporting node the clients that had to wait lately because of quotas. */
  Map<Integer, List<QuotaWait>> waits(Collection<Integer> nodes) throws InterruptedException {
    Map<Integer, String> names = new LinkedHashMap<>();
    nodes.forEach(node -> names.put(node, "waits." + node));
    Map<Integer, List<QuotaWait>> waits = new HashMap<>();
    ask(names)
        .forEach((node, told) ->
            waits.put(
                node,
                told.values().stream().flatMap(text -> QuotaWait.read(text).stream()).toList()));
    return waits;
  }

  /** Returns for each reporting node the shares of its heap. */
  Map<Integer, List<MemoryUse>> memory(Collection<Integer> nodes) throws InterruptedException {
    Map<Integer, String> names = new LinkedHashMap<>();
    nodes.forEach(node -> names.put(node, "memory." + node));
    Map<Integer, List<MemoryUse>> memory = new HashMap<>();
    ask(names)
        .forEach((node, shares) ->
            memory.put(node, MemoryUse.parseAll(shares.values().stream().sorted().toList())));
    return memory;
  }

  /** Returns the reporting nodes at which everybody on other machines may do everything. */
  Set<Integer> openToAll(Collection<Integer> nodes) throws InterruptedException {
    Map<Integer, String> names = new LinkedHashMap<>();
    nodes.forEach(node -> names.put(node, "open." + node));
    Map<Integer, Map<String, String>> told = ask(names);
    told.values().removeIf(Map::isEmpty);
    return Set.copyOf(told.keySet());
  }

  /**
   * Returns the topics of which records are acknowledged before they are flushed, as the first node
   * tells that answers.
   */
  Set<String> unflushedTopics(Collection<Integer> nodes) throws InterruptedException {
    for (int node : nodes) {
      Map<String, String> told = ask(Map.of(node, "unflushed." + node)).get(node);
      if (told != null) {
        return told.keySet();
      }
    }
    return Set.of();
  }

  /**
   * Returns the reported replicas. A node that has no such replica, or has not opened it yet, is
   * left out.
   */
  Map<Replica, Copy> copies(List<Replica> replicas) throws InterruptedException {
    Map<Replica, String> names = new LinkedHashMap<>();
    for (Replica each : replicas) {
      names.put(each, "copy.%d.%s-%d".formatted(each.node(), each.topic(), each.partition()));
    }
    Map<Replica, Copy> copies = new HashMap<>();
    ask(names)
        .forEach((replica, told) -> {
          if (!told.isEmpty()) {
            copies.put(replica, Copy.of(told));
          }
        });
    return copies;
  }

  private <T> Map<T, Map<String, String>> ask(Map<T, String> names) throws InterruptedException {
    Map<T, Map<String, String>> told = new HashMap<>();
    if (names.isEmpty()) {
      return told;
    }
    Map<ConfigResource, KafkaFuture<Config>> answers =
        admin.describeConfigs(names.values().stream().map(NodeReports::resource).toList()).values();
    long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
    for (Map.Entry<T, String> each : names.entrySet()) {
      KafkaFuture<Config> answer = answers.get(resource(each.getValue()));
      if (answer == null) {
        continue;
      }
      try {
        Config config = answer.get(Math.max(0, endNs - System.nanoTime()), TimeUnit.NANOSECONDS);
        Map<String, String> values = new HashMap<>();
        for (ConfigEntry entry : config.entries()) {
          values.put(entry.name(), entry.value());
        }
        told.put(each.getKey(), values);
      } catch (ExecutionException | TimeoutException e) {
        // Left out, as unknown.
      }
    }
    return told;
  }

  private static ConfigResource resource(String name) {
    return new ConfigResource(ConfigResource.Type.UNKNOWN, name);
  }
}
