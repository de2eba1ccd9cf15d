package io.dure.log.format;

import java.io.IOException;

/** Receives a sequence of bytes in parts. A part is valid only during the call. */
public interface ByteSink {
  ByteSink DISCARD = (_, _, _) -> {};

  void write(byte[] bytes, int from, int length) throws IOException;
}
