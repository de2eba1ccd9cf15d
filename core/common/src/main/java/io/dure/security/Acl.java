package io.dure.security;

/**
 * An ACL, which allows or denies one operation to a principal.
 *
 * @param principal {@code TYPE:NAME}, or {@link #EVERYONE} for all principals
 * @param host the client's IP address as text, an {@link IpNetwork}, or {@link #ANY_HOST}
 */
public record Acl(
    ResourcePattern resource,
    String principal,
    String host,
    AclOperation operation,
    PermissionType permission) {
  public static final String EVERYONE = "User:*";
  public static final String ANY_HOST = "*";

  /** Returns the same rule for other resources. */
  public Acl on(ResourcePattern other) {
    return new Acl(other, principal, host, operation, permission);
  }

  /** Returns the ACL as messages and the audit log show it. */
  public String text() {
    return "%s %s from %s to %s on %s %s %s"
        .formatted(
            permission,
            principal,
            host,
            operation,
            resource.patternType(),
            resource.type(),
            resource.name());
  }

  /**
   * Returns whether the ACL applies to the operation {@code requested} by a client at {@code from}.
   * Allowing READ, WRITE, DELETE or ALTER implies DESCRIBE, and allowing ALTER_CONFIGS implies
   * DESCRIBE_CONFIGS. Denying an operation implies nothing else.
   */
  boolean appliesTo(AclOperation requested, String from) {
    boolean applies =
        operation == requested
            || operation == AclOperation.ALL
            || (permission == PermissionType.ALLOW && implies(requested));
    return applies && (host.equals(ANY_HOST) || host.equals(from) || networkContains(from));
  }

  /**
   * Returns whether the ACL's network contains the address. A malformed network, which an earlier
   * release may have stored, contains no address.
   */
  private boolean networkContains(String from) {
    return IpNetwork.isCidr(host)
        && IpNetwork.parse(host)
            .flatMap(network -> IpNetwork.parse(from).filter(network::contains))
            .isPresent();
  }

  private boolean implies(AclOperation requested) {
    return switch (operation) {
      case READ, WRITE, DELETE, ALTER -> requested == AclOperation.DESCRIBE;
      case ALTER_CONFIGS -> requested == AclOperation.DESCRIBE_CONFIGS;
      case ALL,
          CREATE,
          DESCRIBE,
          CLUSTER_ACTION,
          DESCRIBE_CONFIGS,
          IDEMPOTENT_WRITE,
          CREATE_TOKENS,
          DESCRIBE_TOKENS,
          TWO_PHASE_COMMIT ->
          false;
    };
  }
}
