package io.dure.mirror.coordinator;

import io.dure.metadata.MirrorChange;
import io.dure.metadata.MirrorImage;
import io.dure.mirror.core.MirrorTiming;
import io.dure.mirror.source.SourceMetadata;
import io.dure.model.CopySeal;
import io.dure.model.MirrorPhase;
import io.dure.rpc.SyncStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Coordinates one mirror, in one {@link Round} at a time. It has no durable state: each round
 * starts from the image, and each change carries the mirror's step, so that the controller rejects
 * the decisions of an outdated round. Confined to the home event loop.
 */
final class MirrorCoordinator {
  private static final Logger LOG = LoggerFactory.getLogger(MirrorCoordinator.class);

  private final Round.Context context;
  private final Sync sync = new Sync();
  private final GrowthWatch watch = new GrowthWatch();
  private Round round;
  private CatchUp catchUp = new CatchUp();
  private SealAttempts attempts = new SealAttempts();
  private long nextThoroughMs = Long.MIN_VALUE;
  private Optional<Long> contactMs = Optional.empty();
  private Optional<String> sourceProblem = Optional.empty();
  private List<String> blockers = List.of();

  MirrorCoordinator(Round.Context context, MirrorImage mirror) {
    this.context = context;
    this.round = new Round(context, mirror);
  }

  void start() {
    round.after(0, this::run);
  }

  /** Replaces the current round if the mirror has changed. */
  void update(MirrorImage mirror) {
    if (mirror.equals(round.mirror())) {
      return;
    }
    round.cancel();
    round = new Round(context, mirror);
    nextThoroughMs = Long.MIN_VALUE;
    catchUp = new CatchUp();
    blockers = List.of();
    if (!attempts.appliesTo(mirror)) {
      attempts = new SealAttempts();
    }
    start();
  }

  void close() {
    round.cancel();
  }

  SyncStatus status() {
    long nowMs = round.nowMs();
    List<String> problems = new ArrayList<>(watch.problems());
    if (!round.mirror().finished()) {
      problems.addAll(sync.problems());
    }
    return new SyncStatus(
        sourceProblem.map(Messages::printable),
        contactMs.map(it -> nowMs - it),
        Messages.limited(Stream.concat(blockers.stream(), attempts.blockers().stream()).toList()),
        Messages.limited(problems),
        sync.groupCount(),
        sync.offsetsCopiedAtMs().filter(_ -> !round.mirror().finished()).map(it -> nowMs - it),
        sync.aclCount(),
        watch.grown());
  }

  private boolean isIn(MirrorPhase phase) {
    return round.mirror().activeSwitch().filter(it -> it.phase() == phase).isPresent();
  }

  private void run() {
    if (isIn(MirrorPhase.FAILING_OVER)) {
      failOver();
    } else if (isIn(MirrorPhase.SEALING)) {
      promote();
    } else if (round.mirror().paused()) {
      sourceProblem = Optional.empty();
      finish(List.of(Blockers.paused(round.mirror())));
    } else {
      readMetadata(this::follow, this::finish);
    }
  }

  /** Ends the round and schedules the next. The blockers matter only during a switch. */
  private void finish(List<String> found) {
    MirrorImage mirror = round.mirror();
    MirrorTiming timing = round.timing();
    long delayMs = mirror.finished() ? timing.slowSyncMs() : timing.syncMs();
    if (mirror.activeSwitch().isPresent()) {
      blockers = found;
      // A promotion that remains blocked must not query a large source without pause.
      delayMs = Math.max(timing.switchMs(), Math.min(delayMs, round.nowMs() - round.startMs()));
    }
    round.after(
        delayMs,
        () -> {
          round = new Round(context, mirror);
          run();
        });
  }

  private void readMetadata(Consumer<SourceMetadata> done, Consumer<List<String>> failed) {
    round
        .source()
        .metadataExpecting(
            round.topics().readOnly().keySet(),
            round.guard(result ->
                result.handle(
                    metadata -> {
                      contactMs = Optional.of(round.nowMs());
                      sourceProblem = Optional.empty();
                      done.accept(metadata);
                    },
                    reason -> {
                      sourceProblem = Optional.of(reason);
                      failed.accept(List.of(Blockers.unreachable(round.mirror(), reason)));
                    })));
  }

