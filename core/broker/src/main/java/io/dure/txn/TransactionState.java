package io.dure.txn;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The state of a transaction. The codes match Kafka's log, and the names match Kafka's tools. */
public enum TransactionState {
  EMPTY(0, "Empty"),
  ONGOING(1, "Ongoing"),
  PREPARE_COMMIT(2, "PrepareCommit"),
  PREPARE_ABORT(3, "PrepareAbort"),
  COMPLETE_COMMIT(4, "CompleteCommit"),
  COMPLETE_ABORT(5, "CompleteAbort");

  /**
   * The names of transitional states that exist only in Kafka. A Dure transaction is never in these
   * states.
   */
  private static final List<String> OTHERS = List.of("Dead", "PrepareEpochFence");

  private final int code;
  private final String text;

  TransactionState(int code, String text) {
    this.code = code;
    this.text = text;
  }

  public byte code() {
    return (byte) code;
  }

  public String text() {
    return text;
  }

  /** Returns whether the outcome is decided but markers may still be missing. */
  public boolean isEnding() {
    return this == PREPARE_COMMIT || this == PREPARE_ABORT;
  }

  static Optional<TransactionState> of(byte code) {
    return Stream.of(values()).filter(state -> state.code == code).findFirst();
  }

  /** Returns whether Kafka has a state with the given name. */
  public static boolean isName(String name) {
    return OTHERS.contains(name) || Stream.of(values()).anyMatch(s -> s.text.equals(name));
  }
}
