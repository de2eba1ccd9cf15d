package io.dure.cli.security;

import io.dure.security.Acl;
import io.dure.security.AclOperation;
import io.dure.security.AclSet;
import io.dure.security.Authorizer;
import io.dure.security.Decision;
import io.dure.security.ResourcePattern;
import java.util.List;
import java.util.Set;

/**
 * Whether a user may do something, decided from the rules that the brokers tell as they decide it.
 *
 * @param host the address that the user comes from; {@link Acl#ANY_HOST} for one that no rule
 *     names. For a network, the rules count that cover all of it.
 */
record AclQuestion(
    String principal, String host, AclOperation operation, ResourcePattern resource) {

  /** Asks for what a rule is about; for many resources, as for one with the name they begin by. */
  static AclQuestion of(Acl rule) {
    return new AclQuestion(rule.principal(), rule.host(), rule.operation(), rule.resource());
  }

  AclQuestion from(String address) {
    return new AclQuestion(principal, address, operation, resource);
  }

  /** Unknown settings count as not set: without super users, and closed. */
  Decision decide(List<Acl> rules, AuthorizerSettings settings) {
    AclSet acls = AclSet.EMPTY;
    for (Acl rule : rules) {
      acls = acls.with(rule);
    }
    return new Authorizer(settings.superUsers().orElse(Set.of()), settings.isOpen().orElse(false))
        .rightsOf(principal, host, acls)
        .decide(operation, resource.type(), resource.name());
  }
}
