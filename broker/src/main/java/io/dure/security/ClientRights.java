package io.dure.security;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** What one client may do, by the ACLs at one moment. */
public final class ClientRights {
  private static final Decision SUPER_USER = new Decision.SuperUser();
  private static final Decision ALLOWED_BY_DEFAULT = new Decision.ByDefault(true);
  private static final Decision DENIED_BY_DEFAULT = new Decision.ByDefault(false);

  /** Follows a name to make one that only general patterns cover; no client sends it. */
  private static final String NO_ONES = "\0";

  private final Authorizer authorizer;
  private final String principal;
  private final String host;
  private final AclSet acls;

  /** The ACLs of the client and those of everyone; looked up at the first question. */
  private @Nullable List<PrincipalAcls> own;

  ClientRights(Authorizer authorizer, String principal, String host, AclSet acls) {
    this.authorizer = authorizer;
    this.principal = principal;
    this.host = host;
    this.acls = acls;
  }

  /** What the same client may do by other ACLs. */
  public ClientRights by(AclSet others) {
    return new ClientRights(authorizer, principal, host, others);
  }

  public String principal() {
    return principal;
  }

  public String host() {
    return host;
  }

  /** Decides about an operation on one resource. */
  public Decision decide(AclOperation operation, ResourceType type, String name) {
    if (authorizer.isSuperUser(principal)) {
      return SUPER_USER;
    }
    Optional<Acl> allowing = Optional.empty();
    for (PrincipalAcls some : own()) {
      for (List<Acl> onPattern : some.covering(type, name)) {
        for (Acl acl : onPattern) {
          if (acl.decides(operation, host)) {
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
    return authorizer.allowsWithoutAcl() && !acls.touches(type, name)
        ? ALLOWED_BY_DEFAULT
        : DENIED_BY_DEFAULT;
  }

  /** Whether the operation is allowed on at least one resource of the type, existing or not. */
  public boolean allowsOnAny(AclOperation operation, ResourceType type) {
    if (decide(operation, type, NO_ONES).allowed()) {
      return true;
    }
    List<ResourcePattern> allowed = new ArrayList<>();
    for (PrincipalAcls some : own()) {
      some.forEach(acl -> {
        if (acl.resource().type() == type
            && acl.permission() == PermissionType.ALLOW
            && acl.decides(operation, host)) {
          allowed.add(acl.resource());
        }
      });
    }
    return allowed.stream()
        .anyMatch(pattern -> decide(operation, type, resourceOf(pattern)).allowed());
  }

  /** A resource that the pattern covers, and of longer patterns as few as possible. */
  private static String resourceOf(ResourcePattern pattern) {
    return switch (pattern.patternType()) {
      case LITERAL -> pattern.name();
      case PREFIXED -> pattern.name() + NO_ONES;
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
