package io.dure.broker.request;

import io.dure.metadata.ClusterImage;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;

/**
 * What the sender of one request may do, by the access lists that are in force when the request
 * arrives.
 */
public interface Access {
  /** Everything is allowed: for the cluster's own nodes, and where no authorizer is configured. */
  Access ALL =
      new Access() {
        @Override
        public boolean allows(AclOperation operation, ResourceType type, String name) {
          return true;
        }

        @Override
        public boolean shows(AclOperation operation, ResourceType type, String name) {
          return true;
        }

        @Override
        public boolean allowsOnAny(AclOperation operation, ResourceType type) {
          return true;
        }
      };

  /** Whether the operation is allowed. A denial is logged, with the access list that decided. */
  boolean allows(AclOperation operation, ResourceType type, String name);

  /**
   * Like {@link #allows}, without a line in the log: for lists that leave out what the client may
   * not see, where the client has not asked for this resource by name.
   */
  boolean shows(AclOperation operation, ResourceType type, String name);

  /** Whether the operation is allowed on at least one resource of the type, existing or not. */
  boolean allowsOnAny(AclOperation operation, ResourceType type);

  /**
   * What the same client may do by the access lists in {@code image}: for decisions that are made
   * again after the request.
   */
  default Access asOf(ClusterImage image) {
    return this;
  }

  /** {@link #allows} for the cluster itself. */
  default boolean allowsOnCluster(AclOperation operation) {
    return allows(operation, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME);
  }

  /**
   * {@link #shows} for the cluster itself: for operations that can also be allowed on single
   * resources, such as CREATE, so that their lack on the cluster is no denial yet.
   */
  default boolean showsOnCluster(AclOperation operation) {
    return shows(operation, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME);
  }

  /**
   * The operations that the client may perform on the resource, as the bit field that responses
   * have (KIP-430): each bit is the code of an operation.
   */
  default int operations(ResourceType type, String name) {
    int bits = 0;
    for (AclOperation operation : type.operations()) {
      if (shows(operation, type, name)) {
        bits |= 1 << operation.code();
      }
    }
    return bits;
  }

  /** {@link #operations} for the cluster itself; none for a client that may not describe it. */
  default int clusterOperations() {
    return allowsOnCluster(AclOperation.DESCRIBE)
        ? operations(ResourceType.CLUSTER, ResourceType.CLUSTER_NAME)
        : 0;
  }
}
