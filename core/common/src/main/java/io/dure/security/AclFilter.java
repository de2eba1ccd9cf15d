package io.dure.security;

import java.util.Optional;

/**
 * A filter for the ACLs to describe or delete. An empty field matches any value.
 *
 * @param name the name in the ACL or, for {@link NameMatch#COVERING}, the name of a resource
 */
public record AclFilter(
    Optional<ResourceType> type,
    Optional<String> name,
    NameMatch match,
    Optional<String> principal,
    Optional<String> host,
    Optional<AclOperation> operation,
    Optional<PermissionType> permission) {
  /** The pattern types that a filter selects, and how it compares the name. */
  public enum NameMatch {
    ANY_TYPE,
    LITERAL,
    PREFIXED,
    /** Every pattern that covers the resource with the filter's name (MATCH in Kafka). */
    COVERING
  }

  public static final AclFilter ALL =
      new AclFilter(
          Optional.empty(),
          Optional.empty(),
          NameMatch.ANY_TYPE,
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty());

  /** Returns a filter that matches the ACLs for exactly this principal. */
  public static AclFilter ofPrincipal(String principal) {
    return new AclFilter(
        Optional.empty(),
        Optional.empty(),
        NameMatch.ANY_TYPE,
        Optional.of(principal),
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  /** Returns a filter that matches only this ACL. */
  public static AclFilter of(Acl acl) {
    return new AclFilter(
        Optional.of(acl.resource().type()),
        Optional.of(acl.resource().name()),
        switch (acl.resource().patternType()) {
          case LITERAL -> NameMatch.LITERAL;
          case PREFIXED -> NameMatch.PREFIXED;
        },
        Optional.of(acl.principal()),
        Optional.of(acl.host()),
        Optional.of(acl.operation()),
        Optional.of(acl.permission()));
  }

  public boolean matches(Acl acl) {
    return matches(acl.resource())
        && matches(principal, acl.principal())
        && matches(host, acl.host())
        && matches(operation, acl.operation())
        && matches(permission, acl.permission());
  }

  private boolean matches(ResourcePattern resource) {
    if (!matches(type, resource.type())) {
      return false;
    }
    return switch (match) {
      case ANY_TYPE -> matches(name, resource.name());
      case LITERAL ->
          resource.patternType() == PatternType.LITERAL && matches(name, resource.name());
      case PREFIXED ->
          resource.patternType() == PatternType.PREFIXED && matches(name, resource.name());
      case COVERING -> name.isEmpty() || resource.covers(name.get());
    };
  }

  private static <T> boolean matches(Optional<T> wanted, T value) {
    return wanted.isEmpty() || wanted.get().equals(value);
  }
}
