package io.dure.cli.security;

import io.dure.admin.AclChange;
import io.dure.cli.client.AclSyntax;
import io.dure.cli.security.ObservedClients.Use;
import io.dure.security.Acl;
import io.dure.security.AclOperation;
import io.dure.security.AclSet;
import io.dure.security.Authorizer;
import java.util.List;
import java.util.Optional;

/**
 * The ACLs before and after a change. A permission is in use if the brokers have seen a use that
 * the ACLs allow now, and would deny afterward.
 */
public record AclTransition(AclSet before, AclSet after, Authorizer rules) {
  /**
   * Returns the uses that would be denied.
   *
   * @param acls the ALLOW ACLs that a change removes, and the DENY ACLs that it adds
   */
  public List<Use> broken(List<Acl> acls, ObservedClients clients) {
    return clients.uses().stream()
        .filter(use -> acls.stream().anyMatch(it -> covers(it, use)) && isLost(use))
        .toList();
  }

  public boolean isLost(Use use) {
    return isAllowed(use, before) && !isAllowed(use, after);
  }

  /** Describes a warning that concerns all users; empty for the others. */
  public static Optional<String> effectOnOthers(AclChange.Warning warning) {
    String resource = AclSyntax.resource(warning.acl().resource());
    return switch (warning.kind()) {
      case CLOSES -> Optional.of("closes " + resource + ", which is now open to all users");
      case OPENS -> Optional.of("opens " + resource + " to all users");
      case STILL_ALLOWED, STILL_DENIED -> Optional.empty();
    };
  }

  private static boolean covers(Acl acl, Use use) {
    return acl.resource().type() == use.type()
        && acl.resource().covers(use.name())
        && (acl.operation() == AclOperation.ALL || acl.operation() == use.operation());
  }

  private boolean isAllowed(Use use, AclSet acls) {
    return rules
        .permissionsOf(use.principal(), use.host(), acls)
        .decide(use.operation(), use.type(), use.name())
        .allowed();
  }
}
