package io.dure.broker.request;

import io.dure.base.NodeId;
import io.dure.base.TopicId;
import java.util.List;
import java.util.UUID;
import org.apache.kafka.common.Uuid;

/** Converts IDs between Dure's types and the types used in Kafka protocol messages. */
public final class Ids {
  private Ids() {}

  public static Uuid wire(TopicId id) {
    return wire(id.value());
  }

  public static Uuid wire(UUID id) {
    return new Uuid(id.getMostSignificantBits(), id.getLeastSignificantBits());
  }

  /**
   * Converts a node ID. A negative ID is invalid and is mapped to the largest ID, which no broker
   * has, so that the controller rejects it as unknown.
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
