package io.dure.registry.core;

import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;

/** Jobs that run one at a time. The clients take turns, so that none can starve the others. */
final class JobQueue<J> {
  private final SequencedMap<String, ArrayDeque<J>> byClient = new LinkedHashMap<>();
  private boolean isRunning;

  void add(String client, J job) {
    byClient.computeIfAbsent(client, _ -> new ArrayDeque<>()).add(job);
  }

  /** Returns the next job, unless one is running. It runs until {@link #finish}. */
  Optional<J> start() {
    if (isRunning || byClient.isEmpty()) {
      return Optional.empty();
    }
    Map.Entry<String, ArrayDeque<J>> first = byClient.pollFirstEntry();
    J job = first.getValue().remove();
    if (!first.getValue().isEmpty()) {
      byClient.putLast(first.getKey(), first.getValue());
    }
    isRunning = true;
    return Optional.of(job);
  }

  void finish() {
    isRunning = false;
  }
}
