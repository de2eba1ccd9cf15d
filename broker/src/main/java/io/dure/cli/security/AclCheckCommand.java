package io.dure.cli.security;

import static io.dure.base.Json.object;
import static io.dure.base.ProgramName.DURE;

import io.dure.base.ShellWord;
import io.dure.cli.client.AclWords;
import io.dure.cli.client.ClusterOptions;
import io.dure.cli.terminal.CommandException;
import io.dure.security.Acl;
import io.dure.security.Decision;
import io.dure.security.ResourcePattern;
import io.dure.security.ResourceType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code dure acl check}: tells whether a user may do something, and which rule decides. The exit
 * status is 1 if not.
 */
@Command(
    name = "check",
    mixinStandardHelpOptions = true,
    description = "Tell whether a user may do something, and by which rule.",
    footer = {"", "For example: ${sys:dure.command:-./dure} acl check billing read topic orders"})
final class AclCheckCommand implements Callable<Integer> {
  @Mixin ClusterOptions cluster = new ClusterOptions();

  @Parameters(index = "0", paramLabel = "USER", description = "The user.")
  String user = "";

  @Parameters(index = "1", paramLabel = "OPERATION", description = "read, write, describe, …")
  String operation = "";

  @Parameters(index = "2", paramLabel = "TYPE", description = "topic, group, cluster, …")
  String type = "";

  @Parameters(
      index = "3",
      arity = "0..1",
      paramLabel = "NAME",
      description = "The topic's or group's name.")
  String name = "";

  @Option(
      names = "--from",
      paramLabel = "ADDRESS",
      description = "The address that the user comes from (default: one that no rule names).")
  Optional<String> from = Optional.empty();

  @Override
  public Integer call() throws Exception {
    AclQuestion question = question();
    try (Admin admin = cluster.admin()) {
      List<Acl> rules = AclView.read(admin, AclCommand.about(question.resource())).rules();
      AuthorizerSettings settings = AuthorizerSettings.read(admin);
      Decision decision = question.decide(rules, settings);
      List<String> lines = new ArrayList<>();
      lines.add(words(decision));
      if (from.isEmpty()) {
        for (String host : hosts(rules)) {
          Decision there = question.from(host).decide(rules, settings);
          if (there.allowed() != decision.allowed()) {
            lines.add("from " + host + ": " + words(there));
          }
        }
      }
      if (decision instanceof Decision.ByDefault && !decision.allowed()) {
        lines.add(
            ("To allow it: " + DURE + " acl add %s %s %s %s")
                .formatted(
                    ShellWord.quote(user),
                    operation,
                    type,
                    name.isEmpty() ? "" : ShellWord.quote(name))
                .strip());
      }
      if (!decision.allowed() && settings.superUsers().isEmpty()) {
        lines.add("A super user may do it all the same: these brokers do not tell who is one.");
      }
      cluster.say(asMap(question, decision, settings), String.join(System.lineSeparator(), lines));
      return decision.allowed() ? 0 : 1;
    }
  }

  private AclQuestion question() {
    ResourceType resourceType = AclWords.type(type);
    ResourcePattern resource = AclWords.pattern(resourceType, name);
    if (!AclWords.isOne(resource)) {
      throw new CommandException(
          ("check asks about one %s, not about %s; " + DURE + " acl list shows the rules for many")
              .formatted(AclWords.word(resourceType), name));
    }
    return new AclQuestion(
        AclWords.principal(user),
        from.map(AclArguments::address).orElse(Acl.ANY_HOST),
        AclWords.operation(operation, resourceType),
        resource);
  }

  /** Returns the addresses that the rules name. */
  private static List<String> hosts(List<Acl> rules) {
    return rules.stream()
        .map(Acl::host)
        .filter(host -> !host.equals(Acl.ANY_HOST))
        .distinct()
        .toList();
  }

  private static String words(Decision decision) {
    return switch (decision) {
      case Decision.ByAcl(Acl rule) ->
          (decision.allowed() ? "yes" : "no") + ", by the rule: " + AclWords.sentence(rule);
      case Decision.SuperUser() -> "yes, as this is a super user";
      case Decision.ByDefault(boolean allowed) ->
          allowed
              ? "yes, as no rule is about it, and then these brokers allow everything"
              : "no, as no rule allows it";
    };
  }

  private static Object asMap(
      AclQuestion question, Decision decision, AuthorizerSettings settings) {
    return object(
        "principal",
        question.principal(),
        "operation",
        question.operation(),
        "type",
        question.resource().type(),
        "name",
        question.resource().name(),
        "allowed",
        decision.allowed(),
        "rule",
        decision instanceof Decision.ByAcl(Acl rule)
            ? Optional.of(AclView.asMap(rule))
            : Optional.empty(),
        "superUser",
        settings.superUsers().map(users -> users.contains(question.principal())));
  }
}
