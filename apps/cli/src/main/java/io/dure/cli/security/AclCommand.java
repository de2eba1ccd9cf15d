package io.dure.cli.security;

import static io.dure.text.ProgramName.DURE;

import io.dure.admin.AclText;
import io.dure.cli.client.AclSyntax;
import io.dure.cli.client.ClusterOptions;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.security.ResourcePattern;
import io.dure.security.ResourceType;
import io.dure.text.Json;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code dure acl}: lists, grants, revokes, and checks permissions. */
@Command(
    name = "acl",
    mixinStandardHelpOptions = true,
    description = "List, add, remove, and check ACLs.",
    subcommands = {
      AclCommand.ListAll.class,
      AclChangeCommand.Add.class,
      AclChangeCommand.Remove.class,
      AclCheckCommand.class
    },
    synopsisSubcommandLabel = "(list | add | remove | check)")
public final class AclCommand {
  private AclCommand() {}

  @Command(
      name = "list",
      mixinStandardHelpOptions = true,
      description = "List ACLs, optionally filtered by user, topic, or group.")
  static final class ListAll implements Callable<Integer> {
    @Mixin ClusterOptions cluster = new ClusterOptions();

    @Option(
        names = "--user",
        paramLabel = "USER",
        description = "Show only the ACLs that apply to this user.")
    Optional<String> user = Optional.empty();

    @Option(
        names = "--topic",
        paramLabel = "TOPIC",
        description = "Show only the ACLs that apply to this topic.")
    Optional<String> topic = Optional.empty();

    @Option(
        names = "--group",
        paramLabel = "GROUP",
        description = "Show only the ACLs that apply to this group.")
    Optional<String> group = Optional.empty();

    @Override
    public Integer call() throws Exception {
      try (Admin admin = cluster.connection().admin()) {
        AclView all = AclView.read(admin, filter());
        AclView shown = user.map(name -> all.applyingTo(AclSyntax.principal(name))).orElse(all);
        TerminalOutput output = TerminalOutput.standard();
        if (cluster.json()) {
          output.line(Json.write(shown.json()));
          return 0;
        }
        if (shown.rules().isEmpty()) {
          boolean isFiltered = user.isPresent() || topic.isPresent() || group.isPresent();
          output.line(
              (isFiltered ? "no matching ACLs" : "no ACLs")
                  + "; "
                  + DURE
                  + " acl add USER --read TOPIC adds one");
        } else {
          shown.print(output);
        }
        Set<String> superUsers = AuthorizerSettings.read(admin).superUsers().orElse(Set.of());
        if (!superUsers.isEmpty()) {
          output.line(
              "super users (all permissions): "
                  + superUsers.stream()
                      .sorted()
                      .map(AclText::user)
                      .collect(Collectors.joining(", ")));
        }
        return 0;
      }
    }

    private ResourcePatternFilter filter() {
      if (topic.isPresent() && group.isPresent()) {
        throw new CommandException("--topic and --group are mutually exclusive");
      }
      return topic
          .map(name -> AclSyntax.pattern(ResourceType.TOPIC, name))
          .or(() -> group.map(name -> AclSyntax.pattern(ResourceType.GROUP, name)))
          .map(AclCommand::filterFor)
          .orElse(ResourcePatternFilter.ANY);
    }
  }

  /**
   * Returns a filter for all ACLs that apply to a single resource, or for the ACLs with exactly the
   * given pattern.
   */
  static ResourcePatternFilter filterFor(ResourcePattern resource) {
    return new ResourcePatternFilter(
        org.apache.kafka.common.resource.ResourceType.fromCode((byte) resource.type().code()),
        resource.name(),
        AclText.matchesSingleResource(resource)
            ? PatternType.MATCH
            : PatternType.fromCode((byte) resource.patternType().code()));
  }
}
