package io.dure.admin;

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
 * @param after all ACLs after the change
 */
public record AclChange(List<Acl> acls, List<Warning> warnings, AclSet after, Authorizer rules) {
  private static final Decision OPEN = new Decision.ByDefault(true);

  public enum Kind {
    /** The warning's ACL takes precedence over an added ACL. */
    STILL_DENIED,
    /** The warning's ACL allows the same operation as a removed ACL. */
    STILL_ALLOWED,
    /** The warning's ACL is the first for a resource that was open to all users. */
    CLOSES,
    /** The warning's ACL was the last for its resource, which becomes open to all users. */
    OPENS
  }

  public record Warning(Kind kind, Acl acl) {}

  public static AclChange adding(List<Acl> acls, AclSet before, Authorizer rules) {
    AclSet after = before;
    for (Acl acl : acls) {
      after = after.with(acl);
    }
    List<Warning> warnings = new ArrayList<>();
    for (Acl acl : acls) {
      if (acl.permission() == PermissionType.ALLOW
          && AclQuery.of(acl).decide(after, rules) instanceof Decision.ByAcl(Acl other)
          && other.permission() == PermissionType.DENY) {
        warnings.add(new Warning(Kind.STILL_DENIED, other));
      }
      if (isOpen(acl, before, rules)) {
        warnings.add(new Warning(Kind.CLOSES, acl));
      }
    }
    return new AclChange(acls, warnings.stream().distinct().toList(), after, rules);
  }

  public static AclChange removing(List<Acl> acls, AclSet before, Authorizer rules) {
    AclSet after = before;
    for (Acl acl : acls) {
      after = after.without(acl);
    }
    List<Warning> warnings = new ArrayList<>();
    for (Acl acl : acls) {
      if (acl.permission() == PermissionType.ALLOW
          && AclQuery.of(acl).decide(after, rules) instanceof Decision.ByAcl(Acl other)
          && other.permission() == PermissionType.ALLOW) {
        warnings.add(new Warning(Kind.STILL_ALLOWED, other));
      }
      if (isOpen(acl, after, rules)) {
        warnings.add(new Warning(Kind.OPENS, acl));
      }
    }
    return new AclChange(acls, warnings.stream().distinct().toList(), after, rules);
  }

  /** Returns whether this user can no longer change ACLs afterwards. */
  public boolean locksOut(String principal, String host) {
    return !rules
        .permissionsOf(principal, host, after)
        .decide(AclOperation.ALTER, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME)
        .allowed();
  }

  /**
   * Returns whether the ACL's resource is open to all users, which does not concern super users.
   */
  private static boolean isOpen(Acl acl, AclSet acls, Authorizer rules) {
    var ordinary = new Authorizer(Set.of(), rules.allowsWithoutAcl());
    return AclQuery.of(acl).decide(acls, ordinary).equals(OPEN);
  }
}
