package io.dure.metadata;

/** Bytes that are not metadata as this version knows it: damaged, or written by a newer version. */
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

  /** Intact bytes of a version or kind that this release does not know. */
  public static MetadataFormatException ofLaterRelease(String message) {
    return new MetadataFormatException(message, true);
  }

  /** Whether a later release can read them. */
  public boolean isOfLaterRelease() {
    return later;
  }
}
