package io.dure.sim.mirror;

import io.dure.base.TopicId;
import io.dure.metadata.MirrorChange;
import io.dure.metadata.MirrorImage;
import io.dure.model.CopyStop;
import io.dure.model.MirrorFinding;
import io.dure.model.MirrorOptions;
import io.dure.model.MirrorPhase;
import io.dure.model.MirrorRecovery;
import io.dure.model.MirrorSource;
import io.dure.rpc.MirrorRequest;
import io.dure.rpc.SyncStatus;
import io.dure.sim.SimRng;
import io.dure.sim.Trace;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/** Creates, pauses, repairs and switches the mirror. Its requests may be lost or arrive late. */
final class MirrorOperator {
  static final long REQUEST_TIMEOUT_MS = 500;

  private final Brokers brokers;
  private final Copies copies;
  private final SourceCluster source;
  private final SourceApplications applications;
  private final Trace trace;
  private final SimRng rng;
  private final UUID id;
  private final long lastSwitchMs;

  MirrorOperator(
      Brokers brokers,
      Copies copies,
      SourceCluster source,
      SourceApplications applications,
      Trace trace,
      SimRng rng) {
    this.brokers = brokers;
    this.copies = copies;
    this.source = source;
    this.applications = applications;
    this.trace = trace;
    this.rng = rng;
    this.id = new UUID(rng.nextLong(), rng.nextLong());
    this.lastSwitchMs = source.scheduler.nowMs() + source.profile.lastSwitchMs();
  }

  void create() {
    send(
        new MirrorChange.Create(
            id,
            Copies.MIRROR,
            SourceCluster.CLUSTER_ID,
            new MirrorSource(source.bootstrap(), Map.of()),
            new MirrorOptions(
                List.of(),
                List.of(),
                List.of(),
                true,
                MirrorOptions.DEFAULT_BYTES_PER_SECOND,
                false,
                rng.below(3) == 0)));
  }

  void delete() {
    send(new MirrorChange.Delete(id, false));
  }

  /** Takes one random action while the faults last. */
  void act() {
    Optional<MirrorImage> current = copies.mirror();
    if (current.isEmpty()) {
      create();
    } else if (!current.get().finished() && !copies.readOnly().isEmpty()) {
      act(current.get(), rng.pick(copies.readOnly()));
    }
  }

  private void act(MirrorImage mirror, Copies.Topic topic) {
    int choice = rng.below(40);
    boolean isLast = source.scheduler.nowMs() >= lastSwitchMs;
    if (choice < 12) {
      recover(topic, rng.below(4) == 0);
    } else if (mirror.paused() || choice == 12) {
      if (choice < 26) {
        setPaused(!mirror.paused());
      }
    } else if (choice == 13 && rng.below(3) == 0) {
      beginSwitch(mirror, true, Optional.of(List.of(topic.state.id())));
    } else if (mirror.activeSwitch().isPresent()) {
      if (choice < 16) {
        cancel(mirror);
      } else if (choice >= 34) {
        acceptDifferences();
      } else if (choice < 30) {
        copies.readOnly().stream()
            .filter(it -> it.state.phase().isSwitching())
            .forEach(it -> applications.stop(source.topics.get(it.state.name())));
      }
    } else if (isLast) {
      switchAll(source.profile.endsWithFailover());
    } else if (choice < 20) {
      beginSwitch(mirror, false, Optional.of(List.of(topic.state.id())));
    } else if (choice < 24) {
      applications.start(source.topics.get(topic.state.name()));
    }
  }

  /** Ends any pause, promotion and stop, so that the mirror copies everything. */
  void repair() {
    copies
        .mirror()
        .ifPresentOrElse(
            mirror -> {
              if (mirror.paused()) {
                setPaused(false);
              }
              mirror
                  .activeSwitch()
                  .filter(it -> it.phase() != MirrorPhase.FAILING_OVER)
                  .ifPresent(_ -> cancel(mirror));
              recoverAll();
            },
            this::create);
  }

  void recoverAll() {
    copies.readOnly().forEach(topic -> recover(topic, false));
    copies.readOnly().forEach(topic -> topic.logs.forEach(this::fillGap));
    if (blockers().stream().anyMatch(it -> it.code() == MirrorFinding.Code.PARTITIONS_MISSING)) {
      source.permissions.grantAll(); // A topic cannot be created without its settings.
    }
  }

  /** Writes one record on the source if the partition's leader advises it. */
  private void fillGap(CopiedLog log) {
    if (brokers.progressOf(log).stream()
        .anyMatch(it -> it.problem().orElse("").contains("Write one record"))) {
      log.require(log.original.hasEndedInGap(), "a reported gap exists", log.state()::toString);
      if (log.original.stored().higherKey(log.committedEnd()) == null) {
        source.coverage.count(Coverage.Case.REPORTED_END_GAPS);
        applications.writeAfterGap(log.original, 0, 1);
      }
    }
  }

