package io.dure.base;

/** Estimates of heap use, for a JVM with compressed references and compact object headers. */
public final class HeapSize {
  /** The overhead of a string and its array, excluding the characters. */
  private static final int STRING_BYTES = 40;

  private HeapSize() {}

  /** Returns the heap size of a string in bytes. */
  public static long of(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (text.charAt(i) > 0xFF) {
        return STRING_BYTES + 2L * text.length();
      }
    }
    return STRING_BYTES + (long) text.length();
  }
}
