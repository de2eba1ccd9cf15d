package io.dure.backup.read;

import io.dure.base.DiskFile;
import io.dure.model.Chunk;
import java.nio.ByteBuffer;

/** A chunk in one of the locations of its series. */
public record StoredChunk(Directory directory, Chunk chunk) {
  boolean contains(long offset) {
    return chunk.from() <= offset && offset < chunk.end();
  }

  String url() {
    return directory.urlOf(chunk);
  }

  /** Writes a range of the object to a file. Blocks. */
  public void download(int position, int length, DiskFile target) {
    directory.bucket().download(directory.keyOf(chunk), position, length, target);
  }

  ByteBuffer get(int position, int length) {
    return directory.bucket().get(directory.keyOf(chunk), position, length);
  }
}
