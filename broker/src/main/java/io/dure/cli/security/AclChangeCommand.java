package io.dure.cli.security;

import static io.dure.base.Json.object;
import static io.dure.base.ProgramName.DURE;

import io.dure.base.ShellWord;
import io.dure.cli.client.AclWords;
import io.dure.cli.client.ClusterOptions;
import io.dure.cli.terminal.CommandException;
import io.dure.security.Acl;
import io.dure.security.Decision;
import io.dure.security.PermissionType;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code dure acl add} and {@code dure acl remove}. Both say if another rule makes the change
 * ineffective.
 */
final class AclChangeCommand {
  private static final String ADVICE =
      "say which right, such as --read TOPIC, --write TOPIC, --group GROUP, or by Kafka's names:"
          + " alter-configs topic orders";

  private AclChangeCommand() {}

  @Command(
      name = "add",
      mixinStandardHelpOptions = true,
      customSynopsis = {
        "dure acl add USER [--read TOPIC...] [--write TOPIC...] [--group GROUP...]",
        "                    [--transactional-id ID...] [--admin] [--deny] [OPTION...]",
        "       dure acl add USER OPERATION TYPE NAME [--deny] [OPTION...]"
      },
      description = "Give a user rights.",
      footer = {
        "",
        "For example:",
        "  ${sys:dure.command:-./dure} acl add billing --read orders 'payments-*' --group billing",
        "  ${sys:dure.command:-./dure} acl add billing alter-configs topic orders"
      })
  static final class Add implements Callable<Integer> {
    @Mixin ClusterOptions cluster = new ClusterOptions();
    @Mixin AclArguments arguments = new AclArguments();

    @Override
    public Integer call() throws Exception {
      if (arguments.isEmpty()) {
        throw new CommandException(ADVICE);
      }
      List<Acl> asked = arguments.rules();
      try (Admin admin = cluster.majorityAdmin()) {
        List<Acl> before = AclView.all(admin).rules();
        List<Acl> added = add(admin, asked, before);
        List<Acl> existing = asked.stream().filter(rule -> !added.contains(rule)).toList();
        List<String> lines = new ArrayList<>();
        added.forEach(rule -> lines.add(AclWords.sentence(rule)));
        existing.forEach(rule -> lines.add(AclWords.sentence(rule) + " (as before)"));
        lines.addAll(surprises(admin, before, added));
        cluster.say(
            object("added", AclView.of(added).asMaps(), "existing", AclView.of(existing).asMaps()),
            String.join(System.lineSeparator(), lines));
        return 0;
      }
    }
  }

  /** Adds the rules that are not among {@code existing}, and returns them. */
  static List<Acl> add(Admin admin, List<Acl> asked, List<Acl> existing)
      throws ExecutionException, InterruptedException {
    Set<Acl> known = new HashSet<>(existing);
    List<Acl> missing = asked.stream().filter(rule -> !known.contains(rule)).toList();
    if (!missing.isEmpty()) {
      admin.createAcls(missing.stream().map(AclBindings::binding).toList()).all().get();
    }
    return missing;
  }

  /** Describes what people do not expect: rights that stay denied, and others who lose theirs. */
  static List<String> surprises(Admin admin, List<Acl> before, List<Acl> added)
      throws ExecutionException, InterruptedException {
    AuthorizerSettings settings = AuthorizerSettings.read(admin);
    List<Acl> after = new ArrayList<>(before);
    after.addAll(added);
    List<String> lines = new ArrayList<>();
    for (Acl rule : added) {
      AclQuestion question = AclQuestion.of(rule);
      if (rule.permission() == PermissionType.ALLOW
          && question.decide(after, settings) instanceof Decision.ByAcl(Acl denial)
          && denial.permission() == PermissionType.DENY) {
        lines.add("Still denied, as this rule wins: " + AclWords.sentence(denial));
      }
      if (question.decide(before, settings).equals(new Decision.ByDefault(true))) {
        lines.add(
            "Until now no rule was about %s, so every user could use it. From now on only those can whom a rule allows it."
                .formatted(AclWords.resource(rule.resource())));
      }
    }
    return lines.stream().distinct().toList();
  }

  @Command(
      name = "remove",
      mixinStandardHelpOptions = true,
      customSynopsis = {
        "dure acl remove USER (--all | RIGHTS as for dure acl add) [OPTION...]",
        "       dure acl remove USER OPERATION TYPE NAME [--deny] [OPTION...]"
      },
      description =
          "Take rights away from a user, named as for ${sys:dure.command:-./dure} acl add.",
      footer = {
        "",
        "For example:",
        "  ${sys:dure.command:-./dure} acl remove billing --read orders",
        "  ${sys:dure.command:-./dure} acl remove billing --all"
      })
  static final class Remove implements Callable<Integer> {
    @Mixin ClusterOptions cluster = new ClusterOptions();
    @Mixin AclArguments arguments = new AclArguments();

    @Option(names = "--all", description = "All rules that name this user.")
    boolean all;

    @Override
    public Integer call() throws Exception {
      if (all != arguments.isEmpty()) {
        throw new CommandException(all ? "give --all or single rights, not both" : ADVICE);
      }
      try (Admin admin = cluster.majorityAdmin()) {
        AclView before = AclView.all(admin);
        List<Acl> asked = all ? before.naming(arguments.principal()).rules() : arguments.rules();
        List<Acl> removed = asked.stream().filter(before.rules()::contains).toList();
        remove(admin, removed);
        if (!removed.isEmpty()) {
          List<Acl> after = new ArrayList<>(before.rules());
          after.removeAll(removed);
          List<String> lines = new ArrayList<>();
          removed.forEach(rule -> lines.add("removed: " + AclWords.sentence(rule)));
          lines.addAll(leftovers(removed, after));
          cluster.say(
              object("removed", AclView.of(removed).asMaps()),
              String.join(System.lineSeparator(), lines));
        }
        List<Acl> unknown = asked.stream().filter(rule -> !removed.contains(rule)).toList();
        if (!unknown.isEmpty() || removed.isEmpty()) {
          throw new CommandException(
              ("there is no such rule%s%n" + DURE + " acl list --user %s shows which there are.")
                  .formatted(
                      unknown.isEmpty() ? "" : ": " + AclWords.sentence(unknown.getFirst()),
                      ShellWord.quote(arguments.user)));
        }
        return 0;
      }
    }

    /** Describes the rules by which the user may do the same as before. */
    private static List<String> leftovers(List<Acl> removed, List<Acl> after) {
      List<String> lines = new ArrayList<>();
      for (Acl rule : removed) {
        if (rule.permission() == PermissionType.ALLOW
            && AclQuestion.of(rule).decide(after, AuthorizerSettings.UNKNOWN)
                instanceof Decision.ByAcl(Acl other)
            && other.permission() == PermissionType.ALLOW) {
          lines.add("Still allowed by another rule: " + AclWords.sentence(other));
        }
      }
      return lines;
    }
  }

  static void remove(Admin admin, List<Acl> rules) throws ExecutionException, InterruptedException {
    if (!rules.isEmpty()) {
      admin
          .deleteAcls(rules.stream().map(rule -> AclBindings.binding(rule).toFilter()).toList())
          .all()
          .get();
    }
  }
}
