package io.dure.metadata;

import io.dure.base.TopicId;
import io.dure.model.MirrorPhase;
import java.util.UUID;

/**
 * A topic that a mirror has created. The entry exists as long as the topic or the mirror does: the
 * log of the topic contains foreign producer IDs, and the mirror must not create a topic again that
 * was deleted after its promotion.
 *
 * @param name the name on the source
 * @param mirror the mirror's ID; the mirror may have been deleted
 * @param sourceId the topic's ID on the source, or {@link TopicId#ZERO} if it had none
 */
public record MirroredTopic(
    TopicId id, String name, UUID mirror, TopicId sourceId, MirrorPhase phase) {
  public MirroredTopic in(MirrorPhase next) {
    return new MirroredTopic(id, name, mirror, sourceId, next);
  }

  /** Returns whether a topic with this name and the given ID on the source is a different topic. */
  public boolean isReplacedBy(TopicId currentSourceId) {
    return !sourceId.equals(TopicId.ZERO)
        && !currentSourceId.equals(TopicId.ZERO)
        && !sourceId.equals(currentSourceId);
  }
}
