package io.dure.operations;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.config.Feature;
import io.dure.config.TopicKeys;
import io.dure.doctor.BacklogCheck;
import io.dure.doctor.BackupCheck;
import io.dure.doctor.BalanceCheck;
import io.dure.doctor.Checkup;
import io.dure.doctor.ClientCheck;
import io.dure.doctor.Drain;
import io.dure.doctor.Finding;
import io.dure.doctor.Finding.Code;
import io.dure.doctor.Finding.Severity;
import io.dure.doctor.LagCheck;
import io.dure.doctor.Observations;
import io.dure.doctor.Observations.Reachability;
import io.dure.doctor.TeamCheck;
import io.dure.memory.MemoryUse;
import io.dure.metadata.BrokerImage;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.FeatureMismatch;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import io.dure.model.BackupStatus;
import io.dure.model.QueueProblem;
import io.dure.model.TierUsage;
import io.dure.rpc.BalanceReport;
import io.dure.rpc.MirrorProblems;
import io.dure.rpc.NodeStatus;
import io.dure.text.QuotaWait;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Derives the findings for one user from a {@link Survey}. It sends no requests. A part that the
 * survey lacks is a finding too.
 *
 * <p>Without a controller, no broker is fenced. A broker that does not respond then counts as
 * offline for its partitions. A disk is slow only if three of its last five samples are, which are
 * 2 s apart.
 */
final class Diagnosis {
  private final Survey survey;
  private final NodeView node;
  private final Doctor.Visibility visibility;
  private final List<TopicImage> topics;
  private final LostReplicas lostReplicas;

  Diagnosis(Survey survey, NodeView node, Doctor.Visibility visibility) {
    this.survey = survey;
    this.node = node;
    this.visibility = visibility;
    this.topics =
        survey.image().topics().stream().filter(it -> visibility.topics().test(it.name())).toList();
    // A topic that skips the flush continues with what remains, without an operator.
    this.lostReplicas =
        new LostReplicas(
            survey, topics.stream().filter(it -> !node.acknowledgesUnflushed(it)).toList());
  }

  /**
   * @param unhealthySinceMs see {@link Doctor#examine}
   */
  Doctor.Report report(Map<PartitionId, Long> unhealthySinceMs) {
    Observations observations = observations(unhealthySinceMs);
    List<Finding> findings = new ArrayList<>(Checkup.of(observations, lostReplicas.partitions()));
    lostReplicas.finding().ifPresent(findings::add);
    findings.addAll(drains());
    findings.addAll(lag());
    findings.addAll(backup());
    findings.addAll(tiers());
    node.teams().forEach(it -> findings.addAll(TeamCheck.of(it, visibility.topics())));
    findings.addAll(
        ClientCheck.of(
            survey.failingClients(),
            nodesThat(it -> survey.nodes().containsKey(it.node())),
            visibility.topics(),
            node.wallMs()));
    if (survey.hasController()) {
      findings.addAll(
          BalanceCheck.of(survey.balance().map(BalanceReport::outlook), visibility.topics()));
    }
    survey
        .nodes()
        .forEach((id, report) ->
            report
                .status()
                .compaction()
                .ifPresent(
                    it -> findings.addAll(BacklogCheck.of(id.value(), it, this::visibleName))));
    if (canFinalize(survey.image())) {
      findings.add(Finding.of(Code.UPGRADE_NOT_FINALIZED, Severity.LOW));
    }
    if (survey.mirrors().isEmpty()) {
      findings.add(Finding.of(Code.MIRRORS_UNKNOWN, Severity.MEDIUM));
    }
    return new Doctor.Report(
        Checkup.sorted(findings),
        observations.brokers().size() - observations.nodes().controllerOnly().size(),
        observations.partitions().size(),
        visibleBackup());
  }