  /**
   * Repeats the promotion, and accepts by name the differences that block it. After the faults, it
   * accepts only those that will not disappear.
   */
  void acceptDifferences() {
    boolean acceptsAny = source.faulty || source.permissions.isAnyMissing();
    List<String> names =
        blockers().stream()
            .filter(it -> it.code().kind() == MirrorFinding.Kind.DIFFERENCE)
            .filter(it ->
                acceptsAny
                    || it.code() == MirrorFinding.Code.OFFSETS_AHEAD
                    // A truncation leaves offsets beyond the source's end.
                    || (it.code() == MirrorFinding.Code.OFFSETS_NOT_COPIED && it.amount() > 0)
                    || it.code() == MirrorFinding.Code.RECORDS_COMPACTED)
            .map(it -> it.name().isEmpty() ? it.code().name() : it.code() + ":" + it.name())
            .toList();
    copies
        .mirror()
        .ifPresent(mirror ->
            mirror
                .activeSwitch()
                .filter(it ->
                    it.phase() != MirrorPhase.FAILING_OVER && !it.accepted().containsAll(names))
                .ifPresent(active -> {
                  List<TopicId> topics =
                      copies.readOnly().stream()
                          .filter(it -> it.state.phase().isSwitching())
                          .map(it -> it.state.id())
                          .toList();
                  send(
                      new MirrorChange.BeginSwitch(
                          id,
                          mirror.step(),
                          false,
                          Optional.of(topics).filter(_ -> !active.whole()),
                          active.allowActiveGroups(),
                          Stream.concat(active.accepted().stream(), names.stream())
                              .distinct()
                              .toList()));
                }));
  }

  private List<MirrorFinding> blockers() {
    return brokers.status().map(SyncStatus::blockerCodes).orElse(List.of());
  }

  /** Requests the switch of the whole mirror, unless one is in progress. */
  void switchAll(boolean failover) {
    copies
        .mirror()
        .filter(it -> it.activeSwitch().isEmpty() && !it.finished())
        .ifPresent(it -> beginSwitch(it, failover, Optional.empty()));
  }

  private void beginSwitch(MirrorImage mirror, boolean failover, Optional<List<TopicId>> topics) {
    send(
        new MirrorChange.BeginSwitch(
            id, mirror.step(), failover, topics, rng.below(3) == 0, List.of()));
  }

  private void cancel(MirrorImage mirror) {
    send(new MirrorChange.CancelPromotion(id, mirror.step()));
  }

  private void setPaused(boolean paused) {
    send(
        new MirrorChange.Alter(
            id, Optional.empty(), Optional.empty(), Optional.of(paused), Optional.empty()));
  }

  /**
   * @param onlyRetries whether to resume without the remedy, which must never damage the copy
   */
  private void recover(Copies.Topic topic, boolean onlyRetries) {
    topic.logs.stream()
        .flatMap(it -> it.state().stop().stream())
        .findFirst()
        .ifPresent(stop -> {
          MirrorRecovery remedy =
              switch (stop.cause()) {
                case RECORDS_DELETED ->
                    rng.below(8) > 0 ? MirrorRecovery.SKIP_DELETED : MirrorRecovery.RECOPY;
                case INVALID_BATCH -> MirrorRecovery.RETRY;
                case RECORDS_DIFFER,
                    SOURCE_TRUNCATED,
                    TOPIC_RECREATED,
                    COMPACTION_MISSED,
                    OLD_FORMAT ->
                    MirrorRecovery.RECOPY;
              };
          MirrorRecovery recovery = onlyRetries ? MirrorRecovery.RETRY : remedy;
          if (recovery == MirrorRecovery.RECOPY
              && stop.cause() == CopyStop.Cause.COMPACTION_MISSED) {
            topic.original.onCompactionMissed();
          }
          topic.maySkip |= recovery == MirrorRecovery.SKIP_DELETED;
          send(new MirrorChange.Recover(id, List.of(topic.state.id()), recovery));
        });
  }

  private void send(MirrorChange change) {
    trace.log("admin", change::toString);
    brokers
        .any()
        .ifPresent(broker ->
            broker
                .view
                .requests()
                .requestController(
                    new MirrorRequest.Change(change),
                    broker.view.nowMs() + REQUEST_TIMEOUT_MS,
                    broker.sim.loop(),
                    result ->
                        result
                            .filter(it -> it.errorCode() != 0)
                            .ifPresent(it -> trace.log("admin", it::toString))));
  }
}
