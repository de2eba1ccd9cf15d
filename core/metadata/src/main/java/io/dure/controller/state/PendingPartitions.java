package io.dure.controller.state;

import io.dure.base.PartitionId;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * The partitions that a recurring check has to visit: those that have changed since its last run,
 * and those that it has added because it must return to them. The cost of the check therefore
 * follows the changes, and not the size of the cluster. After any other change, such as that of a
 * broker or a setting, all partitions are pending.
 */
public final class PendingPartitions {
  /** Beyond this number all partitions are pending, which bounds the memory. */
  private static final int MAX_LISTED = 10_000;

  private final ControllerContext context;
  private Set<PartitionId> listed = new LinkedHashSet<>();
  private boolean hasAll = true;

  public PendingPartitions(ControllerContext context) {
    this.context = context;
    context.changes().listen(this::add, this::addAll);
  }

  public void add(PartitionId partition) {
    if (!hasAll && listed.add(partition) && listed.size() > MAX_LISTED) {
      addAll();
    }
  }

  public void addAll() {
    if (!hasAll) {
      hasAll = true;
      listed = new LinkedHashSet<>();
    }
  }

  public boolean isEmpty() {
    return !hasAll && listed.isEmpty();
  }

  /**
   * Returns the job that visits the pending partitions, each in its state at the time of the visit.
   * Partitions that change or are added from now on are pending for the next job.
   */
  public Job drain(BiConsumer<TopicImage, PartitionImage> visitor) {
    Job job =
        hasAll
            ? new PartitionScan(context, visitor)
            : Job.forEach(listed, id -> visit(id, visitor));
    hasAll = false;
    listed = new LinkedHashSet<>();
    return job;
  }

  private void visit(PartitionId id, BiConsumer<TopicImage, PartitionImage> visitor) {
    context.backlog().spend(Work.LOOKUP);
    context
        .image()
        .topic(id.topic())
        .ifPresent(topic -> visitor.accept(topic, topic.partitions().get(id.index())));
  }
}
