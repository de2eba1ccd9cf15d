package io.dure.group.streams;

import io.dure.base.Endpoint;
import io.dure.group.member.Hashes;
import io.dure.group.member.PartitionSet;
import io.dure.metadata.ClusterImage;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Finds the partitions that each application instance serves to interactive queries. */
public final class Endpoints {
  /** The partitions of the input topics of an instance's tasks, by topic. */
  public record Served(Map<String, Set<Integer>> active, Map<String, Set<Integer>> standby) {}

  private Endpoints() {}

  /** Returns one entry for each endpoint, because older clients mishandle repeated ones. */
  static Map<Endpoint, Served> of(StreamsGroup group, ClusterImage image) {
    var all = new LinkedHashMap<Endpoint, Served>();
    for (StreamsMember member : group.members()) {
      member
          .details()
          .endpoint()
          .ifPresent(endpoint ->
              add(
                  all.computeIfAbsent(endpoint, _ -> new Served(new TreeMap<>(), new TreeMap<>())),
                  member.memberAssignment().assigned(),
                  group,
                  image));
    }
    return all;
  }

  private static void add(
      Served served, PartitionSet<TaskKey> tasks, StreamsGroup group, ClusterImage image) {
    for (TaskKey key : tasks.keys()) {
      Map<String, Set<Integer>> byTopic =
          key.role() == TaskKey.Role.ACTIVE ? served.active() : served.standby();
      List<Integer> partitions = tasks.partitionsOf(key);
      for (String topic :
          group
              .subtopology(key.subtopology())
              .map(Topology.Subtopology::inputs)
              .orElse(List.of())) {
        // The inputs of a subtopology can have fewer partitions than it has tasks.
        int end = StreamsGroup.partitionsOf(topic, image);
        partitions.stream()
            .takeWhile(it -> it < end)
            .forEach(it -> byTopic.computeIfAbsent(topic, _ -> new TreeSet<>()).add(it));
      }
    }
  }

  /** Returns a hash of what the member contributes to {@link #of}. */
  static long hashOf(StreamsMember member) {
    if (member.details().endpoint().isEmpty()) {
      return 0;
    }
    long[] hash = {Hashes.mixed(member.details().endpoint().get().toString().hashCode())};
    member
        .memberAssignment()
        .assigned()
        .forEach((key, partition) -> {
          long keyHash =
              2L * key.subtopology().hashCode() + (key.role() == TaskKey.Role.ACTIVE ? 1 : 0);
          hash[0] = Hashes.mixed(Hashes.mixed(hash[0] + keyHash) + partition);
        });
    return hash[0];
  }
}
