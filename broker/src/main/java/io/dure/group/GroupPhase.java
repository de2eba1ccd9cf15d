package io.dure.group;

import java.util.Set;

/**
 * The state of a classic group.
 *
 * <pre>
 *   Empty ── first join ─▶ Gathering ── delay over ─▶ Completing ── leader's sync ─▶ Stable
 *                                                        ▲                            │
 *                          Rejoining ── all rejoined ────┘    ◀── member came or left ┘
 *   Gathering, Rejoining ── nobody is left ─▶ Empty
 * </pre>
 *
 * <p>Clients see both Gathering and Rejoining as PreparingRebalance.
 */
sealed interface GroupPhase {
  /** Kafka's name of the state. */
  String wireName();

  /** The group has no members, but may have offsets. */
  record Empty(long sinceWallMs) implements GroupPhase {
    @Override
    public String wireName() {
      return "Empty";
    }
  }

  /**
   * The first members of an empty group have joined, and the coordinator waits for more.
   *
   * @param remainingMs for how much longer the wait may be prolonged after {@code endsMs}
   * @param grew whether a member has joined since the wait was last prolonged
   */
  record Gathering(long endsMs, long remainingMs, boolean grew) implements GroupPhase {
    @Override
    public String wireName() {
      return "PreparingRebalance";
    }
  }

  /** The members have until {@code endsMs} to join again. */
  record Rejoining(long endsMs) implements GroupPhase {
    @Override
    public String wireName() {
      return "PreparingRebalance";
    }
  }

  /**
   * All members have joined. The leader has to send the assignments, the others to ask for theirs.
   */
  record Completing(long endsMs, Set<String> yetToSync) implements GroupPhase {
    public Completing {
      yetToSync = Set.copyOf(yetToSync);
    }

    @Override
    public String wireName() {
      return "CompletingRebalance";
    }
  }

  /**
   * Every member has an assignment. Those in {@code yetToSync} have until {@code endsMs} to ask for
   * theirs.
   */
  record Stable(long endsMs, Set<String> yetToSync) implements GroupPhase {
    public Stable {
      yetToSync = Set.copyOf(yetToSync);
    }

    @Override
    public String wireName() {
      return "Stable";
    }
  }
}
