package io.dure.mirror.coordinator;

import io.dure.metadata.MirrorImage;
import io.dure.mirror.core.MirrorTiming;
import io.dure.model.MirrorFinding;
import io.dure.model.MirrorPhase;
import java.util.List;

/**
 * The failed final checks of one promotion. The delay before the next attempt doubles, because each
 * attempt writes a seal for every partition to the metadata log.
 */
final class SealAttempts {
  private long delayMs;
  private long notBeforeMs = Long.MIN_VALUE;
  private long failedStep = -1;
  private List<MirrorFinding> blockers = List.of();

  void onFailed(long step, List<MirrorFinding> reasons, long nowMs, MirrorTiming timing) {
    if (step != failedStep) {
      delayMs = Math.min(timing.slowSyncMs(), 2 * Math.max(delayMs, timing.switchMs()));
    }
    failedStep = step;
    notBeforeMs = nowMs + delayMs;
    blockers =
        reasons.stream().map(it -> it.saying("The last attempt failed. " + it.message())).toList();
  }

  /** Returns whether the mirror is still in the promotion whose attempts have failed. */
  boolean appliesTo(MirrorImage mirror) {
    return mirror
        .activeSwitch()
        .filter(it ->
            (it.phase() == MirrorPhase.CATCHING_UP && mirror.step() == failedStep + 1)
                || (it.phase() == MirrorPhase.SEALING && mirror.step() <= failedStep + 2))
        .isPresent();
  }

  long notBeforeMs() {
    return notBeforeMs;
  }

  /** Returns the reasons why the last attempt failed. */
  List<MirrorFinding> blockers() {
    return blockers;
  }
}
