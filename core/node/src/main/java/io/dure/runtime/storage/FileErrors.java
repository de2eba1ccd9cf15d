package io.dure.runtime.storage;

import io.dure.base.DiskException;
import io.dure.runtime.loop.SystemErrorNumbers;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.Objects;

/** Converts the errors of the file system into exceptions that state the cause and the remedy. */
public final class FileErrors {
  static final SystemErrorNumbers ERRORS = new SystemErrorNumbers();

  /**
   * If a file cannot be created although this many bytes are free, the cause is not a lack of
   * space.
   */
  private static final long MIN_BYTES_FOR_NEW_FILE = 1 << 20;

  private FileErrors() {}

  /** Returns the exception for a write that failed with an error number of the system. */
  public static DiskException writeFailed(Path path, int errorNumber) {
    return failed("write to", path, ERRORS.exception(errorNumber));
  }

  static DiskException failed(String what, Path path, IOException cause) {
    String file = PinnedDirectory.withLocations(path.toString());
    return new DiskException(
        "cannot " + what + " " + file + ": " + reason(cause, path), cause, kind(cause));
  }

  private static DiskException.Kind kind(IOException cause) {
    if (ERRORS.isOutOfFiles(cause)) {
      return DiskException.Kind.OUT_OF_FILES;
    }
    return ERRORS.isNoSpace(cause) || ERRORS.isOverQuota(cause)
        ? DiskException.Kind.FULL
        : DiskException.Kind.FAILURE;
  }

  static String reason(IOException cause, Path path) {
    String message = PinnedDirectory.withLocations(describe(cause));
    if (ERRORS.isOutOfFiles(cause)) {
      return message + "; raise the open file limit (ulimit -n)";
    }
    if (ERRORS.isNoSpace(cause)) {
      return message + "; " + remedy(cause, path.resolveSibling("."));
    }
    if (ERRORS.isOverQuota(cause)) {
      return message
          + "; free some of this user's disk space or raise the quota, then restart the broker";
    }
    return message;
  }

  /** Describes an error in words. For some errors the JDK's message is only the file name. */
  private static String describe(IOException cause) {
    return switch (cause) {
      case AccessDeniedException e ->
          "permission denied for user %s: %s"
              .formatted(System.getProperty("user.name"), e.getMessage());
      case FileAlreadyExistsException e -> e.getMessage() + " exists but is not a directory";
      case FileSystemException e when e.getReason() != null -> e.getReason();
      case NoSuchFileException e -> "no such file or directory: " + e.getMessage();
      case NotDirectoryException e -> "not a directory: " + e.getMessage();
      case DirectoryNotEmptyException e -> "directory not empty: " + e.getMessage();
      case ClosedChannelException _ -> "the file is closed";
      default -> Objects.requireNonNullElse(cause.getMessage(), "I/O error");
    };
  }

  /**
   * Returns the hint for an out-of-space error. A file system may have free space but no free
   * inodes, in which case files cannot be created.
   */
  private static String remedy(IOException cause, Path directory) {
    long usable = directory.toFile().getUsableSpace();
    return cause instanceof FileSystemException && usable >= MIN_BYTES_FOR_NEW_FILE
        ? ("%d MiB are free, but no inodes are left (see df -i); delete files on this file"
                + " system, preferably many small ones, then restart the broker")
            .formatted(usable >> 20)
        : "free some space on this file system, then restart the broker";
  }
}
