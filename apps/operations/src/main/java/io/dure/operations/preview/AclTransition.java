package io.dure.operations.preview;

import io.dure.admin.AclQuery;
import io.dure.rpc.CheckPermissions.Item;
import io.dure.security.Acl;
import io.dure.security.AclSet;
import io.dure.security.Authorizer;
import io.dure.security.Decision;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** Asks the authorizer about the ACLs before and after all changes. */
record AclTransition(AclSet before, AclSet after, Authorizer rules) {
  private static final Decision OPEN = new Decision.ByDefault(true);

  /** Returns whether a client has a permission now, and lacks it afterward. */
  boolean isLost(String principal, String host, Item permission) {
    Predicate<AclSet> isAllowed =
        acls ->
            rules
                .permissionsOf(principal, host, acls)
                .decide(permission.operation(), permission.type(), permission.name())
                .allowed();
    return isAllowed.test(before) && !isAllowed.test(after);
  }

  /**
   * Returns the ACL that afterward decides on the operation and the resource of this one. No ACL
   * denies a super user anything, but one that allows it remains worth naming.
   */
  Optional<Acl> decidingAfter(Acl acl) {
    Authorizer applied = after.contains(acl) ? rules : ordinary();
    return AclQuery.of(acl).decide(after, applied) instanceof Decision.ByAcl(Acl other)
        ? Optional.of(other)
        : Optional.empty();
  }

  /** Returns whether the ACL's resource starts or ceases to be open to all users. */
  boolean changesOpenness(Acl acl) {
    return AclQuery.of(acl).decide(before, ordinary()).equals(OPEN)
        != AclQuery.of(acl).decide(after, ordinary()).equals(OPEN);
  }

  /** Returns the rules for a user that is not a super user. */
  private Authorizer ordinary() {
    return new Authorizer(Set.of(), rules.allowsWithoutAcl());
  }
}
