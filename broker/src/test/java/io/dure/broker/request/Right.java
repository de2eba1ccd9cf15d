package io.dure.broker.request;

import io.dure.security.AclOperation;
import io.dure.security.ResourceType;

/** The right to one operation on one resource. */
public record Right(AclOperation operation, ResourceType type, String name) {
  public static Right onCluster(AclOperation operation) {
    return new Right(operation, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME);
  }

  @Override
  public String toString() {
    return operation + " on " + type + " " + name;
  }
}
