package io.dure.cli.topic;

import static io.dure.text.Json.object;
import static io.dure.text.ProgramName.DURE;

import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.DureAdmin;
import io.dure.cli.client.RequiredAccess;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.CommandWords;
import io.dure.cli.terminal.Plural;
import io.dure.rpc.AdminRequest.ListDeletedTopics;
import io.dure.rpc.AdminRequest.RestoreTopic;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.apache.kafka.common.errors.TopicExistsException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dure topic restore}: undoes the deletion of a topic. */
@Command(
    name = "restore",
    mixinStandardHelpOptions = true,
    description = "Restore a deleted topic with its records, settings, and group offsets.")
final class TopicRestoreCommand implements Callable<Integer>, RequiredAccess.Known {
  @Mixin ClusterOptions cluster = new ClusterOptions();

  @Parameters(paramLabel = "NAME", description = "Name of the deleted topic.")
  String name = "";

  @Option(names = "--as", paramLabel = "NEW", description = "Restore the topic under this name.")
  Optional<String> as = Optional.empty();

  @Option(
      names = "--id",
      paramLabel = "ID",
      description = "Select one of several deleted topics with this name (default: the newest).")
  Optional<String> id = Optional.empty();

  @Override
  public RequiredAccess requiredAccess() {
    return new RequiredAccess(
        cluster,
        List.of(
            RequiredAccess.grant("read topic", name),
            RequiredAccess.grant("delete topic", name),
            RequiredAccess.grant("create topic", as.orElse(name))));
  }

  @Override
  public Integer call() throws Exception {
    DureAdmin admin = cluster.connection().dureAdmin();
    List<ListDeletedTopics.Topic> found = DeletedTopics.require(admin, name, id);
    ListDeletedTopics.Topic topic = found.getFirst();
    String newName = as.orElse(name);
    try {
      var _ = admin.call(new RestoreTopic(topic.id(), newName));
    } catch (TopicExistsException e) {
      throw new CommandException(
          "topic %s already exists; delete it, or choose another name: %s topic restore --as NEW %s"
              .formatted(newName, DURE, CommandWords.last(name)));
    }
    cluster
        .format()
        .print(
            object(
                "restored", newName,
                "id", topic.id().toString(),
                "partitions", topic.partitions()),
            "restored %s%s with %s%s"
                .formatted(
                    name,
                    as.map(it -> " as " + it).orElse(""),
                    Plural.count(topic.partitions(), "partition"),
                    found.size() > 1
                        ? "; " + DURE + " topic deleted shows earlier topics with this name"
                        : ""));
    return 0;
  }
}
