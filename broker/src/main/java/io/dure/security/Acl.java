package io.dure.security;

/**
 * One entry of the access lists: allows or denies one operation to a principal.
 *
 * @param principal {@code TYPE:NAME}; {@link #EVERYONE} stands for all principals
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

  /**
   * Whether the ACL allows or denies {@code asked} to a client at {@code from}. Of what is allowed,
   * reading, writing, deleting and altering include describing, and altering settings includes
   * describing them. What is denied includes nothing else.
   */
  boolean decides(AclOperation asked, String from) {
    boolean applies =
        operation == asked
            || operation == AclOperation.ALL
            || (permission == PermissionType.ALLOW && implies(asked));
    return applies && (host.equals(ANY_HOST) || host.equals(from) || networkContains(from));
  }

  /** A malformed network, which an earlier release may have stored, contains no address. */
  private boolean networkContains(String from) {
    return IpNetwork.isCidr(host)
        && IpNetwork.parse(host)
            .flatMap(network -> IpNetwork.parse(from).filter(network::contains))
            .isPresent();
  }

  private boolean implies(AclOperation asked) {
    return switch (operation) {
      case READ, WRITE, DELETE, ALTER -> asked == AclOperation.DESCRIBE;
      case ALTER_CONFIGS -> asked == AclOperation.DESCRIBE_CONFIGS;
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
