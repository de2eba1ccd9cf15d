package io.dure.mirror.source;

import io.dure.base.Endpoint;
import io.dure.base.TopicId;
import io.dure.broker.request.InternalTopics;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The brokers and topics of a source cluster, as known to one of its brokers.
 *
 * @param topics by name. Topics that do not exist or that the mirror may not describe are omitted
 * @param absent the omitted topics that were requested by name
 */
public record SourceMetadata(
    String clusterId,
    Map<Integer, Endpoint> brokers,
    Map<String, Topic> topics,
    Map<String, Absence> absent) {

  /** Why a topic is omitted. A source does not reveal whether a denied topic exists. */
  public enum Absence {
    NONEXISTENT,
    DENIED
  }

  /**
   * A topic of the source.
   *
   * @param id {@link TopicId#ZERO} if the source has no topic IDs
   * @param leaders by partition index; empty for a partition without a leader
   */
  public record Topic(String name, TopicId id, boolean internal, List<Optional<Leader>> leaders) {
    public Stream<SourcePartition> partitions() {
      return IntStream.range(0, leaders.size()).mapToObj(it -> new SourcePartition(name, it));
    }
  }

  /** The leader of a partition. */
  public record Leader(Endpoint endpoint, int epoch) {}

  /**
   * Returns whether the name still belongs to the topic with this ID, as far as the source has IDs.
   * A topic that is denied or absent may have been replaced.
   */
  public boolean confirms(String name, TopicId known) {
    Topic topic = topics.get(name);
    return topic != null
        && (known.equals(TopicId.ZERO)
            || topic.id().equals(TopicId.ZERO)
            || topic.id().equals(known));
  }

  /**
   * Returns why a listing would omit groups. No broker lists the groups of a coordinator that is
   * offline, and none reports an error.
   */
  public Optional<String> unlistedGroups() {
    return Optional.ofNullable(topics.get(InternalTopics.OFFSETS))
        .filter(topic -> topic.leaders().stream().anyMatch(Optional::isEmpty))
        .map(topic ->
            ("Some groups of the source cannot be listed, because a partition of %s has no leader."
                    + " Start the source's brokers.")
                .formatted(topic.name()));
  }

  /** Groups partitions by the address of their leader, and omits those without one. */
  public Map<Endpoint, List<SourcePartition>> byLeader(Collection<SourcePartition> partitions) {
    var byLeader = new LinkedHashMap<Endpoint, List<SourcePartition>>();
    for (SourcePartition partition : partitions) {
      leader(partition)
          .ifPresent(
              it -> byLeader.computeIfAbsent(it.endpoint(), _ -> new ArrayList<>()).add(partition));
    }
    return byLeader;
  }

  public Optional<Leader> leader(SourcePartition partition) {
    return Optional.ofNullable(topics.get(partition.topic()))
        .filter(topic -> partition.index() >= 0 && partition.index() < topic.leaders().size())
        .flatMap(topic -> topic.leaders().get(partition.index()));
  }
}
