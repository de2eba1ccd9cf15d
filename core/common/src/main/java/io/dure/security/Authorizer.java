package io.dure.security;

import java.util.Set;

/**
 * Evaluates ACLs with the rules of Apache Kafka's StandardAuthorizer.
 *
 * <p>A super user may perform any operation. Otherwise a DENY ACL takes precedence over an ALLOW
 * ACL, and an operation that no ACL allows is denied.
 *
 * @param superUsers the super users, as principals in Kafka's notation
 * @param allowsWithoutAcl whether all users may access a resource that no ACL covers ({@code
 *     allow.everyone.if.no.acl.found})
 */
public record Authorizer(Set<String> superUsers, boolean allowsWithoutAcl) {
  public Authorizer {
    superUsers = Set.copyOf(superUsers);
  }

  public boolean isSuperUser(String principal) {
    return superUsers.contains(principal);
  }

  /**
   * Returns the permissions of a client.
   *
   * @param host the client's IP address as text
   */
  public ClientPermissions permissionsOf(String principal, String host, AclSet acls) {
    return new ClientPermissions(this, principal, host, acls);
  }
}
