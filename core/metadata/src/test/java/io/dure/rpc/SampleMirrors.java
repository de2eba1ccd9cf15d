package io.dure.rpc;

import io.dure.base.NodeId;
import io.dure.model.CopySeal;
import io.dure.model.CopyStop;
import io.dure.model.MirrorFinding;
import io.dure.model.MirrorOptions;
import io.dure.model.MirrorPhase;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Builds the reports of a mirror named {@code old}. */
public final class SampleMirrors {
  public static final CopyStop TRUNCATED =
      new CopyStop(CopyStop.Cause.SOURCE_TRUNCATED, 40, "The source ends at 40.");
  public static final SyncStatus HEALTHY = sync(Optional.empty(), List.of(), List.of(), List.of());

  private SampleMirrors() {}

  public static SyncStatus sync(
      Optional<String> sourceProblem,
      List<String> blockers,
      List<String> problems,
      List<SyncStatus.Growth> grown) {
    return new SyncStatus(
        sourceProblem,
        Optional.of(1_000L),
        blockers,
        problems,
        2,
        Optional.of(4_000L),
        3,
        grown,
        List.of(),
        List.of(),
        Optional.of(0L));
  }

  /** Returns the status of a reachable source with these problems. */
  public static SyncStatus finding(List<MirrorFinding> problems) {
    List<MirrorFinding> shown = MirrorFinding.limited(problems);
    return new SyncStatus(
        Optional.empty(),
        Optional.of(1_000L),
        List.of(),
        shown.stream().map(MirrorFinding::message).toList(),
        2,
        Optional.of(4_000L),
        3,
        List.of(),
        List.of(),
        shown,
        Optional.of(0L));
  }

  public static SyncStatus unreachable() {
    return sync(Optional.of("Connection refused."), List.of(), List.of(), List.of());
  }

  /** Returns a mirror that is finished if it has topics and all of them are writable. */
  public static MirrorReport mirror(SyncStatus sync, MirrorReport.Topic... topics) {
    boolean finished =
        topics.length > 0 && Stream.of(topics).allMatch(it -> it.phase().isWritable());
    return new MirrorReport(
        "old",
        "127.0.0.1:1",
        "source-id",
        MirrorOptions.DEFAULTS,
        false,
        Optional.empty(),
        finished,
        Optional.of(sync),
        List.of(topics),
        List.of());
  }

  public static MirrorReport paused(MirrorReport it) {
    return new MirrorReport(
        it.name(),
        it.bootstrap(),
        it.sourceClusterId(),
        it.options(),
        true,
        it.switchPhase(),
        it.finished(),
        it.sync(),
        it.topics(),
        List.of());
  }

  public static MirrorReport.Topic topic(
      String name, MirrorPhase phase, MirrorReport.Partition... partitions) {
    return new MirrorReport.Topic(name, phase, List.of(partitions));
  }

  public static MirrorReport.Topic orders(MirrorReport.Partition... partitions) {
    return topic("orders", MirrorPhase.FOLLOWING, partitions);
  }

  /** Returns a partition that has copied 90 offsets. */
  public static MirrorReport.Partition lagging(int index, long lag, long behindMs) {
    var progress =
        new CopyProgress(
            10,
            100,
            Optional.of(100 + lag),
            Optional.of(lag),
            Optional.of(behindMs),
            Optional.of(200L),
            Optional.empty(),
            900,
            50,
            List.of(),
            0L);
    return partition(index, Optional.of(progress), Optional.empty(), Optional.empty());
  }

  public static MirrorReport.Partition failing(int index, String problem, long behindMs) {
    var progress =
        new CopyProgress(
            10,
            100,
            Optional.of(100L),
            Optional.empty(),
            Optional.of(behindMs),
            Optional.of(behindMs),
            Optional.of(problem),
            900,
            0,
            List.of(),
            0L);
    return partition(index, Optional.of(progress), Optional.empty(), Optional.empty());
  }

  /** Returns a partition whose leader did not respond. */
  public static MirrorReport.Partition silent(int index) {
    return partition(index, Optional.empty(), Optional.empty(), Optional.empty());
  }

  public static MirrorReport.Partition stopped(int index, CopyStop stop) {
    return partition(index, Optional.empty(), Optional.of(stop), Optional.empty());
  }

  /** Returns a partition that was sealed at offset 100 with open transactions. */
  public static MirrorReport.Partition sealed(int index, int transactions) {
    List<CopySeal.OpenTransaction> open =
        Collections.nCopies(
            Math.min(transactions, CopySeal.MAX_TRANSACTIONS),
            new CopySeal.OpenTransaction(7, (short) 0, 95));
    var seal = new CopySeal(1, 10, 100, Optional.of(120L), 5, open, transactions, true);
    return partition(index, Optional.empty(), Optional.empty(), Optional.of(seal));
  }

  private static MirrorReport.Partition partition(
      int index,
      Optional<CopyProgress> progress,
      Optional<CopyStop> stop,
      Optional<CopySeal> seal) {
    return new MirrorReport.Partition(index, Optional.of(NodeId.of(1)), progress, stop, seal);
  }
}
