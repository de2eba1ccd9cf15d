package io.dure.controller.balancer;

import io.dure.base.NodeId;
import io.dure.config.Setting;
import io.dure.config.TopicKeys;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import io.dure.metadata.TopicSettings;
import io.dure.model.DiskReport;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Estimates when disks reach their reserves. Each partition grows at its current rate until
 * retention, compaction or tiering limits it. Reads all partitions, off the event loop.
 */
final class DiskForecast {
  private static final long HORIZON_SECONDS = 7 * 86_400;

  /** The value of a local retention limit that stands for the general one. */
  private static final long SAME_AS_RETENTION = -2;

  private record Growth(double bytesPerSecond, double remainingBytes) {}

  private final Map<Long, List<Growth>> byVolume = new HashMap<>();

  DiskForecast(PlanInput input, Function<TopicImage, TopicSettings> settingsOf) {
    ReportedLoads loads = input.loads().latest();
    for (TopicImage topic : input.image().topics()) {
      TopicSettings settings = settingsOf.apply(topic);
      for (PartitionImage partition : topic.partitions()) {
        double rate = (double) loads.steadyBytesPerSecond(partition.id());
        if (rate > 0) {
          long bytes = loads.bytes(partition.id());
          var growth =
              new Growth(rate, Math.max(0, largestSize(topic, settings, rate, bytes) - bytes));
          for (NodeId node : partition.replicas()) {
            input
                .disks()
                .report(node)
                .ifPresent(disk ->
                    byVolume.computeIfAbsent(disk.volume(), _ -> new ArrayList<>()).add(growth));
          }
        }
      }
    }
  }

  /** Only whole segments are removed, so a log exceeds its limit by up to one. */
  private static double largestSize(
      TopicImage topic, TopicSettings settings, double rate, long bytes) {
    List<String> policy = settings.get(TopicKeys.CLEANUP_POLICY);
    // New keys cannot be told from updates, so a compacted log is assumed to keep its keys.
    double kept = policy.contains("compact") ? (double) bytes : Double.POSITIVE_INFINITY;
    if (policy.contains("delete")) {
      long ms = limit(topic, settings, TopicKeys.LOCAL_RETENTION_MS, TopicKeys.RETENTION_MS);
      long maxBytes =
          limit(topic, settings, TopicKeys.LOCAL_RETENTION_BYTES, TopicKeys.RETENTION_BYTES);
      kept = ms < 0 ? kept : Math.min(kept, rate * ms / 1000);
      kept = maxBytes < 0 ? kept : Math.min(kept, (double) maxBytes);
    }
    return kept
        + Math.min(settings.segmentBytes(), rate * settings.get(TopicKeys.SEGMENT_MS) / 1000);
  }

  private static long limit(
      TopicImage topic, TopicSettings settings, Setting<Long> local, Setting<Long> general) {
    return settings.get(
        topic.isTiered() && settings.get(local) != SAME_AS_RETENTION ? local : general);
  }

  /** Returns empty if the disk lasts for a week. */
  Optional<Long> fullInMs(DiskReport disk) {
    List<Growth> all = byVolume.getOrDefault(disk.volume(), List.of());
    long room = disk.freeBytes() - disk.reserveBytes();
    if (grownBytes(all, HORIZON_SECONDS) < room) {
      return Optional.empty();
    }
    long low = 0;
    long high = HORIZON_SECONDS;
    while (low < high) {
      long middle = (low + high) / 2;
      if (grownBytes(all, middle) < room) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return Optional.of(low * 1000);
  }

  private static double grownBytes(List<Growth> all, long seconds) {
    return all.stream()
        .mapToDouble(it -> Math.min(it.remainingBytes, it.bytesPerSecond * seconds))
        .sum();
  }
}
