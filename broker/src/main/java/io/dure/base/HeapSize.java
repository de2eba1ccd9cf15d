package io.dure.base;

/** Estimates of heap use, for a JVM with compressed references and compact object headers. */
public final class HeapSize {
  /** A string and its array, without the characters. */
  private static final int STRING_BYTES = 40;

  private HeapSize() {}

  /** The bytes that a string takes. */
  public static long of(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (text.charAt(i) > 0xFF) {
        return STRING_BYTES + 2L * text.length();
      }
    }
    return STRING_BYTES + (long) text.length();
  }
}
