package io.dure.cli.topic;

import picocli.CommandLine.Command;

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
      TopicConsumersCommand.class,
      AddPartitionsCommand.class,
      ReassignCommand.class,
      TruncateCommand.class,
      TopicDeleteCommand.class,
      TopicDeletedCommand.class,
      TopicRestoreCommand.class
    },
    synopsisSubcommandLabel = "COMMAND")
public final class TopicCommand {
  private TopicCommand() {}
}
