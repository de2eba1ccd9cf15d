package io.dure.base;

/** Assertions that are always on. A failure is a bug in Dure and stops the process. */
public final class Check {
  private Check() {}

  /** Throws {@link CheckFailed} with the formatted message unless {@code condition} holds. */
  public static void that(boolean condition, String message, Object... args) {
    if (!condition) {
      throw new CheckFailed(String.format(message, args));
    }
  }

  /**
   * As {@link #that(boolean, String, Object...)}, for messages without arguments, so that no array
   * is created.
   */
  public static void that(boolean condition, String message) {
    if (!condition) {
      throw new CheckFailed(message);
    }
  }

  /** As {@link #that(boolean, String, Object...)}, boxing its numbers only on failure. */
  public static void that(boolean condition, String message, long a, long b) {
    if (!condition) {
      throw new CheckFailed(String.format(message, a, b));
    }
  }
}
