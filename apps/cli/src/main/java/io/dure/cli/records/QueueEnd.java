package io.dure.cli.records;

import io.dure.admin.Position;
import io.dure.cli.client.Positions;
import io.dure.cli.client.ShareGroups;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.SharePartitionOffsetInfo;
import org.apache.kafka.common.TopicPartition;

/**
 * Decides whether a share group has completed the records that existed when the command started. A
 * record that another worker holds, or that is delayed, is not completed.
 */
final class QueueEnd implements QueueWorker.End {
  /** The interval between checks while records arrive. An idle worker checks after each poll. */
  private static final long BUSY_INTERVAL_NS = Duration.ofSeconds(1).toNanos();

  private final Admin admin;
  private final String group;
  private final List<Position.Resolved<TopicPartition>> ends;
  private long checkedNs = System.nanoTime();

  QueueEnd(Admin admin, String group, List<TopicPartition> partitions)
      throws ExecutionException, InterruptedException {
    this.admin = admin;
    this.group = group;
    // A partition that has never had a record may have no start offset.
    ends =
        Positions.resolve(admin, new Position.Latest(), partitions).stream()
            .filter(it -> it.end() > 0)
            .toList();
  }

  @Override
  public boolean isReached(boolean idle) throws ExecutionException, InterruptedException {
    if (!idle && System.nanoTime() - checkedNs < BUSY_INTERVAL_NS) {
      return false;
    }
    checkedNs = System.nanoTime();
    Map<TopicPartition, SharePartitionOffsetInfo> offsets = ShareGroups.offsets(admin, group);
    return ends.stream()
        .allMatch(end -> {
          SharePartitionOffsetInfo at = offsets.get(end.partition());
          return at != null && (at.startOffset() >= end.end() || at.lag().equals(Optional.of(0L)));
        });
  }
}
