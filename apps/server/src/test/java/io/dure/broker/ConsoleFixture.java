package io.dure.broker;

import io.dure.broker.request.ResourcePermission;
import io.dure.console.FakeNode;
import io.dure.console.access.UserPermissions;
import io.dure.console.api.ApiClient;
import io.dure.http.login.Accounts;
import io.dure.http.login.ConsoleUser;
import io.dure.http.login.FakeAccounts;
import io.dure.metadata.Access;
import io.dure.metadata.MetadataRecord;
import io.dure.operations.NodeView;
import io.dure.runtime.loop.Loop;
import io.dure.security.Acl;
import io.dure.security.AclOperation;
import io.dure.security.PermissionType;
import io.dure.security.ResourcePattern;
import io.dure.security.ResourceType;
import io.dure.server.console.InProcessClient;
import java.util.List;
import java.util.Optional;

/**
 * A console whose requests reach the handlers of an {@link AuthorizationFixture} and a real
 * controller. The user {@code root} has all permissions; other users have those that the test
 * allows.
 */
public final class ConsoleFixture {
  final AuthorizationFixture broker;
  public final FakeCluster cluster;
  public final FakeNode node = new FakeNode();
  final NodeClient nodes;

  private final UserRequests requests;
  private final Accounts accounts;

  public ConsoleFixture(boolean isSecure) {
    broker = new AuthorizationFixture(isSecure);
    cluster = broker.cluster;

    ApiHandlers handlers = broker.handlers;
    requests =
        new UserRequests(
            handlers.operations(), handlers.authorization(), handlers.quotas(), new SettlingLoop());
    requests.registerWith(cluster.handlersOf(cluster.self()));
    cluster.nodes.put(cluster.self(), handlers.dispatcher().forNodes(requests.home()));
    nodes = new NodeClient(cluster, () -> broker.table);
    accounts =
        new FakeAccounts() {
          @Override
          public Optional<Access> access(String principal, String host) {
            return handlers.authorization().ofAdmin(principal, host);
          }
        };
    node.security = new NodeView.Security(isSecure, node.security.authorizer(), true);
    for (ResourceType type :
        List.of(ResourceType.TOPIC, ResourceType.GROUP, ResourceType.CLUSTER)) {
      allow("root", new ResourcePermission(AclOperation.ALL, type, "*"));
    }
    RealController.attach(cluster);
  }

  /** Returns the node that previews examine. */
  public FakeNode previewed() {
    return broker.previewed;
  }

  public void allow(String user, ResourcePermission permission) {
    var resource = ResourcePattern.literal(permission.type(), permission.name());
    cluster.write(
        new MetadataRecord.AclCreated(
            new Acl(
                resource,
                "User:" + user,
                Acl.ANY_HOST,
                permission.operation(),
                PermissionType.ALLOW)));
  }

  /** Returns a console of a user at 10.0.0.9, which shows the current metadata. */
  public ApiClient api(String user, boolean mayWrite) {
    node.image = cluster.image();
    var permissions =
        new UserPermissions(
            new ConsoleUser("User:" + user, "10.0.0.9", true), Optional.of(accounts));
    return new ApiClient(
        node,
        it -> new InProcessClient(it, () -> Optional.of(nodes), () -> Optional.of(requests)),
        permissions,
        mayWrite);
  }

  /** Sends a request such as {@code GET topics?filter=a}, and returns the status and the body. */
  public String send(String user, String request) {
    return api(user, true).send(request);
  }

  /** Completes each task's follow-up work before it returns, because the console blocks. */
  private final class SettlingLoop implements Loop {
    @Override
    public void run(Runnable task) {
      task.run();
      cluster.loop.turn();
    }

    @Override
    public void execute(Runnable task) {
      cluster.loop.execute(task);
    }

    @Override
    public boolean isCurrent() {
      return true;
    }

    @Override
    public void atTurnEnd(Runnable task) {
      cluster.loop.atTurnEnd(task);
    }

    @Override
    public void schedule(long delayMs, Runnable task) {
      cluster.loop.schedule(delayMs, task);
    }
  }
}
