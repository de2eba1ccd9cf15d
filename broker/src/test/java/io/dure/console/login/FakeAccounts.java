package io.dure.console.login;

import io.dure.security.Acl;
import io.dure.security.AclOperation;
import io.dure.security.AclSet;
import io.dure.security.Authorizer;
import io.dure.security.ClientPermissions;
import io.dure.security.PermissionType;
import io.dure.security.ResourcePattern;
import io.dure.security.ResourceType;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Fake users with passwords and ACLs. The user {@code root} is a statically configured super user.
 */
public final class FakeAccounts implements Accounts {
  public final Map<String, String> passwords = new ConcurrentHashMap<>(Map.of("root", "r:oot"));

  /** The denied operations, each as "PRINCIPAL OPERATION TYPE NAME". */
  public final List<String> denied = new CopyOnWriteArrayList<>();

  public volatile boolean hasCaughtUp = true;
  private volatile AclSet acls = AclSet.EMPTY;

  public void allow(String user, AclOperation operation, ResourceType type, String name) {
    acls =
        acls.with(
            new Acl(
                ResourcePattern.literal(type, name),
                "User:" + user,
                Acl.ANY_HOST,
                operation,
                PermissionType.ALLOW));
  }

  @Override
  public Check check(String user, String password) {
    if (password.equals(passwords.get(user))) {
      return Check.RIGHT;
    }
    return hasCaughtUp ? Check.WRONG : Check.UNDECIDED;
  }

  @Override
  public Optional<String> passwordVersion(String user) {
    // As in a broker, the password version of a statically configured user is the empty string.
    return Optional.ofNullable(passwords.get(user)).map(each -> user.equals("root") ? "" : each);
  }

  @Override
  public Optional<String> principal(List<X509Certificate> chain) {
    return Optional.of("User:" + chain.getFirst().getSubjectX500Principal().getName());
  }

  @Override
  public Permissions permissions(String principal, String host) {
    return new Permissions() {
      private ClientPermissions now() {
        if (!hasCaughtUp) {
          throw new Permissions.Unknown();
        }
        return new Authorizer(Set.of("User:root"), false).permissionsOf(principal, host, acls);
      }

      @Override
      public boolean allows(AclOperation operation, ResourceType type, String name) {
        boolean allowed = shows(operation, type, name);
        if (!allowed) {
          denied.add("%s %s %s %s".formatted(principal, operation, type, name));
        }
        return allowed;
      }

      @Override
      public boolean shows(AclOperation operation, ResourceType type, String name) {
        return now().decide(operation, type, name).allowed();
      }

      @Override
      public boolean showsOnAny(AclOperation operation, ResourceType type) {
        return now().allowsOnAny(operation, type);
      }
    };
  }
}
