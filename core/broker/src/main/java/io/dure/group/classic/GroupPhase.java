package io.dure.group.classic;

import java.util.Set;

/**
 * The state of a classic group.
 *
 * <pre>
 *   Empty ── first join ─▶ Gathering ── delay over ─▶ Completing ── leader's sync ─▶ Stable
 *                                                        ▲                            │
 *                          Rejoining ── all rejoined ────┘    ◀── membership change ──┘
 *   Gathering, Rejoining ── no members left ─▶ Empty
 * </pre>
 *
 * <p>Clients see both Gathering and Rejoining as PreparingRebalance.
 */
public sealed interface GroupPhase {
  /** Returns Kafka's name for the state. */
  String wireName();

  /** The group has no members, but may have offsets. */
  record Empty(long sinceWallMs) implements GroupPhase {
    @Override
    public String wireName() {
      return "Empty";
    }
  }

  /**
   * The first members have joined an empty group, and the coordinator is waiting for more.
   *
   * @param remainingMs the time by which the wait can still be extended beyond {@code endsMs}
   * @param grew whether a member has joined since the wait was last extended
   */
  record Gathering(long endsMs, long remainingMs, boolean grew) implements GroupPhase {
    @Override
    public String wireName() {
      return "PreparingRebalance";
    }
  }

  /** The members must rejoin by {@code endsMs}. */
  record Rejoining(long endsMs) implements GroupPhase {
    @Override
    public String wireName() {
      return "PreparingRebalance";
    }
  }

  /**
   * All members have joined. The leader must send the assignments, and the other members must
   * request theirs.
   */
  record Completing(long endsMs, Set<String> pendingSync) implements GroupPhase {
    public Completing {
      pendingSync = Set.copyOf(pendingSync);
    }

    @Override
    public String wireName() {
      return "CompletingRebalance";
    }
  }

  /**
   * Every member has an assignment. The members in {@code pendingSync} must request theirs by
   * {@code endsMs}.
   */
  record Stable(long endsMs, Set<String> pendingSync) implements GroupPhase {
    public Stable {
      pendingSync = Set.copyOf(pendingSync);
    }

    @Override
    public String wireName() {
      return "Stable";
    }
  }
}
