package io.dure.metadata;

import io.dure.model.CopySeal;
import io.dure.model.MirrorPhase;
import java.util.ArrayList;
import java.util.List;

/**
 * Adjusts the mirrors in metadata that was recovered after the loss of the quorum. The lost records
 * may have made topics writable, and copying would then append the source's records to those of
 * local producers. Every mirror is therefore paused, and its promotion canceled, until an operator
 * resumes it or fails over.
 */
public final class RecoveredMirrors {
  /** The lost records may have begun later steps, which are stored with copied group offsets. */
  private static final long STEPS_SKIPPED = 1_000_000;

  private RecoveredMirrors() {}

  /** Returns the mirrors that a recovery pauses. */
  public static List<MirrorImage> affected(ClusterImage image) {
    return image.mirrors().all().stream().filter(it -> !it.finished()).toList();
  }

  /** Returns the records that a recovery applies to the image. */
  public static List<MetadataRecord> records(ClusterImage image) {
    List<MetadataRecord> records = new ArrayList<>();
    for (MirrorImage mirror : affected(image)) {
      long step = mirror.step() + STEPS_SKIPPED;
      records.add(
          new MetadataRecord.MirrorChanged(
              new MirrorImage(
                  mirror.name(),
                  mirror.id(),
                  mirror.sourceClusterId(),
                  mirror.source(),
                  mirror.options(),
                  true,
                  step,
                  mirror.activeSwitch().filter(it -> it.phase() == MirrorPhase.FAILING_OVER),
                  false,
                  mirror.remaining())));
      for (MirroredTopic topic : image.mirrors().topicsOf(mirror)) {
        if (topic.phase() == MirrorPhase.FAILING_OVER) {
          keepSeals(image, topic, mirror.step(), step, records);
        } else if (topic.phase().isSwitching()) {
          records.add(new MetadataRecord.MirroredTopicChanged(topic.in(MirrorPhase.FOLLOWING)));
        }
      }
    }
    return records;
  }

  /** A failover continues with its seals, because the logs may have grown beyond them. */
  private static void keepSeals(
      ClusterImage image, MirroredTopic topic, long from, long to, List<MetadataRecord> records) {
    for (PartitionImage partition : image.topic(topic.id()).orElseThrow().partitions()) {
      MirroredPartition state = image.mirrors().partition(partition.id());
      state
          .sealIn(from)
          .map(it ->
              new CopySeal(
                  to,
                  it.start(),
                  it.end(),
                  it.sourceEnd(),
                  it.completeAtMs(),
                  it.transactions(),
                  it.transactionCount(),
                  it.closed()))
          .ifPresent(seal ->
              records.add(
                  new MetadataRecord.MirroredPartitionChanged(partition.id(), state.with(seal))));
    }
  }
}
