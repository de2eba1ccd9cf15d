package io.dure.console.access;

import io.dure.console.http.Answer;
import io.dure.console.http.Page;
import io.dure.console.login.Rights;
import io.dure.console.login.Visitor;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;

/** What a visitor may do, and what he is told if he may not. */
public record VisitorRights(Visitor visitor, Rights rights) {
  /** The visitor lacks a right. The message says which, and the command that gives it. */
  static final class Denied extends RuntimeException {
    Denied(String message) {
      super(message);
    }
  }

  /** Whether there are no access lists. */
  public boolean areAll() {
    return rights.equals(Rights.ALL);
  }

  /** Whether to offer an operation. */
  public boolean shows(AclOperation operation, ResourceType type, String name) {
    return rights.shows(operation, type, name);
  }

  public boolean showsTopic(String topic) {
    return shows(AclOperation.DESCRIBE, ResourceType.TOPIC, topic);
  }

  /** Whether to offer what concerns the whole cluster. */
  public boolean showsCluster() {
    return shows(AclOperation.DESCRIBE, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME);
  }

  /** Whether to offer an operation on resources of which the visitor is to give the name. */
  public boolean showsOnAny(AclOperation operation, ResourceType type) {
    return rights.showsOnAny(operation, type);
  }

  /**
   * @throws Denied if the operation is not allowed
   */
  public void need(AclOperation operation, ResourceType type, String name) {
    if (!rights.allows(operation, type, name)) {
      String thing =
          type == ResourceType.CLUSTER ? "the cluster" : AclCommands.word(type) + " " + name;
      throw new Denied(
          "%s lacks the right %s on %s%s"
              .formatted(
                  visitor.name(),
                  operation,
                  thing,
                  AclCommands.allowing(visitor.principal(), operation, type, name)
                      .map(command -> "; an administrator gives it with: " + command)
                      .orElse("")));
    }
  }

  /** Topics can be created with a right to the topic, or with one to the cluster. */
  public void needCreation(String topic) {
    if (!shows(AclOperation.CREATE, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME)) {
      need(AclOperation.CREATE, ResourceType.TOPIC, topic);
    }
  }

  public void needCluster() {
    need(AclOperation.DESCRIBE, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME);
  }

  /** The page, with an answer that says why where the visitor is denied something. */
  public static Page explaining(Page page) {
    return query -> {
      try {
        return page.answer(query);
      } catch (Denied e) {
        return Answer.refused(403, String.valueOf(e.getMessage()));
      } catch (Rights.Unknown e) {
        return Answer.refused(503, String.valueOf(e.getMessage()));
      }
    };
  }
}
