package io.dure.backup.admin;

import static io.dure.backup.store.BackupException.permanent;

import io.dure.backup.core.RestoreSelection;
import io.dure.backup.format.RestorePoint;
import io.dure.backup.host.BackupServices;
import io.dure.backup.read.Downloads;
import io.dure.backup.restore.GapNotices;
import io.dure.backup.restore.GapSearch;
import io.dure.backup.restore.GroupRestore;
import io.dure.backup.restore.OmittedTopics;
import io.dure.backup.restore.OpenedPoint;
import io.dure.backup.restore.RestorePlan;
import io.dure.backup.restore.RestoredMetadata;
import io.dure.backup.store.Workers.Lane;
import io.dure.broker.request.Denial;
import io.dure.broker.request.ManualPermission;
import io.dure.controller.state.TopicNames;
import io.dure.metadata.Access;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.RegistryTopic;
import io.dure.metadata.TopicImage;
import io.dure.metadata.TopicOwner;
import io.dure.metadata.backup.BackupChange;
import io.dure.metadata.backup.RestoreImage;
import io.dure.metadata.team.Team;
import io.dure.metadata.team.TopicShape;
import io.dure.model.PartitionBackup;
import io.dure.model.PointRef;
import io.dure.model.RestoreGap;
import io.dure.model.RestoreOptions;
import io.dure.rpc.BackupAdminRequest.AcceptRestoreGaps;
import io.dure.rpc.BackupAdminRequest.CancelRestore;
import io.dure.rpc.BackupAdminRequest.FindRestoreGaps;
import io.dure.rpc.BackupAdminRequest.ListRestoringTopics;
import io.dure.rpc.BackupAdminRequest.RestoreBackup;
import io.dure.runtime.loop.Async;
import io.dure.runtime.loop.Async.Unit;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.text.PrintableText;
import io.dure.text.ProgramName;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Plans, starts and cancels restores for clients. Runs on the home event loop. */
record RestoreRequests(BackupServices services, Downloads downloads) {
  private static final int MAX_SETTINGS_CHARS = 10_000;
  private static final int MAX_AUDITED_GAPS = 5;
  private static final String UNKNOWN_GROUPS =
      "The offsets of the groups have a gap, so it is unknown which groups would be restored. Restore as a user with Read on all groups and on the restored topics, or add --without-groups.";

  private static final String HIDDEN_GROUPS =
      "Authorization failed: READ permission is required on every group that has offsets in these topics. To omit the offsets, add --without-groups.";

  static String auditText(RestoreBackup request, Optional<RestoreBackup.Response> response) {
    RestoreOptions options =
        response.map(RestoreBackup.Response::options).orElse(request.options());
    List<String> topics = options.topics();
    String subject =
        topics.isEmpty()
            ? "the cluster"
            : (topics.size() == 1 ? "topic " : "topics ") + String.join(", ", topics);
    return "started to restore %s%s%.300s%s from point %.100s of %.1000s"
        .formatted(
            subject,
            options.excluded().isEmpty() ? "" : " except " + String.join(", ", options.excluded()),
            options.newName().map(it -> " as " + it).orElse(""),
            options.hasGroups() ? " with the offsets of groups" : "",
            request.point().name(),
            request.point().url().replaceFirst("//[^/]*@", "//"));
  }

  static String auditText(AcceptRestoreGaps request) {
    List<RestoreGap> gaps = request.gaps();
    return "accepted %d gap(s) in the running restore: %.1000s%s"
        .formatted(
            gaps.size(),
            gaps.stream()
                .limit(MAX_AUDITED_GAPS)
                .map(RestoreGap::text)
                .collect(Collectors.joining("; ")),
            gaps.size() > MAX_AUDITED_GAPS ? "; ..." : "");
  }

  /**
   * @param ref the request's point, with a valid URL
   */
  Async<RestoreBackup.Response> restore(RestoreBackup request, PointRef ref, Access access) {
    ClusterImage image = services.image();
    RestoreOptions options = request.options();
    Set<String> existing =
        image.forClients().topics().stream()
            .filter(it -> !it.internal())
            .map(TopicImage::name)
            .collect(Collectors.toSet());
    Set<String> conflicting = new HashSet<>(existing);
    if (options.topics().isEmpty()) {
      // The cluster keeps its registry, and the plan says whether that has the point's schemas.
      RegistryTopic.served(image).ifPresent(it -> conflicting.remove(it.name()));
    }
    reject(rejection(image, options).or(() -> RestoreSelection.conflict(options, conflicting)));
    UUID id = services.newId();
    Optional<UUID> previous = image.backup().restore().map(RestoreImage::id);
    return services
        .work(Lane.CONTROL, () -> plan(image, ref, id, options, existing))
        .then(plan -> authorize(plan, id, access).map(_ -> plan))
        .then(plan ->
            RestoredMetadata.of(services, plan)
                .then(metadata -> {
                  List<String> notices =
                      Stream.concat(plan.notices().stream(), metadata.notices().stream()).toList();
                  var source = plan.opened().point().source();
                  var begin =
                      new BackupChange.BeginRestore(id, previous, ref, options, source, notices);
                  return begin(begin, request.validateOnly(), plan, metadata);
                }));
  }

