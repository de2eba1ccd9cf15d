package io.dure.group.share;

import java.util.List;
import java.util.Optional;

/**
 * A member of a share group.
 *
 * @param previousEpoch is still accepted, because the response with {@code epoch} may have been
 *     lost
 * @param topics the subscribed topic names, sorted
 */
public record ShareMember(
    String id,
    int epoch,
    int previousEpoch,
    Optional<String> rackId,
    String clientId,
    String clientHost,
    List<String> topics,
    Assigned assigned) {
  public ShareMember {
    topics = List.copyOf(topics);
  }

  /** Identifies the partitions that a member was last assigned. */
  public record Assigned(int partitionCount, long hash) {
    static final Assigned NONE = new Assigned(0, 0);

    static Assigned of(List<AssignedTopic> topics) {
      return new Assigned(
          topics.stream().mapToInt(AssignedTopic::partitionCount).sum(),
          AssignedTopic.hash(topics));
    }
  }
}
