package io.dure.base;

import java.util.UUID;

/** The ID of a topic. A topic that is deleted and recreated gets a new ID (KIP-516). */
public record TopicId(UUID value) {
  /** Represents "no ID" on the wire. */
  public static final TopicId ZERO = new TopicId(new UUID(0, 0));

  /** The topic of the metadata log, with the ID that Kafka reserves for it. */
  public static final TopicId METADATA = new TopicId(new UUID(0, 1));
}
