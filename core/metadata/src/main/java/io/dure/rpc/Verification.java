package io.dure.rpc;

/**
 * The progress or result of comparing a mirrored partition with its source.
 *
 * @param from the first offset that is compared, which both sides have
 * @param position the end (exclusive) of the offsets that have been compared
 * @param end the end (exclusive) of the offsets to compare
 * @param records the number of equal records so far
 * @param detail the difference, or the reason why the comparison failed; otherwise empty
 */
public record Verification(
    State state, long from, long position, long end, long records, long bytes, String detail) {

  /** The states of a comparison. */
  public enum State {
    /** The next part must be requested. */
    RUNNING,
    EQUAL,
    DIFFERENT,
    /** One side could not be read, or the leader changed. A new run may succeed. */
    FAILED
  }

  public static Verification failed(String reason) {
    return new Verification(State.FAILED, 0, 0, 0, 0, 0, reason);
  }
}
