package io.dure.cli.mirror;

import io.dure.base.NodeId;
import io.dure.model.CopySeal;
import io.dure.model.CopyStop;
import io.dure.model.MirrorOptions;
import io.dure.model.MirrorPhase;
import io.dure.rpc.CopyProgress;
import io.dure.rpc.MirrorReport;
import io.dure.rpc.SyncStatus;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Builds the reports that a broker would send for a mirror named old. */
final class Reports {
  static final SyncStatus REACHABLE = sync(Optional.empty(), List.of());

  private Reports() {}

  static SyncStatus sync(Optional<String> sourceProblem, List<SyncStatus.Growth> grown) {
    return new SyncStatus(
        sourceProblem,
        Optional.of(100L),
        List.of(),
        List.of(),
        2,
        Optional.of(4_000L),
        0,
        grown,
        List.of(),
        List.of(),
        Optional.of(0L));
  }

  /** Returns a mirror that is finished if all of its topics are writable. */
  static MirrorReport mirror(SyncStatus sync, MirrorReport.Topic... topics) {
    return mirror(Stream.of(topics).allMatch(it -> it.phase().isWritable()), sync, topics);
  }

  static MirrorReport mirror(boolean finished, SyncStatus sync, MirrorReport.Topic... topics) {
    return new MirrorReport(
        "old",
        "127.0.0.1:1",
        "cluster",
        MirrorOptions.DEFAULTS,
        false,
        Stream.of(topics)
            .map(MirrorReport.Topic::phase)
            .filter(MirrorPhase::isSwitching)
            .findFirst(),
        finished,
        Optional.of(sync),
        List.of(topics),
        List.of());
  }

  static MirrorReport.Topic topic(
      String name, MirrorPhase phase, MirrorReport.Partition... partitions) {
    return new MirrorReport.Topic(name, phase, List.of(partitions));
  }

  static MirrorReport.Partition copying(int index, long end, long sourceEnd) {
    return partition(
        index, progress(end, sourceEnd, Optional.empty()), Optional.empty(), Optional.empty());
  }

  static MirrorReport.Partition unreachable(int index, long end, long sourceEnd) {
    return partition(
        index,
        progress(end, sourceEnd, Optional.of("Connection refused.")),
        Optional.empty(),
        Optional.empty());
  }

  static MirrorReport.Partition stopped(int index, CopyStop stop) {
    return partition(index, Optional.empty(), Optional.of(stop), Optional.empty());
  }

  static MirrorReport.Partition sealed(
      int index, long end, Optional<Long> sourceEnd, CopySeal.OpenTransaction... open) {
    var seal = new CopySeal(1, 0, end, sourceEnd, 0, List.of(open), open.length, true);
    return partition(index, Optional.empty(), Optional.empty(), Optional.of(seal));
  }

  private static MirrorReport.Partition partition(
      int index,
      Optional<CopyProgress> progress,
      Optional<CopyStop> stop,
      Optional<CopySeal> seal) {
    return new MirrorReport.Partition(index, Optional.of(NodeId.of(1)), progress, stop, seal);
  }

  private static Optional<CopyProgress> progress(
      long end, long sourceEnd, Optional<String> problem) {
    boolean isComplete = problem.isEmpty() && end == sourceEnd;
    return Optional.of(
        new CopyProgress(
            0,
            end,
            Optional.of(sourceEnd),
            problem.isEmpty() ? Optional.of(sourceEnd - end) : Optional.empty(),
            Optional.of(isComplete ? 0L : 30_000L),
            Optional.of(problem.isEmpty() ? 0L : 20_000L),
            problem,
            0,
            1_024,
            List.of(),
            0));
  }
}
