package io.dure.cli.topic;

import static io.dure.text.Json.object;
import static io.dure.text.ProgramName.DURE;

import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.Consequences;
import io.dure.cli.client.DeletionResult;
import io.dure.cli.client.Previews;
import io.dure.cli.client.RequiredAccess;
import io.dure.cli.client.TopicNames;
import io.dure.cli.client.Topics;
import io.dure.cli.terminal.CommandWords;
import io.dure.cli.terminal.Plural;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.rpc.AdminRequest.ListDeletedTopics;
import io.dure.rpc.ProposedChange;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicListing;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code dure topic delete}: deletes topics, and reports until when they can be restored. */
@Command(
    name = "delete",
    mixinStandardHelpOptions = true,
    description = "Delete topics. By default, they can be restored for a day.")
final class TopicDeleteCommand implements Callable<Integer> {
  /** The broker that lists the deleted topics may learn of the deletion after the command. */
  private static final int LIST_ATTEMPTS = 10;

  private static final int RETRY_BACKOFF_MS = 100;

  @Mixin ClusterOptions cluster = new ClusterOptions();

  @Parameters(paramLabel = "NAME", arity = "1..*", description = "Topics to delete.")
  List<String> arguments = List.of();

  @Mixin TopicNames topics = new TopicNames();
  @Mixin TopicPurge purge = new TopicPurge();

  @Mixin Consequences consequences = new Consequences();

  @Override
  public Integer call() throws Exception {
    boolean erases = purge.isRequested();
    try (Admin admin = cluster.connection().majorityAdmin()) {
      List<String> names =
          erases && topics.isRegex
              ? TopicPurge.matching(cluster, admin, arguments)
              : topics.resolve(admin, arguments);
      String count = Plural.count(names.size(), "topic");
      if (topics.isRegex) {
        TerminalOutput.standardError().line("matched " + count + ": " + String.join(", ", names));
      }
      Optional<TopicPurge.Selection> purged =
          erases ? Optional.of(purge.select(cluster, admin, names)) : Optional.empty();
      List<String> live = purged.map(it -> List.copyOf(it.live().keySet())).orElse(names);
      if (consequences.isDryRun()) {
        Topics.describe(admin, live);
      }
      var changes = live.stream().map(it -> new ProposedChange.DeleteTopic(it, erases)).toList();
      var warnings = new ArrayList<>(consequences.warnings(Previews.of(cluster, changes)));
      var retained = new LinkedHashSet<>(names);
      live.forEach(retained::remove);
      if (!retained.isEmpty()) {
        warnings.add(
            "this erases the deleted %s permanently"
                .formatted(Plural.shortList("topic", retained)));
      }
      String question = erases ? "Erase " + count + " permanently?" : "Delete " + count + "?";
      if (!(topics.isRegex
          ? consequences.require(cluster, warnings, question)
          : consequences.confirm(cluster, warnings))) {
        return 0;
      }
      if (purged.isPresent()) {
        return TopicPurge.run(cluster, admin, names, purged.get());
      }
      Collection<TopicListing> existing = admin.listTopics().listings().get();
      var result =
          new DeletionResult(
              names,
              admin.deleteTopics(names).topicNameValues(),
              failure ->
                  failure instanceof UnknownTopicOrPartitionException
                      ? Optional.of(Topics.NO_SUCH_TOPIC)
                      : Optional.empty(),
              name ->
                  RequiredAccess.to(
                      cluster, AclOperation.DELETE, ResourceType.TOPIC, List.of(name)));
      var deleted = Set.copyOf(result.deleted());
      Map<String, String> until =
          restorableUntil(
              existing.stream()
                  .filter(it -> deleted.contains(it.name()))
                  .map(TopicListing::topicId)
                  .collect(Collectors.toSet()));
      try {
        result.report(cluster, object("restorableUntil", until));
      } finally {
        advise(result.deleted(), until);
      }
      return 0;
    }
  }

  /**
   * Returns the times by name. Topics are identified by ID, because a name can be deleted twice.
   */
  private Map<String, String> restorableUntil(Set<Uuid> ids) throws InterruptedException {
    var until = new TreeMap<String, String>();
    try {
      for (int i = 0; i < LIST_ATTEMPTS && until.size() < ids.size(); i++) {
        Thread.sleep(i == 0 ? 0 : RETRY_BACKOFF_MS);
        cluster
            .connection()
            .dureAdmin()
            .call(new ListDeletedTopics(Optional.empty()))
            .topics()
            .stream()
            .filter(it -> ids.contains(Uuid.fromString(it.id().toString())))
            .forEach(it -> until.put(it.name(), TopicDeletedCommand.time(it.expiresMs())));
      }
    } catch (KafkaException | ExecutionException _) {
      // The deletion has succeeded. Apache Kafka does not support this request.
    }
    return until;
  }

  private void advise(List<String> deleted, Map<String, String> until) {
    TerminalOutput errors = TerminalOutput.standardError();
    if (!until.isEmpty() && !cluster.json()) {
      var times = new TreeSet<>(until.values());
      errors.line(
          "restore until %s%s with: %s topic restore %s%s"
              .formatted(
                  times.first(),
                  times.size() > 1 ? " or later" : "",
                  DURE,
                  cluster.selectionOptions(),
                  deleted.size() == 1 ? CommandWords.last(deleted.getFirst()) : "NAME"));
    }
    List<String> others = deleted.stream().filter(name -> !until.containsKey(name)).toList();
    if (!others.isEmpty() && !cluster.json()) {
      errors.line("the cluster does not list as restorable: " + String.join(", ", others));
    }
  }
}
