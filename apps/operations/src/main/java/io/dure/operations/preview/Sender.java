package io.dure.operations.preview;

import io.dure.metadata.Access;
import io.dure.metadata.team.TeamOwner;
import io.dure.rpc.CheckPermissions.Item;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import java.util.Optional;

/**
 * The user for whom a preview is made.
 *
 * @param owner present if the user owns a team, and may not alter the cluster
 */
public record Sender(String principal, String host, Access access, Optional<TeamOwner> owner) {
  boolean may(Item permission) {
    return access.allowsQuietly(permission.operation(), permission.type(), permission.name());
  }

  boolean mayOnCluster(AclOperation operation) {
    return access.allowsQuietlyOnCluster(operation);
  }

  boolean sees(ResourceType type, String name) {
    return access.allowsQuietly(AclOperation.DESCRIBE, type, name);
  }
}
