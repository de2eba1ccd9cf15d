package io.dure.controller.mirror;

import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.controller.api.CommandResult;
import io.dure.controller.state.ControllerContext;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.MirrorChange;
import io.dure.metadata.MirroredPartition;
import io.dure.metadata.MirrorsImage;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Records the states that leaders request for mirrored partitions. An update is a compare-and-set
 * that is fenced by the leader epoch; the leader learns the outcome from the returned state.
 *
 * <p>Each fetch carries the source's epoch of the last copied batch, which reveals a truncation.
 * That epoch is not in the log, so the leader records each new one in the metadata log before
 * appending its first batch. It first waits until its whole log is committed, so every later leader
 * can derive the epoch.
 */
public final class MirroredPartitionUpdates {
  private final ControllerContext context;

  public MirroredPartitionUpdates(ControllerContext context) {
    this.context = context;
  }

  public CommandResult update(List<MirrorChange.PartitionUpdate> updates) {
    Set<PartitionId> changed = new HashSet<>();
    for (MirrorChange.PartitionUpdate update : updates) {
      if (isAccepted(update) && changed.add(update.partition())) {
        enqueue(update.partition(), update.state());
      }
    }
    context.flush();
    MirrorsImage mirrors = context.image().mirrors();
    return new CommandResult.MirroredPartitions(
        updates.stream().map(it -> mirrors.partition(it.partition())).toList());
  }

  /** Only a change of the stop has a cause for the audit log, because a cause ends the batch. */
  private void enqueue(PartitionId id, MirroredPartition state) {
    MirrorsImage mirrors = context.image().mirrors();
    Runnable enqueue =
        () -> context.enqueue(new MetadataRecord.MirroredPartitionChanged(id, state));
    mirrors
        .topic(id.topic())
        .filter(_ -> !state.stop().equals(mirrors.partition(id).stop()))
        .flatMap(it -> mirrors.mirror(it.mirror()))
        .ifPresentOrElse(it -> context.because("mirror " + it.name(), enqueue), enqueue);
  }

  private boolean isAccepted(MirrorChange.PartitionUpdate update) {
    ClusterImage image = context.image();
    PartitionId id = update.partition();
    MirroredPartition current = image.mirrors().partition(id);
    MirroredPartition next = update.state();
    return image.mirrors().isReadOnly(id.topic())
        && image.partition(id).filter(it -> it.epoch() == update.leaderEpoch()).isPresent()
        && next.version() == current.version() + 1
        && (next.seal().equals(current.seal()) || isSealedInCurrentStep(id.topic(), next));
  }

  private boolean isSealedInCurrentStep(TopicId topic, MirroredPartition state) {
    MirrorsImage mirrors = context.image().mirrors();
    return mirrors
        .topic(topic)
        .filter(it -> !it.phase().isCopying())
        .flatMap(it -> mirrors.mirror(it.mirror()))
        .flatMap(mirror -> state.sealIn(mirror.step()))
        .isPresent();
  }
}
