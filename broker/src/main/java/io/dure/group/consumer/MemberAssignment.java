package io.dure.group.consumer;

/**
 * The current assignment of one member.
 *
 * <pre>
 *   STABLE ── target changed ─▶ UNREVOKED ── reported as revoked ─▶ UNRELEASED ── others revoked ─▶ STABLE
 *                └───────────────── nothing to revoke ──────────────────▲
 * </pre>
 *
 * @param epoch the epoch of the target that the member has reached; {@link #LEFT_FOR_NOW} for a
 *     static member that left for a while
 * @param previousEpoch the epoch before, which the member still sends if it did not receive our
 *     answer
 * @param assigned the partitions that it may read
 * @param revoking the partitions that it may no longer read and has not yet reported as revoked
 * @param assignmentEpochs the epoch since which it has held each partition
 */
public record MemberAssignment(
    int epoch,
    int previousEpoch,
    Stage stage,
    PartitionSet assigned,
    PartitionSet revoking,
    AssignmentEpochs assignmentEpochs) {
  public static final int LEFT_FOR_NOW = -2;

  static final MemberAssignment NEW = new MemberAssignment(0, 0, Stage.STABLE, PartitionSet.NONE);

  /** An assignment with nothing to revoke, held since {@code epoch}. */
  public MemberAssignment(int epoch, int previousEpoch, Stage stage, PartitionSet assigned) {
    this(
        epoch,
        previousEpoch,
        stage,
        assigned,
        PartitionSet.NONE,
        AssignmentEpochs.since(epoch, assigned));
  }

  /** The state of the reconciliation, with its number in Kafka's records. */
  public enum Stage {
    STABLE(0),
    UNREVOKED(1),
    UNRELEASED(2);

    private final int code;

    Stage(int code) {
      this.code = code;
    }

    int code() {
      return code;
    }

    /**
     * An unknown number is read as UNRELEASED, because the next heartbeat then checks everything.
     */
    static Stage of(int code) {
      return switch (code) {
        case 0 -> STABLE;
        case 1 -> UNREVOKED;
        default -> UNRELEASED;
      };
    }
  }

  /**
   * Returns whether the member has held all the partitions without a break since {@code epochThen}.
   * Then no other member can have committed offsets of them since.
   */
  boolean hasHadSince(int epochThen, PartitionSet partitions) {
    boolean[] all = {true};
    partitions.forEach((topic, partition) -> {
      int since = assignmentEpochs.of(topic, partition).orElse(Integer.MAX_VALUE);
      all[0] &= since <= epochThen;
    });
    return all[0];
  }

  /**
   * Returns the assignment after the member has joined anew: all partitions count as held from the
   * current epoch only.
   */
  MemberAssignment begunAnew() {
    return new MemberAssignment(
        epoch, previousEpoch, stage, assigned, revoking, AssignmentEpochs.since(epoch, held()));
  }

  /** The partitions that no other member may get. */
  public PartitionSet held() {
    return assigned.plus(revoking);
  }

  boolean isAway() {
    return epoch == LEFT_FOR_NOW;
  }
}
