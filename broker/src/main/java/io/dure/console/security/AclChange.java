package io.dure.console.security;

import io.dure.console.login.ConsoleUser;
import io.dure.security.Acl;
import io.dure.security.AclOperation;
import io.dure.security.AclSet;
import io.dure.security.Authorizer;
import io.dure.security.Decision;
import io.dure.security.PermissionType;
import io.dure.security.ResourceType;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * ACLs to add or remove, and the effects that a user may not expect.
 *
 * @param locksOut whether the console user can no longer change ACLs afterwards
 */
record AclChange(List<Acl> acls, List<Warning> warnings, boolean locksOut) {
  private static final Decision OPEN = new Decision.ByDefault(true);

  enum Kind {
    /** The warning's ACL takes precedence over an added ACL. */
    STILL_DENIED,
    /** The warning's ACL allows the same operation as a removed ACL. */
    STILL_ALLOWED,
    /** The warning's ACL is the first for a resource that was open to all users. */
    CLOSES,
    /** The warning's ACL was the last for its resource, which becomes open to all users. */
    OPENS
  }

  record Warning(Kind kind, Acl acl) {}

  static AclChange adding(List<Acl> acls, AclSet before, Authorizer rules, ConsoleUser visitor) {
    AclSet after = before;
    for (Acl acl : acls) {
      after = after.with(acl);
    }
    List<Warning> warnings = new ArrayList<>();
    for (Acl acl : acls) {
      if (acl.permission() == PermissionType.ALLOW
          && decide(acl, after, rules) instanceof Decision.ByAcl(Acl other)
          && other.permission() == PermissionType.DENY) {
        warnings.add(new Warning(Kind.STILL_DENIED, other));
      }
      if (isOpen(acl, before, rules)) {
        warnings.add(new Warning(Kind.CLOSES, acl));
      }
    }
    return of(acls, warnings, after, rules, visitor);
  }

  static AclChange removing(List<Acl> acls, AclSet before, Authorizer rules, ConsoleUser visitor) {
    AclSet after = before;
    for (Acl acl : acls) {
      after = after.without(acl);
    }
    List<Warning> warnings = new ArrayList<>();
    for (Acl acl : acls) {
      if (acl.permission() == PermissionType.ALLOW
          && decide(acl, after, rules) instanceof Decision.ByAcl(Acl other)
          && other.permission() == PermissionType.ALLOW) {
        warnings.add(new Warning(Kind.STILL_ALLOWED, other));
      }
      if (isOpen(acl, after, rules)) {
        warnings.add(new Warning(Kind.OPENS, acl));
      }
    }
    return of(acls, warnings, after, rules, visitor);
  }

  private static AclChange of(
      List<Acl> acls, List<Warning> warnings, AclSet after, Authorizer rules, ConsoleUser visitor) {
    Decision own =
        rules
            .permissionsOf(visitor.principal(), visitor.host(), after)
            .decide(AclOperation.ALTER, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME);
    return new AclChange(acls, warnings.stream().distinct().toList(), !own.allowed());
  }

  /**
   * Returns whether the ACL's resource is open to all users, which does not concern super users.
   */
  private static boolean isOpen(Acl acl, AclSet acls, Authorizer rules) {
    var ordinary = new Authorizer(Set.of(), rules.allowsWithoutAcl());
    return decide(acl, acls, ordinary).equals(OPEN);
  }

  /** Evaluates the operation of an ACL. A prefix is treated as the name of a resource. */
  private static Decision decide(Acl acl, AclSet acls, Authorizer rules) {
    return rules
        .permissionsOf(acl.principal(), acl.host(), acls)
        .decide(acl.operation(), acl.resource().type(), acl.resource().name());
  }
}
