package io.dure.codec;

import java.util.Arrays;

/**
 * Immutable bytes, compared by content. Used for the data that group members exchange through the
 * coordinator, which does not interpret it.
 */
public final class Blob {
  public static final Blob EMPTY = new Blob(new byte[0]);

  private final byte[] bytes;

  private Blob(byte[] bytes) {
    this.bytes = bytes;
  }

  public static Blob of(byte[] bytes) {
    return bytes.length == 0 ? EMPTY : new Blob(bytes.clone());
  }

  public byte[] toArray() {
    return bytes.clone();
  }

  public int sizeBytes() {
    return bytes.length;
  }

  /** Returns the backing array, not a copy; it must not be modified. */
  public byte[] raw() {
    return bytes;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Blob that && Arrays.equals(bytes, that.bytes);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(bytes);
  }

  @Override
  public String toString() {
    return bytes.length + " bytes";
  }
}
