package io.dure.runtime.partition.read;

import io.dure.log.LogView;
import io.dure.log.segment.AbortedTxn;
import io.dure.runtime.partition.api.BackupLog;
import io.dure.runtime.partition.replica.ReplicaHost;
import java.util.List;
import java.util.function.Consumer;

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
  public long sizeBytes() {
    return host.log().sizeBytes();
  }

  @Override
  public boolean isCompacted() {
    return host.log().settings().compactionSettings().enabled();
  }

  @Override
  public LogView view() {
    return host.log().view();
  }

  @Override
  public boolean isNearlyFull() {
    return host.services().context().diskSpace().isNearlyFull();
  }

  @Override
  public List<AbortedTxn> abortedIn(long from, long end) {
    long first = Math.max(from, host.log().history().start());
    return first >= end
        ? List.of()
        : host.log().abortedIn(first, end).stream()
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
