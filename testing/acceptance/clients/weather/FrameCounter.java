import java.nio.ByteBuffer;

/** Finds request boundaries in the bytes that a client sends on one connection. Not thread-safe. */
final class FrameCounter {
  /** Length and API key. */
  private static final int KNOWN_BYTES = 4 + 2;

  private final RequestLog requests;
  private final ByteBuffer start = ByteBuffer.allocate(KNOWN_BYTES);
  private int toSkip;

  FrameCounter(RequestLog requests) {
    this.requests = requests;
  }

  void take(byte[] bytes, int length) {
    if (requests == RequestLog.NONE) {
      return;
    }
    for (int at = 0; at < length; ) {
      if (toSkip > 0) {
        int skipped = Math.min(toSkip, length - at);
        toSkip -= skipped;
        at += skipped;
        continue;
      }
      start.put(bytes[at++]);
      if (!start.hasRemaining()) {
        requests.add(start.getShort(4));
        toSkip = start.getInt(0) - 2;
        start.clear();
      }
    }
  }
}
