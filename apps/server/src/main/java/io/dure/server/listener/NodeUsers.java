package io.dure.server.listener;

import io.dure.base.Clock;
import io.dure.base.Identity;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.CredentialsImage;
import io.dure.net.BrokerAuthorizer;
import io.dure.net.login.StoredPasswords;
import io.dure.runtime.Node;
import io.dure.security.AclOperation;
import io.dure.security.Authorizer;
import io.dure.security.Decision;
import io.dure.security.ResourceType;
import io.dure.security.ScramCredential;
import io.dure.security.ScramMechanism;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * Provides the users in this node's metadata to its connections. Connections can exist before the
 * node does, in which case no users are known. Thread-safe.
 */
public final class NodeUsers implements StoredPasswords {
  private final Supplier<Optional<Node>> node;
  private final Clock clock;

  private record Names(CredentialsImage of, List<String> users) {}

  private volatile Names names = new Names(ClusterImage.EMPTY.credentials(), List.of());

  public NodeUsers(Supplier<Optional<Node>> node, Clock clock) {
    this.node = node;
    this.clock = clock;
  }

  private ClusterImage image() {
    return node.get().map(Node::image).orElse(ClusterImage.EMPTY);
  }

  @Override
  public Optional<ScramCredential> of(ScramMechanism mechanism, String user) {
    return image().credentials().of(mechanism, user);
  }

  @Override
  public Optional<ScramCredential> previous(ScramMechanism mechanism, String user) {
    return image()
        .credentials()
        .previous(user)
        .filter(it -> it.isValidAt(clock.wallMs()))
        .map(it -> it.credentials().get(mechanism));
  }

  @Override
  public List<String> users() {
    CredentialsImage credentials = image().credentials();
    Names cached = names;
    if (!Identity.same(cached.of(), credentials)) {
      cached = new Names(credentials, credentials.users());
      names = cached;
    }
    return cached.users();
  }

  @Override
  public Optional<UUID> clusterId() {
    return image().clusterId();
  }

  @Override
  public boolean isLoaded() {
    return node.get().filter(Node::hasCaughtUp).isPresent();
  }

  /**
   * Returns the check of whether a principal may act as a broker, which requires the CLUSTER_ACTION
   * permission.
   */
  BrokerAuthorizer brokers(Authorizer authorizer) {
    return (principal, host) ->
        switch (authorizer
            .permissionsOf(principal, host, image().acls())
            .decide(AclOperation.CLUSTER_ACTION, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME)) {
          case Decision.SuperUser _ -> BrokerAuthorizer.Decision.ALLOWED;
          case Decision.ByAcl rule ->
              rule.allowed() ? BrokerAuthorizer.Decision.ALLOWED : BrokerAuthorizer.Decision.DENIED;
          case Decision.ByDefault(boolean allowed) ->
              allowed ? BrokerAuthorizer.Decision.NO_ACL : BrokerAuthorizer.Decision.DENIED;
        };
  }
}
