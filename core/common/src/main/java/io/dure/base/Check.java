package io.dure.base;

/** Assertions that are always enabled. A failure is a bug in Dure and stops the process. */
public final class Check {
  private Check() {}

  /** Throws {@link CheckFailed} with the formatted message if {@code condition} is false. */
  public static void that(boolean condition, String message, Object... args) {
    if (!condition) {
      throw new CheckFailed(String.format(message, args));
    }
  }

  /**
   * Like {@link #that(boolean, String, Object...)}, but avoids allocating an array for a message
   * without arguments.
   */
  public static void that(boolean condition, String message) {
    if (!condition) {
      throw new CheckFailed(message);
    }
  }

  /** Like {@link #that(boolean, String, Object...)}, but boxes the numbers only on failure. */
  public static void that(boolean condition, String message, long a, long b) {
    if (!condition) {
      throw new CheckFailed(String.format(message, a, b));
    }
  }
}
