package io.dure.cli.security;

import static io.dure.text.Json.object;
import static io.dure.text.ProgramName.DURE;

import io.dure.admin.AclFields;
import io.dure.admin.AclQuery;
import io.dure.admin.AclText;
import io.dure.cli.client.AclSyntax;
import io.dure.cli.client.ClusterOptions;
import io.dure.cli.terminal.CommandException;
import io.dure.security.Acl;
import io.dure.security.AclSet;
import io.dure.security.Decision;
import io.dure.security.ResourcePattern;
import io.dure.security.ResourceType;
import io.dure.text.ShellWord;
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
 * {@code dure acl check}: reports whether a user is authorized for an operation, and which ACL
 * decides. The exit status is 1 if the operation is denied.
 */
@Command(
    name = "check",
    mixinStandardHelpOptions = true,
    description = "Check whether a user is authorized for an operation, and show the deciding ACL.")
final class AclCheckCommand implements Callable<Integer> {
  @Mixin ClusterOptions cluster = new ClusterOptions();

  @Parameters(index = "0", paramLabel = "USER", description = "User name.")
  String user = "";

  @Parameters(
      index = "1",
      paramLabel = "OPERATION",
      description = "Operation, such as read, write, or describe.")
  String operation = "";

  @Parameters(
      index = "2",
      paramLabel = "TYPE",
      description = "Resource type, such as topic, group, or cluster.")
  String type = "";

  @Parameters(index = "3", arity = "0..1", paramLabel = "NAME", description = "Resource name.")
  String name = "";

  @Option(
      names = "--from",
      paramLabel = "ADDRESS",
      description = "Client IP address (default: an address that no ACL mentions).")
  Optional<String> from = Optional.empty();

  @Override
  public Integer call() throws Exception {
    AclQuery query = query();
    try (Admin admin = cluster.connection().admin()) {
      AclView rules = AclView.read(admin, AclCommand.filterFor(query.resource()));
      AclSet acls = rules.asSet();
      AuthorizerSettings settings = AuthorizerSettings.read(admin);
      Decision decision = query.decide(acls, settings.authorizer());
      List<String> lines = new ArrayList<>();
      lines.add(describe(decision));
      if (from.isEmpty()) {
        for (String host : hosts(rules.rules())) {
          Decision there = query.from(host).decide(acls, settings.authorizer());
          if (there.allowed() != decision.allowed()) {
            lines.add("from " + host + ": " + describe(there));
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
        lines.add(
            "Super users are always allowed, but the brokers do not report who the super users are.");
      }
      cluster
          .format()
          .print(asMap(query, decision, settings), String.join(System.lineSeparator(), lines));
      return decision.allowed() ? 0 : 1;
    }
  }

  private AclQuery query() {
    ResourceType resourceType = AclSyntax.type(type);
    ResourcePattern resource = AclSyntax.pattern(resourceType, name);
    if (!AclText.matchesSingleResource(resource)) {
      throw new CommandException(
          ("acl check expects a single %s, not the pattern %s; "
                  + DURE
                  + " acl list shows the ACLs for a pattern")
              .formatted(AclText.word(resourceType), name));
    }
    return new AclQuery(
        AclSyntax.principal(user),
        from.map(AclArguments::address).orElse(Acl.ANY_HOST),
        AclSyntax.operation(operation, resourceType),
        resource);
  }

  /** Returns the host addresses that the ACLs specify. */
  private static List<String> hosts(List<Acl> rules) {
    return rules.stream()
        .map(Acl::host)
        .filter(host -> !host.equals(Acl.ANY_HOST))
        .distinct()
        .toList();
  }

  private static String describe(Decision decision) {
    return switch (decision) {
      case Decision.ByAcl(Acl rule) ->
          (decision.allowed() ? "allowed" : "denied") + " by ACL: " + AclText.describe(rule);
      case Decision.SuperUser() -> "allowed: the user is a super user";
      case Decision.ByDefault(boolean allowed) ->
          allowed
              ? "allowed: the resource has no ACLs and allow.everyone.if.no.acl.found is true"
              : "denied: no ACL allows this operation";
    };
  }

  private static Object asMap(AclQuery query, Decision decision, AuthorizerSettings settings) {
    return object(
        "principal", query.principal(),
        "operation", query.operation(),
        "type", query.resource().type(),
        "name", query.resource().name(),
        "allowed", decision.allowed(),
        "rule",
            decision instanceof Decision.ByAcl(Acl rule) ? AclFields.of(rule) : Optional.empty(),
        "superUser", settings.superUsers().map(users -> users.contains(query.principal())));
  }
}