  private void follow(SourceMetadata metadata) {
    if (round.mirror().finished()) {
      watch.run(round, metadata, () -> finish(List.of()));
    } else if (round.startMs() >= nextThoroughMs) {
      nextThoroughMs = round.startMs() + round.timing().slowSyncMs();
      watch.run(
          round, metadata, () -> sync.run(round, metadata, true, it -> onSynced(metadata, it)));
    } else {
      sync.run(round, metadata, false, it -> onSynced(metadata, it));
    }
  }

  private void onSynced(SourceMetadata metadata, Sync.Findings findings) {
    if (!isIn(MirrorPhase.CATCHING_UP)) {
      finish(List.of());
      return;
    }
    List<MirrorTopics.Partition> partitions = round.topics().switchingPartitions();
    SourceGroups groups =
        findings
            .groups()
            .of(
                partitions.stream()
                    .map(MirrorTopics.Partition::source)
                    .collect(Collectors.toSet()));
    SourceRange.read(
        round,
        metadata,
        partitions,
        ranges -> {
          var reading =
              new CatchUp.Reading(
                  round.startMs(), round.nowMs(), partitions, ranges, findings.progress(), groups);
          List<String> found = new ArrayList<>(findings.blockers());
          found.addAll(catchUp.blockers(round.mirror(), reading, round.timing().quietMs()));
          if (found.isEmpty() && attempts.allowsAttempt(round.nowMs())) {
            advance(MirrorPhase.SEALING, this::finish);
          } else {
            finish(found);
          }
        });
  }

  private void promote() {
    MirrorImage mirror = round.mirror();
    List<MirrorTopics.Partition> partitions = round.topics().switchingPartitions();
    List<String> stopped = Blockers.stopped(mirror, partitions);
    List<String> unsealed = unsealed(partitions, _ -> true);
    if (mirror.paused()) {
      advance(MirrorPhase.CATCHING_UP, this::finish);
    } else if (!stopped.isEmpty()) {
      catchUpAgain(stopped);
    } else if (!unsealed.isEmpty()) {
      finish(unsealed);
    } else {
      blockers = List.of();
      readMetadata(
          metadata ->
              new FinalCheck(round, sync, metadata, partitions)
                  .run(found -> {
                    if (found.isEmpty()) {
                      advance(MirrorPhase.PROMOTED, this::catchUpAgain);
                    } else {
                      catchUpAgain(found);
                    }
                  }),
          this::catchUpAgain);
    }
  }

  private void catchUpAgain(List<String> reasons) {
    LOG.info(
        "the promotion of mirror {} continues to copy: {}",
        round.mirror().name(),
        Messages.printable(reasons.getFirst()));
    attempts.onFailed(round.mirror().step(), reasons, round.nowMs(), round.timing());
    advance(MirrorPhase.CATCHING_UP, this::finish);
  }

  private void failOver() {
    List<String> unsealed = unsealed(round.topics().switchingPartitions(), CopySeal::closed);
    if (unsealed.isEmpty()) {
      advance(MirrorPhase.FAILED_OVER, this::finish);
    } else {
      finish(unsealed);
    }
  }

  /** Returns a blocker for each partition that lacks an accepted seal from the current step. */
  private List<String> unsealed(
      List<MirrorTopics.Partition> partitions, Predicate<CopySeal> accepts) {
    return partitions.stream()
        .filter(it -> it.state().sealIn(round.mirror().step()).filter(accepts).isEmpty())
        .map(it ->
            it.leader().isEmpty()
                ? Blockers.noLeader(it.source())
                : "The leader of partition %s has not ended its copy yet.".formatted(it.source()))
        .toList();
  }

  private void advance(MirrorPhase phase, Consumer<List<String>> failed) {
    LOG.info("requesting phase {} for the switch of mirror {}", phase, round.mirror().name());
    round.change(
        new MirrorChange.Advance(round.mirror().id(), round.mirror().step(), phase),
        _ -> finish(List.of()),
        reason -> failed.accept(List.of(reason)));
  }
}