  private Async<RestoreBackup.Response> begin(
      BackupChange.BeginRestore begin,
      boolean validateOnly,
      RestorePlan plan,
      RestoredMetadata metadata) {
    List<String> names = plan.topics().stream().map(BackupChange.TopicCopy::name).toList();
    List<String> changes = new ArrayList<>(plan.addedSettings());
    changes.addAll(metadata.changes());
    if (!plan.offsets().isEmpty() && !names.isEmpty()) {
      changes.addFirst("adds the offsets of groups and the state of queues in the restored topics");
    }
    Optional<UUID> started = Optional.of(begin.id()).filter(_ -> !validateOnly);
    var response =
        new RestoreBackup.Response(started, names, begin.notices(), begin.options(), changes);
    return (validateOnly ? Async.DONE : services.change(begin)).map(_ -> response);
  }

  private static Optional<String> rejection(ClusterImage image, RestoreOptions options) {
    if (image.backup().runningRestore().isPresent()) {
      return Optional.of("Another restore is running. See: " + ProgramName.DURE + " backup status");
    }
    if (options.settings().toString().length() > MAX_SETTINGS_CHARS) {
      return Optional.of("The settings are too long.");
    }
    return RestoreSelection.selectedNames(options).stream()
        .flatMap(it -> nameRejection(it).stream())
        .findFirst();
  }

  private static Optional<String> nameRejection(String name) {
    return TopicOwner.isInternal(name)
        ? Optional.of("'" + name + "' is the name of an internal topic.")
        : TopicNames.validationError(name)
            .map(why -> "The topic name is invalid: " + PrintableText.escape(why) + ".");
  }

  private static void reject(Optional<String> reason) {
    if (reason.isPresent()) {
      throw permanent(reason.get());
    }
  }

  /** Blocks. */
  private RestorePlan plan(
      ClusterImage image, PointRef ref, UUID id, RestoreOptions options, Set<String> existing) {
    OpenedPoint opened = OpenedPoint.open(services, ref);
    Set<String> known = new HashSet<>(existing);
    opened.point().topics().forEach(it -> known.add(it.name()));
    reject(RestoreSelection.unknown(options.excluded(), known, ref.name()));
    reject(new OmittedTopics(opened, options, image).rejection());
    RestorePlan plan = RestorePlan.of(services, image, opened, id, options);
    reject(teamRejection(plan, image));
    return plan;
  }

  /**
   * Finds before the restore begins what the controller would reject. It leaves out the rules on
   * replicas if the controller has yet to choose their number.
   */
  private Optional<String> teamRejection(RestorePlan plan, ClusterImage image) {
    Map<Team, Integer> added = new LinkedHashMap<>();
    for (BackupChange.TopicCopy topic : plan.topics()) {
      Team team = image.teams().ofTopic(topic.name()).orElse(null);
      if (team == null) {
        continue;
      }
      added.merge(team, topic.partitions(), Integer::sum);
      int replicas = topic.replicationFactor();
      boolean isChosen = replicas == 1 || replicas > 2;
      var rules =
          team.rules().stream().filter(it -> isChosen || !it.key().endsWith("replicas")).toList();
      var shape =
          new TopicShape(
              topic.partitions(), replicas, services.settingsOf(topic.settings(), image));
      Optional<String> rejection =
          new Team(team.name(), team.prefix(), rules, team.limits())
              .rejection(topic.name(), Optional.empty(), shape);
      if (rejection.isPresent()) {
        return rejection;
      }
    }
    return added.entrySet().stream()
        .flatMap(it ->
            it
                .getKey()
                .partitionRejection(image.partitionCountOf(it.getKey()), it.getValue())
                .stream())
        .findFirst();
  }

