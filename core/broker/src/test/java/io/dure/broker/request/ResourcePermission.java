package io.dure.broker.request;

import io.dure.security.AclOperation;
import io.dure.security.ResourceType;

/** The permission to perform one operation on one resource. */
public record ResourcePermission(AclOperation operation, ResourceType type, String name) {
  public static ResourcePermission onCluster(AclOperation operation) {
    return new ResourcePermission(operation, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME);
  }

  @Override
  public String toString() {
    return operation + " on " + type + " " + name;
  }
}
