package io.dure.sim.mirror;

import io.dure.base.PartitionId;
import io.dure.broker.coordinator.CoordinatorReply;
import io.dure.group.GroupCommand;
import io.dure.group.GroupResponse;
import io.dure.group.MemberRef;
import io.dure.group.OffsetKey;
import io.dure.group.OffsetReaders;
import io.dure.group.StoredOffset;
import io.dure.model.MirrorFinding.Code;
import io.dure.sim.SimRng;
import io.dure.sim.node.FaultyCluster;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Reads the group offsets in the mirroring cluster, checks them, and commits some of its own. */
final class GroupOffsets {
  private static final String LOCAL = "local";

  private record LocalCommit(PartitionId partition, long offset) {}

  private record Position(String group, PartitionId partition) {}

  private final FaultyCluster cluster;
  private final Brokers brokers;
  private final Copies copies;
  private final SourceCluster source;
  private final SimRng rng;

  /** The highest acknowledged commits of {@link SourceApplications#SHARED_GROUP}. */
  private final Map<PartitionId, Long> committedHere = new HashMap<>();

  /** The time at which a commit was last acknowledged, or the maximum while one is unanswered. */
  private final Map<LocalCommit, Long> answeredUs = new HashMap<>();

  /** The time at which a copied offset was first read. */
  private final Map<Position, Long> seenUs = new HashMap<>();

  GroupOffsets(
      FaultyCluster cluster, Brokers brokers, Copies copies, SourceCluster source, SimRng rng) {
    this.cluster = cluster;
    this.brokers = brokers;
    this.copies = copies;
    this.source = source;
    this.rng = rng;
  }

  /** Checks the offsets of a random group, and sometimes commits an offset. */
  void act() {
    if (copies.logs().isEmpty() || source.groups.isEmpty()) {
      return;
    }
    read(rng.pick(List.copyOf(source.groups.values())), _ -> {});
    if (rng.below(8) == 0) {
      CopiedLog log = rng.pick(copies.logs());
      if (log.topic.isWritable() || source.profile.has(Misbehavior.LOCAL_COMMITS)) {
        commit(log);
      }
    }
  }

  private void commit(CopiedLog log) {
    String group = SourceApplications.SHARED_GROUP;
    long offset = log.committedEnd();
    OffsetKey key =
        OffsetKey.of(copies.image().topic(log.id.topic()).orElseThrow(), log.id.index());
    var command =
        new GroupCommand.CommitOffsets(
            group,
            MemberRef.dynamic(""),
            -1,
            -1,
            true,
            List.of(new GroupCommand.OffsetToCommit(key, offset, -1, LOCAL)));
    brokers
        .coordinatorOf(group)
        .filter(it -> !it.sim.isFrozen())
        .ifPresent(broker -> {
          var commit = new LocalCommit(log.id, offset);
          boolean isUnanswered =
              Objects.equals(answeredUs.put(commit, Long.MAX_VALUE), Long.MAX_VALUE);
          broker.groups.submitDirectly(
              group,
              command,
              reply -> {
                if (reply
                        instanceof CoordinatorReply.Answered<GroupResponse.Committed>(var response)
                    && response.errors().equals(List.of(WireError.NONE))) {
                  committedHere.merge(log.id, offset, Math::max);
                  onCommitted(log, commit, isUnanswered);
                }
              });
        });
  }

  private void onCommitted(CopiedLog log, LocalCommit commit, boolean hasUnansweredTwin) {
    if (!hasUnansweredTwin) {
      answeredUs.put(commit, source.scheduler.nowUs());
    }
    if (!log.topic.isWritable()
        && source
            .group(SourceApplications.SHARED_GROUP)
            .of(log.original)
            .current()
            .filter(it -> it.offset() < commit.offset())
            .isPresent()) {
      source.coverage.count(Coverage.Case.COMMITS_AHEAD_OF_THE_SOURCE);
    }
  }

  private void read(SourceGroup group, Consumer<Map<PartitionId, StoredOffset>> done) {
    var command = new GroupCommand.FetchAllOffsets(group.id, OffsetReaders.NON_MEMBER);
    long sentUs = source.scheduler.nowUs();
    brokers
        .coordinatorOf(group.id)
        .ifPresent(broker ->
            broker.groups.submitDirectly(
                group.id,
                command,
                reply -> {
                  if (reply
                          instanceof CoordinatorReply.Answered<GroupResponse.Fetched>(var response)
                      && response.error() == WireError.NONE) {
                    Map<PartitionId, StoredOffset> offsets = new LinkedHashMap<>();
                    response
                        .offsets()
                        .forEach(it ->
                            it.offset()
                                .ifPresent(stored ->
                                    offsets.put(
                                        new PartitionId(stored.topicId(), it.key().partition()),
                                        stored)));
                    offsets.forEach(
                        (id, stored) -> copies.log(id).ifPresent(log -> check(group, log, stored)));
                    copies
                        .logs()
                        .forEach(
                            log -> checkDeletion(group, log, offsets.containsKey(log.id), sentUs));
                    done.accept(offsets);
                  }
                }));
  }

