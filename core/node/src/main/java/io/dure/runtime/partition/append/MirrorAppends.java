package io.dure.runtime.partition.append;

import io.dure.base.DiskException;
import io.dure.base.NodeId;
import io.dure.config.BalanceKeys;
import io.dure.log.AppendInfo;
import io.dure.log.AppendOrigin;
import io.dure.log.PartitionLog;
import io.dure.log.format.BatchFormat;
import io.dure.metadata.DiskLimits;
import io.dure.metadata.backup.RemoteRange;
import io.dure.model.CopySeal;
import io.dure.runtime.host.DeviceLoads;
import io.dure.runtime.host.GroupCommitLog;
import io.dure.runtime.partition.api.CopiedLogs;
import io.dure.runtime.partition.api.Partitions.AppendOutcome;
import io.dure.runtime.partition.replica.ReplicaHost;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Appends a mirror's batches to a partition that this node leads in an open epoch; see {@link
 * CopiedLogs}. Accessed only from the partition's event loop.
 *
 * <p>Local transaction markers for a read-only topic are acknowledged but not written, because they
 * would take an offset and their records were rejected. The leader first confirms its epoch,
 * because a later leader may already accept writes.
 */
public final class MirrorAppends {
  private final ReplicaHost host;
  private final PartitionAppends appends;

  public MirrorAppends(ReplicaHost host, ProducerAdmission admission) {
    this.host = host;
    this.appends = new PartitionAppends(host, admission);
  }

  /**
   * Returns whether {@link #tail} need not wait for the device, and otherwise runs {@code retry}
   * later.
   */
  public boolean prepareTail(Runnable retry) {
    DeviceLoads loads = host.groupCommitLog().loads();
    boolean isInMemory =
        loads.isInMemory(host.log().endOffset() - 1, GroupCommitLog.PUSH_BYTES, true);
    if (!isInMemory) {
      loads.afterLoad(retry);
    }
    return isInMemory;
  }

  public CopiedLogs.Tail tail() {
    PartitionLog log = host.log();
    RemoteRange remote = host.services().metadata().image().backup().remoteOf(host.id());
    List<CopySeal.OpenTransaction> open =
        log.producers().states().stream()
            .filter(it -> it.txnFirstOffset() >= 0)
            .map(it ->
                new CopySeal.OpenTransaction(it.producerId(), it.epoch(), it.txnFirstOffset()))
            .toList();
    // A log that was reset counts as compacted up to its start, which remote records may precede.
    long compactedEnd = log.purgeGuard().compactedEnd();
    return new CopiedLogs.Tail(
        remote.logStart(log.startOffset()),
        host.partition().highWatermark(),
        log.endOffset(),
        compactedEnd > log.startOffset() ? compactedEnd : 0,
        open,
        lastBatch(log));
  }

  private static Optional<ByteBuffer> lastBatch(PartitionLog log) {
    long end = log.endOffset();
    try {
      return Optional.of(end - 1)
          .filter(last -> last >= log.startOffset())
          .map(last -> log.read(last, 1, end))
          .filter(slice -> slice.sizeBytes() > 0)
          .map(slice -> log.readSpan(slice.from(), 1, end).bytes());
    } catch (DiskException e) {
      return Optional.empty();
    }
  }

  /** Returns the reason if nothing was written. Otherwise, {@code committed} is called later. */
  public Optional<String> append(ByteBuffer batches, long start, Consumer<Boolean> committed) {
    Optional<String> rejection = rejection(batches);
    if (rejection.isPresent()) {
      return rejection;
    }
    Optional<String> pause = lackOfSpace(batches.remaining()).filter(_ -> hasRecords(batches));
    if (pause.isPresent()) {
      // The deletions of the source may be what frees the space.
      host.start().moveTo(Math.min(start, host.partition().highWatermark()));
      return pause;
    }
    long deadlineMs =
        host.services().context().clock().nowMs() + PartitionAppends.COORDINATOR_WAIT_MS;
    AppendInfo info;
    try {
      info = appends.write(batches, AppendOrigin.MIRROR);
    } catch (DiskException e) {
      return Optional.of(appends.rejected(e).reason());
    }
    host.services()
        .traffic()
        .appended(
            host.id().topic(), info.endOffset() - info.baseOffset(), info.records().sizeBytes());
    // A target beyond the log could later delete the records of producers.
    host.start().moveTo(Math.min(start, info.endOffset()));
    appends.awaitCommit(
        info,
        host.services().context().clock().nowNs(),
        deadlineMs,
        host.services().loop(),
        outcome -> committed.accept(outcome instanceof AppendOutcome.Committed));
    return Optional.empty();
  }

  private Optional<String> rejection(ByteBuffer batches) {
    if (!host.start().isReadOnly()) {
      return Optional.of("the topic is writable");
    }
    if (BatchFormat.baseOffset(batches, batches.position()) != host.log().endOffset()) {
      return Optional.of("the log end offset has changed");
    }
    if (!host.partition().enoughDiskSpace(batches.remaining())) {
      return Optional.of(PartitionAppends.NO_SPACE);
    }
    return appends.rejection(batches.remaining(), -1).map(AppendOutcome.Rejected::reason);
  }

  /** Markers alone may be those of a failover, which must not wait for space. */
  private static boolean hasRecords(ByteBuffer batches) {
    for (int at = batches.position();
        at < batches.limit();
        at += (int) BatchFormat.sizeBytes(batches, at)) {
      if (!BatchFormat.isControl(batches, at)) {
        return true;
      }
    }
    return false;
  }

  /** A copy gives way before the producers of other topics on any of its brokers do. */
  private Optional<String> lackOfSpace(int bytes) {
    DiskLimits limits =
        DiskLimits.of(host.services().metadata().image(), host.services().context()::diskOf);
    return host.partition().image().replicas().stream()
        .filter(node -> limits.roomForCopiedRecords(node) < simultaneousBytes(limits, node, bytes))
        .findFirst()
        .map(node ->
            "the disk of broker %d is too full for copies; %s"
                .formatted(node.value(), advice(limits)));
  }

  private static String advice(DiskLimits limits) {
    return limits.isShared()
        ? "free space"
        : "free space, or raise " + BalanceKeys.DISK_LIMIT.key();
  }

  /** Each broker on a file system may be sending such an append to all others at this moment. */
  private static long simultaneousBytes(DiskLimits limits, NodeId node, int bytes) {
    long brokers = limits.sharers(node).size();
    return brokers * brokers * bytes;
  }
}
