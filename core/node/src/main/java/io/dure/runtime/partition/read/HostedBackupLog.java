package io.dure.runtime.partition.read;

import io.dure.base.Clock;
import io.dure.base.DiskException;
import io.dure.log.LogView;
import io.dure.log.format.LogPosition;
import io.dure.log.segment.AbortedTxn;
import io.dure.log.settings.Retention;
import io.dure.metadata.backup.RemoteRange;
import io.dure.runtime.partition.api.BackupLog;
import io.dure.runtime.partition.replica.ReplicaHost;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The {@link BackupLog} of a local replica. */
public record HostedBackupLog(ReplicaHost host) implements BackupLog {
  @Override
  public int epoch() {
    return host.partition().ledEpoch();
  }

  @Override
  public long highWatermark() {
    return host.partition().highWatermark();
  }

  @Override
  public long lastStable() {
    return host.lastStable();
  }

  @Override
  public long lowWatermark() {
    return host.start().lowWatermark();
  }

  @Override
  public long sizeBytes() {
    return host.log().sizeBytes();
  }

  @Override
  public boolean isCompacted() {
    return host.log().settings().compactionSettings().enabled();
  }

  @Override
  public <T> Optional<T> attempt(Supplier<T> step, Runnable retry) {
    Optional<T> result = host.groupCommitLog().loads().attempt(true, step);
    if (result.isEmpty()) {
      host.groupCommitLog().loads().afterLoad(retry);
    }
    return result;
  }

  @Override
  public LogView view() {
    return host.log().view();
  }

  @Override
  public Retention retention() {
    return host.start().retention();
  }

  @Override
  public RemoteRange remoteRange() {
    return TieredLog.of(host).range();
  }

  @Override
  public long expiredEnd(Retention limits, long limit) {
    Clock clock = host.services().context().clock();
    long wallMs = clock.wallIsPlausible() ? clock.wallMs() : Long.MIN_VALUE;
    return change(
        () -> host.log().localStartOffset(limits, Math.min(limit, highWatermark()), wallMs));
  }

  @Override
  public boolean offload() {
    RemoteRange range = remoteRange();
    if (range.end() <= host.log().startOffset()) {
      return true;
    }
    if (range.end() > highWatermark()
        || !host.log().history().continues(new LogPosition(range.lastEpoch(), range.end()))) {
      return false;
    }
    host.log().prepareRead(range.end(), 1);
    host.log().prepareStart(range.end());
    host.services().learnerWaits().onOffloaded(host.partition().image());
    // The replica takes further steps, which must not end halfway.
    return host.log()
        .files()
        .loader()
        .waiting(() ->
            change(() -> {
              host.start().moveTo(range.end());
              return true;
            }));
  }

  @Override
  public boolean hasWaitingLearner() {
    return host.services().learnerWaits().isWaiting(host.partition().image());
  }

  @Override
  public void releaseLearners() {
    host.services().learnerWaits().end(host.id());
  }

  private <T> T change(Supplier<T> step) {
    try {
      return step.get();
    } catch (DiskException e) {
      host.diskFailed(e);
      throw e;
    }
  }

  @Override
  public boolean isNearlyFull() {
    return host.services().context().diskSpace().isNearlyFull();
  }

  @Override
  public List<AbortedTxn> abortedIn(long from, long end, int limit) {
    long first = Math.max(from, host.log().history().start());
    return first >= end
        ? List.of()
        : host.log().abortedIn(first, end, limit).stream()
            .filter(it -> it.lastOffset() < highWatermark())
            .toList();
  }

  @Override
  public void checkLeadership(Consumer<Boolean> done) {
    host.checkLeadership(done);
  }

  @Override
  public void onDamage(long offset) {
    host.requestScrub(Math.max(offset, host.log().history().start()));
  }
}
