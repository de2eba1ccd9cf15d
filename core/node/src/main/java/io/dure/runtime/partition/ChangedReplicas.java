package io.dure.runtime.partition;

import io.dure.base.Identity;
import io.dure.base.PartitionId;
import io.dure.log.SpacePressure;
import io.dure.metadata.ClusterDelta;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.TopicImage;
import io.dure.metadata.team.Team;
import io.dure.runtime.team.TeamStorage;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Selects the replicas that one round of the teams' accounting examines, so that idle replicas cost
 * nothing. A round has the busy replicas and those whose topics have changed. Compaction and the
 * deletion of files change a log without an event, so it also has all replicas of the teams that
 * need space, and a fixed number of the others in turn. Rounds must be more frequent than a replica
 * becomes idle. Accessed only from one event loop.
 */
final class ChangedReplicas {
  private static final int OTHERS_PER_ROUND = 200;

  private final ReplicaTicker ticker;
  private final Supplier<Collection<PartitionId>> all;
  private ClusterImage seen = ClusterImage.EMPTY;
  private List<PartitionId> others = List.of();
  private int nextOther;
  private List<Team> pressed = List.of();

  ChangedReplicas(ReplicaTicker ticker, Supplier<Collection<PartitionId>> all) {
    this.ticker = ticker;
    this.all = all;
  }

  /** Returns the partitions of the next round, some of which may have no replica on this loop. */
  Set<PartitionId> nextRound(ClusterImage image, TeamStorage storage) {
    ClusterImage before = seen;
    seen = image.teams().isEmpty() ? ClusterImage.EMPTY : image;
    Set<Team> teams = new LinkedHashSet<>(pressed); // they may have just got their space
    pressed =
        image.teams().all().stream()
            .filter(it -> storage.pressure(it) != SpacePressure.NONE)
            .toList();
    teams.addAll(pressed);
    if (image.teams().isEmpty() || !Identity.same(image.teams(), before.teams())) {
      others = List.of();
      nextOther = 0;
      return new LinkedHashSet<>(all.get());
    }
    Set<PartitionId> round = new LinkedHashSet<>();
    ticker.busy().forEach(host -> round.add(host.id()));
    ClusterDelta delta = image.changedSince(before);
    addPartitions(delta.changedTopics(), round);
    addPartitions(delta.removedTopics(), round);
    teams.forEach(team -> addPartitions(image.topicsOf(team), round));
    if (!teams.isEmpty()) {
      addPartitions(image.deletedTopics(), round);
    }
    if (nextOther == others.size()) {
      others = List.copyOf(all.get());
      nextOther = 0;
    }
    int end = Math.min(others.size(), nextOther + OTHERS_PER_ROUND);
    round.addAll(others.subList(nextOther, end));
    nextOther = end;
    return round;
  }

  private static void addPartitions(Collection<TopicImage> topics, Set<PartitionId> to) {
    topics.forEach(topic -> topic.partitions().forEach(it -> to.add(it.id())));
  }
}
