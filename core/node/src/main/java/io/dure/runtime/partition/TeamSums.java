package io.dure.runtime.partition;

import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.team.Team;
import io.dure.model.Traffic;
import io.dure.runtime.partition.replica.ReplicaHost;
import io.dure.runtime.partition.replica.ReplicaServices;
import io.dure.runtime.team.LedLogs;
import io.dure.runtime.team.LoopUsage;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * Sums the sizes of the logs that one event loop leads, by team. It remembers what each log has
 * contributed, and measures only the {@link ChangedReplicas} again. Accessed only from that loop.
 */
final class TeamSums {
  private record Part(String team, LedLogs log) {}

  private final ReplicaServices services;
  private final Supplier<Map<PartitionId, ReplicaHost>> hosts;
  private final ToLongFunction<ReplicaHost> hiddenBytes;
  private final ChangedReplicas changed;
  private final Map<PartitionId, Part> parts = new HashMap<>(0);
  private final Map<String, LedLogs> sums = new HashMap<>(0);

  TeamSums(
      ReplicaServices services,
      Supplier<Map<PartitionId, ReplicaHost>> hosts,
      ReplicaTicker ticker,
      ToLongFunction<ReplicaHost> hiddenBytes) {
    this.services = services;
    this.hosts = hosts;
    this.hiddenBytes = hiddenBytes;
    // A replica that has failed is no longer hosted, but still has its part.
    changed =
        new ChangedReplicas(
            ticker,
            () ->
                Stream.concat(hosts.get().keySet().stream(), parts.keySet().stream())
                    .distinct()
                    .toList());
  }

  LoopUsage measure() {
    ClusterImage image = services.metadata().image();
    for (PartitionId id : changed.nextRound(image, services.teamStorage())) {
      Part old = parts.remove(id);
      if (old != null) {
        sums.compute(
            old.team, (_, sum) -> sum == null || sum.partitions() == 1 ? null : sum.minus(old.log));
      }
      partOf(id, image)
          .ifPresent(part -> {
            parts.put(id, part);
            sums.merge(part.team, part.log, LedLogs::plus);
          });
    }
    Map<String, Traffic> added = new HashMap<>();
    services
        .traffic()
        .takeNew((topic, traffic) ->
            teamOf(topic, image).ifPresent(it -> added.merge(it, traffic, Traffic::plus)));
    return new LoopUsage(Map.copyOf(sums), added);
  }

  private Optional<Part> partOf(PartitionId id, ClusterImage image) {
    ReplicaHost host = hosts.get().get(id);
    if (host == null) {
      return Optional.empty();
    }
    return image
        .partition(id)
        .filter(it -> it.leader().equals(Optional.of(services.context().settings().self())))
        .flatMap(partition ->
            teamOf(id.topic(), image)
                .map(team ->
                    new Part(
                        team,
                        LedLogs.of(
                            host.log().sizeBytes(),
                            hiddenBytes.applyAsLong(host),
                            partition.replicas().size(),
                            image.deletedTopic(id.topic()).isPresent()))));
  }

  private static Optional<String> teamOf(TopicId topic, ClusterImage image) {
    return image.topic(topic).flatMap(it -> image.teams().ofTopic(it.name())).map(Team::name);
  }
}
