package io.dure.log.recovery;

import io.dure.base.Disk;
import io.dure.base.DiskFile;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * The damage that a log's folder keeps a record of: a file that marks the log as incomplete, and
 * beside it the unreadable bytes, until other replicas have supplied the missing records. Confined
 * to the log's event loop.
 */
public final class DamageQuarantine {
  private static final String MARK = "incomplete";
  private static final String ENDING = ".damaged";
  private static final int CHUNK_BYTES = 1 << 20;
  private static final int MAX_REASON_BYTES = 4096;

  private final Disk disk;
  private final String folder;

  public DamageQuarantine(Disk disk, String folder) {
    this.disk = disk;
    this.folder = folder;
  }

  /** Why the log is incomplete, as text for operators; empty if it is not known to be. */
  public Optional<String> reason() {
    String name = folder + "/" + MARK;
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
   * Marks the log as incomplete, durably. This must come before anything else is changed, as the
   * next start would find a log without damage.
   */
  public void markThrough(String reason) {
    if (reason().filter(known -> !known.isEmpty()).isPresent()) {
      return;
    }
    try (DiskFile file = disk.open(folder + "/" + MARK)) {
      file.write(0, ByteBuffer.wrap((reason + "\n").getBytes(StandardCharsets.UTF_8)));
      file.flush();
    }
    disk.flushFolder(folder);
    disk.flushFolder(""); // the folder itself may be new
  }

  /** Renames a file, so that it is no longer part of the log. */
  void file(String name) {
    if (disk.exists(folder + "/" + name)) {
      disk.delete(folder + "/" + name + ENDING);
      disk.rename(folder + "/" + name, folder + "/" + name + ENDING);
    }
  }

  /** Copies the bytes from {@code position} on, which are about to be cut off. */
  void tail(String name, DiskFile from, long position) {
    String copy = folder + "/" + name + "." + position + ENDING;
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

  /** Deletes the mark and the unreadable bytes, as the log holds everything again. */
  public void clear() {
    disk.list(folder).stream()
        .filter(name -> name.endsWith(ENDING))
        .forEach(name -> disk.delete(folder + "/" + name));
    disk.delete(folder + "/" + MARK);
    disk.flushFolder(folder);
  }
}
