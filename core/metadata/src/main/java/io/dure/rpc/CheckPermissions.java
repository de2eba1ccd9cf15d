package io.dure.rpc;

import io.dure.codec.Id;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import java.util.List;

/**
 * Asks which of at most {@value #MAX_ITEMS} permissions the sender lacks, so that a command with
 * several requests can fail before the first. Unlike Kafka's authorized operations, this covers
 * resources that do not exist yet. The response does not reveal whether they do.
 */
@Id(195)
public record CheckPermissions(List<Item> wanted)
    implements AdminRequest<CheckPermissions.Response> {
  public static final int MAX_ITEMS = 1_000;

  /** An operation on one resource. */
  public record Item(AclOperation operation, ResourceType type, String name) {
    public static Item onTopic(AclOperation operation, String topic) {
      return new Item(operation, ResourceType.TOPIC, topic);
    }

    public static Item onGroup(AclOperation operation, String group) {
      return new Item(operation, ResourceType.GROUP, group);
    }

    public static Item onCluster(AclOperation operation) {
      return new Item(operation, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME);
    }
  }

  public record Response(List<Item> missing) {}
}
