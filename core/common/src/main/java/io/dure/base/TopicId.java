package io.dure.base;

import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.UUID;

/** The ID of a topic. A topic that is deleted and recreated gets a new ID (KIP-516). */
public record TopicId(UUID value) implements Comparable<TopicId> {
  /** Represents "no ID" on the wire. */
  public static final TopicId ZERO = new TopicId(new UUID(0, 0));

  /** The topic of the metadata log, with the ID that Kafka reserves for it. */
  public static final TopicId METADATA = new TopicId(new UUID(0, 1));

  @Override
  public int compareTo(TopicId other) {
    return value.compareTo(other.value);
  }

  /** Returns the ID as Kafka prints it: its 16 bytes in URL-safe Base64. */
  @Override
  public String toString() {
    ByteBuffer bytes = ByteBuffer.allocate(16);
    bytes.putLong(value.getMostSignificantBits()).putLong(value.getLeastSignificantBits());
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes.array());
  }
}
