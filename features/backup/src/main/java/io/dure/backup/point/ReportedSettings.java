package io.dure.backup.point;

import io.dure.backup.core.SettingRules;
import io.dure.backup.host.BackupServices;
import io.dure.base.NodeId;
import io.dure.config.BackupKeys;
import io.dure.metadata.BrokerImage;
import io.dure.metadata.ClusterImage;
import io.dure.rpc.BackupRequest.DescribeSettings;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;

/**
 * Collects the startup settings of all nodes during one term of the controller; see {@link
 * SettingRules}. Confined to the home event loop.
 *
 * <p>No point waits for the responses, because a slow node would delay the backup. Nodes compare
 * {@code backup.secret} by 32 bits of a key that is derived as slowly as the one that encrypts the
 * users, so that the comparison offers no faster way to guess the secret.
 */
final class ReportedSettings {
  private final BackupServices services;
  private final Map<NodeId, DescribeSettings.Response> reported = new HashMap<>();
  private final Set<NodeId> requested = new HashSet<>();

  /** The process of each node that has reported. A restart may change its settings. */
  private final Map<NodeId, UUID> processes = new HashMap<>();

  /** The nodes for which a request has ended, with or without a response. */
  private final Set<NodeId> tried = new HashSet<>();

  ReportedSettings(BackupServices services) {
    this.services = services;
  }

  /** Requests the settings again. No point waits for the responses. */
  void refresh() {
    refresh(_ -> true);
  }

  private void refresh(Predicate<BrokerImage> isWanted) {
    ClusterImage image = services.image();
    for (BrokerImage broker : image.brokers()) {
      NodeId node = broker.node();
      if (image.isLive(node) && isWanted.test(broker) && requested.add(node)) {
        services
            .request(node, new DescribeSettings())
            .accept(it -> {
              reported.put(node, it);
              processes.put(node, broker.process());
            })
            .andAlways(() -> {
              requested.remove(node);
              tried.add(node);
            });
      }
    }
  }

  /**
   * Returns the {@link SettingRules#notices}, and requests the missing or outdated settings for the
   * next call, because the next point may be far away.
   */
  List<String> notices() {
    List<String> notices = SettingRules.notices(readings());
    if (notices.isEmpty()) {
      return notices;
    }
    Predicate<BrokerImage> isUnreported = it -> !it.process().equals(processes.get(it.node()));
    refresh(isUnreported);
    List<NodeId> restarted =
        services.image().brokers().stream()
            .filter(it -> it.live() && reported.containsKey(it.node()) && isUnreported.test(it))
            .map(BrokerImage::node)
            .toList();
    return restarted.isEmpty() ? notices : List.of(SettingRules.restartNotice(restarted));
  }

  SettingRules.Readings readings() {
    ClusterImage image = services.image();
    Set<NodeId> nodes = new HashSet<>(image.voters());
    image.brokers().forEach(it -> nodes.add(it.node()));
    reported.keySet().retainAll(nodes);
    processes.keySet().retainAll(nodes);
    tried.retainAll(nodes);
    return new SettingRules.Readings(
        BackupKeys.RETENTION_MS.in(image.configs().ofAllBrokers()),
        image.backup().history().retentionMs(),
        nodes,
        Map.copyOf(reported),
        nodes.stream().anyMatch(it -> image.isLive(it) && !tried.contains(it)));
  }
}
