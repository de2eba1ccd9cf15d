package io.dure.mirror.coordinator;

import io.dure.base.Endpoint;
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
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Makes the readings that {@link Promotion} requests in one round. It decides nothing. */
final class SwitchReader {
  private static final int CONCURRENT_BROKERS = 4;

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
      sync.endedMs().ifPresent(ms -> readings.put(Subject.PASS, new Reading(ms, sync.problems())));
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

  /** Makes one reading, and then runs {@code then}. */
  void read(Subject subject, Runnable then) {
    Consumer<List<MirrorFinding>> done =
        findings -> {
          readings.put(subject, new Reading(round.nowMs(), findings));
          then.run();
        };
    switch (subject) {
      case METADATA ->
          sync.readMetadata(
              round,
              it -> done.accept(onMetadata(it)),
              it -> done.accept(List.of(unreachable(it))));
      case PASS -> sync.run(round, metadata.orElseThrow(), it -> done.accept(onPass(it)));
      case TAILS -> TailCheck.run(round, partitions, done);
      case LEADERS ->
          Sync.readProgress(
              round,
              partitions,
              it -> {
                progress = it;
                done.accept(List.of());
              });
      case SETTINGS ->
          sync.copyTopicsAndAcls(
              round,
              TopicComparison.of(round, metadata.orElseThrow()),
              true,
              () -> done.accept(sync.topicAndAclProblems()));
      case GROUPS -> readGroups(done);
      case OFFSETS -> copyOffsets(done);
      case BROKERS -> readBrokers(done);
      case GROUPS_AGAIN ->
          GroupReader.read(
              round,
              metadata.orElseThrow(),
              names(),
              sync.knownGroups,
              it -> done.accept(GroupFindings.afterCopy(copiedGroups.orElseThrow(), it)));
      case RANGES ->
          RangeReader.read(
              round.source(),
              metadata.orElseThrow(),
              partitions.stream().map(MirrorTopics.Partition::source).toList(),
              round.guard(it -> {
                ranges = it;
                activity.observe(round, it);
                done.accept(List.of());
              }));
    }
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

  private void readGroups(Consumer<List<MirrorFinding>> done) {
    sync.readGroups(
        round,
        metadata.orElseThrow(),
        names(),
        groups -> {
          copiedGroups = Optional.of(groups);
          done.accept(
              Stream.concat(GroupFindings.of(groups).stream(), sync.topicAndAclProblems().stream())
                  .toList());
        });
  }

  private void copyOffsets(Consumer<List<MirrorFinding>> done) {
    Map<PartitionId, Long> ends = new HashMap<>();
    partitions.forEach(
        it -> ends.put(it.id(), it.state().sealIn(round.mirror().step()).orElseThrow().end()));
    new OffsetSync().run(round, copiedGroups.orElseThrow(), partitions, ends, done);
  }

  /** Asks every broker, because one that lags would not know of a new topic or partition. */
  private void readBrokers(Consumer<List<MirrorFinding>> done) {
    Map<Integer, Endpoint> brokers = new TreeMap<>(metadata.orElseThrow().brokers());
    List<MirrorFinding> found = new ArrayList<>();
    Consumer<String> unknown = text -> found.add(Code.SOURCE_UNREACHABLE.of("", text));
    Consumer<SourceMetadata> compare =
        view -> {
          found.addAll(TopicComparison.of(round, view).differences());
          if (!brokers.keySet().containsAll(view.brokers().keySet())) {
            unknown.accept("A broker has joined the source during the promotion.");
          }
          metadata = metadata.map(it -> withLatestLeaders(it, view));
        };
    if (brokers.isEmpty()) {
      unknown.accept("The source lists no brokers.");
    }
    Consumer<String> failed =
        reason ->
            unknown.accept(Messages.because("A broker of the source cannot be reached", reason));
    Tasks.run(
        brokers.values(),
        CONCURRENT_BROKERS,
        (broker, next) ->
            round
                .source()
                .metadataFrom(
                    broker,
                    Optional.empty(),
                    round.guard(result -> {
                      result.handle(compare, failed);
                      next.run();
                    })),
        () -> done.accept(found));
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
