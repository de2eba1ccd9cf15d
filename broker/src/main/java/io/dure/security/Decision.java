package io.dure.security;

/** Whether a client may do something, and the rule that decided it. */
public sealed interface Decision {
  boolean allowed();

  /** The client is a super user, whom no ACL concerns. */
  record SuperUser() implements Decision {
    @Override
    public boolean allowed() {
      return true;
    }
  }

  /** This ACL allows or denies it. */
  record ByAcl(Acl acl) implements Decision {
    @Override
    public boolean allowed() {
      return acl.permission() == PermissionType.ALLOW;
    }
  }

  /** No ACL speaks of it. */
  record ByDefault(boolean allowed) implements Decision {}
}
