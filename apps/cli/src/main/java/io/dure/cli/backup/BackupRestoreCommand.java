package io.dure.cli.backup;

import static io.dure.text.Json.object;
import static io.dure.text.ProgramName.DURE;

import io.dure.admin.TeamClient;
import io.dure.cli.client.FailureText;
import io.dure.cli.client.Topics;
import io.dure.cli.terminal.Confirmation;
import io.dure.cli.terminal.Plural;
import io.dure.cli.terminal.ProgressLines;
import io.dure.cli.terminal.SettingText;
import io.dure.metadata.team.Team;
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
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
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
  private static final String UNCHANGED = "no changes were made";
  private static final String CONTINUES =
      "the cluster keeps retrying the restore. To cancel it: " + DURE + " backup restore --cancel";

  @Mixin PointOptions source = new PointOptions();

  @Option(
      names = "--topic",
      paramLabel = "TOPIC",
      description = "Restore only these topics; repeatable.")
  List<String> topics = new ArrayList<>();

  @Option(
      names = "--team",
      paramLabel = "TEAM",
      description = "Restore the topics of this team that the cluster lacks.")
  Optional<String> team = Optional.empty();

  @Option(
      names = "--exclude",
      paramLabel = "TOPIC",
      description = "Restore all other topics; repeatable.")
  List<String> excluded = new ArrayList<>();

  @Option(names = "--as", paramLabel = "NEW", description = "New name for a single --topic.")
  Optional<String> newName = Optional.empty();

  @Option(
      names = "--config",
      paramLabel = "KEY=VALUE",
      description = "Override a setting of the restored topics.")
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

  @Option(
      names = "--accept-gaps",
      description = "Omit the listed records that the point lacks, also in a running restore.")
  boolean acceptGaps;

  @Option(names = "--cancel", description = "End the running restore, and erase its topics.")
  boolean cancel;

  private final RestoreGaps gaps = new RestoreGaps(this);
  private List<String> plannedNotices = List.of();

  @Override
  public Integer call() throws Exception {
    settings.replaceAll(SettingText::parse);
    if (team.isPresent()) {
      selectTopicsOf(team.get());
    }
    var requested =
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
    cluster.settings().announceFallback();
    boolean hasOptions =
        !requested.equals(RestoreOptions.CLUSTER) || source.from.isPresent() || source.isChosen();
    if (cancel) {
      if (dryRun || acceptGaps || hasOptions) {
        throw failure("--cancel cannot be combined with the options of a restore");
      }
      UUID id = running.orElseThrow(() -> failure("no restore is running")).id();
      send(new BackupAdminRequest.CancelRestore(id));
      cluster.format().print(object("canceled", id), "canceled the restore and erased its topics");
      return 0;
    }
    if (running.isPresent() && acceptGaps && !hasOptions && !dryRun) {
      resume(running.get());
      return 0;
    }
    var backup = source.backup(this, !topics.isEmpty());
    PointRef point = source.point(this, backup);
    RestoreOptions options = acceptingOmissions(requested, point);
    // The newest point may have changed since the restore was started.
    Predicate<Restore> isSame =
        it ->
            it.options().equals(options)
                && it.from()
                    .equals(
                        new PointRef(
                            point.url(), source.isChosen() ? point.name() : it.from().name()));
    if (running.filter(isSame).isPresent() && !dryRun) {
      resume(running.get());
      return 0;
    }
    if (review(point, options)) {
      UUID id = start(new RestoreBackup(point, options, false), isSame, last);
      gaps.accept(id);
      follow(id);
    }
    return 0;
  }

  /** The topics of a running restore exist already, so a repeated command selects those again. */
  private void selectTopicsOf(String name) throws Exception {
    if (!topics.isEmpty() || !excluded.isEmpty() || cancel) {
      throw failure("--team cannot be combined with --topic, --exclude or --cancel");
    }
    Team owner =
        new TeamClient(cluster.connection().dureAdmin()::call)
            .describe(name)
            .orElseThrow(() -> failure("no such team: " + name))
            .team();
    status()
        .restore()
        .filter(it -> it.phase() == Phase.RUNNING)
        .map(it -> it.options().topics())
        .filter(it -> it.stream().allMatch(owner::ownsTopic))
        .ifPresent(topics::addAll);
    if (!topics.isEmpty()) {
      return;
    }
    PointRef point = source.point(this, source.backup(this, true));
    var contents = send(new BackupAdminRequest.DescribeRestorePoint(point));
    try (Admin admin = cluster.connection().admin()) {
      Set<String> existing = Topics.names(admin);
      Stream.concat(
              contents.topics().stream().map(it -> it.name()), contents.unavailable().stream())
          .filter(it -> owner.ownsTopic(it) && !existing.contains(it))
          .sorted()
          .forEach(topics::add);
    }
    if (topics.isEmpty()) {
      throw failure(
          "point %s has no topic of team %s that the cluster lacks; restore an existing one with --topic and --as"
              .formatted(point.name(), name));
    }
  }

  /**
   * The topics that an incomplete point lacks are gaps, which a restore accepts by excluding them.
   * That requires the point's name, because an earlier point may have them.
   */
  private RestoreOptions acceptingOmissions(RestoreOptions options, PointRef point)
      throws Exception {
    if (!acceptGaps || !source.isChosen() || !topics.isEmpty()) {
      return options;
    }
    List<String> omitted = send(new BackupAdminRequest.DescribeRestorePoint(point)).unavailable();
    if (!omitted.isEmpty()) {
      show("gaps", "the point lacks the " + Plural.shortList("topic", omitted));
    }
    return options.excluding(omitted);
  }

  /** Shows the plan, and returns whether the restore may start. */
  private boolean review(PointRef point, RestoreOptions options) throws Exception {
    var plan = send(new RestoreBackup(point, options, true));
    show("point", point.name() + " of " + point.url());
    show("restores", plan.topics().isEmpty() ? "no topic" : namesOf(plan.topics()));

    plan.changes().forEach(it -> show("plan", it));
    plannedNotices = plan.notices();
    plannedNotices.forEach(it -> show("notice", it));
    gaps.search(point, options, !dryRun && !acceptGaps, UNCHANGED);
    gaps.show();
    Optional<String> obstacle = gaps.obstacle(acceptGaps);
    if (dryRun || obstacle.isPresent()) {
      List<String> notices =
          Stream.concat(plan.notices().stream(), gaps.notices().stream()).toList();
      cluster
          .format()
          .print(
              object(
                  "point",
                  point,
                  "topics",
                  plan.topics(),
                  "notices",
                  notices,
                  "gaps",
                  gaps.fields(),
                  "changes",
                  plan.changes()),
              UNCHANGED);
      if (obstacle.isPresent()) {
        throw failure(obstacle.get());
      }
      return false;
    }
    if (!yes && !plan.notices().isEmpty()) {
      Confirmation.require("Restore?");
    }
    return true;
  }

  /** Only a dry run lists every topic. */
  private String namesOf(List<String> restored) {
    return dryRun && restored.size() > 1
        ? "topics " + String.join(", ", restored)
        : Plural.shortList("topic", restored);
  }

  private UUID start(RestoreBackup request, Predicate<Restore> isSame, Optional<Restore> last)
      throws Exception {
    try {
      return send(request).id().orElseThrow();
    } catch (ApiException e) {
      // An attempt whose response was lost may have started the restore.
      var started = status().restore().filter(isSame).map(Restore::id);
      return started.filter(_ -> !started.equals(last.map(Restore::id))).orElseThrow(() -> e);
    }
  }

  private void resume(Restore running) throws Exception {
    if (acceptGaps) {
      gaps.search(running.from(), running.options(), false, UNCHANGED);
      gaps.addUnaccepted(running);
      gaps.show();
      gaps.accept(running.id());
    }
    follow(running.id());
  }

  private void follow(UUID id) throws Exception {
    try (var progress = new ProgressLines(messages(), "the restore continues; see backup status")) {
      Restore ended = await(progress, () -> poll(id, progress));
      if (ended.phase() != Phase.FINISHED) {
        throw failure("the restore was canceled, and its topics were erased");
      }
      if (!ended.gaps().isEmpty() && status().url().isPresent()) {
        try (Admin admin = cluster.connection().admin()) {
          gaps.acceptBorrowed(ended, admin);
        }
      }
      // Some become known only when the groups are read.
      ended.notices().stream()
          .filter(it -> !plannedNotices.contains(it) && !gaps.notices().contains(it))
          .forEach(it -> show("notice", it));
      String omitted =
          ended.gaps().isEmpty() ? "" : " with " + Plural.count(ended.gaps().size(), "gap");
      cluster.format().print(ended, "restored point " + ended.from().name() + omitted);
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
    // A controller that has not applied the acceptance yet still reports the gaps.
    Optional<BackupStatus.Problem> problem =
        restore.problem().filter(_ -> gaps.isAcceptedIn(restore));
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
