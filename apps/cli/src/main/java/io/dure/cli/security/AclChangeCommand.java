package io.dure.cli.security;

import static io.dure.text.Json.object;
import static io.dure.text.ProgramName.DURE;

import io.dure.admin.AclText;
import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.Consequences;
import io.dure.cli.terminal.CommandException;
import io.dure.rpc.ProposedChange;
import io.dure.security.Acl;
import io.dure.text.ShellWord;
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
 * {@code dure acl add} and {@code dure acl remove}. Both warn if another ACL makes the change
 * ineffective.
 */
final class AclChangeCommand {
  private static final String ADVICE =
      "specify a permission with --read TOPIC, --write TOPIC, or --group GROUP, or in"
          + " Kafka's terms, such as: alter-configs topic orders";

  private AclChangeCommand() {}

  @Command(
      name = "add",
      mixinStandardHelpOptions = true,
      description = "Grant permissions to a user.")
  static final class Add implements Callable<Integer> {
    @Mixin ClusterOptions cluster = new ClusterOptions();
    @Mixin AclArguments arguments = new AclArguments();
    @Mixin Consequences consequences = new Consequences();

    @Override
    public Integer call() throws Exception {
      if (arguments.isEmpty()) {
        throw new CommandException(ADVICE);
      }
      List<Acl> requested = arguments.rules();
      try (Admin admin = cluster.connection().majorityAdmin()) {
        List<Acl> before = AclView.all(admin).rules();
        if (!consequences.review(
            cluster, requested.stream().map(ProposedChange.AddAcl::new).toList())) {
          return 0;
        }
        List<Acl> added = add(admin, requested, before);
        List<Acl> existing = requested.stream().filter(rule -> !added.contains(rule)).toList();
        List<String> lines = new ArrayList<>();
        added.forEach(rule -> lines.add(AclText.describe(rule)));
        existing.forEach(rule -> lines.add(AclText.describe(rule) + " (unchanged)"));
        cluster
            .format()
            .print(
                object("added", AclView.of(added).json(), "existing", AclView.of(existing).json()),
                String.join(System.lineSeparator(), lines));
        return 0;
      }
    }
  }

  /** Adds the ACLs that are not in {@code existing} and returns them. */
  static List<Acl> add(Admin admin, List<Acl> requested, List<Acl> existing)
      throws ExecutionException, InterruptedException {
    Set<Acl> known = new HashSet<>(existing);
    List<Acl> missing = requested.stream().filter(rule -> !known.contains(rule)).toList();
    if (!missing.isEmpty()) {
      admin.createAcls(missing.stream().map(AclBindings::binding).toList()).all().get();
    }
    return missing;
  }

  @Command(
      name = "remove",
      mixinStandardHelpOptions = true,
      description =
          "Revoke permissions from a user. Accepts the same arguments as"
              + " ${sys:dure.command:-./dure} acl add.")
  static final class Remove implements Callable<Integer> {
    @Mixin ClusterOptions cluster = new ClusterOptions();
    @Mixin AclArguments arguments = new AclArguments();
    @Mixin Consequences consequences = new Consequences();

    @Option(names = "--all", description = "Remove all ACLs of this user.")
    boolean all;

    @Override
    public Integer call() throws Exception {
      if (all != arguments.isEmpty()) {
        throw new CommandException(
            all ? "--all cannot be combined with individual permissions" : ADVICE);
      }
      try (Admin admin = cluster.connection().majorityAdmin()) {
        AclView before = AclView.all(admin);
        List<Acl> requested =
            all ? before.forPrincipal(arguments.principal()).rules() : arguments.rules();
        List<Acl> removed = requested.stream().filter(before.rules()::contains).toList();
        if (!removed.isEmpty()
            && !consequences.review(
                cluster, removed.stream().map(ProposedChange.RemoveAcl::new).toList())) {
          return 0;
        }
        remove(admin, removed);
        if (!removed.isEmpty()) {
          List<String> lines = new ArrayList<>();
          removed.forEach(rule -> lines.add("removed: " + AclText.describe(rule)));
          cluster
              .format()
              .print(
                  object("removed", AclView.of(removed).json()),
                  String.join(System.lineSeparator(), lines));
        }
        List<Acl> unknown = requested.stream().filter(rule -> !removed.contains(rule)).toList();
        if (!unknown.isEmpty() || removed.isEmpty()) {
          throw new CommandException(
              ("no such ACL%s%n" + DURE + " acl list --user %s shows the user's ACLs.")
                  .formatted(
                      unknown.isEmpty() ? "" : ": " + AclText.describe(unknown.getFirst()),
                      ShellWord.quote(arguments.user)));
        }
        return 0;
      }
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
