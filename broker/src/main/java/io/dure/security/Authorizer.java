package io.dure.security;

import java.util.Set;

/**
 * The rules by which ACLs are read; they are those of Apache Kafka's StandardAuthorizer.
 *
 * <p>A super user may do everything. Otherwise an ACL that denies wins over one that allows, and
 * what no ACL allows is denied.
 *
 * @param superUsers principals in Kafka's notation
 * @param allowsWithoutAcl whether everybody may use a resource that no ACL covers ({@code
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
   * What a client may do.
   *
   * @param host its IP address as text
   */
  public ClientRights rightsOf(String principal, String host, AclSet acls) {
    return new ClientRights(this, principal, host, acls);
  }
}
