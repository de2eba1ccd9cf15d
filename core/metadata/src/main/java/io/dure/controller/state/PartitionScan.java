package io.dure.controller.state;

import io.dure.base.Identity;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import java.util.Iterator;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Visits the partitions of the topics that exist when the scan is created, each in its state at the
 * time of the visit. Topics that are erased in the meantime are skipped.
 */
public final class PartitionScan implements Job {
  private final ControllerContext context;
  private final BiConsumer<TopicImage, PartitionImage> visitor;
  private final ClusterImage initial;
  private final Iterator<TopicImage> topics;

  private @Nullable TopicImage topic;

  /** The image from which {@link #topic} was read. */
  private ClusterImage source;

  private int index;

  public PartitionScan(ControllerContext context, BiConsumer<TopicImage, PartitionImage> visitor) {
    this.context = context;
    this.visitor = visitor;
    initial = context.image();
    source = initial;
    topics = initial.topics().iterator();
  }

  @Override
  public boolean advance() {
    if (topic != null && !Identity.same(source, context.image())) {
      source = context.image();
      topic = source.topic(topic.id()).orElse(null);
    }
    if (topic != null && index < topic.partitions().size()) {
      visitor.accept(topic, topic.partitions().get(index++));
      return true;
    }
    if (!topics.hasNext()) {
      return false;
    }
    context.backlog().spend(Work.LOOKUP);
    topic = topics.next();
    source = initial;
    index = 0;
    return true;
  }
}
