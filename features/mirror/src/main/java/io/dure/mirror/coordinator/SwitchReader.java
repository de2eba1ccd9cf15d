package io.dure.mirror.coordinator;

import io.dure.base.PartitionId;
import io.dure.mirror.core.Promotion;
import io.dure.mirror.core.SourceRange;
import io.dure.mirror.core.SwitchReadings;
import io.dure.mirror.core.SwitchReadings.OnSource;
import io.dure.mirror.core.SwitchReadings.Reading;
import io.dure.mirror.core.SwitchReadings.Subject;
import io.dure.mirror.link.SourceResult;
import io.dure.mirror.source.SourceMetadata;
import io.dure.mirror.source.SourcePartition;
import io.dure.model.MirrorFinding;
import io.dure.model.MirrorFinding.Code;
import io.dure.model.MirrorPhase;
import io.dure.rpc.CopyProgress;
import io.dure.runtime.loop.Async;
import io.dure.runtime.loop.Async.Unit;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Makes the readings that {@link Promotion} requests in one round. It decides nothing.
 *
 * <p>The final check names every partition for every group, because a request for all offsets omits
 * a partition whose first committed offset is still in an open transaction. This costs one entry
 * per group and partition. ListTransactions cannot replace this: Kafka 2.8 lacks it, it silently
 * omits denied transactional IDs, and it does not show which topics the offsets are for.
 */
final class SwitchReader {

  private final Round round;
  private final Sync sync;
  private final SourceActivity activity;
  private final Map<Subject, Reading> readings = new EnumMap<>(Subject.class);
  private List<MirrorTopics.Partition> partitions;
  private Optional<SourceMetadata> metadata = Optional.empty();
  private Optional<SourceGroups> copiedGroups = Optional.empty();
  private Map<PartitionId, CopyProgress> progress = Map.of();
  private Map<SourcePartition, SourceResult<SourceRange>> ranges = Map.of();

  SwitchReader(Round round, Sync sync, SourceActivity activity) {
    this.round = round;
    this.sync = sync;
    this.activity = activity;
    this.partitions = round.topics().switchingPartitions();
    // A failover does not contact the source, so it has only the pass of an earlier round.
    if (round.isIn(MirrorPhase.FAILING_OVER)) {
      sync.endedMs()
          .ifPresent(ms ->
              readings.put(
                  Subject.PASS, new Reading(ms, withAdaptedSettings(sync.problems().stream()))));
      sync.endedMs()
          .filter(_ -> sync.offsets.hasCopied(partitions))
          .ifPresent(ms -> readings.put(Subject.OFFSETS, new Reading(ms, List.of())));
    }
  }

  SwitchReadings readings(long sinceMs, long notBeforeMs) {
    return new SwitchReadings(
        round.mirror(),
        sinceMs,
        notBeforeMs,
        partitions.stream().map(this::describe).toList(),
        readings);
  }

  private SwitchReadings.Partition describe(MirrorTopics.Partition partition) {
    SourcePartition name = partition.source();
    return new SwitchReadings.Partition(
        name.topic(),
        name.index(),
        partition.leader().isPresent(),
        partition.state(),
        Optional.ofNullable(progress.get(partition.id())),
        switch (ranges.getOrDefault(name, new SourceResult.Failed<>("it was not requested"))) {
          case SourceResult.Ok<SourceRange>(SourceRange it) ->
              new OnSource.Known(it, activity.of(round, name));
          case SourceResult.Failed<SourceRange>(String reason, _) -> new OnSource.Unknown(reason);
        });
  }

  /** Makes one reading. */
  Async<Unit> read(Subject subject) {
    return findings(subject).accept(it -> readings.put(subject, new Reading(round.nowMs(), it)));
  }

  private Async<List<MirrorFinding>> findings(Subject subject) {
    return switch (subject) {
      case METADATA ->
          sync.readMetadata(round)
              .map(this::onMetadata)
              .recover(e -> Async.of(List.of(unreachable(e.text()))));
      case PASS -> sync.run(round, metadata.orElseThrow()).map(this::onPass);
      case TAILS -> TailCheck.run(round, partitions);
      case LEADERS ->
          Sync.readProgress(round, partitions).accept(it -> progress = it).map(_ -> List.of());
      case SETTINGS ->
          sync.copyTopicsAndAcls(round, TopicComparison.of(round, metadata.orElseThrow()), true)
              .then(_ -> sync.conditions.compareLimits(round, metadata.orElseThrow()))
              .map(it ->
                  withAdaptedSettings(
                      Stream.concat(sync.topicAndAclProblems().stream(), it.stream())));
      case GROUPS -> sync.readGroups(round, metadata.orElseThrow(), names()).then(this::onGroups);
      case OFFSETS -> copyOffsets();
      case BROKERS ->
          TopicListing.compare(
              round,
              metadata.orElseThrow(),
              view -> metadata = metadata.map(it -> withLatestLeaders(it, view)));
      case GROUPS_AGAIN ->
          sync.readLocalOffsets(round)
              .then(local ->
                  GroupReader.read(round, metadata.orElseThrow(), names(), sync.knownGroups)
                      .map(it -> compareGroups(local, it)));
      case RANGES -> readRanges();
    };
  }

