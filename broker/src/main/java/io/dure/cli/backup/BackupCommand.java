package io.dure.cli.backup;

import static io.dure.text.Json.object;
import static io.dure.text.ProgramName.DURE;
import static io.dure.text.Units.formatDuration;

import io.dure.cli.client.DefaultTimeout;
import io.dure.cli.terminal.Bytes;
import io.dure.cli.terminal.Plural;
import io.dure.cli.terminal.ProgressLines;
import io.dure.cli.terminal.TerminalOutput.Cell;
import io.dure.model.BackupStatus;
import io.dure.model.PointRef;
import io.dure.rpc.BackupAdminRequest;
import io.dure.rpc.BackupAdminRequest.ClusterBackup;
import io.dure.rpc.BackupAdminRequest.CreateRestorePoint;
import io.dure.text.JsonWriter.Inline;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** {@code dure backup}: shows, takes, verifies and restores the points of a backup. */
@Command(
    name = "backup",
    mixinStandardHelpOptions = true,
    defaultValueProvider = DefaultTimeout.OfRequest.class,
    scope = ScopeType.INHERIT,
    description = "Inspect the continuous backup, and restore a cluster or a topic from it.",
    subcommands = {
      BackupCommand.Status.class,
      BackupCommand.Create.class,
      BackupCommand.ListPoints.class,
      BackupVerifyCommand.class,
      BackupRestoreCommand.class
    })
public final class BackupCommand {
  private BackupCommand() {}

  private static String text(BackupStatus.Attempt attempt) {
    return attempt.pendingPartitions() == 0
        ? "taking a point"
        : "uploading %s of %s"
            .formatted(
                Bytes.text(attempt.pendingBytes()),
                Plural.count(attempt.pendingPartitions(), "partition"));
  }

  @Command(name = "status", description = "Show the newest restore point, problems and restores.")
  static final class Status extends BackupClient {
    record Result(Optional<Long> ageMs, @Inline BackupStatus status) {}

    @Override
    public Integer call() throws Exception {
      BackupStatus status = status();
      Optional<Long> ageMs = status.newest().map(it -> Math.max(0, status.nowMs() - it.timeMs()));
      if (cluster.json()) {
        cluster.print(new Result(ageMs, status), "");
        return 0;
      }
      show("backup", List.of(status.url().orElse("none; start all brokers with backup.url")));
      if (status.url().isPresent()) {
        String missing = status.isKnown() ? "none yet" : "unknown; the backup has not been read";
        Optional<String> newest =
            status
                .newest()
                .map(it -> it.name() + ", " + formatDuration(ageMs.orElseThrow()) + " old");
        show("newest point", List.of(newest.orElse(missing)));
        show(
            "points",
            List.of(
                "%s, taken every %s and kept for %s"
                    .formatted(
                        status.isKnown() ? status.points() : "unknown",
                        formatDuration(status.intervalMs()),
                        formatDuration(status.retentionMs()))));
      }
      show("in progress", status.attempt().map(BackupCommand::text).stream().toList());
      showProblem("failing", status.problem(), status);
      showProblem("expiry failing", status.expiryProblem(), status);
      status.newest().ifPresent(it -> show("notice", it.notices()));
      status
          .restore()
          .ifPresent(it -> {
            String source = it.from().name() + " of " + it.from().url();
            show("restore from " + source, List.of(BackupRestoreCommand.text(it)));
            showProblem("restore failing", it.problem(), status);
            show("restore notice", it.notices());
          });
      return 0;
    }

    private void showProblem(
        String label, Optional<BackupStatus.Problem> problem, BackupStatus status) {
      problem.ifPresent(it ->
          show(
              label + " for " + formatDuration(status.nowMs() - it.sinceMs()), List.of(it.text())));
    }
  }

  @Command(name = "create", description = "Take a restore point now, and wait until it is stored.")
  static final class Create extends BackupClient {
    @Option(names = "--full", description = "Upload all records again, to replace damaged objects.")
    boolean full;

    @Option(
        names = "--take-over",
        description =
            "Claim a backup that a copy of this cluster has written. Stop the copy first.")
    boolean takeOver;

    private Optional<CreateRestorePoint.Response> request = Optional.empty();

    @Override
    public Integer call() throws Exception {
      try (var progress = new ProgressLines(messages(), "the cluster still takes the point")) {
        BackupStatus.Point point = await(progress, () -> poll(progress));
        cluster.print(point, "stored restore point " + point.name());
        show("notice", point.notices());
      }
      return 0;
    }

    private Optional<BackupStatus.Point> poll(ProgressLines progress) throws Exception {
      var sent = request.isPresent() ? request.get() : send(new CreateRestorePoint(full, takeOver));
      // The request is repeated unless its controller responds.
      request = Optional.empty();
      BackupStatus status = status();
      if (!status.controller().equals(sent.controller())) {
        return Optional.empty();
      }
      request = Optional.of(sent);
      long fromMs = sent.requestedMs();
      var point = status.newest().filter(it -> it.timeMs() >= fromMs);
      var problem = status.problem().filter(it -> point.isEmpty() && it.attemptMs() >= fromMs);
      problem.ifPresent(it -> {
        // An attempt in progress may be a long upload that succeeds.
        long untilMs = status.attempt().isEmpty() ? status.nowMs() : it.attemptMs();
        if (it.isPermanent() || untilMs - Math.max(fromMs, it.sinceMs()) >= cluster.timeoutMs) {
          throw failure(
              "no point was stored: %s\nThe cluster keeps trying; see %s backup status"
                  .formatted(it.text(), DURE));
        }
      });
      status
          .attempt()
          .filter(it -> problem.isEmpty() || it.pendingPartitions() > 0)
          .map(BackupCommand::text)
          .or(() -> problem.map(it -> "retrying: " + it.text()))
          .ifPresent(it -> progress.print(List.of(it)));
      return point;
    }
  }

  @Command(name = "list", description = "List the restore points, or with --point its topics.")
  static final class ListPoints extends BackupClient {
    @Mixin PointOptions source = new PointOptions();

    record Topic(String name, int partitions, long offsets) {}

    @Override
    public Integer call() throws Exception {
      ClusterBackup backup = source.backup(this, true);
      if (source.name.isPresent()) {
        describe(source.point(this, backup));
      } else if (cluster.json()) {
        cluster.print(backup, "");
      } else {
        long nowMs = System.currentTimeMillis();
        show("backup", List.of(backup.url()));
        messages()
            .table(
                List.of("POINT", "AGE"),
                backup.points().stream()
                    .map(it ->
                        List.of(Cell.of(it.name()), Cell.of(formatDuration(nowMs - it.timeMs()))))
                    .toList());
      }
      return 0;
    }

    private void describe(PointRef ref) throws Exception {
      var point = send(new BackupAdminRequest.DescribeRestorePoint(ref));
      List<Topic> topics =
          point.topics().stream()
              .filter(it -> !it.isInternal())
              .map(it ->
                  new Topic(
                      it.name(),
                      it.partitions().size(),
                      it.partitions().stream().mapToLong(p -> p.end() - p.start()).sum()))
              .toList();
      cluster.print(
          object("point", ref, "topics", topics, "notices", point.notices()),
          "point " + ref.name());
      if (!cluster.json()) {
        messages()
            .table(
                List.of("TOPIC", "PARTITIONS", "OFFSETS"),
                topics.stream()
                    .map(it ->
                        List.of(
                            Cell.of(it.name()), Cell.of(it.partitions()), Cell.of(it.offsets())))
                    .toList());
        show("notice", point.notices());
      }
    }
  }
}
