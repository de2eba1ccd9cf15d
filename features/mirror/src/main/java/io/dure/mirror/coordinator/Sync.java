package io.dure.mirror.coordinator;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.metadata.MirrorImage;
import io.dure.mirror.core.Promotion;
import io.dure.mirror.source.Source;
import io.dure.mirror.source.SourceMetadata;
import io.dure.mirror.source.SourcePartition;
import io.dure.model.MirrorFinding;
import io.dure.rpc.CopyProgress;
import io.dure.rpc.MirrorRequest;
import io.dure.rpc.SyncStatus;
import io.dure.runtime.loop.Async;
import io.dure.runtime.loop.Async.Unit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the source of one mirror, copies all but its records, and keeps the findings. */
final class Sync {
  private static final Logger LOG = LoggerFactory.getLogger(Sync.class);

  final TopicSync topics = new TopicSync();
  private final AclSync acls = new AclSync();
  final OffsetSync offsets = new OffsetSync();
  private final OffsetRemoval removal = new OffsetRemoval();
  final SourceConditions conditions = new SourceConditions();
  private final GrowthWatch watch = new GrowthWatch();
  final Map<String, Source.Group> knownGroups = new HashMap<>();
  private long nextThoroughMs = Long.MIN_VALUE;
  private Optional<Long> contactMs = Optional.empty();
  private Optional<String> sourceProblem = Optional.empty();
  private List<MirrorFinding> topicProblems = List.of();
  private List<MirrorFinding> offsetProblems = List.of();
  private List<MirrorFinding> copyProblems = List.of();
  private Optional<Long> endedMs = Optional.empty();

  /** What one run has read. Its findings are the {@link #problems}. */
  record Findings(SourceGroups groups, Map<PartitionId, CopyProgress> progress) {
    Map<PartitionId, CopyRange> ranges() {
      Map<PartitionId, CopyRange> ranges = new HashMap<>();
      progress.forEach((id, it) -> ranges.put(id, CopyRange.of(it)));
      return ranges;
    }
  }

  /** Makes the next run thorough. */
  void onMirrorChanged() {
    nextThoroughMs = Long.MIN_VALUE;
  }

  /** Reads the source's metadata. The step fails if the source cannot be reached. */
  Async<SourceMetadata> readMetadata(Round round) {
    Set<String> names = new HashSet<>(round.topics().readOnly().keySet());
    names.addAll(round.topics().switched().keySet());
    Async<SourceMetadata> read = round.read(done -> round.source().metadataExpecting(names, done));
    return read.onFailure(e -> onSourceFailed(round, e.text()))
        .map(metadata -> {
          if (sourceProblem.isPresent()) {
            LOG.info("mirror {} can read its source again", round.mirror().name());
          }
          contactMs = Optional.of(round.nowMs());
          sourceProblem = Optional.empty();
          return metadata;
        });
  }

  /** Logs only the first failure of an outage, because the reason varies with the broker. */
  private void onSourceFailed(Round round, String reason) {
    if (sourceProblem.isEmpty()) {
      LOG.warn(
          "mirror {} cannot read its source and keeps retrying: {}",
          round.mirror().name(),
          Messages.printable(reason));
    }
    sourceProblem = Optional.of(reason);
  }

  /** Compares the source with the topics that have become writable. */
  Async<Unit> watch(Round round, SourceMetadata metadata) {
    return watch.run(round, metadata);
  }

  /** Copies what has changed. A thorough run reads all settings and ACLs, and sends all offsets. */
  Async<Findings> run(Round round, SourceMetadata metadata) {
    return watch(round, metadata)
        .then(_ -> copyTopics(round, metadata))
        .then(_ -> copyOffsets(round, metadata));
  }

  private Async<Unit> copyTopics(Round round, SourceMetadata metadata) {
    boolean thorough = round.startMs() >= nextThoroughMs;
    if (thorough) {
      nextThoroughMs = round.startMs() + round.timing().slowSyncMs();
      offsets.resendAll();
    }
    boolean isBlocked = conditions.findings().stream().anyMatch(MirrorFinding::blocking);
    return copyTopicsAndAcls(round, TopicComparison.of(round, metadata), thorough)
        .then(_ -> thorough || isBlocked ? conditions.run(round, metadata) : Async.DONE);
  }

  /** Copies the ACLs and then the topics that they protect. */
  Async<Unit> copyTopicsAndAcls(Round round, TopicComparison comparison, boolean thorough) {
    Async<Unit> copyAcls =
        thorough || acls.isOutdated(comparison) ? acls.run(round, comparison) : Async.DONE;
    return copyAcls
        .map(_ -> acls.mayLackDenials(round) ? comparison.withoutNewTopics() : comparison)
        .then(allowed -> topics.run(round, allowed, thorough))
        .accept(problems -> topicProblems = problems);
  }

  private Async<Findings> copyOffsets(Round round, SourceMetadata metadata) {
    TopicComparison comparison = TopicComparison.of(round, metadata);
    List<MirrorTopics.Partition> partitions =
        comparison.topics().partitions().stream()
            .filter(it ->
                comparison.followed().containsKey(it.source().topic())
                    && it.state().stop().filter(stop -> stop.cause().isDivergence()).isEmpty())
            .toList();
    Set<SourcePartition> names =
        partitions.stream().map(MirrorTopics.Partition::source).collect(Collectors.toSet());
    // The ends are read first, because a share group without members may start at them.
    return readProgress(round, comparison.topics().partitions())
        .then(progress ->
            readLocalOffsets(round)
                .then(local ->
                    readGroups(round, metadata, names)
                        .map(it -> new Findings(it, progress))
                        .then(read ->
                            follow(round, metadata, read, local, partitions)
                                .map(problems -> onCopied(round, comparison, read, problems)))));
  }