  private Async<Unit> authorize(RestorePlan plan, UUID id, Access access) {
    ClusterImage image = services.image();
    require(RestorePermissions.of(plan, image, services.broker().staticDefaults()), access);
    return RestorePermissions.coversAllGroups(plan, access, image)
        ? Async.DONE
        : new GroupRestore(services, downloads, id, plan)
            .read(groups -> {
              if (groups.stream().anyMatch(it -> isHidden(it.groupId(), access))) {
                throw new DeniedException(
                    new Denial(WireError.GROUP_AUTHORIZATION_FAILED, HIDDEN_GROUPS));
              }
              require(RestorePermissions.of(plan, groups), access);
              return Async.DONE;
            })
            .accept(isComplete -> reject(Optional.of(UNKNOWN_GROUPS).filter(_ -> !isComplete)));
  }

  /** A denial must not name a group of another team. */
  private static boolean isHidden(String group, Access access) {
    return Stream.of(AclOperation.DESCRIBE, AclOperation.READ)
        .noneMatch(it -> access.allowsQuietly(it, ResourceType.GROUP, group));
  }

  private void require(List<ManualPermission> permissions, Access access) {
    Optional<Denial> denial = ManualPermission.denial(permissions, access, services.image().acls());
    if (denial.isPresent()) {
      throw new DeniedException(denial.get());
    }
  }

  /**
   * @param ref the request's point, with a valid URL
   */
  Async<FindRestoreGaps.Response> findGaps(FindRestoreGaps request, PointRef ref) {
    ClusterImage image = services.image();
    // Decrypting the users would delay every step.
    RestoreOptions options = request.options().omittingUsers();
    UUID id = services.newId();
    return services
        .work(
            Lane.CONTROL,
            () -> {
              OpenedPoint opened = OpenedPoint.open(services, ref);
              RestorePlan plan = RestorePlan.of(services, image, opened, id, options);
              return new GapSearch(services, downloads, plan, request.isQuick());
            })
        .then(search -> search.step(request.position()));
  }

  Async<AcceptRestoreGaps.Response> acceptGaps(AcceptRestoreGaps request) {
    ClusterImage image = imageWith(request.id());
    PointRef ref = image.backup().restore().orElseThrow().from();
    return services
        .work(
            Lane.CONTROL, () -> noticesOf(request.gaps(), OpenedPoint.open(services, ref).point()))
        .then(notices ->
            services
                .change(new BackupChange.AcceptGaps(request.id(), request.gaps(), notices))
                .map(_ -> new AcceptRestoreGaps.Response(notices)));
  }

  private static List<String> noticesOf(List<RestoreGap> gaps, RestorePoint point) {
    Map<String, List<PartitionBackup>> topics = new HashMap<>();
    point.topics().stream()
        .filter(it -> it.kind() != RestorePoint.Kind.HIDDEN)
        .forEach(it -> topics.put(it.name(), it.partitions()));
    for (RestoreGap gap : gaps) {
      List<PartitionBackup> partitions = topics.getOrDefault(gap.topic(), List.of());
      if (gap.partition() < 0
          || gap.partition() >= partitions.size()
          || gap.from() < 0
          || gap.from() >= gap.end()
          || gap.end() > partitions.get(gap.partition()).end()) {
        throw permanent("The restore point has no such offsets.");
      }
    }
    return GapNotices.of(point, gaps);
  }

  ListRestoringTopics.Response restoring(ListRestoringTopics request, Access access) {
    ClusterImage image = services.image();
    return new ListRestoringTopics.Response(
        request.topics().stream()
            .distinct()
            .filter(it -> access.allows(AclOperation.DESCRIBE, ResourceType.TOPIC, it))
            .filter(name ->
                image.topic(name).flatMap(it -> image.backup().restoring(it.id())).isPresent())
            .toList());
  }

  Async<CancelRestore.Response> cancel(CancelRestore request, Access access) {
    require(RestorePermissions.toCancel(imageWith(request.id())), access);
    return services
        .change(
            new BackupChange.EndRestore(request.id(), true),
            it -> it.runningRestore().filter(other -> other.id().equals(request.id())).isEmpty())
        .map(_ -> new CancelRestore.Response());
  }

  /** An image without the restore has none of its topics, whose permissions would be skipped. */
  private ClusterImage imageWith(UUID restore) {
    ClusterImage image = services.image();
    if (image.backup().restore().filter(it -> it.id().equals(restore)).isEmpty()) {
      throw permanent(
          "The restore has already ended, or has not reached this broker yet. See: %s backup status"
              .formatted(ProgramName.DURE));
    }
    return image;
  }
}
