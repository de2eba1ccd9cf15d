package io.dure.console.access;

import io.dure.http.login.Accounts;
import io.dure.http.login.ConsoleUser;
import io.dure.metadata.Access;
import io.dure.metadata.team.TeamMember;
import io.dure.metadata.team.TeamOwner;
import io.dure.operations.ClusterClient.Rejected;
import io.dure.operations.NodeView;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import java.util.Optional;

/**
 * The permissions of a console user. They decide what the pages show, and protect the data that the
 * console reads itself. The brokers' handlers authorize the requests that it sends.
 *
 * @param accounts empty if the console requires no login
 */
public record UserPermissions(ConsoleUser user, Optional<Accounts> accounts) {
  /** Returns the permissions of another client. */
  public UserPermissions of(String principal, String host) {
    return new UserPermissions(new ConsoleUser(principal, host, false), accounts);
  }

  /** Looks up the permissions for each check, so that ACL changes take effect immediately. */
  private Access access() {
    return accounts
        .map(it -> it.access(user.principal(), user.host()).orElseThrow(UserPermissions::notLoaded))
        .orElse(Access.ALL);
  }

  /** Returns whether everything is allowed because there are no ACLs. */
  public boolean allowsAll() {
    return accounts.filter(Accounts::hasAuthorizer).isEmpty();
  }

  /** Returns whether the console should offer an operation. A denial is not logged. */
  public boolean shows(AclOperation operation, ResourceType type, String name) {
    return access().allowsQuietly(operation, type, name);
  }

  public boolean showsTopic(String topic) {
    return shows(AclOperation.DESCRIBE, ResourceType.TOPIC, topic);
  }

  public boolean showsOnCluster(AclOperation operation) {
    return access().allowsQuietlyOnCluster(operation);
  }

  /** Returns whether the console should offer cluster-wide views. */
  public boolean showsCluster() {
    return showsOnCluster(AclOperation.DESCRIBE);
  }

  /** Returns the team of which the user is a member. */
  public Optional<String> teamIn(NodeView node) {
    return node.image().teams().member(user.principal()).map(TeamMember::team);
  }

  /** Returns whether the user may see every client of a topic, as the owner of its team may. */
  public boolean seesClientsOf(NodeView node, String topic) {
    return showsCluster()
        || node.security()
            .authorizer()
            .flatMap(it -> TeamOwner.of(user.principal(), node.image(), it))
            .filter(it -> it.obstacleToObserve(topic).isEmpty())
            .isPresent();
  }

  /**
   * Returns whether the console should offer an operation for which the user enters the resource
   * name.
   */
  public boolean showsOnAny(AclOperation operation, ResourceType type) {
    return access().allowsOnAny(operation, type);
  }

  /**
   * @throws Rejected if the operation is not allowed
   */
  public void require(AclOperation operation, ResourceType type, String name) {
    if (!access().allows(operation, type, name)) {
      throw denied(user, operation, type, name);
    }
  }

  public void requireOnCluster(AclOperation operation) {
    require(operation, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME);
  }

  /** Returns a rejection that names the missing permission and the command that grants it. */
  public static Rejected denied(
      ConsoleUser user, AclOperation operation, ResourceType type, String name) {
    String resource =
        type == ResourceType.CLUSTER ? "the cluster" : AclCommands.word(type) + " " + name;
    String remedy =
        AclCommands.allowing(user.kafkaPrincipal(), operation, type, name)
            .map(command -> "; an administrator can grant it with: " + command)
            .orElse("");
    return new Rejected(
        403,
        "%s does not have the %s permission on %s%s"
            .formatted(
                user.isAnonymous() ? "ANONYMOUS" : user.name(), operation, resource, remedy));
  }

  /** Returns the rejection by a broker that has not caught up with the metadata since startup. */
  public static Rejected notLoaded() {
    return new Rejected(
        503,
        "this broker has not loaded the metadata yet because it has not reached a majority"
            + " since startup; try again in a moment, or use another broker");
  }
}
