package io.dure.base;

import java.util.UUID;

/** The id of a topic. A topic that is deleted and created again gets another one (KIP-516). */
public record TopicId(UUID value) {
  /** Stands for "no id" on the wire. */
  public static final TopicId ZERO = new TopicId(new UUID(0, 0));

  /** The metadata log's topic, with the id that Kafka reserves for it. */
  public static final TopicId METADATA = new TopicId(new UUID(0, 1));
}
