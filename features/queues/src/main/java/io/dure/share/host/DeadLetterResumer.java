package io.dure.share.host;

import io.dure.broker.request.Cluster;
import io.dure.config.ShareGroupKeys;
import io.dure.metadata.ConfigResource;
import io.dure.metadata.ConfigsImage;
import io.dure.rpc.ShareKey;
import io.dure.rpc.ShareRequest;
import io.dure.rpc.ShareSummary;
import io.dure.runtime.loop.Loop;
import java.util.List;
import java.util.Map;

/**
 * Requests that leaders write the outstanding dead letters of the groups that this node
 * coordinates. A new leader otherwise loads a share-partition only when a consumer fetches from it.
 * Runs on one event loop.
 */
public final class DeadLetterResumer {
  public static final long INTERVAL_MS = 3_000;

  /** The number of share-partitions per round. The next round continues with the others. */
  public static final int MAX_REQUESTS = 1_000;

  private final Cluster cluster;
  private final LocalSummaries summaries;
  private final Loop home;

  /** The result of the last check. The checks continue until it is empty, whatever the settings. */
  private List<ShareKey> archiving = List.of();

  private int next;

  public DeadLetterResumer(Cluster cluster, LocalSummaries summaries, Loop home) {
    this.cluster = cluster;
    this.summaries = summaries;
    this.home = home;
  }

  /** Starts the periodic checks. Must be called once, from any thread. */
  public void start() {
    home.schedule(INTERVAL_MS, this::check);
  }

  private void check() {
    home.schedule(INTERVAL_MS, this::check);
    if (!archiving.isEmpty() || hasDeadLetterTopics(cluster.image().configs())) {
      summaries.list(home, this::resumeArchiving);
    }
  }

  private static boolean hasDeadLetterTopics(ConfigsImage configs) {
    return configs.names(ConfigResource.Kind.GROUP).stream()
        .map(group -> configs.of(new ConfigResource(ConfigResource.Kind.GROUP, group)))
        .anyMatch(settings -> settings.containsKey(ShareGroupKeys.DEAD_LETTER_TOPIC.key()));
  }

  private void resumeArchiving(Map<ShareKey, ShareSummary> stored) {
    archiving =
        stored.entrySet().stream()
            .filter(it -> it.getValue().archiving() > 0)
            .map(Map.Entry::getKey)
            .filter(it -> !cluster.image().mirrors().isReadOnly(it.partition().topic()))
            .toList();
    for (int i = 0; i < Math.min(archiving.size(), MAX_REQUESTS); i++) {
      next = (next + 1) % archiving.size();
      resume(cluster, archiving.get(next), home);
    }
  }

  /** Requests once that the leader load a share-partition, and ignores the outcome. */
  public static void resume(Cluster cluster, ShareKey key, Loop caller) {
    long deadlineMs = cluster.nowMs() + INTERVAL_MS;
    cluster
        .leaderForClients(key.partition())
        .ifPresent(it ->
            cluster
                .requests()
                .request(it.leader(), new ShareRequest.Resume(key), deadlineMs, caller, _ -> {}));
  }
}