  private static boolean canFinalize(ClusterImage image) {
    Feature feature = Feature.DURE_VERSION;
    return !image.brokers().isEmpty()
        && image.level(feature) < feature.max()
        && image.brokers().stream()
            .allMatch(it ->
                FeatureMismatch.range(it.features(), feature.featureName()).has(feature.max()));
  }

  private Optional<BackupStatus> visibleBackup() {
    return survey.backup().map(it -> it.visibleFor(visibility.topics()));
  }

  private Optional<String> visibleName(TopicId id) {
    return survey.image().topic(id).map(TopicImage::name).filter(visibility.topics());
  }

  /** A decommissioned broker is not reported, because its replicas move as well. */
  private List<Finding> drains() {
    ClusterImage image = survey.image();
    List<NodeId> drained =
        image.brokers().stream()
            .map(BrokerImage::node)
            .filter(it -> image.isDrained(it) && !image.isLeaving(it))
            .toList();
    if (drained.isEmpty()) {
      return List.of();
    }
    var drains = new Drains(image);
    List<Finding> findings = new ArrayList<>();
    for (NodeId broker : drained) {
      Drain drain = drains.of(broker);
      if (!drain.stranded().isEmpty()) {
        findings.add(drain.finding(broker.value(), visibility.topics()));
      }
    }
    return findings;
  }

  private List<Finding> lag() {
    if (survey.lag().isEmpty()) {
      return List.of(
          lagUnknown(
              survey.hasController() ? "Timed out measuring the lag." : "There is no controller."));
    }
    var lag = survey.lag().get().filter(visibility.groups(), visibility.topics());
    var findings = new ArrayList<>(LagCheck.of(lag.problems(), lag.unexamined(), lag.notReady()));
    if (lag.isIncomplete()) {
      findings.add(lagUnknown("The coordinators of some groups and queues are unavailable."));
    }
    return findings;
  }

  private static Finding lagUnknown(String why) {
    return Finding.of(Code.LAG_UNKNOWN, Severity.LOW, "why", why);
  }

  private List<Finding> backup() {
    var known = survey.image().backup();
    boolean isInUse = known.claim().isPresent() || known.runningRestore().isPresent();
    return visibleBackup()
        .map(BackupCheck::of)
        .orElse(isInUse ? List.of(Finding.of(Code.BACKUP_UNKNOWN, Severity.MEDIUM)) : List.of());
  }

  private List<Finding> tiers() {
    Map<String, Map<Integer, TierUsage>> usages = new HashMap<>();
    int unknown = 0;
    for (TopicImage topic : topics) {
      if (topic.isTiered()) {
        Map<Integer, TierUsage> usage =
            survey.tiers().map(it -> it.of(topic.name())).orElse(Map.of());
        usages.put(topic.name(), usage);
        unknown += Math.max(0, topic.partitions().size() - usage.size());
      }
    }
    List<Finding> findings = new ArrayList<>(BackupCheck.ofTiers(usages));
    if (unknown > 0) {
      findings.add(
          Finding.of(Code.TIERS_UNKNOWN, Severity.MEDIUM, "count", String.valueOf(unknown)));
    }
    return findings;
  }

  private Observations observations(Map<PartitionId, Long> unhealthySinceMs) {
    Map<Integer, String> racks = new HashMap<>();
    for (BrokerImage broker : survey.image().brokers()) {
      broker
          .rack()
          .filter(_ -> !broker.controllerOnly())
          .ifPresent(rack -> racks.put(broker.node().value(), rack));
    }
    Map<Integer, List<QuotaWait>> waits = new HashMap<>();
    Map<Integer, List<MemoryUse>> memory = new HashMap<>();
    List<QueueProblem> queues = new ArrayList<>();
    survey
        .nodes()
        .forEach((id, report) -> {
          waits.put(id.value(), report.status().waits());
          memory.put(
              id.value(),
              report
                  .status()
                  .visibleFor(visibility.groups(), visibility.transactionalIds())
                  .memory());
          report.status().queues().stream().filter(this::isVisible).forEach(queues::add);
        });
    return new Observations(
        survey.image().brokers().stream().map(this::broker).toList(),
        partitions(unhealthySinceMs),
        survey.quorum().map(Diagnosis::quorum),
        waits,
        memory,
        false,
        queues,
        survey.mirrors().orElse(List.of()).stream()
            .flatMap(it -> MirrorProblems.of(it).stream())
            .toList(),
        new Observations.Racks(racks, survey.image().configs().leaderRacks()),
        new Observations.Nodes(
            nodesThat(BrokerImage::controllerOnly),
            nodesThat(it -> it.live() && !survey.nodes().containsKey(it.node()))));
  }

