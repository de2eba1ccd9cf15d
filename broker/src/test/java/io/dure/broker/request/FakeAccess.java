package io.dure.broker.request;

import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Allows exactly the given rights. None implies another, as ALTER implies DESCRIBE in access lists:
 * so a test shows which right a handler asks for.
 */
public final class FakeAccess implements Access {
  private final Set<Right> rights;
  private final List<Right> denials = new ArrayList<>();

  private FakeAccess(Set<Right> rights) {
    this.rights = Set.copyOf(rights);
  }

  public static FakeAccess of(Right... rights) {
    return new FakeAccess(Set.of(rights));
  }

  public static FakeAccess of(Set<Right> rights) {
    return new FakeAccess(rights);
  }

  /** The denials that an administrator would find in the log, in their order. */
  public List<Right> denials() {
    return List.copyOf(denials);
  }

  @Override
  public boolean allows(AclOperation operation, ResourceType type, String name) {
    boolean allowed = shows(operation, type, name);
    if (!allowed) {
      denials.add(new Right(operation, type, name));
    }
    return allowed;
  }

  @Override
  public boolean shows(AclOperation operation, ResourceType type, String name) {
    return rights.contains(new Right(operation, type, name));
  }

  @Override
  public boolean allowsOnAny(AclOperation operation, ResourceType type) {
    return rights.stream()
        .anyMatch(right -> right.operation() == operation && right.type() == type);
  }
}
