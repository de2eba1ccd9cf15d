package io.dure.security;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The permissions of one client under a snapshot of the ACLs. */
public final class ClientPermissions {
  private static final Decision SUPER_USER = new Decision.SuperUser();
  private static final Decision ALLOWED_BY_DEFAULT = new Decision.ByDefault(true);
  private static final Decision DENIED_BY_DEFAULT = new Decision.ByDefault(false);

  /**
   * A suffix that forms a name which only prefixed and wildcard patterns cover. No client sends it.
   */
  private static final String UNUSED_SUFFIX = "\0";

  private final Authorizer authorizer;
  private final String principal;
  private final String host;
  private final AclSet acls;

  /** The ACLs of this principal and of the wildcard principal, looked up on first use. */
  private @Nullable List<PrincipalAcls> own;

  ClientPermissions(Authorizer authorizer, String principal, String host, AclSet acls) {
    this.authorizer = authorizer;
    this.principal = principal;
    this.host = host;
    this.acls = acls;
  }

  /** Returns the permissions of the same client under other ACLs. */
  public ClientPermissions withAcls(AclSet others) {
    return new ClientPermissions(authorizer, principal, host, others);
  }

  public String principal() {
    return principal;
  }

  public String host() {
    return host;
  }

  /** Authorizes an operation on one resource. */
  public Decision decide(AclOperation operation, ResourceType type, String name) {
    if (authorizer.isSuperUser(principal)) {
      return SUPER_USER;
    }
    Optional<Acl> allowing = Optional.empty();
    for (PrincipalAcls some : own()) {
      for (List<Acl> onPattern : some.covering(type, name)) {
        for (Acl acl : onPattern) {
          if (acl.appliesTo(operation, host)) {
            if (acl.permission() == PermissionType.DENY) {
              return new Decision.ByAcl(acl);
            }
            allowing = Optional.of(acl);
          }
        }
      }
    }
    if (allowing.isPresent()) {
      return new Decision.ByAcl(allowing.get());
    }
    return authorizer.allowsWithoutAcl() && !acls.hasAclFor(type, name)
        ? ALLOWED_BY_DEFAULT
        : DENIED_BY_DEFAULT;
  }

  /**
   * Returns whether the operation is allowed on at least one resource of the type, whether or not
   * it exists.
   */
  public boolean allowsOnAny(AclOperation operation, ResourceType type) {
    return decideOnAny(operation, type).allowed();
  }

  /** Like {@link #allowsOnAny}. A denial has a DENY ACL that overrides a grant, if there is one. */
  public Decision decideOnAny(AclOperation operation, ResourceType type) {
    Decision decision = decide(operation, type, UNUSED_SUFFIX);
    if (decision.allowed()) {
      return decision;
    }
    List<ResourcePattern> allowed = new ArrayList<>();
    for (PrincipalAcls some : own()) {
      some.forEach(acl -> {
        if (acl.resource().type() == type
            && acl.permission() == PermissionType.ALLOW
            && acl.appliesTo(operation, host)) {
          allowed.add(acl.resource());
        }
      });
    }
    for (int i = 0; i < allowed.size() && !decision.allowed(); i++) {
      decision = decide(operation, type, resourceOf(allowed.get(i)));
    }
    return decision;
  }

  /**
   * Returns a resource name that this pattern covers and that as few longer patterns as possible
   * cover.
   */
  public static String resourceOf(ResourcePattern pattern) {
    return switch (pattern.patternType()) {
      case LITERAL -> pattern.name();
      case PREFIXED -> pattern.name() + UNUSED_SUFFIX;
    };
  }

  private List<PrincipalAcls> own() {
    List<PrincipalAcls> found = own;
    if (found == null) {
      found = List.of(acls.of(principal), acls.of(Acl.EVERYONE));
      own = found;
    }
    return found;
  }
}
