package io.dure.cli.backup;

import static io.dure.text.Json.object;
import static io.dure.text.ProgramName.DURE;
import static io.dure.text.Units.formatDuration;

import io.dure.cli.client.DefaultTimeout;
import io.dure.cli.terminal.ProgressLines;
import io.dure.cli.terminal.TerminalOutput.Cell;
import io.dure.doctor.BackupCheck;
import io.dure.model.BackupStatus;
import io.dure.model.PointRef;
import io.dure.model.RestoreOptions;
import io.dure.rpc.BackupAdminRequest;
import io.dure.rpc.BackupAdminRequest.CreateRestorePoint;
import io.dure.text.Bytes;
import io.dure.text.JsonWriter.Inline;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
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
    description = "Inspect the continuous backup, and restore a cluster or topics from it.",
    subcommands = {
      BackupCommand.Status.class,
      BackupCommand.Create.class,
      BackupCommand.ListPoints.class,
      BackupVerifyCommand.class,
      AcceptDamageCommand.class,
      BackupPurgeCommand.class,
      BackupRestoreCommand.class
    })
public final class BackupCommand {
  private BackupCommand() {}

  private static String text(BackupStatus.Attempt attempt) {
    long bytes = attempt.pendingBytes();
    return bytes == 0 ? "creating a restore point" : "uploading; " + Bytes.text(bytes) + " left";
  }

  @Command(
      name = "status",
      description = "Show the newest restore point, damage, problems and restores.")
  static final class Status extends BackupClient {
    @Override
    public Integer call() throws Exception {
      record Result(Optional<Long> ageMs, Optional<Long> checkAgeMs, @Inline BackupStatus status) {}
      BackupStatus status = status();
      Optional<Long> ageMs = BackupCheck.ageMs(status);
      if (cluster.json()) {
        cluster.format().print(new Result(ageMs, BackupCheck.checkAgeMs(status), status), "");
        return 0;
      }
      show("backup", status.url().orElse("none; start all brokers with backup.url"));
      if (status.url().isPresent()) {
        String age = ageMs.map(ms -> ", " + formatDuration(ms) + " old").orElse("");
        String none = status.problem().isEmpty() ? "none yet" : "none found";
        String missing = status.isKnown() ? none : "unknown; the backup has not been read";
        show(
            "newest point",
            status
                .newest()
                .map(it -> it.name() + age + (it.unavailableTopics() > 0 ? ", incomplete" : ""))
                .orElse(missing));
        String interval = ", taken every " + formatDuration(status.intervalMs());
        show("points", (status.isKnown() ? status.points() : "unknown") + interval);
        new HealthLines(cluster.selectionOptions(), this::show).print(status);
      }
      status.attempt().ifPresent(it -> show("in progress", text(it)));
      status.problem().ifPresent(it -> show("failing", it.text()));
      status.expiryProblem().ifPresent(it -> show("expiry failing", it.text()));
      status.newest().ifPresent(it -> it.notices().forEach(text -> show("notice", text)));
      status.settingNotices().forEach(it -> show("notice", it));
      status.restore().ifPresent(this::showRestore);
      return 0;
    }

    private void showRestore(BackupStatus.Restore restore) {
      show("restore", BackupRestoreCommand.text(restore));
      show("  point", restore.from().name() + " of " + restore.from().url());
      restore.problem().ifPresent(it -> show("  failing", it.text()));
      restore.unacceptedGaps().forEach(it -> show("  unaccepted gap", it.gap().text()));
      restore.gaps().forEach(it -> show("  accepted gap", it.text()));
      restore.notices().forEach(it -> show("  notice", it));
    }
  }

  @Command(
      name = "create",
      description = "Take a restore point now. Fails unless it is stored with all records.")
  static final class Create extends BackupClient {
    @Option(names = "--full", description = "Upload all records again, to replace damaged objects.")
    boolean full;

    @Option(
        names = "--take-over",
        description =
            "Claim the backup from a copy of this cluster, or continue without lost restore points.")
    boolean takeOver;

    private Optional<CreateRestorePoint.Response> request = Optional.empty();
    private String url = "";

