package io.dure.base;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The data directory of one node. Names are relative paths separated by {@code /}. All calls block,
 * and throw {@link DiskException} on a device or file system error. Thread-safe, but a {@link
 * DiskFile} has only one writer at a time.
 *
 * <p>A change survives a process crash as soon as the call returns, but survives a power loss only
 * after a flush: of the file for its contents and size, and of its directory ({@link
 * #flushDirectory}) for created, deleted and renamed entries.
 */
public interface Disk {
  /** Opens a file for reading and writing, creating it if necessary. Its directory must exist. */
  DiskFile open(String name);

  /**
   * Opens a file for reading, unless it does not exist. Never creates it, even if another thread
   * has just deleted it.
   */
  default Optional<DiskFile> openExisting(String name) {
    return exists(name) ? Optional.of(open(name)) : Optional.empty();
  }

  /**
   * Returns the block size for a {@link DiskFile.BlockWriter}, or empty if no write bypasses the
   * page cache.
   */
  OptionalInt directBlockBytes();

  /**
   * Allocates block-aligned memory for a {@link DiskFile.BlockWriter}. Returns empty if there is
   * too little.
   */
  Optional<ByteBuffer> allocateBlocks(int bytes);

  /**
   * Opens a file for reading its contents as stored on the device. Returns empty if the file does
   * not exist.
   */
  Optional<StoredFile> openStored(String name);

  boolean exists(String name);

  /**
   * Returns the time at which an existing file or its attributes last changed, in nanoseconds since
   * 1970. Programs cannot set this time, so a copy never has the same value as the original.
   */
  long changeTimeNs(String name);

  /**
   * Returns a value that identifies an existing file, and that a copy of the file does not have.
   * Unlike {@link #changeTimeNs}, it survives a change of the owner or mode, provided that the file
   * system stores creation times.
   */
  long fileId(String name);

  /** Returns when the content of an existing file last changed, in milliseconds since 1970. */
  long modifiedMs(String name);

  /** Sets the result of {@link #modifiedMs}. The change need not be durable. */
  void setModifiedMs(String name, long wallMs);

  /**
   * Returns the sorted names of the entries directly in {@code directory}, without the path, or an
   * empty list if it does not exist.
   */
  List<String> list(String directory);

  /** Creates a directory and its parents. Does nothing if it exists. */
  void createDirectory(String directory);

  /** Renames a file or directory, atomically replacing any file with the new name. */
  void rename(String from, String to);

  /** Deletes a file, or a directory recursively. Does nothing if it does not exist. */
  void delete(String name);

  /** Makes the entries of {@code directory} durable. */
  void flushDirectory(String directory);

  /**
   * Writes the modified data of all files to the device, if the system can, so that subsequent
   * flushes complete sooner. Guarantees nothing, and leaves the reporting of errors to those
   * flushes.
   */
  default void writeBack() {}

  /**
   * Returns the boot ID of the machine. An unchanged ID does not prove that unflushed writes have
   * survived: a file system also loses its page cache when it is shut down and remounted.
   */
  String bootId();

  /** Returns the number of bytes available for writing. Cheap enough to call on event loops. */
  long usableBytes();

  /**
   * Returns whether files can be opened without using the file descriptors reserved for essential
   * work. Cheap enough to call for every write.
   */
  boolean canOpenFiles();

  /** Returns the size of the file system in bytes. */
  long totalBytes();

  /** Returns a value that is equal for the data directories on one file system of one machine. */
  long volumeId();
}
