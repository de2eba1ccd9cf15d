package io.dure.log.format;

import io.dure.log.compression.Decompressor;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;

/** Recompresses a produced batch if its topic has a different compression type. */
public final class Recompression {
  /** The size of the steps after which the size of the result is checked. */
  private static final int STEP_BYTES = 64 << 10;

  private Recompression() {}

  /**
   * The compression type of a topic.
   *
   * @param codec as in a batch's attributes: 0 none, 1 gzip, 2 snappy, 3 lz4, 4 zstd
   * @param level the compression level for gzip, lz4 and zstd; unused for other codecs
   */
  public record Target(int codec, int level) {}

  /** Returns whether the batch's compression type differs from {@code target}. */
  public static boolean isNeeded(ByteBuffer batch, Target target) {
    return BatchFormat.codec(batch, batch.position()) != target.codec();
  }

  /**
   * Returns the batch with the target compression type, or empty if it would be larger than {@code
   * maxBytes}. The records are copied as a stream of bytes, so none has to fit in memory.
   *
   * @param batch a single batch whose records are known to be well formed
   */
  public static Optional<ByteBuffer> of(
      ByteBuffer batch, Target target, int maxBytes, Decompressor in) {
    int at = batch.position();
    var result = new ByteBufferOutputStream(Math.max(512, batch.remaining()));
    result.write(batch.slice(at, BatchFormat.HEADER_BYTES));
    try (OutputStream out = compression(target).wrapForOutput(result, RecordBatch.MAGIC_VALUE_V2)) {
      in.open(BatchFormat.codec(batch, at), BatchFormat.records(batch, at), Long.MAX_VALUE);
      while (in.next()) {
        for (int from = in.start(); from < in.end(); from += STEP_BYTES) {
          out.write(in.bytes(), from, Math.min(STEP_BYTES, in.end() - from));
          if (result.position() > maxBytes) {
            return Optional.empty();
          }
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      in.finish();
    }
    ByteBuffer bytes = result.buffer().flip();
    BatchFormat.seal(bytes, BatchFormat.count(batch, at), target.codec());
    return bytes.limit() > maxBytes ? Optional.empty() : Optional.of(bytes);
  }

  /** Like {@link #of(ByteBuffer, Target, int, Decompressor)}, for a single use. */
  public static Optional<ByteBuffer> of(ByteBuffer batch, Target target, int maxBytes) {
    try (var in = new Decompressor()) {
      return of(batch, target, maxBytes, in);
    }
  }

  private static Compression compression(Target target) {
    return switch (target.codec()) {
      case 0 -> Compression.NONE;
      // Dure has always accepted level 0, which the library rejects.
      case 1 -> Compression.gzip().level(target.level() == 0 ? 1 : target.level()).build();
      case 2 -> Compression.snappy().build();
      case 3 -> Compression.lz4().level(target.level()).build();
      default -> Compression.zstd().level(target.level()).build();
    };
  }
}
