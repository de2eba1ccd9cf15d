package io.dure.cli.security;

import io.dure.cli.client.AclSyntax;
import io.dure.cli.terminal.CommandException;
import io.dure.security.AclOperation;
import io.dure.security.ResourcePattern;
import io.dure.security.ResourceType;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/** The options that specify permissions by use case, such as reading or writing a topic. */
public final class PermissionOptions {
  @Option(
      names = "--read",
      arity = "1..*",
      paramLabel = "TOPIC",
      description = "Topics to read from. 'orders*' matches a prefix, and '*' matches all topics.")
  public List<String> read = List.of();

  @Option(
      names = "--write",
      arity = "1..*",
      paramLabel = "TOPIC",
      description = "Topics to write to.")
  List<String> write = List.of();

  @Option(
      names = "--group",
      arity = "1..*",
      paramLabel = "GROUP",
      description = "Consumer groups to join.")
  List<String> groups = List.of();

  @Option(
      names = "--transactional-id",
      arity = "1..*",
      paramLabel = "ID",
      description = "Transactional IDs to use.")
  List<String> transactionalIds = List.of();

  @Option(
      names = "--admin",
      description = "All permissions on the cluster, including user management.")
  boolean admin;

  /** An operation on a resource, without a principal. */
  record Permission(AclOperation operation, ResourcePattern resource) {}

  /** Returns the permissions in option order. READ and WRITE imply DESCRIBE. */
  public List<Permission> permissions() {
    List<Permission> permissions = new ArrayList<>();
    add(permissions, AclOperation.READ, ResourceType.TOPIC, read);
    add(permissions, AclOperation.WRITE, ResourceType.TOPIC, write);
    add(permissions, AclOperation.READ, ResourceType.GROUP, groups);
    add(permissions, AclOperation.WRITE, ResourceType.TRANSACTIONAL_ID, transactionalIds);
    if (admin) {
      for (ResourceType type : ResourceType.values()) {
        add(permissions, AclOperation.ALL, type, List.of(ResourcePattern.ANY_NAME));
      }
    }
    return permissions;
  }

  private static void add(
      List<Permission> permissions, AclOperation operation, ResourceType type, List<String> names) {
    for (String name : names) {
      if (name.startsWith("-")) {
        // The parser treats this as another name, but it may be a misspelled option that contains a
        // secret.
        throw new CommandException("unknown option " + name + "; see --help");
      }
      permissions.add(new Permission(operation, AclSyntax.pattern(type, name)));
    }
  }
}
