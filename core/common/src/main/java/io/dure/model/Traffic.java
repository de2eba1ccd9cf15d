package io.dure.model;

/**
 * The traffic of a broker or of one of its topics since startup.
 *
 * @param records the records that were appended as leader, for producers or a mirror
 * @param appendedBytes the size of their batches
 * @param fetchedBytes the size of the batches that were sent to consumers and share consumers
 */
public record Traffic(long records, long appendedBytes, long fetchedBytes) {
  public static final Traffic NONE = new Traffic(0, 0, 0);

  public Traffic minus(Traffic earlier) {
    return plus(new Traffic(-earlier.records, -earlier.appendedBytes, -earlier.fetchedBytes));
  }

  public Traffic plus(Traffic other) {
    return new Traffic(
        records + other.records,
        appendedBytes + other.appendedBytes,
        fetchedBytes + other.fetchedBytes);
  }
}
