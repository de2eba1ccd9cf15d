package io.dure.cli.topic;

import static io.dure.text.Json.object;
import static io.dure.text.ProgramName.DURE;

import io.dure.base.TopicId;
import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.DureAdmin;
import io.dure.cli.client.TopicNames;
import io.dure.cli.client.Topics;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.EarlierLocationsText;
import io.dure.cli.terminal.RemainingWork;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.rpc.AdminRequest.ListDeletedTopics;
import io.dure.rpc.AdminRequest.PurgeTopic;
import io.dure.text.Units;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicCollection;
import org.apache.kafka.common.Uuid;
import picocli.CommandLine.Option;

/**
 * The options {@code --purge} and {@code --id} of {@code dure topic delete}. All names are resolved
 * before anything is erased.
 */
public final class TopicPurge {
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

  /** The topics to erase: those that exist, by name, and those that are deleted. */
  record Selection(Map<String, Uuid> live, List<TopicId> deleted) {}

  /** Returns the names of the existing and the deleted topics that match the patterns. */
  static List<String> matching(ClusterOptions cluster, Admin admin, List<String> patterns)
      throws ExecutionException, InterruptedException {
    var deleted = cluster.connection().dureAdmin().call(new ListDeletedTopics(Optional.empty()));
    var names = new TreeSet<>(admin.listTopics().names().get());
    deleted.topics().forEach(it -> names.add(it.name()));
    return TopicNames.among(List.copyOf(names), patterns);
  }

  Selection select(ClusterOptions cluster, Admin admin, List<String> names)
      throws ExecutionException, InterruptedException {
    DureAdmin dure = cluster.connection().dureAdmin();
    Map<String, TopicDescription> existing =
        id.isPresent() ? Map.of() : Topics.existing(admin, names);
    Map<String, Uuid> live = new LinkedHashMap<>();
    List<TopicId> deleted = new ArrayList<>();
    Predicate<String> mayBeDeleted = mayBeDeleted(dure);
    var unresolved = new RemainingWork("name");
    int namesLeft = names.size();
    for (String name : names) {
      TopicDescription topic = existing.get(name);
      if (topic == null) {
        DeletedTopics.require(dure, name, id).forEach(it -> deleted.add(it.id()));
      } else {
        if (mayBeDeleted.test(name)) {
          requireUnambiguous(dure, name);
        }
        live.put(name, topic.topicId());
      }
      unresolved.report(--namesLeft);
    }
    return new Selection(live, deleted);
  }

  static int run(ClusterOptions cluster, Admin admin, List<String> names, Selection selection)
      throws ExecutionException, InterruptedException {
    DureAdmin dure = cluster.connection().dureAdmin();
    report(cluster, names, erase(admin, dure, selection.live().values(), selection.deleted()));
    return 0;
  }

  /** Erases one topic at a time, so that an interruption leaves at most one merely deleted. */
  public static List<PurgeTopic.Response> erase(
      Admin admin, DureAdmin dure, Collection<Uuid> live, List<TopicId> deleted)
      throws ExecutionException, InterruptedException {
    int total = live.size() + deleted.size();
    var remaining = new RemainingWork("topic");
    List<PurgeTopic.Response> results = new ArrayList<>();
    try {
      for (Uuid topic : live) {
        admin.deleteTopics(TopicCollection.ofTopicIds(List.of(topic))).all().get();
        var value = new UUID(topic.getMostSignificantBits(), topic.getLeastSignificantBits());
        results.add(dure.call(new PurgeTopic(new TopicId(value))));
        remaining.report(total - results.size());
      }
      for (TopicId topic : deleted) {
        results.add(dure.call(new PurgeTopic(topic)));
        remaining.report(total - results.size());
      }
      return results;
    } finally {
      if (!results.isEmpty() && results.size() < total) {
        TerminalOutput.standardError()
            .line("erased %d of %d topics".formatted(results.size(), total));
      }
    }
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

  /** Returns a test for the names of deleted topics. It accepts any if the list is incomplete. */
  private static Predicate<String> mayBeDeleted(DureAdmin dure)
      throws ExecutionException, InterruptedException {
    var topics = dure.call(new ListDeletedTopics(Optional.empty())).topics();
    Set<String> names =
        topics.stream().map(ListDeletedTopics.Topic::name).collect(Collectors.toSet());
    return name -> topics.size() == ListDeletedTopics.MAX_TOPICS || names.contains(name);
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
