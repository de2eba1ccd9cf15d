package io.dure.cli.backup;

import io.dure.cli.terminal.CommandException;
import io.dure.model.PointRef;
import io.dure.rpc.BackupAdminRequest;
import io.dure.rpc.BackupAdminRequest.ClusterBackup;
import io.dure.text.ProgramName;
import io.dure.text.TimeExpression;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine.Option;

/** The options that select a cluster's backup and one of its restore points. */
final class PointOptions {
  @Option(
      names = "--from",
      paramLabel = "URL",
      description = "s3://BUCKET/PREFIX, or a directory on the brokers (default: backup.url).")
  Optional<String> from = Optional.empty();

  @Option(
      names = "--point",
      paramLabel = "NAME",
      description = "Restore point (default: the newest).")
  Optional<String> name = Optional.empty();

  @Option(
      names = "--at",
      paramLabel = "TIME",
      description = "Use the newest restore point up to this time, such as 2h or 2026-01-31T08:00.")
  Optional<String> time = Optional.empty();

  /** Returns whether the user has chosen a point. */
  boolean isChosen() {
    return name.isPresent() || time.isPresent();
  }

  /**
   * Prefers the cluster's own backup if {@code wantsOwn}, and otherwise ignores it unless named.
   */
  ClusterBackup backup(BackupClient client, boolean wantsOwn) throws Exception {
    Optional<String> url = from.map(PointOptions::url);
    List<ClusterBackup> all = client.send(new BackupAdminRequest.ListRestorePoints(url)).clusters();
    List<ClusterBackup> preferred =
        all.stream()
            .filter(it -> it.isOwn() == wantsOwn || url.equals(Optional.of(it.url())))
            .toList();
    List<ClusterBackup> left = preferred.isEmpty() && wantsOwn ? all : preferred;
    if (left.size() == 1) {
      all.stream()
          .filter(it -> url.isPresent() && !it.isOwn() && !left.contains(it))
          .forEach(it -> client.show("another cluster's backup", it.url()));
      return left.getFirst();
    }
    String problem =
        all.isEmpty()
            ? "no restore point; check the location, which the brokers must be able to read"
            : (left.isEmpty()
                    ? "only this cluster's own backup"
                    : "the backups of several clusters")
                + "; select one with --from:";
    throw new CommandException(
        all.stream()
            .map(it -> "\n  " + it.url() + "  newest point " + it.points().getLast().name())
            .collect(Collectors.joining("", url.orElse("backup.url") + " has " + problem, "")));
  }

  PointRef point(BackupClient client, ClusterBackup backup) {
    if (name.isPresent() && time.isPresent()) {
      throw client.failure("use only one of --point and --at");
    }
    String chosen =
        name.or(() -> time.map(it -> newestUntil(it, backup)))
            .orElse(backup.points().getLast().name());
    if (backup.points().stream().noneMatch(it -> it.name().equals(chosen))) {
      throw client.failure(
          "%s has no point '%s'; %s backup list shows the points"
              .formatted(backup.url(), chosen, ProgramName.DURE));
    }
    return new PointRef(backup.url(), chosen);
  }

  private static String newestUntil(String time, ClusterBackup backup) {
    long untilMs;
    try {
      untilMs = TimeExpression.parse(time, System.currentTimeMillis(), ZoneId.systemDefault());
    } catch (IllegalArgumentException e) {
      throw new CommandException(String.valueOf(e.getMessage()));
    }
    return backup.points().reversed().stream()
        .filter(it -> it.timeMs() <= untilMs)
        .findFirst()
        .orElseThrow(() ->
            new CommandException(
                "there is no restore point up to %s; the oldest is %s"
                    .formatted(Instant.ofEpochMilli(untilMs), backup.points().getFirst().name())))
        .name();
  }

  private static String url(String location) {
    return location.matches("(?s)\\s*(\\w+:.*)?")
        ? location.replaceFirst("/+$", "")
        : "file://" + Path.of(location).toAbsolutePath().normalize();
  }
}
