package io.dure.model;

/**
 * A condition of a mirror that requires an operator's attention.
 *
 * @param amount a number whose meaning depends on the condition
 * @param subject the first partition concerned, such as {@code orders-0}; empty if there is none
 * @param detail the cause in English, with the remedy if that depends on the cause; may be empty
 */
public record MirrorProblem(
    String mirror, Condition condition, long amount, String subject, String detail) {
  /** The kinds of problems. */
  public enum Condition {
    /**
     * The source has {@code amount} offsets that are missing from topics that are writable here.
     */
    SOURCE_AHEAD,
    /** {@code amount} partitions have stopped for the same kind of reason. */
    STOPPED,
    SOURCE_UNREACHABLE,
    /** {@code amount} partitions cannot be copied for a temporary reason. */
    WAITING,
    /** The copy was last complete {@code amount} minutes ago. */
    BEHIND,
    /** {@code amount} conditions block the promotion. */
    PROMOTION_BLOCKED,
    /** {@code amount} topics, settings, offsets or ACLs were not copied. */
    NOT_COPIED,
    PAUSED
  }
}
