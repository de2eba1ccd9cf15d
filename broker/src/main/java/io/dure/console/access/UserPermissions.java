package io.dure.console.access;

import io.dure.console.http.Page;
import io.dure.console.http.Response;
import io.dure.console.login.ConsoleUser;
import io.dure.console.login.Permissions;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;

/** Checks the permissions of a console user and explains denials. */
public record UserPermissions(ConsoleUser visitor, Permissions permissions) {
  /**
   * Thrown if the user lacks a permission. The message contains the permission and the command that
   * grants it.
   */
  static final class Denied extends RuntimeException {
    Denied(String message) {
      super(message);
    }
  }

  /** Returns whether everything is allowed because there are no ACLs. */
  public boolean allowsAll() {
    return permissions.equals(Permissions.ALL);
  }

  /** Returns whether the console should offer an operation. */
  public boolean shows(AclOperation operation, ResourceType type, String name) {
    return permissions.shows(operation, type, name);
  }

  public boolean showsTopic(String topic) {
    return shows(AclOperation.DESCRIBE, ResourceType.TOPIC, topic);
  }

  /** Returns whether the console should offer cluster-wide views. */
  public boolean showsCluster() {
    return shows(AclOperation.DESCRIBE, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME);
  }

  /**
   * Returns whether the console should offer an operation for which the user enters the resource
   * name.
   */
  public boolean showsOnAny(AclOperation operation, ResourceType type) {
    return permissions.showsOnAny(operation, type);
  }

  /**
   * @throws Denied if the operation is not allowed
   */
  public void require(AclOperation operation, ResourceType type, String name) {
    if (!permissions.allows(operation, type, name)) {
      String thing =
          type == ResourceType.CLUSTER ? "the cluster" : AclCommands.word(type) + " " + name;
      throw new Denied(
          "%s does not have the %s permission on %s%s"
              .formatted(
                  visitor.name(),
                  operation,
                  thing,
                  AclCommands.allowing(visitor.principal(), operation, type, name)
                      .map(command -> "; an administrator can grant it with: " + command)
                      .orElse("")));
    }
  }

  /** Requires the CREATE permission on either the topic or the cluster. */
  public void requireCreate(String topic) {
    if (!shows(AclOperation.CREATE, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME)) {
      require(AclOperation.CREATE, ResourceType.TOPIC, topic);
    }
  }

  public void requireDescribeCluster() {
    require(AclOperation.DESCRIBE, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME);
  }

  /** Wraps a page so that a denial results in an error response with the reason. */
  public static Page explaining(Page page) {
    return query -> {
      try {
        return page.answer(query);
      } catch (Denied e) {
        return Response.rejected(403, String.valueOf(e.getMessage()));
      } catch (Permissions.Unknown e) {
        return Response.rejected(503, String.valueOf(e.getMessage()));
      }
    };
  }
}
