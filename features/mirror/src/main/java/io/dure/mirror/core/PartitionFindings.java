package io.dure.mirror.core;

import io.dure.metadata.MirrorImage;
import io.dure.mirror.core.SwitchReadings.OnSource;
import io.dure.mirror.core.SwitchReadings.Partition;
import io.dure.model.CopySeal;
import io.dure.model.MirrorFinding;
import io.dure.model.MirrorFinding.Code;
import io.dure.rpc.CopyProgress;
import io.dure.text.ProgramName;
import io.dure.text.Units;
import java.util.List;
import java.util.Optional;

/** Compares a partition of a promotion with the source. Each finding has its remedy. */
public final class PartitionFindings {
  private PartitionFindings() {}

  static Optional<MirrorFinding> ofStop(MirrorImage mirror, Partition partition) {
    return partition
        .state()
        .stop()
        .map(stop -> {
          String text =
              "has stopped: %s %s"
                  .formatted(
                      sentence(stop.detail()), stop.remedy(mirror.name(), partition.topic()));
          return of(Code.PARTITION_STOPPED, partition, stop.offset(), text);
        });
  }

  /** Compares a partition that is being copied. */
  static Optional<MirrorFinding> ofCopy(Partition partition, MirrorTiming timing) {
    return switch (partition.source()) {
      case OnSource.Unknown(String reason) -> Optional.of(unreadable(partition, reason));
      case OnSource.Known it when it.activity() == QuietPeriod.State.CHANGING ->
          Optional.of(written(partition));
      case OnSource.Known _ when partition.progress().isEmpty() -> Optional.of(noLeader(partition));
      case OnSource.Known(SourceRange range, QuietPeriod.State activity) -> {
        CopyProgress copy = partition.progress().orElseThrow();
        String delay = copy.problem().map(it -> " The copy is delayed: " + sentence(it)).orElse("");
        yield compare(partition, range, copy.start(), copy.end())
            .map(it -> it.saying(it.message() + delay))
            .or(() ->
                activity == QuietPeriod.State.QUIET
                    ? Optional.empty()
                    : Optional.of(notIdle(timing)));
      }
    };
  }

  /** Compares a sealed partition. */
  static Optional<MirrorFinding> ofSeal(Partition partition, CopySeal seal) {
    return switch (partition.source()) {
      case OnSource.Unknown(String reason) -> Optional.of(unreadable(partition, reason));
      case OnSource.Known _ when !seal.closed() ->
          Optional.of(
              of(
                  Code.OPEN_TRANSACTION,
                  partition,
                  0,
                  "has an open transaction. Stop its producers on the source."));
      case OnSource.Known(SourceRange range, _) ->
          range.highWatermark() > seal.end()
              ? Optional.of(written(partition))
              : compare(partition, range, seal.start(), seal.end());
    };
  }

  static List<MirrorFinding> ofLeader(Partition partition) {
    return partition
        .progress()
        .map(CopyProgress::findings)
        .orElseGet(() -> List.of(noLeader(partition)));
  }

  private static Optional<MirrorFinding> compare(
      Partition partition, SourceRange source, long start, long end) {
    long sourceEnd = source.highWatermark();
    if (source.lastStable() < sourceEnd) {
      return Optional.of(
          of(
              Code.OPEN_TRANSACTION,
              partition,
              source.lastStable(),
              "has an open transaction on the source at offset %d. Wait until it ends or times out, or abort it."
                  .formatted(source.lastStable())));
    } else if (source.lastStable() > sourceEnd) {
      return Optional.of(written(partition));
    } else if (end < sourceEnd) {
      String text = "has a lag of %d. Wait until it has caught up.".formatted(sourceEnd - end);
      return Optional.of(of(Code.LAG, partition, sourceEnd - end, text));
    } else if (end > sourceEnd) {
      return Optional.of(
          of(
              Code.COPY_AHEAD,
              partition,
              end - sourceEnd,
              "ends at offset %d, but at %d on the source. Check whether the source has lost records."
                  .formatted(end, sourceEnd)));
    } else if (start < source.start()) {
      return Optional.of(
          of(
              Code.DELETION_PENDING,
              partition,
              source.start(),
              "has records before offset %d, which the source has deleted. Wait until the copy has deleted them too."
                  .formatted(source.start())));
    }
    return Optional.empty();
  }

  public static MirrorFinding notIdle(MirrorTiming timing) {
    return Code.SOURCE_NOT_IDLE.of(
        "",
        "The source has not been observed to be idle for %s yet."
            .formatted(Units.formatDuration(timing.quietMs())));
  }

  static MirrorFinding unsealed(Partition partition) {
    return partition.hasLeader()
        ? of(Code.NOT_SEALED, partition, 0, "waits for its leader to commit the last records.")
        : noLeader(partition);
  }

  private static MirrorFinding written(Partition partition) {
    return of(
        Code.SOURCE_WRITTEN,
        partition,
        0,
        "is still written to on the source. Stop its producers.");
  }

  private static MirrorFinding noLeader(Partition partition) {
    return of(
        Code.NO_LEADER,
        partition,
        0,
        "has no responding leader in this cluster. To find the cause, run: %s doctor"
            .formatted(ProgramName.DURE));
  }

  private static MirrorFinding unreadable(Partition partition, String reason) {
    return of(
        Code.PARTITION_UNKNOWN,
        partition,
        0,
        "cannot be read from the source: " + sentence(reason));
  }

  private static MirrorFinding of(Code code, Partition partition, long amount, String predicate) {
    String text = "Partition %s-%d %s".formatted(partition.topic(), partition.index(), predicate);
    return code.ofPartition(partition.topic(), partition.index(), text).withAmount(amount);
  }

  private static String sentence(String text) {
    return text.endsWith(".") ? text : text + ".";
  }
}