  private void checkDeletion(SourceGroup group, CopiedLog log, boolean isStored, long sentUs) {
    var position = new Position(group.id, log.id);
    if (isStored) {
      seenUs.putIfAbsent(position, source.scheduler.nowUs());
    } else if (seenUs.getOrDefault(position, Long.MAX_VALUE) < sentUs
        && !log.topic.original.deleted) {
      List<Optional<SourceGroup.Commit>> history = group.of(log.original).since(0);
      log.require(
          history.stream().dropWhile(Optional::isEmpty).anyMatch(Optional::isEmpty),
          "an offset is deleted only after the source has deleted it",
          () -> "%s has %s on the source".formatted(group.id, history.getLast()));
      source.coverage.count(Coverage.Case.DELETED_OFFSETS);
    }
  }

  private void check(SourceGroup group, CopiedLog log, StoredOffset stored) {
    if (stored.metadata().equals(LOCAL)) {
      return;
    }
    Supplier<String> details = () -> "%s has %s".formatted(group.id, stored);
    log.require(stored.leaderEpoch() == -1, "a copied offset has no leader epoch", details);
    log.require(
        stored.offset() <= log.committedEnd(), "a copied offset is within the copy", details);
    Optional<SourceGroup.Commit> original =
        group.of(log.original).between(0, Long.MAX_VALUE).stream()
            .flatMap(Optional::stream)
            .filter(it -> it.metadata().equals(stored.metadata()) && it.offset() >= stored.offset())
            .findFirst();
    log.require(original.isPresent(), "a copied offset was committed on the source", details);
    if (original.get().offset() > stored.offset()) {
      source.coverage.count(Coverage.Case.CAPPED_OFFSETS);
    }
  }

  /** Checks the offsets of all groups after the last switch. */
  void checkFinal(SwitchRules switches) {
    for (SourceGroup group : List.copyOf(source.groups.values())) {
      var results = new ArrayList<Map<PartitionId, StoredOffset>>();
      cluster.await(
          () -> "the offsets of %s are read".formatted(group.id),
          MirrorWorld.TIMEOUT_MS,
          () -> {
            read(group, results::add);
            return !results.isEmpty();
          });
      for (CopiedLog log : copies.logs()) {
        Optional<StoredOffset> stored = Optional.ofNullable(results.getFirst().get(log.id));
        if (group.id.equals(SourceApplications.SHARED_GROUP)) {
          long least = committedHere.getOrDefault(log.id, -1L);
          log.require(
              stored.map(StoredOffset::offset).orElse(-1L) >= least,
              "an offset that was committed here is only raised",
              () -> stored + " instead of " + least);
        }
        if (!log.topic.original.deleted) {
          switches
              .promotionOf(log.topic)
              .filter(it -> !it.accepts(group.id, Code.GROUPS_UNKNOWN, Code.OFFSETS_NOT_COPIED))
              .ifPresent(period -> checkPromoted(group, log, stored, period));
        }
      }
    }
  }

  private void checkPromoted(
      SourceGroup group, CopiedLog log, Optional<StoredOffset> stored, SwitchRules.Period period) {
    List<Optional<SourceGroup.Commit>> pending =
        group.pendingOf(log.original).between(period.fromUs(), period.toUs());
    log.require(
        pending.size() > 1 || pending.getFirst().isEmpty(),
        "a promotion waits for pending offsets",
        () -> "%s has %s in a transaction".formatted(group.id, pending));
    long end = log.seal().orElseThrow().end();
    List<Optional<SourceGroup.Commit>> possible =
        group.of(log.original).between(period.fromUs(), period.toUs()).stream()
            .map(commit ->
                commit.map(
                    it -> new SourceGroup.Commit(Math.min(it.offset(), end), -1, it.metadata())))
            .toList();
    log.require(
        possible.contains(
                stored.map(
                    it -> new SourceGroup.Commit(it.offset(), it.leaderEpoch(), it.metadata())))
            || stored
                .filter(it ->
                    it.copiedInStep().isEmpty()
                        && isHarmless(new LocalCommit(log.id, it.offset()), possible, period))
                .isPresent(),
        "a promotion copies the group offsets",
        () -> "%s has %s instead of %s".formatted(group.id, stored, possible));
    stored.ifPresent(_ -> source.coverage.count(Coverage.Case.EQUAL_OFFSETS));
  }

  /**
   * A commit in this cluster may remain if the operator has accepted it, if it may have followed
   * the final check, or if the source has the same offset or none.
   */
  private boolean isHarmless(
      LocalCommit commit, List<Optional<SourceGroup.Commit>> onSource, SwitchRules.Period period) {
    return period.accepts(SourceApplications.SHARED_GROUP, Code.OFFSETS_AHEAD)
        || answeredUs.getOrDefault(commit, 0L) >= period.fromUs()
        || onSource.stream()
            .anyMatch(each -> each.map(it -> it.offset() == commit.offset()).orElse(true));
  }
}
