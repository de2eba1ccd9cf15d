package io.dure.http.login;

import io.dure.metadata.Access;
import io.dure.security.Acl;
import io.dure.security.AclOperation;
import io.dure.security.AclSet;
import io.dure.security.Authorizer;
import io.dure.security.ClientPermissions;
import io.dure.security.PermissionType;
import io.dure.security.ResourcePattern;
import io.dure.security.ResourceType;
import io.dure.security.TokenCheck;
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
public class FakeAccounts implements Accounts {
  public final Map<String, String> passwords = new ConcurrentHashMap<>(Map.of("root", "r:oot"));

  /** The denied operations, each as "PRINCIPAL OPERATION TYPE NAME". */
  public final List<String> denied = new CopyOnWriteArrayList<>();

  public volatile boolean hasCaughtUp = true;
  public volatile List<TokenCheck> tokenChecks = List.of();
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
  public List<TokenCheck> checkToken(String token) {
    return tokenChecks;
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
  public boolean hasAuthorizer() {
    return true;
  }

  @Override
  public Optional<Access> access(String principal, String host) {
    return hasCaughtUp ? Optional.of(accessOf(principal, host)) : Optional.empty();
  }

  private Access accessOf(String principal, String host) {
    return new Access() {
      private ClientPermissions now() {

        return new Authorizer(Set.of("User:root"), false).permissionsOf(principal, host, acls);
      }

      @Override
      public boolean allows(AclOperation operation, ResourceType type, String name) {
        boolean allowed = allowsQuietly(operation, type, name);
        if (!allowed) {
          denied.add("%s %s %s %s".formatted(principal, operation, type, name));
        }
        return allowed;
      }

      @Override
      public boolean allowsQuietly(AclOperation operation, ResourceType type, String name) {
        return now().decide(operation, type, name).allowed();
      }

      @Override
      public boolean allowsOnAny(AclOperation operation, ResourceType type) {
        return now().allowsOnAny(operation, type);
      }
    };
  }
}
