package io.dure.admin;

import io.dure.security.Acl;
import io.dure.security.AclOperation;
import io.dure.security.AclSet;
import io.dure.security.Authorizer;
import io.dure.security.Decision;
import io.dure.security.ResourcePattern;

/**
 * An authorization query, evaluated against the brokers' ACLs with the same logic that the brokers
 * use.
 *
 * @param host the client address, or {@link Acl#ANY_HOST} for an address that no ACL mentions. For
 *     a network, only ACLs that cover the whole network apply.
 */
public record AclQuery(
    String principal, String host, AclOperation operation, ResourcePattern resource) {

  /**
   * Returns the query that corresponds to an ACL. A prefixed pattern is treated as a resource whose
   * name is the prefix.
   */
  public static AclQuery of(Acl rule) {
    return new AclQuery(rule.principal(), rule.host(), rule.operation(), rule.resource());
  }

  public AclQuery from(String address) {
    return new AclQuery(principal, address, operation, resource);
  }

  public Decision decide(AclSet acls, Authorizer rules) {
    return rules
        .permissionsOf(principal, host, acls)
        .decide(operation, resource.type(), resource.name());
  }
}
