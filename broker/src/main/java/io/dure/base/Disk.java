package io.dure.base;

import java.util.List;
import java.util.Optional;

/**
 * The data folder of one node. Names are relative, parts separated by {@code /}. All calls block
 * and throw {@link DiskException} when the device or the file system refuses. Safe to use from
 * several threads; a single {@link DiskFile} has one writing owner at a time.
 *
 * <p>What a call changed survives a crash of the process at once, but a power cut only after a
 * flush: of the file for its bytes and size, of its folder ({@link #flushFolder}) for names that
 * came, went or changed.
 */
public interface Disk {
  /**
   * Opens a file for reading and writing, and creates it if it does not exist. Its folder must
   * exist.
   */
  DiskFile open(String name);

  /**
   * As {@link #open}, for a file that is hardly ever read. What is written in whole blocks of the
   * file system, from a direct buffer that begins at a multiple of their size, need not pass
   * through the system's memory.
   */
  default DiskFile openForBlocks(String name) {
    return open(name);
  }

  /** Opens a file to read what the device has stored; empty if there is no such file. */
  Optional<StoredFile> openStored(String name);

  boolean exists(String name);

  /**
   * When an existing file or its attributes were last changed, in nanoseconds since 1970. Programs
   * cannot set this time, so a copy of a file never has that of the original.
   */
  long changeTimeNs(String name);

  /**
   * Names of files and folders directly in {@code folder}, without the folder, sorted; empty if it
   * does not exist.
   */
  List<String> list(String folder);

  /** Creates a folder and its parents; does nothing if it exists. */
  void makeFolder(String folder);

  /** Renames a file or folder, and atomically replaces a file of the new name. */
  void rename(String from, String to);

  /** Removes a file, or a folder with everything in it; does nothing if there is none. */
  void delete(String name);

  /** Makes the names in {@code folder} durable. */
  void flushFolder(String folder);

  /**
   * Identifies the current boot of the machine. An equal id does not prove that unflushed writes
   * have survived: a file system also loses its page cache when it is shut down and mounted again.
   */
  String bootId();

  /** Bytes that may still be written. Cheap enough for event loops. */
  long usableBytes();

  /**
   * Whether files can be opened without the file descriptors that are reserved for essential work.
   * Cheap enough for every write.
   */
  boolean canOpenFiles();

  /** Size of the file system. */
  long totalBytes();
}
