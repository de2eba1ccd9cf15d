package io.dure.console.node;

import io.dure.base.TopicId;
import io.dure.rpc.AdminRequest.ListDeletedTopics;

/**
 * Lists, restores and erases deleted topics without checking permissions. All methods block, and
 * throw {@link ClusterClient.Rejected} if the cluster rejects a request.
 */
public interface DeletedTopicAdmin {
  ListDeletedTopics.Response list();

  void restore(TopicId topic, String name);

  void purge(TopicId topic);
}
