package io.dure.cli.security;

import io.dure.admin.Grant;
import io.dure.cli.client.AclSyntax;
import io.dure.cli.terminal.CommandException;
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

  /** Returns the permissions in option order. */
  public List<Grant> permissions() {
    return Grant.of(this::names, admin);
  }

  private List<String> names(Grant.Use use) {
    List<String> names =
        switch (use) {
          case READ -> read;
          case WRITE -> write;
          case GROUP -> groups;
          case TRANSACTIONAL_ID -> transactionalIds;
        };
    for (String name : names) {
      if (name.startsWith("-")) {
        // The parser treats this as another name, but it may be a misspelled option that contains a
        // secret.
        throw new CommandException("unknown option " + name + "; see --help");
      }
      AclSyntax.pattern(use.type, name); // rejects an invalid name
    }
    return names;
  }
}
