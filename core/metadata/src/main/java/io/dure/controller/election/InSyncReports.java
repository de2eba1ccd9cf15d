package io.dure.controller.election;

import io.dure.base.PartitionId;
import io.dure.controller.api.ControllerEvent;
import io.dure.controller.state.Backlog;
import io.dure.controller.state.ControllerContext;
import io.dure.controller.state.Job;
import io.dure.controller.state.Work;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.PartitionImage;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Writes the leaders' reports to the metadata log. ISR reports are written at the next tick, so
 * that many share a batch. A report that an epoch is open is written if it completes a replica
 * change.
 */
public final class InSyncReports {
  private final ControllerContext context;
  private final Backlog.Pass pass;
  private Map<PartitionId, ControllerEvent.InSyncReported> waiting = new LinkedHashMap<>();

  public InSyncReports(ControllerContext context) {
    this.context = context;
    pass = context.backlog().pass(Backlog.Lane.MAINTENANCE, this::writeAll);
  }

  /**
   * Queues a report. At most one report is kept per partition, so the image bounds their number.
   */
  public void onInSyncReported(ControllerEvent.InSyncReported report) {
    if (partitionOf(report).isPresent()) {
      waiting.put(report.partition(), report);
    }
  }

  /**
   * Records that an epoch is open. Only the current epoch is accepted, because an older open epoch
   * implies nothing about later voting sets.
   */
  public void onOpenedReported(ControllerEvent.OpenedReported report) {
    context
        .image()
        .partition(report.partition())
        .filter(partition ->
            partition.epoch() == report.epoch()
                && !partition.earlier().isEmpty()
                && partition.leader().filter(report.from()::equals).isPresent())
        .ifPresent(_ ->
            context.enqueue(new MetadataRecord.EpochOpened(report.partition(), report.epoch())));
  }

  public void tick() {
    if (!waiting.isEmpty()) {
      pass.request();
    }
  }

  private Job writeAll() {
    Job job = Job.forEach(waiting.values(), this::write);
    waiting = new LinkedHashMap<>();
    return job;
  }

  private void write(ControllerEvent.InSyncReported report) {
    context.backlog().spend(Work.LOOKUP);
    partitionOf(report)
        .filter(partition -> !partition.reportedInSync().equals(report.inSync()))
        .ifPresent(_ ->
            context.enqueue(
                new MetadataRecord.InSyncChanged(
                    report.partition(), report.epoch(), report.inSync())));
  }

  /** Returns the partition if the report is valid and was sent by its current leader. */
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
