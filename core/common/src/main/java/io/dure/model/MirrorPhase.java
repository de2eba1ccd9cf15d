package io.dure.model;

/**
 * The phase of a topic that a mirror has created.
 *
 * <pre>
 *   FOLLOWING ◀──▶ CATCHING_UP ◀──▶ SEALING ──▶ PROMOTED
 *       └───────────────┴──────────────┴──▶ FAILING_OVER ──▶ FAILED_OVER
 * </pre>
 */
public enum MirrorPhase {
  FOLLOWING,
  /** A promotion is requested. Copying continues until nothing blocks it. */
  CATCHING_UP,
  /** The leaders stop copying and record their end offsets, which are compared with the source. */
  SEALING,
  /** The leaders stop copying and abort the open transactions. */
  FAILING_OVER,
  PROMOTED,
  FAILED_OVER;

  public boolean isCopying() {
    return this == FOLLOWING || this == CATCHING_UP;
  }

  public boolean isWritable() {
    return this == PROMOTED || this == FAILED_OVER;
  }

  /** Returns whether the topic is part of its mirror's current promotion or failover. */
  public boolean isSwitching() {
    return this != FOLLOWING && !isWritable();
  }
}
