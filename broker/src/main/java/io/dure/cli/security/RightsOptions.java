package io.dure.cli.security;

import io.dure.cli.client.AclWords;
import io.dure.cli.terminal.CommandException;
import io.dure.security.AclOperation;
import io.dure.security.ResourcePattern;
import io.dure.security.ResourceType;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/** The options that name rights by what a program does with them. */
public final class RightsOptions {
  @Option(
      names = "--read",
      arity = "1..*",
      paramLabel = "TOPIC",
      description = "Topics to read. 'orders*' are all that begin so, '*' are all.")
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
      description = "Consumer groups to read in.")
  List<String> groups = List.of();

  @Option(
      names = "--transactional-id",
      arity = "1..*",
      paramLabel = "ID",
      description = "Ids to write in transactions with.")
  List<String> transactionalIds = List.of();

  @Option(names = "--admin", description = "Everything in this cluster, other users included.")
  boolean admin;

  /** A right before it is somebody's. */
  record Right(AclOperation operation, ResourcePattern resource) {}

  /** Returns the rights in the order of the options. Reading and writing include describing. */
  public List<Right> rights() {
    List<Right> rights = new ArrayList<>();
    add(rights, AclOperation.READ, ResourceType.TOPIC, read);
    add(rights, AclOperation.WRITE, ResourceType.TOPIC, write);
    add(rights, AclOperation.READ, ResourceType.GROUP, groups);
    add(rights, AclOperation.WRITE, ResourceType.TRANSACTIONAL_ID, transactionalIds);
    if (admin) {
      for (ResourceType type : ResourceType.values()) {
        add(rights, AclOperation.ALL, type, List.of(ResourcePattern.ANY_NAME));
      }
    }
    return rights;
  }

  private static void add(
      List<Right> rights, AclOperation operation, ResourceType type, List<String> names) {
    for (String name : names) {
      if (name.startsWith("-")) {
        // The parser takes it for a further name, and it may be a misspelt option with a secret.
        throw new CommandException("there is no option " + name + "; see --help");
      }
      rights.add(new Right(operation, AclWords.pattern(type, name)));
    }
  }
}
