package io.dure.server.console;

import io.dure.broker.ApiHandlers;
import io.dure.broker.request.Access;
import io.dure.console.login.Accounts;
import io.dure.console.login.Rights;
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
 * The users of the cluster for the console: they log in with the passwords that the broker's port
 * takes, and may do what they may do as Kafka clients. Callable from any thread.
 *
 * @param certificates those that are logins at the broker's port; empty if none are
 * @param handlers empty until the node takes requests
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
  public Rights rights(String principal, String host) {
    return hasAuthorizer ? new OfVisitor(principal, host, handlers) : Rights.ALL;
  }

  /** The rights are looked up at each question, so that a change counts at once. */
  private record OfVisitor(String principal, String host, Supplier<Optional<ApiHandlers>> handlers)
      implements Rights {
    @Override
    public boolean allows(AclOperation operation, ResourceType type, String name) {
      return access(operation, type).allows(operation, type, name);
    }

    @Override
    public boolean shows(AclOperation operation, ResourceType type, String name) {
      return access(operation, type).shows(operation, type, name);
    }

    @Override
    public boolean showsOnAny(AclOperation operation, ResourceType type) {
      return access(operation, type).allowsOnAny(operation, type);
    }

    private Access access(AclOperation operation, ResourceType type) {
      return handlers
          .get()
          .flatMap(apis -> apis.authorization().of(api(operation, type), principal, host))
          .orElseThrow(Rights.Unknown::new);
    }

    /** The request by which a Kafka client does the same, for the log of denials. */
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
