package io.dure.cli.topic;

import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.DeletionResult;
import io.dure.cli.client.RequiredAccess;
import io.dure.cli.client.Topics;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code dure topic}: creates, shows, changes, and deletes topics. */
@Command(
    name = "topic",
    mixinStandardHelpOptions = true,
    description = "Create, list, describe, change, and delete topics.",
    subcommands = {
      TopicCreateCommand.class,
      TopicListCommand.class,
      TopicDescribeCommand.class,
      TopicProducersCommand.class,
      AddPartitionsCommand.class,
      ReassignCommand.class,
      TruncateCommand.class,
      TopicCommand.Delete.class,
      TopicDeletedCommand.class,
      TopicRestoreCommand.class
    },
    synopsisSubcommandLabel = "COMMAND")
public final class TopicCommand {
  private TopicCommand() {}

  @Command(
      name = "delete",
      mixinStandardHelpOptions = true,
      description = "Delete topics. By default, they can be restored for a day.")
  static final class Delete implements Callable<Integer> {
    @Mixin ClusterOptions cluster = new ClusterOptions();

    @Parameters(paramLabel = "NAME", arity = "1..*", description = "Topics to delete.")
    List<String> names = List.of();

    @Mixin TopicPurge purge = new TopicPurge();

    @Override
    public Integer call() throws Exception {
      if (purge.isRequested()) {
        return purge.run(cluster, names);
      }
      try (Admin admin = cluster.majorityAdmin()) {
        new DeletionResult(
                names,
                admin.deleteTopics(Set.copyOf(names)).topicNameValues(),
                failure ->
                    failure instanceof UnknownTopicOrPartitionException
                        ? Optional.of(Topics.NO_SUCH_TOPIC)
                        : Optional.empty(),
                name ->
                    RequiredAccess.to(
                        cluster, AclOperation.DELETE, ResourceType.TOPIC, List.of(name)))
            .report(cluster);
        return 0;
      }
    }
  }
}
