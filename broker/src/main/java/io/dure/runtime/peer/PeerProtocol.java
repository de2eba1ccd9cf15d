package io.dure.runtime.peer;

import java.nio.ByteBuffer;
import java.util.List;

/** One version of the encoding of {@link PeerMessage}s. Thread-safe. */
public interface PeerProtocol {
  int version();

  /** Encodes the content of one frame as buffers. Large record ranges are not copied. */
  List<ByteBuffer> encode(List<PeerMessage> messages);

  /**
   * Decodes a frame, or throws {@link io.dure.codec.MalformedData}. Records are views of the frame,
   * which must not be modified afterwards.
   */
  List<PeerMessage> decode(ByteBuffer frame);
}
