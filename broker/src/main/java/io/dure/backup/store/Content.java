package io.dure.backup.store;

import io.dure.base.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.util.List;

/** The bytes of an object: parts of segment files, which stay on disk, followed by a buffer. */
public record Content(List<Content.Part> parts, ByteBuffer tail) {
  public static final Content EMPTY = of(ByteBuffer.allocate(0));

  public record Part(DiskFile file, long position, int sizeBytes) {}

  public static Content of(ByteBuffer bytes) {
    return new Content(List.of(), bytes);
  }

  public long sizeBytes() {
    return parts.stream().mapToLong(Part::sizeBytes).sum() + tail.remaining();
  }

  /** Writes all bytes to a blocking channel. Can be repeated. */
  public void writeTo(WritableByteChannel target) throws IOException {
    for (Part part : parts) {
      for (long done = 0; done < part.sizeBytes(); ) {
        long count =
            part.file().transferTo(part.position() + done, part.sizeBytes() - done, target);
        if (count <= 0) {
          throw new IOException(part.file().name() + " has been truncated");
        }
        done += count;
      }
    }
    ByteBuffer rest = tail.duplicate();
    while (rest.hasRemaining()) {
      target.write(rest);
    }
  }
}
