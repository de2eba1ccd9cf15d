package io.dure.broker.request;

/** A rejected record, with its zero-based index in the batch and the reason. */
public record RecordError(int index, String message) {
  /** The most that are listed for a batch. A small compressed one can contain millions. */
  public static final int MAX_LISTED = 100;

  @Override
  public String toString() {
    return "RecordError(batchIndex=" + index + ", message='" + message + "')";
  }
}
