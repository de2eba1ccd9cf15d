package io.dure.server.listener;

import io.dure.base.Identity;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.CredentialsImage;
import io.dure.net.BrokerRights;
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
 * What the metadata of this node say of users, for its connections. They exist before the node
 * does, and then know nothing. Callable from any thread.
 */
public final class NodeUsers implements StoredPasswords {
  private final Supplier<Optional<Node>> node;

  private record Names(CredentialsImage of, List<String> users) {}

  private volatile Names names = new Names(ClusterImage.EMPTY.credentials(), List.of());

  public NodeUsers(Supplier<Optional<Node>> node) {
    this.node = node;
  }

  private ClusterImage image() {
    return node.get().map(Node::image).orElse(ClusterImage.EMPTY);
  }

  @Override
  public Optional<ScramCredential> of(ScramMechanism mechanism, String user) {
    return image().credentials().of(mechanism, user);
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
  public boolean areKnown() {
    return node.get().filter(Node::hasCaughtUp).isPresent();
  }

  /** Whom the access lists allow to act as a broker: who may do CLUSTER_ACTION. */
  BrokerRights brokers(Authorizer authorizer) {
    return (principal, host) ->
        switch (authorizer
            .rightsOf(principal, host, image().acls())
            .decide(AclOperation.CLUSTER_ACTION, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME)) {
          case Decision.SuperUser _ -> BrokerRights.Answer.YES;
          case Decision.ByAcl rule ->
              rule.allowed() ? BrokerRights.Answer.YES : BrokerRights.Answer.NO;
          case Decision.ByDefault(boolean allowed) ->
              allowed ? BrokerRights.Answer.UNSAID : BrokerRights.Answer.NO;
        };
  }
}
