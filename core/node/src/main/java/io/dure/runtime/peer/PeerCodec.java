package io.dure.runtime.peer;

import io.dure.codec.FieldReader;
import io.dure.codec.FieldWriter;
import io.dure.codec.MalformedData;
import io.dure.codec.Schema;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The encoding of the peer protocol: each message consists of its size (int32) and its {@link
 * Schema} encoding. A message type that only a later release declares is skipped, as if the message
 * had been lost.
 */
public final class PeerCodec {
  private static final Logger LOG = LoggerFactory.getLogger(PeerCodec.class);

  private PeerCodec() {}

  /** Encodes the content of one frame as buffers. Large record ranges are not copied. */
  public static List<ByteBuffer> encode(List<PeerMessage> messages) {
    Schema<PeerMessage> schema = Schema.of(PeerMessage.class);
    var out = new FieldWriter();
    for (PeerMessage message : messages) {
      out.sized(() -> schema.write(message, out));
    }
    return out.toParts();
  }

  /**
   * Decodes a frame, or throws {@link MalformedData}. Records are views of the frame, which must
   * not be modified afterwards.
   */
  public static List<PeerMessage> decode(ByteBuffer frame) {
    Schema<PeerMessage> schema = Schema.of(PeerMessage.class);
    var in = new FieldReader(frame);
    var messages = new ArrayList<PeerMessage>(4);
    while (in.remaining() > 0) {
      try {
        PeerMessage message = schema.decode(in.slice(in.int32()));
        message.verify();
        messages.add(message);
      } catch (MalformedData.UnknownType e) {
        LOG.debug("skipping a message from a later release: {}", e.getMessage());
      }
    }
    return messages;
  }
}
