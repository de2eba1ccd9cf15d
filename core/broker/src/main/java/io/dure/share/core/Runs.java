package io.dure.share.core;

import io.dure.codec.FieldReader;
import io.dure.codec.FieldWriter;
import io.dure.codec.MalformedData;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.zip.Deflater;
import java.util.zip.InflaterInputStream;

/**
 * An immutable list of records in ascending order, as runs of consecutive offsets with the same
 * {@linkplain RecordCode code}. The bytes are described in {@code docs/design/formats.md}.
 */
final class Runs {
  static final Runs EMPTY = new Builder().build();

  private static final int PLAIN = 0;
  private static final int DEFLATED = 1;
  private static final int BITMAP = 2;
  private static final int MAX_PLAIN_BYTES = 256;
  private static final int MAX_RUN_BYTES = 32;

  /** Receives runs in ascending order. {@code dueMs} is 0 unless the code has a time. */
  interface Visitor {
    void run(long first, int length, int code, long dueMs);
  }

  private byte[] bytes = {};
  private int size;
  private int waiting;
  private int dead;
  private long first = Long.MAX_VALUE;
  private long firstWaiting = Long.MAX_VALUE;
  private long end;

  private Runs() {}

  /**
   * Reads the result of {@link #bytes}.
   *
   * @throws MalformedData if it is invalid
   */
  static Runs parse(byte[] bytes) {
    var runs = new Runs();
    runs.bytes = bytes;
    runs.forEach((first, length, code, _) -> runs.count(first, length, code));
    return runs;
  }

  private void count(long offset, int length, int code) {
    size += length;
    if (size > Page.MAX_SHELVED) {
      throw new MalformedData("too many records in a share group's page");
    }
    RecordState state = RecordCode.state(code);
    if (state == RecordState.UNSCANNED) {
      waiting += length;
      firstWaiting = Math.min(firstWaiting, offset);
    }
    dead += state == RecordState.DEAD ? length : 0;
    first = Math.min(first, offset);
    end = offset + length;
  }

  byte[] bytes() {
    return bytes;
  }

  int size() {
    return size;
  }

  int waiting() {
    return waiting;
  }

  int dead() {
    return dead;
  }

  /** Returns the offset of the first record that is not dead, or {@link Long#MAX_VALUE}. */
  long firstPending() {
    long[] found = {Long.MAX_VALUE};
    forEach((start, _, code, _) ->
        found[0] = RecordCode.state(code).isPending() ? Math.min(found[0], start) : found[0]);
    return found[0];
  }

  /** Returns whether all records are between these offsets, of which the second is exclusive. */
  boolean isWithin(long from, long to) {
    return first >= from && end <= to;
  }

  long end() {
    return end;
  }

  /** Returns the first waiting record at or after {@code offset}, or {@link Long#MAX_VALUE}. */
  long nextWaiting(long offset) {
    if (offset <= firstWaiting || offset >= end) {
      return offset <= firstWaiting ? firstWaiting : Long.MAX_VALUE;
    }
    long[] found = {Long.MAX_VALUE};
    forEach((start, length, code, _) -> {
      if (start + length > offset && RecordCode.state(code) == RecordState.UNSCANNED) {
        found[0] = Math.min(found[0], Math.max(start, offset));
      }
    });
    return found[0];
  }

  void forEach(Visitor visitor) {
    if (bytes.length == 0) {
      return;
    }
    if (bytes[0] == BITMAP) {
      forEachOfBitmap(visitor);
      return;
    }
    var in = new FieldReader(plain());
    for (long previousEnd = 0; in.remaining() > 0; ) {
      long start = previousEnd + in.varlong();
      int length = in.varint();
      int code = in.varint();
      if (start < previousEnd || length < 1 || length > Page.MAX_SHELVED || start + length < 0) {
        throw new MalformedData("invalid offsets in a share group's page");
      }
      visitor.run(start, length, code, RecordCode.hasTime(code) ? in.varlong() : 0);
      previousEnd = start + length;
    }
  }

  private void forEachOfBitmap(Visitor visitor) {
    var in = new FieldReader(ByteBuffer.wrap(bytes, 1, bytes.length - 1));
    long base = in.varlong();
    int code = in.varint();
    BitSet bits = BitSet.valueOf(in.slice(in.remaining()));
    for (int from = bits.nextSetBit(0); from >= 0; ) {
      int to = bits.nextClearBit(from);
      visitor.run(base + from, to - from, code, 0);
      from = bits.nextSetBit(to);
    }
  }

  /** Returns the form with one bit for each offset, for records that all have this code. */
  private byte[] toBitmap(int code) {
    var bits = new BitSet();
    forEach(
        (start, length, _, _) -> bits.set((int) (start - first), (int) (start - first) + length));
    return new FieldWriter()
        .int8(BITMAP)
        .varlong(first)
        .varint(code)
        .raw(bits.toByteArray())
        .toArray();
  }

  private ByteBuffer plain() {
    if (bytes[0] == PLAIN) {
      return ByteBuffer.wrap(bytes, 1, bytes.length - 1);
    }
    try (var in = new InflaterInputStream(new ByteArrayInputStream(bytes, 1, bytes.length - 1))) {
      return ByteBuffer.wrap(in.readNBytes(Page.MAX_SHELVED * MAX_RUN_BYTES));
    } catch (IOException e) {
      throw new MalformedData("a share group's page cannot be decompressed: " + e.getMessage());
    }
  }

  /** Joins adjacent runs with the same code and time. */
  static final class Builder implements Visitor {
    private final Runs runs = new Runs();
    private final FieldWriter out = new FieldWriter().int8(PLAIN);
    private long first;
    private int length;
    private int code;
    private long dueMs;
    private boolean hasOneCode = true;

    @Override
    public void run(long nextFirst, int nextLength, int nextCode, long nextDueMs) {
      if (nextFirst != first + length || nextCode != code || nextDueMs != dueMs) {
        flush();
        hasOneCode &= length == 0 || nextCode == code;
        first = nextFirst;
        length = 0;
        code = nextCode;
        dueMs = nextDueMs;
      }
      length += nextLength;
    }

    private void flush() {
      if (length > 0) {
        out.varlong(first - runs.end).varint(length).varint(code);
        if (RecordCode.hasTime(code)) {
          out.varlong(dueMs);
        }
        runs.count(first, length, code);
      }
    }

    Runs build() {
      flush();
      if (runs.size > 0) {
        runs.bytes = out.toArray();
      }
      if (runs.bytes.length > MAX_PLAIN_BYTES) {
        byte[] deflated = deflate(runs.bytes);
        boolean isDense = (runs.end - runs.first) / Byte.SIZE + MAX_RUN_BYTES < deflated.length;
        runs.bytes =
            isDense && hasOneCode && !RecordCode.hasTime(code) ? runs.toBitmap(code) : deflated;
      }
      return runs;
    }

    private static byte[] deflate(byte[] plain) {
      try (var deflater = new Deflater(Deflater.BEST_SPEED)) {
        deflater.setInput(plain, 1, plain.length - 1);
        deflater.finish();
        byte[] packed = new byte[plain.length];
        packed[0] = DEFLATED;
        int size = 1 + deflater.deflate(packed, 1, packed.length - 1);
        return deflater.finished() ? Arrays.copyOf(packed, size) : plain;
      }
    }
  }
}
