package io.dure.group.consumer;

import io.dure.text.LinearPattern;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The groups in a shard that still have to process a change to the cluster's topics, and their work
 * budget. Work is measured in pattern steps times name characters; one unit takes about 5 ns.
 * Confined to its shard.
 */
public final class TopicRefresh {
  /** About 5 % of the event loop's time. */
  private static final long WORK_PER_MS = 10_000;

  /**
   * The maximum credit that can accumulate, so that a joining member's pattern is matched
   * immediately.
   */
  private static final long MAX_CREDIT = 4_000_000;

  private static final long WORK_PER_TURN = 500_000;

  /**
   * A turn is divided among this many groups, so that an expensive pattern does not stall the other
   * groups.
   */
  private static final int GROUPS_PER_TURN = 8;

  /** The cost of visiting a group, regardless of its subscriptions. */
  private static final long VISIT_WORK = 200;

  private static final long RETRY_MS = 10_000;
  private static final long MAX_COMPILED_BYTES = 512 << 10;

  private final SequencedSet<String> queue = new LinkedHashSet<>();
  private final Set<String> lackingMemory = new LinkedHashSet<>();
  private final Map<String, LinearPattern> compiled = new HashMap<>();
  private long compiledBytes;
  private long credit = MAX_CREDIT;
  private long creditedMs = Long.MIN_VALUE;
  private long retryMs = Long.MIN_VALUE;

  /** The credit that the current group must leave unspent. */
  private long floor;

  /** Queues a group unless it is already queued. */
  public void add(String groupId) {
    queue.add(groupId);
  }

  /**
   * Queues the group again after a delay, because there was not enough memory for all of its
   * topics.
   */
  void retryLater(String groupId) {
    lackingMemory.add(groupId);
  }

  /**
   * Runs one turn of bounded work.
   *
   * @param refresh continues a group's refresh, and calls {@link #add} if work remains
   */
  public void runTurn(long nowMs, Consumer<String> refresh) {
    if (creditedMs != Long.MIN_VALUE) {
      credit = Math.min(MAX_CREDIT, credit + (nowMs - creditedMs) * WORK_PER_MS);
    }
    creditedMs = nowMs;
    if (nowMs >= retryMs) {
      retryMs = nowMs + RETRY_MS;
      queue.addAll(lackingMemory);
      lackingMemory.clear();
    }
    long turnFloor = Math.max(0, credit - WORK_PER_TURN);
    while (credit > turnFloor && !queue.isEmpty()) {
      List<String> unfinished = new ArrayList<>();
      while (credit > turnFloor && !queue.isEmpty()) {
        String groupId = queue.removeFirst();
        floor = Math.max(turnFloor, credit - WORK_PER_TURN / GROUPS_PER_TURN);
        refresh.accept(groupId);
        spend(VISIT_WORK);
        if (queue.remove(groupId)) {
          unfinished.add(groupId);
        }
      }
      // Unfinished groups stay at the head of the queue, which bounds the number of partial
      // results.
      unfinished.forEach(queue::addFirst);
    }
    floor = 0;
  }

  /** Returns whether the matches of the group's patterns may be incomplete. */
  public boolean isPending(String groupId) {
    return queue.contains(groupId) || lackingMemory.contains(groupId);
  }

  boolean hasCredit() {
    return credit > floor;
  }

  void spend(long work) {
    credit -= work;
  }

  /** Returns the compiled pattern, using a bounded cache. */
  LinearPattern compile(String regex) {
    LinearPattern pattern = compiled.get(regex);
    if (pattern == null) {
      pattern = LinearPattern.of(regex);
      spend(pattern.sizeBytes());
      if (compiledBytes + pattern.sizeBytes() > MAX_COMPILED_BYTES) {
        compiled.clear();
        compiledBytes = 0;
      }
      if (pattern.sizeBytes() <= MAX_COMPILED_BYTES) {
        compiled.put(regex, pattern);
        compiledBytes += pattern.sizeBytes();
      }
    }
    return pattern;
  }
}
