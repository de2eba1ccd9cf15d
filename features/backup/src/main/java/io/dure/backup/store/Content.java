package io.dure.backup.store;

import io.dure.base.DiskFile;
import java.io.Flushable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.util.List;

/** The bytes of an object: parts of segment files, which stay on disk, followed by a buffer. */
public record Content(List<Content.Part> parts, ByteBuffer tail) {
  public static final Content EMPTY = of(ByteBuffer.allocate(0));

  /** A log on the same disk waits for at most this much of each upload. */
  private static final int STEP_BYTES = 256 << 10;

  public record Part(DiskFile file, long position, int sizeBytes) {}

  public static Content of(ByteBuffer bytes) {
    return new Content(List.of(), bytes);
  }

  public long sizeBytes() {
    return parts.stream().mapToLong(Part::sizeBytes).sum() + tail.remaining();
  }

  /** Writes all bytes to a blocking channel, which is flushed in steps. Can be repeated. */
  public void writeTo(WritableByteChannel target, Flushable step) throws IOException {
    for (Part part : parts) {
      for (long done = 0; done < part.sizeBytes(); ) {
        long wanted = Math.min(STEP_BYTES, part.sizeBytes() - done);
        long count = part.file().transferTo(part.position() + done, wanted, target);
        if (count <= 0) {
          throw new IOException(part.file().name() + " has been truncated");
        }
        done += count;
        if (done < part.sizeBytes()) {
          step.flush();
        }
      }
    }
    ByteBuffer rest = tail.duplicate();
    while (rest.hasRemaining()) {
      target.write(rest);
    }
  }
}
