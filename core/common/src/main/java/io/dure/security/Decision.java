package io.dure.security;

/** The result of an authorization, and the rule that determined it. */
public sealed interface Decision {
  boolean allowed();

  /** The client is a super user, to whom ACLs do not apply. */
  record SuperUser() implements Decision {
    @Override
    public boolean allowed() {
      return true;
    }
  }

  /** This ACL allows or denies the operation. */
  record ByAcl(Acl acl) implements Decision {
    @Override
    public boolean allowed() {
      return acl.permission() == PermissionType.ALLOW;
    }
  }

  /** No ACL applies to the operation. */
  record ByDefault(boolean allowed) implements Decision {}
}
