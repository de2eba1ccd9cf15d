package io.dure.log.format;

import io.dure.log.compression.Decompressor;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Reads the numbers and bytes of a batch's records as they are decompressed. Not thread-safe. */
final class RecordInput {
  private static final byte[] NONE = new byte[0];

  /** The message continues a sentence that begins with the record. */
  static final class MalformedRecord extends IOException {
    private static final long serialVersionUID = 1L;

    MalformedRecord(String problem) {
      super(problem);
    }
  }

  private final Decompressor in;
  private byte[] bytes = NONE;
  private int next;
  private int end;

  /** The position in the decompressed data that corresponds to index 0 of {@link #bytes}. */
  private long origin;

  RecordInput(Decompressor in) {
    this.in = in;
  }

  /**
   * Starts the batch at {@code at}. Call {@link #finish} afterwards, also if this method fails.
   *
   * @param maxBytes the maximum size of all records after decompression
   */
  void open(ByteBuffer batches, int at, long maxBytes) throws IOException {
    next = 0;
    end = 0;
    origin = 0;
    in.open(BatchFormat.codec(batches, at), BatchFormat.records(batches, at), maxBytes);
  }

  void finish() {
    bytes = NONE;
    in.finish();
  }

  /** Returns the number of bytes that have been read. */
  long position() {
    return origin + next;
  }

  boolean hasMore() throws IOException {
    return next < end || tryNextChunk();
  }

  /** Passes the next {@code length} bytes to {@code sink}. */
  void transfer(int length, ByteSink sink) throws IOException {
    int left = length;
    while (left > end - next) {
      sink.write(bytes, next, end - next);
      left -= end - next;
      nextChunk();
    }
    sink.write(bytes, next, left);
    next += left;
  }

  void skip(int length) throws IOException {
    int left = length;
    while (left > end - next) {
      left -= end - next;
      nextChunk();
    }
    next += left;
  }

  int readVarint() throws IOException {
    int part = readByte();
    int value = part & 0x7f;
    for (int shift = 7; part < 0; shift += 7) {
      if (shift >= Integer.SIZE) {
        throw new MalformedRecord("has a varint of more than 5 bytes");
      }
      part = readByte();
      value |= (part & 0x7f) << shift;
    }
    return (value >>> 1) ^ -(value & 1);
  }

  long readVarlong() throws IOException {
    int part = readByte();
    long value = part & 0x7f;
    for (int shift = 7; part < 0; shift += 7) {
      if (shift >= Long.SIZE) {
        throw new MalformedRecord("has a timestamp of more than 10 bytes");
      }
      part = readByte();
      value |= (part & 0x7fL) << shift;
    }
    return (value >>> 1) ^ -(value & 1);
  }

  byte readByte() throws IOException {
    if (next == end) {
      nextChunk();
    }
    return bytes[next++];
  }

  private void nextChunk() throws IOException {
    if (!tryNextChunk()) {
      throw new MalformedRecord("is missing or incomplete");
    }
  }

  private boolean tryNextChunk() throws IOException {
    if (!in.next()) {
      return false;
    }
    bytes = in.bytes();
    next = in.start();
    end = in.end();
    origin = in.decodedBytes() - end;
    return true;
  }
}
