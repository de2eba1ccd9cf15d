package io.dure.cli.topic;

import static io.dure.text.Json.object;
import static io.dure.text.ProgramName.DURE;

import io.dure.base.TopicId;
import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.DureAdmin;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.EarlierLocationsText;
import io.dure.rpc.AdminRequest.ListDeletedTopics;
import io.dure.rpc.AdminRequest.PurgeTopic;
import io.dure.text.Units;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicCollection;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import picocli.CommandLine.Option;

/**
 * The options {@code --purge} and {@code --id} of {@code dure topic delete}. All names are resolved
 * before anything is erased.
 */
final class TopicPurge {
  @Option(
      names = "--purge",
      description =
          "Erase the records immediately, and with ALTER on the cluster also from the backup."
              + " Also applies to deleted topics.")
  boolean purge;

  @Option(
      names = "--id",
      paramLabel = "ID",
      description = "With --purge, erase only the deleted topic with this ID.")
  Optional<String> id = Optional.empty();

  boolean isRequested() {
    if (id.isPresent() && !purge) {
      throw new CommandException("--id requires --purge");
    }
    return purge;
  }

  int run(ClusterOptions cluster, Admin admin, List<String> names)
      throws ExecutionException, InterruptedException {
    DureAdmin dure = cluster.connection().dureAdmin();
    List<Uuid> live = new ArrayList<>();
    List<TopicId> deleted = new ArrayList<>();
    for (String name : names) {
      Optional<Uuid> existing = id.isPresent() ? Optional.empty() : idOf(admin, name);
      if (existing.isPresent()) {
        requireUnambiguous(dure, name);
        live.add(existing.get());
      } else {
        DeletedTopics.require(dure, name, id).forEach(topic -> deleted.add(topic.id()));
      }
    }
    List<PurgeTopic.Response> results = new ArrayList<>();
    for (Uuid topic : live) {
      admin.deleteTopics(TopicCollection.ofTopicIds(List.of(topic))).all().get();
      var value = new UUID(topic.getMostSignificantBits(), topic.getLeastSignificantBits());
      results.add(dure.call(new PurgeTopic(new TopicId(value))));
    }
    for (TopicId topic : deleted) {
      results.add(dure.call(new PurgeTopic(topic)));
    }
    report(cluster, names, results);
    return 0;
  }

  private static void report(
      ClusterOptions cluster, List<String> names, List<PurgeTopic.Response> results) {
    boolean fromBackup = results.stream().allMatch(PurgeTopic.Response::fromBackup);
    Optional<Long> keptMs =
        results.stream().flatMap(it -> it.keptInBackupMs().stream()).findFirst();
    String backup =
        keptMs
            .map(ms ->
                (" from the cluster%nThe backup keeps erased topics for up to %s"
                        + " (backup.retention.ms). To erase one there, a user with ALTER on the"
                        + " cluster can run: %s backup purge TOPIC")
                    .formatted(Units.formatDuration(ms), DURE))
            .orElse(fromBackup ? " from the cluster, and began to purge the backup" : "");
    List<String> earlier = results.stream().flatMap(it -> it.earlierLocations().stream()).toList();
    cluster
        .format()
        .print(
            object(
                "deleted", names,
                "purged", true,
                "purgedFromBackup", fromBackup,
                "keptInBackupMs", keptMs,
                "earlierLocations", earlier),
            "erased " + String.join(", ", names) + backup + EarlierLocationsText.of(earlier));
  }

  private static Optional<Uuid> idOf(Admin admin, String name)
      throws ExecutionException, InterruptedException {
    try {
      var topics = admin.describeTopics(List.of(name)).allTopicNames().get();
      return Optional.of(Objects.requireNonNull(topics.get(name)).topicId());
    } catch (ExecutionException failure) {
      if (failure.getCause() instanceof UnknownTopicOrPartitionException) {
        return Optional.empty();
      }
      throw failure;
    }
  }

  /** A client may have recreated the topic that the user knows as deleted. */
  private static void requireUnambiguous(DureAdmin dure, String name)
      throws ExecutionException, InterruptedException {
    if (!dure.call(new ListDeletedTopics(Optional.of(name))).topics().isEmpty()) {
      throw new CommandException(
          ("%s is the name of both an existing and a deleted topic, so nothing was erased. To erase"
                  + " the deleted topic, add --id with the ID that %s topic deleted shows. To erase"
                  + " both, first delete the existing topic without --purge.")
              .formatted(name, DURE));
    }
  }
}
