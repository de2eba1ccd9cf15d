package io.dure.base;

import java.util.Optional;

/**
 * An operation of the device or the file system failed. The message names the file, the cause and,
 * where possible, the remedy.
 */
public final class DiskException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** The kinds of failure. */
  public enum Kind {
    /** The result of the write or read is unknown. */
    FAILURE,
    /** Durable data cannot be read, or are not as they were written. */
    CORRUPT,
    /** The file system has no room for more bytes or files. */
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

  /** Data are not as they were written; the message says where. */
  public static DiskException corrupt(String message) {
    return new DiskException(message, Kind.CORRUPT);
  }

  /** The device cannot read a part of {@code file}, which counts as lost. */
  public static DiskException unreadable(String file, String message, Throwable cause) {
    return new DiskException(message, cause, Kind.CORRUPT, file);
  }

  /** The file that the device cannot read a part of; empty for other failures. */
  public Optional<String> unreadable() {
    return unreadable.isEmpty() ? Optional.empty() : Optional.of(unreadable);
  }

  public boolean isCorrupt() {
    return kind == Kind.CORRUPT;
  }

  /** Whether the file system was full. */
  public boolean isFull() {
    return kind == Kind.FULL;
  }

  /** Whether no file could be opened because there was no free file descriptor. */
  public boolean isOutOfFiles() {
    return kind == Kind.OUT_OF_FILES;
  }

  /**
   * Whether the failure is temporary: room or file descriptors were missing. Nothing on the disk is
   * damaged, and the operation may succeed later.
   */
  public boolean passes() {
    return kind == Kind.FULL || kind == Kind.OUT_OF_FILES;
  }
}
