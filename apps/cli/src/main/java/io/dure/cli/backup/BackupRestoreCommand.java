package io.dure.cli.backup;

import static io.dure.text.Json.object;
import static io.dure.text.ProgramName.DURE;

import io.dure.cli.client.FailureText;
import io.dure.cli.terminal.Confirmation;
import io.dure.cli.terminal.Plural;
import io.dure.cli.terminal.ProgressLines;
import io.dure.cli.terminal.SettingText;
import io.dure.model.BackupStatus;
import io.dure.model.BackupStatus.Phase;
import io.dure.model.BackupStatus.Restore;
import io.dure.model.PointRef;
import io.dure.model.RestoreOptions;
import io.dure.rpc.BackupAdminRequest;
import io.dure.rpc.BackupAdminRequest.RestoreBackup;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TimeoutException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code dure backup restore}: starts a restore, which the cluster completes, and follows it. */
@Command(
    name = "restore",
    description = "Fill an empty cluster, or restore some topics. Run it again to resume watching.")
final class BackupRestoreCommand extends BackupClient {
  private static final String CONTINUES =
      "the cluster keeps retrying the restore. To cancel it: " + DURE + " backup restore --cancel";

  @Mixin PointOptions source = new PointOptions();

  @Option(
      names = "--topic",
      paramLabel = "TOPIC",
      description = "Restore only these topics; repeatable.")
  List<String> topics = new ArrayList<>();

  @Option(
      names = "--exclude",
      paramLabel = "TOPIC",
      description = "Restore all other topics; repeatable.")
  List<String> excluded = new ArrayList<>();

  @Option(names = "--as", paramLabel = "NEW", description = "New name for a single --topic.")
  Optional<String> newName = Optional.empty();

  @Option(names = "--config", paramLabel = "KEY=VALUE", description = "Topic setting.")
  Map<String, String> settings = new TreeMap<>();

  @Option(names = "--without-groups", description = "Omit the offsets of groups and queues.")
  boolean withoutGroups;

  @Option(
      names = "--with-metadata",
      description = "With --topic, also restore settings, ACLs, quotas and users.")
  boolean withMetadata;

  @Option(names = "--without-users", description = "Omit the users, which need backup.secret.")
  boolean withoutUsers;

  @Option(names = "--dry-run", description = "Only show what would be restored.")
  boolean dryRun;

  @Option(names = "--yes", description = "Do not ask for confirmation if there are notices.")
  boolean yes;

  @Option(names = "--cancel", description = "End the running restore, and erase its topics.")
  boolean cancel;

  @Override
  public Integer call() throws Exception {
    settings.replaceAll(SettingText::parse);
    var options =
        new RestoreOptions(
            Optional.empty(),
            newName,
            settings,
            withoutUsers,
            topics,
            excluded,
            Optional.of(!withoutGroups),
            withMetadata);
    Optional<Restore> last = status().restore();
    Optional<Restore> running = last.filter(it -> it.phase() == Phase.RUNNING);
    cluster.announceFallback();
    if (cancel) {
      if (dryRun
          || !options.equals(RestoreOptions.CLUSTER)
          || source.from.or(() -> source.name).isPresent()) {
        throw failure("--cancel cannot be combined with the options of a restore");
      }
      UUID id = running.orElseThrow(() -> failure("no restore is running")).id();
      send(new BackupAdminRequest.CancelRestore(id));
      cluster.print(object("canceled", id), "canceled the restore and erased its topics");
      return 0;
    }
    var backup = source.backup(this, !topics.isEmpty());
    PointRef point = source.point(this, backup);
    // The newest point may have changed since the restore was started.
    Predicate<Restore> isSame =
        it ->
            isEquivalent(it.options(), options)
                && it.from()
                    .equals(new PointRef(point.url(), source.name.orElse(it.from().name())));
    Optional<UUID> id = running.filter(isSame).filter(_ -> !dryRun).map(Restore::id);
    if (id.isEmpty()) {
      var plan = send(new RestoreBackup(point, options, true));
      RestoreOptions applied = plan.options().orElse(options.untagged());
      if (!isEquivalent(applied, options)) {
        throw failure(
            "the broker runs release 0.2.0, which restores only the whole cluster or a single topic; upgrade all brokers");
      }
      show("point", point.name() + " of " + point.url());
      show(
          "restores",
          plan.topics().isEmpty() ? "no topic" : Plural.shortList("topic", plan.topics()));
      if (!applied.equals(options)) {
        show("groups", "omitted, because the upgrade from release 0.2.0 is not finalized");
      }
      plan.notices().forEach(it -> show("notice", it));
      if (dryRun) {
        cluster.print(
            object("point", point, "topics", plan.topics(), "notices", plan.notices()),
            "no changes were made");
        return 0;
      }
      if (!yes && !plan.notices().isEmpty()) {
        Confirmation.require("Restore?");
      }
      try {
        id = send(new RestoreBackup(point, applied, false)).id();
      } catch (ApiException e) {
        // An attempt whose response was lost may have started the restore.
        var started = status().restore().filter(isSame).map(Restore::id);
        id =
            Optional.of(
                started.filter(_ -> !started.equals(last.map(Restore::id))).orElseThrow(() -> e));
      }
    }
    follow(id.orElseThrow());
    return 0;
  }

  /** Until an upgrade from release 0.2.0 is finalized, a single topic comes without its groups. */
  private static boolean isEquivalent(RestoreOptions applied, RestoreOptions requested) {
    return applied.equals(requested)
        || (!applied.needsTags() && applied.equals(requested.withoutGroups()));
  }

  private void follow(UUID id) throws Exception {
    try (var progress = new ProgressLines(messages(), "the restore continues; see backup status")) {
      Restore ended = await(progress, () -> poll(id, progress));
      if (ended.phase() != Phase.FINISHED) {
        throw failure("the restore was canceled, and its topics were erased");
      }
      cluster.print(ended, "restored point " + ended.from().name());
    } catch (RetriableException e) {
      throw failure(
          FailureText.message(e) + "\nThe result is unknown; see " + DURE + " backup status");
    }
  }

  private Optional<Restore> poll(UUID id, ProgressLines progress) throws Exception {
    Restore restore =
        status()
            .restore()
            .filter(it -> it.id().equals(id))
            .orElseThrow(
                () -> new TimeoutException("The controller does not report this restore."));
    if (restore.phase() != Phase.RUNNING) {
      return Optional.of(restore);
    }
    Optional<BackupStatus.Problem> problem = restore.problem();
    if (problem.filter(BackupStatus.Problem::isPermanent).isPresent()) {
      throw failure(problem.get().text() + "\nUntil this is corrected, " + CONTINUES);
    }
    progress.print(
        List.of(text(restore) + problem.map(it -> "; retrying: " + it.text()).orElse("")));
    return Optional.empty();
  }

  static String text(Restore restore) {
    return restore
        .progress()
        .map(it ->
            "running; %d of %d partitions and %d of %d offsets are restored"
                .formatted(
                    it.completePartitions(), it.partitions(), it.copiedOffsets(), it.offsets()))
        .orElse(restore.phase().name().toLowerCase(Locale.ROOT));
  }
}
