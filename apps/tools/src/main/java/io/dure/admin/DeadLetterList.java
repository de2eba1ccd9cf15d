package io.dure.admin;

import io.dure.admin.DeadLetter.Source;
import io.dure.rpc.DeadRecords.State;
import java.util.List;
import java.util.concurrent.ExecutionException;

/**
 * Selects the dead letters that {@code queue dead} and the console list: the last one of each
 * record that has not been redriven. Not thread-safe.
 *
 * @param <T> what is shown of a dead letter
 */
public final class DeadLetterList<T> {
  /**
   * A listed dead letter.
   *
   * @param source the position that its record has now
   */
  public record Entry<T>(Source source, State state, T shown) {}

  private final RecordStates states;
  private final MostRecent<Entry<T>> entries;
  private final boolean includesRedriven;

  public DeadLetterList(RecordStates states, int limit, boolean includesRedriven) {
    this.states = states;
    this.entries = new MostRecent<>(limit);
    this.includesRedriven = includesRedriven;
  }

  /** Adds a dead letter. Those of one partition must be added oldest first. */
  public void add(Source named, long timeMs, T shown)
      throws ExecutionException, InterruptedException {
    states.find(
        named,
        (source, state) -> {
          if (includesRedriven || (state != State.PENDING && state != State.COMPLETED)) {
            entries.add(timeMs, source, new Entry<>(source, state, shown));
          }
        });
  }

  /** Returns the most recent entries up to the limit, oldest first. */
  public List<Entry<T>> finish() throws ExecutionException, InterruptedException {
    states.flush();
    return entries.values();
  }

  /** Returns the number of entries that exceeded the limit. */
  public long omitted() {
    return entries.omitted();
  }
}
