package io.dure.server.console;

import io.dure.broker.ApiHandlers;
import io.dure.broker.request.Access;
import io.dure.console.login.Accounts;
import io.dure.console.login.Permissions;
import io.dure.net.login.UserPasswords;
import io.dure.net.tls.Tls;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * The cluster's users as seen by the console. They log in with their SASL passwords and have the
 * same permissions as their Kafka clients. Thread-safe.
 *
 * @param certificates the TLS settings if client certificates authenticate users on the broker's
 *     port, otherwise empty
 * @param handlers empty until the node accepts requests
 */
public record NodeAccounts(
    UserPasswords passwords,
    Optional<Tls> certificates,
    boolean hasAuthorizer,
    Supplier<Optional<ApiHandlers>> handlers)
    implements Accounts {

  @Override
  public Check check(String user, String password) {
    return switch (passwords.check(user, password)) {
      case RIGHT -> Check.RIGHT;
      case WRONG -> Check.WRONG;
      case UNDECIDED -> Check.UNDECIDED;
    };
  }

  @Override
  public Optional<String> passwordVersion(String user) {
    return passwords.version(user);
  }

  @Override
  public Optional<String> principal(List<X509Certificate> chain) {
    return certificates.flatMap(tls -> tls.trusted(chain));
  }

  @Override
  public Permissions permissions(String principal, String host) {
    return hasAuthorizer ? new UserPermissions(principal, host, handlers) : Permissions.ALL;
  }

  /**
   * A user's permissions. They are looked up for each check, so that ACL changes take effect
   * immediately.
   */
  private record UserPermissions(
      String principal, String host, Supplier<Optional<ApiHandlers>> handlers)
      implements Permissions {
    @Override
    public boolean allows(AclOperation operation, ResourceType type, String name) {
      return access(operation, type).allows(operation, type, name);
    }

    @Override
    public boolean shows(AclOperation operation, ResourceType type, String name) {
      return access(operation, type).allowsQuietly(operation, type, name);
    }

    @Override
    public boolean showsOnAny(AclOperation operation, ResourceType type) {
      return access(operation, type).allowsOnAny(operation, type);
    }

    private Access access(AclOperation operation, ResourceType type) {
      return handlers
          .get()
          .flatMap(apis -> apis.authorization().of(api(operation, type), principal, host))
          .orElseThrow(Permissions.Unknown::new);
    }

    /** Returns the equivalent Kafka API, for the log of denied requests. */
    private static ApiKeys api(AclOperation operation, ResourceType type) {
      return switch (operation) {
        case READ -> ApiKeys.FETCH;
        case WRITE -> ApiKeys.PRODUCE;
        case CREATE -> ApiKeys.CREATE_TOPICS;
        case DELETE -> ApiKeys.DELETE_TOPICS;
        case DESCRIBE_CONFIGS -> ApiKeys.DESCRIBE_CONFIGS;
        default ->
            switch (type) {
              case TOPIC -> ApiKeys.METADATA;
              case GROUP -> ApiKeys.DESCRIBE_GROUPS;
              case CLUSTER, TRANSACTIONAL_ID, DELEGATION_TOKEN, USER -> ApiKeys.DESCRIBE_CLUSTER;
            };
      };
    }
  }
}