  /** Reads the offsets of this cluster, and notes the groups that have copies. */
  Async<LocalOffsets> readLocalOffsets(Round round) {
    return LocalOffsets.read(round)
        .map(local -> {
          local.addCopiedTo(knownGroups);
          return local;
        });
  }

  /** Deletes the copies that the source lacks, and stores the source's offsets. */
  private Async<List<MirrorFinding>> follow(
      Round round,
      SourceMetadata metadata,
      Findings read,
      LocalOffsets local,
      List<MirrorTopics.Partition> partitions) {
    List<MirrorFinding> found = new ArrayList<>(local.findings(read.groups(), partitions));
    Map<SourcePartition, Long> ends = CopyRange.sourceEnds(partitions, read.ranges());
    return removal
        .run(round, local.stale(read.groups(), partitions))
        .then(_ -> offsets.run(round, read.groups(), partitions, read.ranges()))
        .accept(problems -> found.addAll(0, problems))
        .then(_ -> CappedOffsets.find(round, metadata, read.groups(), ends))
        .map(capped -> Stream.concat(found.stream(), capped.stream()).toList());
  }

  private Findings onCopied(
      Round round, TopicComparison comparison, Findings read, List<MirrorFinding> problems) {
    offsetProblems = problems;
    copyProblems = new ArrayList<>(comparison.differences());
    for (MirrorTopics.Partition partition : comparison.topics().partitions()) {
      Optional.ofNullable(read.progress().get(partition.id()))
          .map(CopyProgress::findings)
          .ifPresent(copyProblems::addAll);
    }
    endedMs = Optional.of(round.nowMs());
    return read;
  }

  /** Reads the groups with offsets for the partitions, and copies the ACLs of new ones. */
  Async<SourceGroups> readGroups(
      Round round, SourceMetadata metadata, Set<SourcePartition> partitions) {
    TopicComparison comparison = TopicComparison.of(round, metadata);
    boolean all =
        partitions.size() == comparison.topics().partitions().size()
            && comparison.followed().values().stream().allMatch(it -> it.local().isPresent());
    return GroupReader.read(round, metadata, partitions, knownGroups)
        .then(read -> GroupOwner.find(round, read, acls::hasAdopted))
        .then(groups -> acls.onGroups(round, comparison, groups, all).map(_ -> groups));
  }

  /** Asks the leaders for their progress. A partition whose leader does not respond is omitted. */
  static Async<Map<PartitionId, CopyProgress>> readProgress(
      Round round, List<MirrorTopics.Partition> partitions) {
    Map<NodeId, List<PartitionId>> led = new LinkedHashMap<>();
    partitions.forEach(it ->
        it.leader()
            .ifPresent(node -> led.computeIfAbsent(node, _ -> new ArrayList<>()).add(it.id())));
    Map<PartitionId, CopyProgress> progress = new HashMap<>();
    var request = new MirrorRequest.DescribeCopies(round.mirror().id());
    return Async.all(
            led.entrySet(),
            leader ->
                round
                    .request(leader.getKey(), request, round.timing().syncMs())
                    .accept(response -> {
                      for (PartitionId id : leader.getValue()) {
                        response
                            .map(it -> it.partitions().get(id))
                            .ifPresent(it -> progress.put(id, it));
                      }
                    }))
        .map(_ -> progress);
  }

  /** Returns the findings of the last {@link #copyTopicsAndAcls} and {@link #readGroups}. */
  List<MirrorFinding> topicAndAclProblems() {
    return Stream.concat(topicProblems.stream(), acls.problems().stream()).toList();
  }

  /** Returns the findings about topics first, so that a shortened list still has them. */
  List<MirrorFinding> problems() {
    return Stream.of(
            topicProblems, copyProblems, conditions.findings(), acls.problems(), offsetProblems)
        .flatMap(List::stream)
        .toList();
  }

  /** Returns the monotonic time at which the last run ended. */
  Optional<Long> endedMs() {
    return endedMs;
  }

  SyncStatus status(Round round, List<MirrorFinding> waitingFor) {
    MirrorImage mirror = round.mirror();
    long nowMs = round.nowMs();
    List<MirrorFinding> found = new ArrayList<>(watch.problems());
    if (!mirror.finished()) {
      found.addAll(problems());
      // A topic's own problem explains why it lacks partitions.
      Set<String> explained =
          topicProblems.stream().map(MirrorFinding::name).collect(Collectors.toSet());
      found.removeIf(it ->
          it.code() == MirrorFinding.Code.PARTITIONS_MISSING && explained.contains(it.name()));
      if (sourceProblem.isEmpty() && !mirror.paused()) {
        Promotion.unknownPass(endedMs.map(it -> nowMs - it), round.timing().maxReadingAgeMs())
            .ifPresent(found::addFirst);
      }
    }
    List<MirrorFinding> blockers = Messages.limited(waitingFor);
    List<MirrorFinding> problems = Messages.limited(found);
    return new SyncStatus(
        sourceProblem.filter(_ -> !mirror.paused()).map(Messages::printable),
        contactMs.map(it -> nowMs - it),
        blockers.stream().map(MirrorFinding::message).toList(),
        problems.stream().map(MirrorFinding::message).toList(),
        offsets.groupCount(),
        offsets.copiedAtMs().filter(_ -> !mirror.finished()).map(it -> nowMs - it),
        acls.copied(),
        watch.grown(),
        blockers,
        problems,
        watch.ageMs(round));
  }
}
