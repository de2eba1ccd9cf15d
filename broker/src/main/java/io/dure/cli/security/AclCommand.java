package io.dure.cli.security;

import static io.dure.base.ProgramName.DURE;

import io.dure.base.Json;
import io.dure.cli.client.AclWords;
import io.dure.cli.client.ClusterOptions;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.security.ResourcePattern;
import io.dure.security.ResourceType;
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

/** {@code dure acl}: shows, gives, takes away and explains the rights of users. */
@Command(
    name = "acl",
    mixinStandardHelpOptions = true,
    description = "List, add, remove and check what users may do.",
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
      description = "List who may do what; with an option, only what concerns that user or thing.")
  static final class ListAll implements Callable<Integer> {
    @Mixin ClusterOptions cluster = new ClusterOptions();

    @Option(names = "--user", paramLabel = "USER", description = "What this user may do.")
    Optional<String> user = Optional.empty();

    @Option(names = "--topic", paramLabel = "TOPIC", description = "Who may use this topic.")
    Optional<String> topic = Optional.empty();

    @Option(names = "--group", paramLabel = "GROUP", description = "Who may use this group.")
    Optional<String> group = Optional.empty();

    @Override
    public Integer call() throws Exception {
      try (Admin admin = cluster.admin()) {
        AclView all = AclView.read(admin, filter());
        AclView shown = user.map(name -> all.applyingTo(AclWords.principal(name))).orElse(all);
        TerminalOutput output = TerminalOutput.standard();
        if (cluster.json()) {
          output.line(Json.write(shown.asMaps()));
          return 0;
        }
        if (shown.rules().isEmpty()) {
          boolean isFiltered = user.isPresent() || topic.isPresent() || group.isPresent();
          output.line(
              (isFiltered ? "no rule is about that" : "no rules yet")
                  + "; "
                  + DURE
                  + " acl add USER --read TOPIC gives a right");
        } else {
          shown.print(output);
        }
        Set<String> superUsers = AuthorizerSettings.read(admin).superUsers().orElse(Set.of());
        if (!superUsers.isEmpty()) {
          output.line(
              "super users may do everything: "
                  + superUsers.stream()
                      .sorted()
                      .map(AclWords::user)
                      .collect(Collectors.joining(", ")));
        }
        return 0;
      }
    }

    private ResourcePatternFilter filter() {
      if (topic.isPresent() && group.isPresent()) {
        throw new CommandException("give --topic or --group, not both: a rule is about one thing");
      }
      return topic
          .map(name -> AclWords.pattern(ResourceType.TOPIC, name))
          .or(() -> group.map(name -> AclWords.pattern(ResourceType.GROUP, name)))
          .map(AclCommand::about)
          .orElse(ResourcePatternFilter.ANY);
    }
  }

  /** Returns a filter for all rules that apply to one resource, or for those of one pattern. */
  static ResourcePatternFilter about(ResourcePattern resource) {
    return new ResourcePatternFilter(
        org.apache.kafka.common.resource.ResourceType.fromCode((byte) resource.type().code()),
        resource.name(),
        AclWords.isOne(resource)
            ? PatternType.MATCH
            : PatternType.fromCode((byte) resource.patternType().code()));
  }
}
