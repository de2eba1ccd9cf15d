package io.dure.broker.request;

import io.dure.metadata.Access;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import java.util.HashMap;
import java.util.Map;

/**
 * Authorizes one operation on the topics of a request. Each topic is authorized once, regardless of
 * how many of its partitions the request contains. Confined to one event loop.
 */
public final class TopicAccess {
  private static final TopicAccess ALL = new TopicAccess(AclOperation.ALL, Access.ALL);

  private final AclOperation operation;
  private final Access access;
  private final Map<String, Boolean> decided = new HashMap<>();

  private TopicAccess(AclOperation operation, Access access) {
    this.operation = operation;
    this.access = access;
  }

  /** Returns an instance for the operation, without allocating if all operations are allowed. */
  public static TopicAccess of(AclOperation operation, Access access) {
    return access.equals(Access.ALL) ? ALL : new TopicAccess(operation, access);
  }

  public boolean allows(String topic) {
    return this == ALL
        || decided.computeIfAbsent(
            topic, name -> access.allows(operation, ResourceType.TOPIC, name));
  }
}
