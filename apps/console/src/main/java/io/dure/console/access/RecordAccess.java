package io.dure.console.access;

import io.dure.http.Page;
import io.dure.http.Response;
import io.dure.metadata.TopicOwner.Action;
import io.dure.operations.ClusterClient.Rejected;
import io.dure.operations.NodeView;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;

/**
 * Applies a user's permissions and consume quota to records. The console reads them from the logs
 * itself, so no handler checks these reads.
 *
 * @param nodeView the node as the user sees it
 */
public record RecordAccess(NodeView nodeView, UserPermissions permissions) {
  /** Wraps a page whose response contains records of {@code topic}. */
  public Page reading(Page page) {
    return query -> {
      requireRead(query.required("topic"));
      Response response = page.handle(query);
      count(response.body().length);
      return response;
    };
  }

  /** Rejects a read that is denied, meets a restore, or follows one that exceeded the quota. */
  public void requireRead(String topic) {
    requireVisible(topic);
    permissions.require(AclOperation.READ, ResourceType.TOPIC, topic);
    var image = nodeView.image();
    var owned = image.topic(topic).flatMap(it -> Action.READ.rejection(image, it.id()));
    if (owned.isPresent()) {
      throw new Rejected(owned.get().reason());
    }
    long waitMs = count(0);
    if (waitMs > 0) {
      throw Rejected.throttled(permissions.user().kafkaPrincipal(), "consumer_byte_rate", waitMs);
    }
  }

  /** Returns whether the user has the READ permission on a topic. A denial is not logged. */
  public boolean mayRead(String topic) {
    return permissions.shows(AclOperation.READ, ResourceType.TOPIC, topic);
  }

  /** If ACLs are enabled, rejects a hidden topic and a missing topic alike. */
  public void requireVisible(String topic) {
    if (!permissions.allowsAll() && nodeView.image().topic(topic).isEmpty()) {
      throw missing(topic);
    }
  }

  public static Rejected missing(String topic) {
    return new Rejected(
        404,
        "topic %s does not exist, or you do not have permission to describe it".formatted(topic));
  }

  /** Counts bytes that the user has read, and returns the user's throttle time. */
  public long count(long bytes) {
    return nodeView.countConsumed(permissions.user().kafkaPrincipal(), bytes);
  }
}
