package io.dure.broker.request;

import io.dure.base.NodeId;
import io.dure.base.TopicId;
import java.util.List;
import java.util.UUID;
import org.apache.kafka.common.Uuid;

/** Converts ids between Dure's types and those of Kafka's messages. */
public final class Ids {
  private Ids() {}

  public static Uuid wire(TopicId id) {
    return wire(id.value());
  }

  public static Uuid wire(UUID id) {
    return new Uuid(id.getMostSignificantBits(), id.getLeastSignificantBits());
  }

  /**
   * Maps a negative id, which is invalid, to the largest one: no broker has it, so the controller
   * refuses it as unknown.
   */
  public static NodeId node(int id) {
    return new NodeId(id < 0 ? Integer.MAX_VALUE : id);
  }

  public static List<NodeId> nodes(List<Integer> ids) {
    return ids.stream().map(Ids::node).toList();
  }

  public static TopicId topic(Uuid id) {
    return new TopicId(new UUID(id.getMostSignificantBits(), id.getLeastSignificantBits()));
  }
}
