package io.dure.base;

import java.util.Optional;

/**
 * Thrown when a device or file system operation fails. The message includes the file, the cause
 * and, where possible, a remedy.
 */
public final class DiskException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** The kinds of failure. */
  public enum Kind {
    /** The result of the write or read is unknown. */
    FAILURE,
    /** Durable data cannot be read or differs from what was written. */
    CORRUPT,
    /** Like {@link #CORRUPT}, and no other replica has provided the data. */
    UNREPAIRABLE,
    /** The file system has no space for more bytes or files. */
    FULL,
    /** The process or the system has reached its limit of open files. */
    OUT_OF_FILES
  }

  private final Kind kind;
  private final String unreadable;

  public DiskException(String message, Throwable cause) {
    this(message, cause, Kind.FAILURE);
  }

  public DiskException(String message, Throwable cause, Kind kind) {
    this(message, cause, kind, "");
  }

  private DiskException(String message, Throwable cause, Kind kind, String unreadable) {
    super(message, cause);
    this.kind = kind;
    this.unreadable = unreadable;
  }

  public DiskException(String message) {
    this(message, Kind.FAILURE);
  }

  private DiskException(String message, Kind kind) {
    super(message);
    this.kind = kind;
    this.unreadable = "";
  }

  /**
   * Creates an exception for data that differs from what was written. The message identifies the
   * location.
   */
  public static DiskException corrupt(String message) {
    return new DiskException(message, Kind.CORRUPT);
  }

  /** Like {@link #corrupt}, for data that no other replica has provided. */
  public static DiskException unrepairable(String message) {
    return new DiskException(message, Kind.UNREPAIRABLE);
  }

  /**
   * Creates an exception for a part of {@code file} that the device cannot read and that is
   * considered lost.
   */
  public static DiskException unreadable(String file, String message, Throwable cause) {
    return new DiskException(message, cause, Kind.CORRUPT, file);
  }

  /** Returns the file that is partly unreadable, or empty for other failures. */
  public Optional<String> unreadable() {
    return unreadable.isEmpty() ? Optional.empty() : Optional.of(unreadable);
  }

  public boolean isCorrupt() {
    return kind == Kind.CORRUPT || kind == Kind.UNREPAIRABLE;
  }

  /** Returns whether the data is corrupt, and a retry is unlikely to find it repaired. */
  public boolean isUnrepairable() {
    return kind == Kind.UNREPAIRABLE;
  }

  /** Returns whether the file system was full. */
  public boolean isFull() {
    return kind == Kind.FULL;
  }

  /** Returns whether a file could not be opened because no file descriptor was available. */
  public boolean isOutOfFiles() {
    return kind == Kind.OUT_OF_FILES;
  }

  /**
   * Returns whether the failure is transient: a lack of disk space or file descriptors. Nothing on
   * the disk is damaged, and the operation may succeed later.
   */
  public boolean isTransient() {
    return kind == Kind.FULL || kind == Kind.OUT_OF_FILES;
  }
}
