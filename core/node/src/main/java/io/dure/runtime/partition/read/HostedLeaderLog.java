package io.dure.runtime.partition.read;

import io.dure.base.DiskException;
import io.dure.runtime.loop.Loop;
import io.dure.runtime.partition.api.LeaderLog;
import io.dure.runtime.partition.api.Partitions.Isolation;
import io.dure.runtime.partition.api.Partitions.ReadOutcome;
import io.dure.runtime.partition.replica.ReplicaHost;
import io.dure.runtime.partition.replica.ReplicaUpkeep;

/** The {@link LeaderLog} of a local replica. */
public record HostedLeaderLog(ReplicaHost host) implements LeaderLog {
  @Override
  public long startOffset() {
    return TieredLog.of(host).start();
  }

  @Override
  public long localStartOffset() {
    return host.log().startOffset();
  }

  @Override
  public void whenLoaded(ReadOutcome.Loading loading, Runnable wake) {
    Loop loop = host.services().loop();
    if (loading.isRemote()) {
      TieredLog.of(host).watch(loading.offset(), () -> loop.execute(wake));
    } else {
      host.groupCommitLog().loads().afterLoad(wake);
    }
  }

  @Override
  public long visibleEnd(Isolation isolation) {
    return PartitionReads.visibleEnd(host, isolation);
  }

  @Override
  public ReadOutcome.InLog read(long offset, int maxBytes, Isolation isolation) {
    try {
      return new BatchRead(host, maxBytes, isolation).asStored(offset);
    } catch (DiskException e) {
      PartitionReads.onReadFailure(host, offset, e);
      throw e;
    }
  }

  @Override
  public void applyRetention(long completed) {
    new ReplicaUpkeep(host).applyRetention(completed);
  }
}
