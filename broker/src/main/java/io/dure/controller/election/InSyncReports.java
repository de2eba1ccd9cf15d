package io.dure.controller.election;

import io.dure.base.PartitionId;
import io.dure.controller.api.ControllerEvent;
import io.dure.controller.state.ControllerContext;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.PartitionImage;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Writes the leaders' reports to the metadata log: their in-sync replicas, at the next tick, so
 * that many reports share a batch; and that their epochs are open, where that completes a change of
 * replicas.
 */
public final class InSyncReports {
  private final ControllerContext context;
  private final Map<PartitionId, ControllerEvent.InSyncReported> waiting = new LinkedHashMap<>();

  public InSyncReports(ControllerContext context) {
    this.context = context;
  }

  /** Keeps at most one report per partition, so their number is limited by the image. */
  public void reported(ControllerEvent.InSyncReported report) {
    if (partitionOf(report).isPresent()) {
      waiting.put(report.partition(), report);
    }
  }

  /**
   * Accepts only the current epoch, as an older one that was open says nothing about later voting
   * sets.
   */
  public void opened(ControllerEvent.OpenedReported report) {
    context
        .image()
        .partition(report.partition())
        .filter(partition ->
            partition.epoch() == report.epoch()
                && !partition.earlier().isEmpty()
                && partition.leader().filter(report.from()::equals).isPresent())
        .ifPresent(
            _ -> context.note(new MetadataRecord.EpochOpened(report.partition(), report.epoch())));
  }

  public void tick() {
    for (ControllerEvent.InSyncReported report : waiting.values()) {
      partitionOf(report)
          .filter(partition -> !partition.inSync().equals(report.inSync()))
          .ifPresent(partition ->
              context.note(
                  new MetadataRecord.InSyncChanged(
                      report.partition(), report.epoch(), report.inSync())));
    }
    waiting.clear();
    context.flush();
  }

  /** The partition, if the report is valid and comes from its current leader. */
  private Optional<PartitionImage> partitionOf(ControllerEvent.InSyncReported report) {
    return context
        .image()
        .partition(report.partition())
        .filter(partition ->
            partition.epoch() == report.epoch()
                && partition.leader().filter(report.from()::equals).isPresent()
                && partition.members().containsAll(report.inSync()));
  }
}
