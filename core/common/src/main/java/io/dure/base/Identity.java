package io.dure.base;

import org.jspecify.annotations.Nullable;

/**
 * Compares references. An image shares all unchanged parts with its predecessor, so an identical
 * reference means that nothing has changed. Comparing the contents would cancel the benefit of
 * sharing.
 */
public final class Identity {
  private Identity() {}

  @SuppressWarnings("ReferenceEquality")
  public static boolean same(@Nullable Object one, @Nullable Object other) {
    return one == other;
  }
}
