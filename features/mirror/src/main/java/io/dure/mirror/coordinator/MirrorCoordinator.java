package io.dure.mirror.coordinator;

import io.dure.metadata.MirrorChange;
import io.dure.metadata.MirrorImage;
import io.dure.mirror.core.MirrorTiming;
import io.dure.mirror.core.Promotion;
import io.dure.mirror.core.SwitchReadings;
import io.dure.model.MirrorFinding;
import io.dure.model.MirrorPhase;
import io.dure.rpc.SyncStatus;
import java.util.List;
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
  private Round round;
  private SourceActivity activity = new SourceActivity();
  private SealAttempts attempts = new SealAttempts();
  private long sinceMs;
  private List<MirrorFinding> blockers = List.of();

  MirrorCoordinator(Round.Context context, MirrorImage mirror) {
    this.context = context;
    this.round = new Round(context, mirror);
    this.sinceMs = round.startMs();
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
    sinceMs = round.startMs();
    sync.onMirrorChanged();
    activity = new SourceActivity();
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
    return sync.status(
        round, Stream.concat(blockers.stream(), attempts.blockers().stream()).toList());
  }

  private void run() {
    Runnable finish = () -> finish(List.of());
    if (round.mirror().activeSwitch().isPresent()) {
      decide(new SwitchReader(round, sync, activity));
    } else if (round.mirror().paused()) {
      finish.run();
    } else if (round.mirror().finished()) {
      sync.readMetadata(round).then(it -> sync.watch(round, it)).andAlways(finish);
    } else {
      sync.readMetadata(round).then(it -> sync.run(round, it)).andAlways(finish);
    }
  }

  private void decide(SwitchReader reader) {
    SwitchReadings known = reader.readings(sinceMs, attempts.notBeforeMs());
    switch (Promotion.decide(known, round.nowMs(), round.timing())) {
      case Promotion.Read it -> {
        if (round.isIn(MirrorPhase.SEALING)) {
          blockers = List.of();
        }
        reader.read(it.subject()).whenDone(_ -> decide(reader));
      }
      case Promotion.Wait it -> finish(it.blockers());
      case Promotion.Advance it -> advance(it.phase(), it.findings());
    }
  }

  private void advance(MirrorPhase phase, List<MirrorFinding> findings) {
    MirrorImage mirror = round.mirror();
    List<MirrorFinding> limited =
        Messages.limited(findings.stream().map(it -> it.advisory(false)).toList());
    String cause = limited.isEmpty() ? "" : ": " + limited.getFirst().message();
    LOG.info("requesting phase {} for the switch of mirror {}{}", phase, mirror.name(), cause);
    if (phase == MirrorPhase.CATCHING_UP && !findings.isEmpty()) {
      attempts.onFailed(mirror.step(), findings, round.nowMs(), round.timing());
    }
    var change =
        new MirrorChange.Advance(
            mirror.id(), mirror.step(), phase, phase.isWritable() ? limited : List.of());
    round
        .change(change)
        .run(
            _ -> finish(List.of()),
            e -> {
              var rejected = List.of(MirrorFinding.Code.PHASE_REJECTED.of("", e.text()));
              if (phase == MirrorPhase.PROMOTED) {
                advance(MirrorPhase.CATCHING_UP, rejected);
              } else {
                finish(rejected);
              }
            });
  }

  /** Ends the round and schedules the next. The blockers matter only during a switch. */
  private void finish(List<MirrorFinding> found) {
    MirrorImage mirror = round.mirror();
    MirrorTiming timing = round.timing();
    long delayMs = timing.syncMs();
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
}