  private boolean isVisible(QueueProblem problem) {
    String topic = problem.partition().replaceFirst("-\\d+$", "");
    return visibility.groups().test(problem.group()) && visibility.topics().test(topic);
  }

  private Set<Integer> nodesThat(Predicate<BrokerImage> condition) {
    return survey.image().brokers().stream()
        .filter(condition)
        .map(it -> it.node().value())
        .collect(Collectors.toSet());
  }

  private Observations.Broker broker(BrokerImage broker) {
    Optional<Survey.NodeReport> report = Optional.ofNullable(survey.nodes().get(broker.node()));
    Optional<NodeStatus> status = report.map(Survey.NodeReport::status);
    Optional<String> largest =
        Optional.ofNullable(survey.largest().get(broker.node()))
            .map(it -> it.text(visibility.topics()));
    return new Observations.Broker(
        broker.node().value(),
        broker.endpoint().toString(),
        broker.live(),
        new Reachability.NotTried(),
        status
            .flatMap(NodeStatus::disk)
            .map(it ->
                new Observations.Disk(
                    it.path(), it.totalBytes(), it.usableBytes(), it.low(), largest)),
        report.flatMap(Survey.NodeReport::clockAheadMs),
        status.flatMap(NodeStatus::flushP99Ms).map(Math::floor),
        lostReplicas.otherFailures(broker.node()),
        status.map(NodeStatus::unheard),
        status.map(NodeStatus::brokenLinks).orElse(List.of()),
        status.flatMap(NodeStatus::certificateLeftMs),
        status.filter(NodeStatus::isOpenToAll).isPresent(),
        status.map(NodeStatus::corruptRanges).orElse(List.of()),
        status.map(NodeStatus::keptDirectories).orElse(0),
        status.flatMap(NodeStatus::registry),
        status.map(NodeStatus::degraded).orElse(List.of()));
  }

  private List<Observations.Partition> partitions(Map<PartitionId, Long> unhealthySinceMs) {
    long nowMs = node.wallMs();
    List<Observations.Partition> partitions = new ArrayList<>();
    for (TopicImage topic : topics) {
      Optional<Integer> minInSync = TopicKeys.MIN_INSYNC_REPLICAS.in(topic.configs());
      boolean unflushed = node.acknowledgesUnflushed(topic);
      for (PartitionImage partition : topic.partitions()) {
        partitions.add(
            new Observations.Partition(
                topic.name(),
                partition.id().index(),
                partition.leader().map(NodeId::value),
                ids(partition.replicas()),
                ids(partition.inSync().stream().filter(survey.image()::isLive).toList()),
                partition.commitQuorum(),
                minInSync,
                partition.isChanging(),
                Optional.ofNullable(unhealthySinceMs.get(partition.id())).map(ms -> nowMs - ms),
                unflushed,
                partition.manuallyAssigned()));
      }
    }
    return partitions;
  }

  private static Observations.Quorum quorum(NodeView.Quorum quorum) {
    Map<Integer, Long> behind = new HashMap<>();
    quorum.behind().forEach(each -> behind.put(each.node().value(), each.records()));
    return new Observations.Quorum(
        quorum.leader().map(NodeId::value), ids(quorum.voters()), behind);
  }

  private static List<Integer> ids(Collection<NodeId> nodes) {
    return nodes.stream().map(NodeId::value).toList();
  }
}