  private Async<List<MirrorFinding>> readRanges() {
    List<SourcePartition> names = partitions.stream().map(MirrorTopics.Partition::source).toList();
    return round
        .await(RangeReader.read(round.source(), metadata.orElseThrow(), names)::whenDone)
        .map(it -> {
          ranges = it;
          activity.observe(round, it);
          return List.of();
        });
  }

  private List<MirrorFinding> withAdaptedSettings(Stream<MirrorFinding> others) {
    Set<String> topics = names().stream().map(SourcePartition::topic).collect(Collectors.toSet());
    return Stream.concat(others, sync.topics.adapted.notes(topics).stream()).toList();
  }

  private Set<SourcePartition> names() {
    return partitions.stream().map(MirrorTopics.Partition::source).collect(Collectors.toSet());
  }

  /** Before the seals, the pass creates what is missing, and reports what remains. */
  private List<MirrorFinding> onMetadata(SourceMetadata view) {
    metadata = Optional.of(view);
    return round.isIn(MirrorPhase.SEALING)
        ? TopicComparison.of(round, view).differences()
        : List.of();
  }

  private MirrorFinding unreachable(String reason) {
    String remedy = " If it is lost, run: " + Messages.command("failover", round.mirror());
    return Code.SOURCE_UNREACHABLE.of(
        "", Messages.because("The source cannot be reached", reason) + remedy);
  }

  private List<MirrorFinding> onPass(Sync.Findings pass) {
    partitions = round.topics().switchingPartitions();
    progress = pass.progress();
    SourceGroups groups = pass.groups().of(names());
    return Stream.of(sync.problems(), GroupFindings.of(groups), activity.observe(round, groups))
        .flatMap(List::stream)
        .toList();
  }

  private Async<List<MirrorFinding>> onGroups(SourceGroups groups) {
    copiedGroups = Optional.of(groups);
    Map<SourcePartition, Long> ends = CopyRange.sourceEnds(partitions, sealedRanges());
    return CappedOffsets.find(round, metadata.orElseThrow(), groups, ends)
        .map(capped ->
            Stream.of(GroupFindings.of(groups), capped, sync.topicAndAclProblems())
                .flatMap(List::stream)
                .toList());
  }

  private Async<List<MirrorFinding>> copyOffsets() {
    return new OffsetSync().run(round, copiedGroups.orElseThrow(), partitions, sealedRanges());
  }

  private Map<PartitionId, CopyRange> sealedRanges() {
    Map<PartitionId, CopyRange> sealed = new HashMap<>();
    partitions.forEach(it ->
        sealed.put(it.id(), CopyRange.of(it.state().sealIn(round.mirror().step()).orElseThrow())));
    return sealed;
  }

  /** Compares the offsets of both clusters in both directions. */
  private List<MirrorFinding> compareGroups(LocalOffsets local, SourceGroups source) {
    SourceGroups copied = copiedGroups.orElseThrow();
    Map<PartitionId, CopyRange> sealed = sealedRanges();
    // The operator has accepted these differences, or the check would have ended.
    Set<String> accepted =
        Objects.requireNonNull(readings.get(Subject.OFFSETS)).findings().stream()
            .filter(it -> it.blocking() && it.code() != Code.GROUP_SETTINGS_NOT_COPIED)
            .map(MirrorFinding::name)
            .collect(Collectors.toSet());
    // The coordinator of a share group has compared the whole state, which a start does not show.
    List<MirrorFinding> found =
        GroupFindings.afterCopy(
            copied,
            source,
            (id, group) ->
                group.isShare()
                    || accepted.contains(id)
                    || !local.isComplete()
                    || local.matches(id, group, partitions, sealed));
    found.addAll(local.findings(source.with(copied.owners()), partitions));
    return found;
  }

  /** Prefers the leaders of later epochs, because a deposed leader reports an old end. */
  static SourceMetadata withLatestLeaders(SourceMetadata known, SourceMetadata view) {
    Map<String, SourceMetadata.Topic> topics = new HashMap<>();
    known
        .topics()
        .forEach((name, topic) -> {
          List<Optional<SourceMetadata.Leader>> leaders = new ArrayList<>();
          for (Optional<SourceMetadata.Leader> leader : topic.leaders()) {
            leaders.add(
                view.leader(new SourcePartition(name, leaders.size()))
                    .filter(other -> leader.filter(it -> it.epoch() > other.epoch()).isEmpty())
                    .or(() -> leader));
          }
          topics.put(name, new SourceMetadata.Topic(name, topic.id(), topic.internal(), leaders));
        });
    return new SourceMetadata(known.clusterId(), known.brokers(), topics, known.absent());
  }
}
