package io.dure.cli.security;

import static io.dure.text.Json.object;

import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.Consequences;
import io.dure.cli.client.Previews;
import io.dure.cli.terminal.CommandException;
import io.dure.rpc.ProposedChange;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code dure user delete}: deletes users with everything that a later user would inherit. */
@Command(
    name = "delete",
    mixinStandardHelpOptions = true,
    description = "Delete users with their ACLs, roles and quotas.")
final class UserDeleteCommand implements Callable<Integer> {
  @Mixin ClusterOptions cluster = new ClusterOptions();

  @Parameters(paramLabel = "NAME", arity = "1..*", description = "Users to delete.")
  List<String> names = List.of();

  @Mixin Consequences consequences = new Consequences();

  @Override
  public Integer call() throws Exception {
    if (cluster.settings().loginName().filter(names::contains).isPresent()) {
      throw new CommandException(
          ("cannot delete %s, because you are authenticated as that user%nNo users were"
                  + " deleted. Run the command as a different user, so that you are not locked out.")
              .formatted(cluster.settings().loginName().get()));
    }
    try (Admin admin = cluster.connection().majorityAdmin()) {
      var removal = new UserRemoval(cluster, admin);
      var users = new ArrayList<UserRemoval.User>();
      var unknown = new ArrayList<String>();
      for (String name : new LinkedHashSet<>(names)) {
        removal.find(name).ifPresentOrElse(users::add, () -> unknown.add(name));
      }
      var changes = users.stream().map(it -> new ProposedChange.DeleteUser(it.name())).toList();
      List<String> warnings = consequences.warnings(Previews.of(cluster, changes));
      if (!users.isEmpty() && consequences.confirm(cluster, warnings)) {
        List<String> lines = new ArrayList<>(removal.delete(users));
        lines.add("Existing connections remain open until the clients reconnect.");
        var deleted =
            users.stream()
                .map(it ->
                    object(
                        "name",
                        it.name(),
                        "rights",
                        it.acls().size(),
                        "quotas",
                        it.quotas().size()));
        cluster
            .format()
            .print(
                object("deleted", deleted.toList(), "warnings", warnings),
                String.join(System.lineSeparator(), lines));
      }
      if (!unknown.isEmpty()) {
        throw new CommandException(UserCommand.noSuchUser(String.join(", ", unknown)));
      }
      return 0;
    }
  }
}
