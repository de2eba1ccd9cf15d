package io.dure.sim.mirror;

import io.dure.sim.SimScheduler;
import java.util.ArrayList;
import java.util.List;

/** The successive values of something on the source. */
final class Timeline<T> {
  private record Change<V>(long atUs, V value) {}

  private final SimScheduler scheduler;
  private final List<Change<T>> changes = new ArrayList<>();

  Timeline(SimScheduler scheduler, T initial) {
    this.scheduler = scheduler;
    changes.add(new Change<>(0, initial));
  }

  void set(T value) {
    changes.add(new Change<>(scheduler.nowUs(), value));
  }

  T current() {
    return changes.getLast().value();
  }

  /** Returns the values that have been current since a time (inclusive). */
  List<T> since(long fromUs) {
    return between(fromUs, Long.MAX_VALUE);
  }

  /** Returns the values that were current at some time in a period; both ends are inclusive. */
  List<T> between(long fromUs, long toUs) {
    List<T> values = new ArrayList<>();
    for (Change<T> change : changes.reversed()) {
      if (change.atUs() <= toUs) {
        values.add(change.value());
      }
      if (change.atUs() < fromUs) {
        break;
      }
    }
    return values.reversed();
  }
}
