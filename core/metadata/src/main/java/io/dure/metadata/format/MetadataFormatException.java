package io.dure.metadata.format;

/**
 * Thrown when metadata cannot be decoded, because it is corrupt or was written by a newer release.
 */
public final class MetadataFormatException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final boolean later;

  public MetadataFormatException(String message) {
    this(message, false);
  }

  private MetadataFormatException(String message, boolean later) {
    super(message);
    this.later = later;
  }

  /** Creates an exception for intact bytes of a version or kind that this release does not know. */
  public static MetadataFormatException ofLaterRelease(String message) {
    return new MetadataFormatException(message, true);
  }

  /** Returns whether a later release can read the bytes. */
  public boolean isOfLaterRelease() {
    return later;
  }
}