    @Override
    public Integer call() throws Exception {
      BackupStatus.Point point;
      try (var progress = new ProgressLines(messages(), "the cluster still takes the point")) {
        point = await(progress, () -> poll(progress));
      }
      cluster.format().print(point, "stored restore point " + point.name());
      point.notices().forEach(it -> show("notice", it));
      if (takeOver) {
        show(
            "notice",
            "if tiered records are lost, consumers wait until you give them up; see "
                + DURE
                + " backup status");
      }
      if (point.unavailableTopics() > 0) {
        throw incomplete(point.unavailableTopics());
      }
      requireObjects(new PointRef(url, point.name()));
      return 0;
    }

    /** The point shares objects with earlier ones, which may have been lost since. */
    private void requireObjects(PointRef point) throws Exception {
      var gaps = new RestoreGaps(this);
      gaps.search(point, RestoreOptions.CLUSTER, true, "the point is stored, but not checked");
      if (!gaps.fields().isEmpty()) {
        gaps.show();
        throw failure(
            """
            the point lacks the offsets that are listed above. Put the objects back, or upload the records on the disks again: %s backup create --full
            Tiered records cannot be uploaded again; to give up the damaged offsets, run: %1$s backup accept-damage\
            """
                .formatted(DURE));
      }
    }

    private Optional<BackupStatus.Point> poll(ProgressLines progress) throws Exception {
      var sent = request.isPresent() ? request.get() : send(new CreateRestorePoint(full, takeOver));
      long fromMs = sent.requestedMs();
      request = Optional.of(sent);
      BackupStatus status = status();
      if (!status.controller().equals(sent.controller()) || status.requestedMs() < fromMs) {
        request = Optional.empty(); // lost with the controller's term
        return Optional.empty();
      }
      if (status.newest().filter(it -> it.timeMs() >= fromMs).isPresent()) {
        url = status.url().orElseThrow();
        return status.newest();
      }
      var problem = status.problem().filter(it -> it.attemptMs() >= fromMs);
      problem.ifPresent(it -> {
        // An attempt in progress may be a long upload that succeeds.
        long untilMs = status.attempt().isEmpty() ? status.nowMs() : it.attemptMs();
        if (it.isPermanent() || untilMs - Math.max(fromMs, it.sinceMs()) >= cluster.timeoutMs) {
          throw failure(
              "no point was stored: %s\nThe cluster keeps trying; see %s backup status"
                  .formatted(it.text(), DURE));
        }
      });
      String retry = problem.map(it -> "; the last attempt failed: " + it.text()).orElse("");
      progress.print(List.of(status.attempt().map(it -> text(it)).orElse("waiting") + retry));
      return Optional.empty();
    }
  }

  @Command(name = "list", description = "List the restore points, or with --point its topics.")
  static final class ListPoints extends BackupClient {
    @Mixin PointOptions source = new PointOptions();

    record Topic(String name, int partitions, long offsets) {}

    @Override
    public Integer call() throws Exception {
      var backup = source.backup(this, true);
      if (source.name.isEmpty()) {
        var names = backup.points().stream().map(BackupAdminRequest.ListedPoint::name).toList();
        show("backup", backup.url());
        cluster.format().print(backup, String.join("\n", names));
        return 0;
      }
      var point = send(new BackupAdminRequest.DescribeRestorePoint(source.point(this, backup)));
      List<Topic> topics = new ArrayList<>();
      List<List<Cell>> rows = new ArrayList<>();
      for (var topic : point.topics().stream().filter(it -> !it.isInternal()).toList()) {
        long offsets = topic.partitions().stream().mapToLong(it -> it.end() - it.start()).sum();
        offsets +=
            topic.spans().values().stream()
                .flatMap(List::stream)
                .mapToLong(it -> Math.max(0, it.end() - it.from()))
                .sum();
        topics.add(new Topic(topic.name(), topic.partitions().size(), offsets));
        rows.add(
            Stream.of(topic.name(), topic.partitions().size(), offsets).map(Cell::of).toList());
      }
      if (cluster.json()) {
        cluster.format().print(object("topics", topics, "notices", point.notices()), "");
      } else {
        messages().table(List.of("TOPIC", "PARTITIONS", "OFFSETS"), rows);
        point.notices().forEach(it -> show("notice", it));
      }
      return 0;
    }
  }
}
