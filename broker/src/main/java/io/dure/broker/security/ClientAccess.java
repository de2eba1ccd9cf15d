package io.dure.broker.security;

import io.dure.broker.request.Access;
import io.dure.metadata.ClusterImage;
import io.dure.security.AclOperation;
import io.dure.security.ClientRights;
import io.dure.security.Decision;
import io.dure.security.ResourceType;

/** The rights of the client that has sent one request. */
record ClientAccess(ClientRights rights, String api, AccessLog log) implements Access {
  @Override
  public boolean allows(AclOperation operation, ResourceType type, String name) {
    Decision decision = rights.decide(operation, type, name);
    log.decided(api, subject(operation, type, name), decision);
    return decision.allowed();
  }

  @Override
  public boolean shows(AclOperation operation, ResourceType type, String name) {
    Decision decision = rights.decide(operation, type, name);
    log.filtered(api, subject(operation, type, name), decision);
    return decision.allowed();
  }

  @Override
  public boolean allowsOnAny(AclOperation operation, ResourceType type) {
    return rights.allowsOnAny(operation, type);
  }

  @Override
  public Access asOf(ClusterImage image) {
    return new ClientAccess(rights.by(image.acls()), api, log);
  }

  private DeniedOperation.Subject subject(AclOperation operation, ResourceType type, String name) {
    return new DeniedOperation.Subject(rights.principal(), rights.host(), operation, type, name);
  }
}
