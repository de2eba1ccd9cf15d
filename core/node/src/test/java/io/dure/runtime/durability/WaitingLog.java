package io.dure.runtime.durability;

import java.util.function.Consumer;

/** A log that waits for a round, and reports whether it skips the journal. */
record WaitingLog(int waitingBytes, Consumer<Boolean> onWrite) implements WriteRounds.Log {
  @Override
  public void beginWrite(boolean skipsJournal) {
    onWrite.accept(skipsJournal);
  }
}
