package io.dure.broker.security;

import io.dure.metadata.Access;
import io.dure.metadata.ClusterImage;
import io.dure.security.AclOperation;
import io.dure.security.ClientPermissions;
import io.dure.security.Decision;
import io.dure.security.ResourceType;

/** The permissions of the client that sent a request. */
record ClientAccess(ClientPermissions permissions, String api, AccessLog log) implements Access {
  @Override
  public boolean allows(AclOperation operation, ResourceType type, String name) {
    Decision decision = permissions.decide(operation, type, name);
    log.logDecision(api, subject(operation, type, name), decision);
    return decision.allowed();
  }

  @Override
  public boolean allowsQuietly(AclOperation operation, ResourceType type, String name) {
    Decision decision = permissions.decide(operation, type, name);
    log.logFiltered(api, subject(operation, type, name), decision);
    return decision.allowed();
  }

  @Override
  public boolean allowsOnAny(AclOperation operation, ResourceType type) {
    return permissions.allowsOnAny(operation, type);
  }

  @Override
  public boolean allowsProducerId() {
    Decision onTopics = permissions.decideOnAny(AclOperation.WRITE, ResourceType.TOPIC);
    if (onTopics.allowed()) {
      return true;
    }
    var subject =
        subject(AclOperation.IDEMPOTENT_WRITE, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME);
    Decision onCluster = permissions.decide(subject.operation(), subject.type(), subject.name());
    boolean isOverridden = !onCluster.allowed() && onTopics instanceof Decision.ByAcl;
    log.logDecision(api, subject, isOverridden ? onTopics : onCluster);
    return onCluster.allowed();
  }

  @Override
  public Access asOf(ClusterImage image) {
    return new ClientAccess(permissions.withAcls(image.acls()), api, log);
  }

  private DeniedOperation.Subject subject(AclOperation operation, ResourceType type, String name) {
    return new DeniedOperation.Subject(
        permissions.principal(), permissions.host(), operation, type, name);
  }
}
