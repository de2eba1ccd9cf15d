package io.dure.broker.request;

import io.dure.metadata.Access;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Allows exactly the given permissions. Unlike with ACLs, where ALTER implies DESCRIBE, no
 * permission implies another, so a test shows exactly which permission a handler checks.
 */
public final class FakeAccess implements Access {
  private final Set<ResourcePermission> permissions;
  private final List<ResourcePermission> denials = new ArrayList<>();

  private FakeAccess(Set<ResourcePermission> permissions) {
    this.permissions = Set.copyOf(permissions);
  }

  public static FakeAccess of(ResourcePermission... permissions) {
    return new FakeAccess(Set.of(permissions));
  }

  public static FakeAccess of(Set<ResourcePermission> permissions) {
    return new FakeAccess(permissions);
  }

  /** Returns the denials that would appear in the authorizer log, in order. */
  public List<ResourcePermission> denials() {
    return List.copyOf(denials);
  }

  @Override
  public boolean allows(AclOperation operation, ResourceType type, String name) {
    boolean allowed = allowsQuietly(operation, type, name);
    if (!allowed) {
      denials.add(new ResourcePermission(operation, type, name));
    }
    return allowed;
  }

  @Override
  public boolean allowsQuietly(AclOperation operation, ResourceType type, String name) {
    return permissions.contains(new ResourcePermission(operation, type, name));
  }

  @Override
  public boolean allowsOnAny(AclOperation operation, ResourceType type) {
    return permissions.stream()
        .anyMatch(right -> right.operation() == operation && right.type() == type);
  }
}
