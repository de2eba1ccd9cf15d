package io.dure.base;

import org.jspecify.annotations.Nullable;

/**
 * Compares references. An image shares everything unchanged with the previous one, so the same
 * object means that nothing has changed. Comparing the contents would cost what the sharing saves.
 */
public final class Identity {
  private Identity() {}

  @SuppressWarnings("ReferenceEquality")
  public static boolean same(@Nullable Object one, @Nullable Object other) {
    return one == other;
  }
}
