package io.dure.cli.topic;

import static io.dure.text.Json.object;

import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.Consequences;
import io.dure.cli.client.Previews;
import io.dure.cli.client.RequiredAccess;
import io.dure.cli.client.Topics;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.Plural;
import io.dure.rpc.ProposedChange;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreatePartitionsOptions;
import org.apache.kafka.clients.admin.NewPartitions;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dure topic add-partitions}: increases the partition count. It can be repeated safely. */
@Command(
    name = "add-partitions",
    mixinStandardHelpOptions = true,
    description = "Increase the number of partitions. This changes the partition of most keys.")
final class AddPartitionsCommand implements Callable<Integer>, RequiredAccess.Known {
  @Mixin ClusterOptions cluster = new ClusterOptions();

  @Parameters(paramLabel = "NAME", description = "Topic name.")
  String name = "";

  @Option(
      names = "--to",
      paramLabel = "N",
      required = true,
      description = "New total number of partitions.")
  int total;

  @Mixin Consequences consequences = new Consequences();

  @Override
  public RequiredAccess requiredAccess() {
    return RequiredAccess.to(cluster, AclOperation.ALTER, ResourceType.TOPIC, List.of(name));
  }

  @Override
  public Integer call() throws Exception {
    try (Admin admin = cluster.connection().majorityAdmin()) {
      int previous = Topics.describe(admin, name).partitions().size();
      String current =
          "topic %s already has %s".formatted(name, Plural.count(previous, "partition"));
      if (total < previous) {
        throw new CommandException(
            current + "; --to is the new total, and partitions cannot be removed");
      }
      List<String> warnings = total > previous ? losses(admin) : List.of();
      if (!consequences.confirm(cluster, warnings)) {
        return 0;
      }
      if (total > previous) {
        add(admin, false);
      }
      cluster
          .format()
          .print(
              object(
                  "name",
                  name,
                  "previous",
                  previous,
                  "partitionCount",
                  total,
                  "warnings",
                  warnings),
              total == previous
                  ? current
                  : "topic %s now has %d partitions (previously %d)"
                      .formatted(name, total, previous));
      return 0;
    }
  }

  private List<String> losses(Admin admin) throws ExecutionException, InterruptedException {
    add(admin, true); // a rejected change loses nothing
    return consequences.warnings(
        Previews.of(cluster, List.of(new ProposedChange.AddPartitions(name, total))));
  }

  private void add(Admin admin, boolean validateOnly)
      throws ExecutionException, InterruptedException {
    admin
        .createPartitions(
            Map.of(name, NewPartitions.increaseTo(total)),
            new CreatePartitionsOptions().validateOnly(validateOnly))
        .all()
        .get();
  }
}
