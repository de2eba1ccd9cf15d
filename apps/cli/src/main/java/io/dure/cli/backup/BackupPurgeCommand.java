package io.dure.cli.backup;

import static io.dure.text.Json.object;
import static io.dure.text.ProgramName.DURE;

import io.dure.base.TopicId;
import io.dure.cli.terminal.Confirmation;
import io.dure.cli.terminal.EarlierLocationsText;
import io.dure.cli.terminal.ProgressLines;
import io.dure.rpc.BackupAdminRequest.ClusterBackup;
import io.dure.rpc.BackupAdminRequest.ErasedTopic;
import io.dure.rpc.BackupAdminRequest.ListRestorePoints;
import io.dure.rpc.BackupAdminRequest.ListedPoint;
import io.dure.rpc.BackupAdminRequest.PurgeFromBackup;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dure backup purge}: finds erased topics in the restore points, and removes them. */
@Command(
    name = "purge",
    description = "Remove a topic that the cluster has already erased from all restore points.")
final class BackupPurgeCommand extends BackupClient {
  @Parameters(paramLabel = "TOPIC", description = "The topic's name in the restore points.")
  String name = "";

  @Option(names = "--id", paramLabel = "ID", description = "Purge only the topic with this ID.")
  Optional<String> id = Optional.empty();

  @Option(
      names = "--point",
      paramLabel = "NAME",
      description = "Search only this restore point for it.")
  Optional<String> point = Optional.empty();

  @Option(names = "--yes", description = "Do not ask for confirmation.")
  boolean yes;

  @Override
  public Integer call() throws Exception {
    ClusterBackup backup = ownBackup();
    cluster.settings().announceFallback();
    show("backup", backup.url());
    List<ErasedTopic> topics = search(pointsOf(backup));
    topics.forEach(
        it -> show("purges", "%s with ID %s, in point %s".formatted(name, it.id(), it.point())));
    if (!yes) {
      Confirmation.require("Remove the records from all restore points? This cannot be undone.");
    }
    for (ErasedTopic topic : topics) {
      var request =
          new PurgeFromBackup(name, List.of(topic.point()), Optional.of(topic.id()), false);
      if (send(request).erased().isEmpty()) {
        throw failure(
            "the topic with ID %s was not purged, because point %s no longer has it; repeat the command"
                .formatted(topic.id(), topic.point()));
      }
    }
    List<String> earlier = topics.stream().flatMap(it -> it.earlierLocations().stream()).toList();
    cluster
        .format()
        .print(
            object(
                "topic",
                name,
                "ids",
                topics.stream().map(it -> it.id().toString()).toList(),
                "backup",
                backup.url(),
                "earlierLocations",
                earlier),
            "purged %s; %s backup status lists it until its objects are deleted%s"
                .formatted(name, DURE, EarlierLocationsText.of(earlier)));
    return 0;
  }

  private ClusterBackup ownBackup() throws Exception {
    String url = status().url().orElseThrow(() -> failure("the cluster has no backup"));
    return send(new ListRestorePoints(Optional.of(url))).clusters().stream()
        .findFirst()
        .orElseThrow(() -> failure(url + " has no restore point"));
  }

  private List<String> pointsOf(ClusterBackup backup) {
    var options = new PointOptions();
    options.name = point;
    return point.isPresent()
        ? List.of(options.point(this, backup).name())
        : backup.points().stream().map(ListedPoint::name).toList();
  }

  /** Searches from the oldest point, which expires first. Fails unless it finds an erased topic. */
  private List<ErasedTopic> search(List<String> points) throws Exception {
    Map<TopicId, ErasedTopic> erased = new LinkedHashMap<>();
    Set<String> existing = new TreeSet<>();
    try (var progress = new ProgressLines(messages(), "no changes were made")) {
      for (int from = 0; from < points.size(); from += PurgeFromBackup.MAX_POINTS) {
        int end = Math.min(points.size(), from + PurgeFromBackup.MAX_POINTS);
        var request = new PurgeFromBackup(name, points.subList(from, end), Optional.empty(), true);
        var found = await(progress, () -> Optional.of(send(request)));
        found.erased().forEach(it -> erased.put(it.id(), it));
        existing.addAll(found.existing());
        found.problems().forEach(it -> show("not searched", it));
        if (end < points.size()) {
          progress.print(List.of("searched %d of %d points".formatted(end, points.size())));
        }
      }
    }
    erased.keySet().removeIf(it -> id.filter(given -> !given.equals(it.toString())).isPresent());
    if (erased.isEmpty()) {
      throw failure(
          existing.isEmpty() || id.isPresent()
              ? "no searched restore point has an erased topic %s%s; %s backup list --point NAME shows the topics of a point"
                  .formatted(name, id.map(it -> " with ID " + it).orElse(""), DURE)
              : "the cluster still has this topic, so nothing was purged. To erase it from the cluster and the backup, run: %s topic delete %s --purge"
                  .formatted(DURE, String.join(" ", existing)));
    }
    if (!existing.isEmpty()) {
      show("keeps", String.join(", ", existing) + ", which the cluster still has under another ID");
    }
    return List.copyOf(erased.values());
  }
}
