package io.dure.log;

import java.lang.reflect.Field;

/** Inspects the state of a log that the product does not expose. */
public final class LogProbe {
  private LogProbe() {}

  public static boolean hasPinnedView(PartitionLog log) {
    try {
      Field state = LogView.class.getDeclaredField("logState");
      state.setAccessible(true);
      return ((LogState) state.get(log.view())).pinned.isPresent();
    } catch (ReflectiveOperationException e) {
      throw new LinkageError(e.getMessage(), e);
    }
  }
}
