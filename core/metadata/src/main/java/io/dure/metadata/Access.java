package io.dure.metadata;

import io.dure.security.AclOperation;
import io.dure.security.ResourceType;

/**
 * The permissions of the sender of a request, according to the ACLs in effect when the request
 * arrives.
 */
public interface Access {
  /**
   * Allows all operations. Used for the cluster's own nodes and when no authorizer is configured.
   */
  Access ALL =
      new Access() {
        @Override
        public boolean allows(AclOperation operation, ResourceType type, String name) {
          return true;
        }

        @Override
        public boolean allowsQuietly(AclOperation operation, ResourceType type, String name) {
          return true;
        }

        @Override
        public boolean allowsOnAny(AclOperation operation, ResourceType type) {
          return true;
        }
      };

  /** Returns true if the operation is allowed. A denial is logged along with the matching ACL. */
  boolean allows(AclOperation operation, ResourceType type, String name);

  /**
   * Like {@link #allows}, but does not log denials. Used to filter unauthorized resources from a
   * listing, where the client has not requested them by name.
   */
  boolean allowsQuietly(AclOperation operation, ResourceType type, String name);

  /**
   * Returns true if the operation is allowed on at least one resource of the type, whether or not
   * it exists.
   */
  boolean allowsOnAny(AclOperation operation, ResourceType type);

  /**
   * Returns true if the client may obtain a producer ID, which requires WRITE on any topic or
   * IDEMPOTENT_WRITE on the cluster. A denial is logged along with the ACL that causes it.
   */
  default boolean allowsProducerId() {
    return allowsOnAny(AclOperation.WRITE, ResourceType.TOPIC)
        || allowsOnCluster(AclOperation.IDEMPOTENT_WRITE);
  }

  /**
   * Returns the same client's permissions according to the ACLs in {@code image}, for decisions
   * that are reevaluated after the request.
   */
  default Access asOf(ClusterImage image) {
    return this;
  }

  /** Calls {@link #allows} for the cluster resource. */
  default boolean allowsOnCluster(AclOperation operation) {
    return allows(operation, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME);
  }

  /**
   * Calls {@link #allowsQuietly} for the cluster resource. Used for operations such as CREATE that
   * can also be granted on individual resources, so that a missing cluster permission is not yet a
   * denial.
   */
  default boolean allowsQuietlyOnCluster(AclOperation operation) {
    return allowsQuietly(operation, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME);
  }

  /**
   * Returns the operations that the client may perform on the resource, as the bit field used in
   * responses (KIP-430). Each bit position is the code of an operation.
   */
  default int operations(ResourceType type, String name) {
    int bits = 0;
    for (AclOperation operation : type.operations()) {
      if (allowsQuietly(operation, type, name)) {
        bits |= 1 << operation.code();
      }
    }
    return bits;
  }

  /**
   * Calls {@link #operations} for the cluster resource. Returns no operations if the client may not
   * describe the cluster. That is no denial, because clients ask this in order to avoid one.
   */
  default int clusterOperations() {
    return allowsQuietly(AclOperation.DESCRIBE, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME)
        ? operations(ResourceType.CLUSTER, ResourceType.CLUSTER_NAME)
        : 0;
  }
}
