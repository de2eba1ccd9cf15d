package io.dure.mirror.coordinator;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.mirror.source.SourceMetadata;
import io.dure.mirror.source.SourcePartition;
import io.dure.model.CopyStop;
import io.dure.model.MirrorFinding;
import io.dure.rpc.CopyProgress;
import io.dure.rpc.MirrorRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Copies the topics, settings, ACLs and group offsets of one mirror, and keeps the problems. */
final class Sync {
  private final TopicSync topics = new TopicSync();
  private final AclSync acls = new AclSync();
  private final OffsetSync offsets = new OffsetSync();
  private List<MirrorFinding> topicProblems = List.of();
  private List<MirrorFinding> offsetProblems = List.of();

  /**
   * The findings of one run.
   *
   * @param blockers the failures that block the promotion in progress
   */
  record Findings(
      List<String> blockers, SourceGroups groups, Map<PartitionId, CopyProgress> progress) {}

  /**
   * Copies what has changed.
   *
   * @param thorough whether all settings and ACLs are read, and all offsets are sent
   */
  void run(Round round, SourceMetadata metadata, boolean thorough, Consumer<Findings> done) {
    if (thorough) {
      offsets.resendAll();
    }
    TopicComparison before = TopicComparison.of(round.topics(), round.selection(), metadata);
    copyTopicsAndAcls(
        round,
        before,
        thorough,
        blockers ->
            copyOffsets(
                round,
                TopicComparison.of(round.topics(), round.selection(), metadata),
                metadata,
                blockers,
                done));
  }

  /** Copies the ACLs and then the topics that they protect, and passes on the blockers. */
  void copyTopicsAndAcls(
      Round round, TopicComparison comparison, boolean thorough, Consumer<List<String>> done) {
    Runnable copyTopics =
        () ->
            topics.run(
                round,
                acls.mayLackDenials(round) ? comparison.withoutNewTopics() : comparison,
                thorough,
                problems -> {
                  topicProblems = problems;
                  List<String> blockers = new ArrayList<>(round.topics().blockers(problems));
                  blockers.addAll(aclBlockers(round));
                  done.accept(blockers);
                });
    if (thorough || acls.isOutdated(comparison)) {
      acls.run(round, comparison, copyTopics);
    } else {
      copyTopics.run();
    }
  }

  private void copyOffsets(
      Round round,
      TopicComparison comparison,
      SourceMetadata metadata,
      List<String> earlierBlockers,
      Consumer<Findings> done) {
    List<MirrorTopics.Partition> partitions =
        comparison.topics().partitions().stream()
            .filter(
                it -> comparison.followed().containsKey(it.source().topic()) && !hasDiverged(it))
            .toList();
    Set<SourcePartition> names =
        partitions.stream().map(MirrorTopics.Partition::source).collect(Collectors.toSet());
    readGroups(
        round,
        metadata,
        names,
        groups ->
            readProgress(
                round,
                comparison.topics().partitions(),
                progress -> {
                  Map<PartitionId, Long> ends = new HashMap<>();
                  progress.forEach((id, it) -> ends.put(id, it.end()));
                  offsets.run(
                      round,
                      groups,
                      partitions,
                      ends,
                      problems -> {
                        offsetProblems = problems;
                        List<String> blockers = new ArrayList<>(earlierBlockers);
                        blockers.addAll(aclBlockers(round));
                        blockers.addAll(comparison.blockers());
                        blockers.addAll(round.topics().blockers(problems));
                        done.accept(new Findings(blockers, groups, progress));
                      });
                }));
  }

  /** Reads the groups with offsets for the partitions, and copies the ACLs of new ones. */
  void readGroups(
      Round round,
      SourceMetadata metadata,
      Set<SourcePartition> partitions,
      Consumer<SourceGroups> done) {
    TopicComparison comparison = TopicComparison.of(round.topics(), round.selection(), metadata);
    boolean all =
        partitions.size() == comparison.topics().partitions().size()
            && comparison.followed().values().stream().allMatch(it -> it.local().isPresent());
    GroupReader.read(
        round,
        metadata,
        partitions,
        groups -> acls.onGroups(round, comparison, groups, all, () -> done.accept(groups)));
  }

  List<String> aclBlockers(Round round) {
    return round.topics().blockers(acls.problems());
  }

  /** Returns whether the source's offsets for the partition refer to other records. */
  private static boolean hasDiverged(MirrorTopics.Partition partition) {
    return partition
        .state()
        .stop()
        .map(CopyStop::cause)
        .filter(it -> it == CopyStop.Cause.SOURCE_TRUNCATED || it == CopyStop.Cause.TOPIC_RECREATED)
        .isPresent();
  }

  /** Asks the leaders for their progress. A partition whose leader does not respond is omitted. */
  private static void readProgress(
      Round round,
      List<MirrorTopics.Partition> partitions,
      Consumer<Map<PartitionId, CopyProgress>> done) {
    Map<NodeId, List<PartitionId>> led = new LinkedHashMap<>();
    partitions.forEach(it ->
        it.leader()
            .ifPresent(node -> led.computeIfAbsent(node, _ -> new ArrayList<>()).add(it.id())));
    Map<PartitionId, CopyProgress> progress = new HashMap<>();
    Tasks.run(
        led.entrySet(),
        led.size(),
        (leader, next) ->
            round.request(
                leader.getKey(),
                new MirrorRequest.DescribeCopies(round.mirror().id()),
                round.timing().syncMs(),
                response -> {
                  for (PartitionId id : leader.getValue()) {
                    response
                        .map(it -> it.partitions().get(id))
                        .ifPresent(it -> progress.put(id, it));
                  }
                  next.run();
                }),
        () -> done.accept(progress));
  }

  List<String> problems() {
    return Stream.of(topicProblems, acls.problems(), offsetProblems)
        .flatMap(List::stream)
        .map(MirrorFinding::message)
        .toList();
  }

  int groupCount() {
    return offsets.groupCount();
  }

  int aclCount() {
    return acls.copied();
  }

  /** See {@link OffsetSync#copiedAtMs}. */
  Optional<Long> offsetsCopiedAtMs() {
    return offsets.copiedAtMs();
  }
}
