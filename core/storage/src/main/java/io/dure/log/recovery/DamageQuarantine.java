package io.dure.log.recovery;

import io.dure.base.Disk;
import io.dure.base.DiskFile;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * The record of damage in a log directory: a marker file that flags the log as incomplete, and
 * copies of the unreadable bytes. Both are kept until other replicas have supplied the missing
 * records. Confined to the log's event loop.
 */
public final class DamageQuarantine {
  private static final String MARK = "incomplete";
  private static final String SUFFIX = ".damaged";
  private static final int CHUNK_BYTES = 1 << 20;
  private static final int MAX_REASON_BYTES = 4096;

  private final Disk disk;
  private final String directory;

  public DamageQuarantine(Disk disk, String directory) {
    this.disk = disk;
    this.directory = directory;
  }

  /**
   * Returns the reason, for operators, why the log is incomplete, or empty if it is not marked as
   * incomplete.
   */
  public Optional<String> reason() {
    String name = directory + "/" + MARK;
    if (!disk.exists(name)) {
      return Optional.empty();
    }
    try (DiskFile file = disk.open(name)) {
      ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(file.size(), MAX_REASON_BYTES));
      file.read(0, bytes);
      return Optional.of(StandardCharsets.UTF_8.decode(bytes.flip()).toString().strip());
    }
  }

  /**
   * Durably marks the log as incomplete. Must be called before any other change, or the next
   * startup could find a log that appears undamaged.
   */
  public void markSync(String reason) {
    if (reason().filter(known -> !known.isEmpty()).isPresent()) {
      return;
    }
    try (DiskFile file = disk.open(directory + "/" + MARK)) {
      file.write(0, ByteBuffer.wrap((reason + "\n").getBytes(StandardCharsets.UTF_8)));
      file.flush();
    }
    disk.flushDirectory(directory);
    disk.flushDirectory(""); // the directory itself may be new
  }

  /** Renames a file, so that it is no longer part of the log. */
  void file(String name) {
    if (disk.exists(directory + "/" + name)) {
      disk.delete(directory + "/" + name + SUFFIX);
      disk.rename(directory + "/" + name, directory + "/" + name + SUFFIX);
    }
  }

  /** Copies the bytes starting at {@code position}, which are about to be truncated. */
  void quarantineTail(String name, DiskFile from, long position) {
    String copy = directory + "/" + name + "." + position + SUFFIX;
    disk.delete(copy);
    try (DiskFile to = disk.open(copy)) {
      ByteBuffer chunk = ByteBuffer.allocate(CHUNK_BYTES);
      long at = position;
      while (from.read(at, chunk.clear()) > 0) {
        chunk.flip();
        int size = chunk.remaining();
        to.write(at - position, chunk);
        at += size;
      }
    }
  }

  /** Deletes the marker file and the quarantined bytes once the log is complete again. */
  public void clear() {
    disk.list(directory).stream()
        .filter(name -> name.endsWith(SUFFIX))
        .forEach(name -> disk.delete(directory + "/" + name));
    disk.delete(directory + "/" + MARK);
    disk.flushDirectory(directory);
  }
}
