package io.dure.log;

import io.dure.log.compression.Decompressor;
import io.dure.log.format.BatchFormat;
import io.dure.log.format.MalformedBatch;
import io.dure.log.format.MalformedBatch.Effect;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * Finds the {@link MalformedBatch}es among the existing records of a log while it is scrubbed. Each
 * batch is decoded once, however many rounds read it. Used by one thread at a time.
 *
 * <p>Four decoded bytes count as one byte read, so the scrubber's rate also limits its CPU time.
 */
public final class ContentCheck {
  /** The number of batches of a log that are reported, apart from incorrect timestamps. */
  private static final int MAX_REPORTED = 10;

  private final long end;
  private long next;
  private int reported;

  /** Some clients wrote an incorrect timestamp in most batches, so each kind is reported once. */
  private final Set<Effect> reportedTimestamps = EnumSet.noneOf(Effect.class);

  private final List<MalformedBatch> found = new ArrayList<>(0);

  /**
   * @param end the offset (exclusive) up to which batches are decoded
   */
  public ContentCheck(long end) {
    this.end = end;
  }

  /** Checks an intact batch, and returns the number of bytes that this has decoded. */
  long check(ByteBuffer batches, int at, Decompressor in) {
    long offset = BatchFormat.baseOffset(batches, at);
    if (offset < next || offset >= end || hasStopped()) {
      return 0;
    }
    next = BatchFormat.endOffset(batches, at);
    if (BatchFormat.count(batches, at) == 0) {
      return 0;
    }
    MalformedBatch.find(batches, at, in).ifPresent(this::add);
    return in.decodedBytes();
  }

  private void add(MalformedBatch batch) {
    Effect effect = batch.effect();
    if (effect != Effect.HIDES_TIMESTAMPS && effect != Effect.INVENTS_TIMESTAMP) {
      reported++;
      found.add(batch);
    } else if (reportedTimestamps.add(effect)) {
      found.add(batch);
    }
  }

  /** Returns whether so many batches were found that the rest of the log is not decoded. */
  public boolean hasStopped() {
    return reported == MAX_REPORTED;
  }

  /** Returns the batches that have been found since the last call. */
  public List<MalformedBatch> takeFound() {
    List<MalformedBatch> taken = List.copyOf(found);
    found.clear();
    return taken;
  }
}
