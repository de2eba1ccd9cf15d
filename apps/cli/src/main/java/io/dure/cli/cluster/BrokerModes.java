package io.dure.cli.cluster;

import io.dure.cli.client.OptionalDetails;
import io.dure.config.ValueType;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.common.config.ConfigResource;

/**
 * The brokers that an operator has taken out of service. Both lists are empty if the cluster-wide
 * settings cannot be read.
 */
public record BrokerModes(List<Integer> drained, List<Integer> decommissioned) {
  public static BrokerModes read(Admin admin, int timeoutMs) throws InterruptedException {
    var cluster = new ConfigResource(ConfigResource.Type.BROKER, "");
    Optional<Config> config =
        OptionalDetails.await(
                admin
                    .describeConfigs(
                        List.of(cluster), new DescribeConfigsOptions().timeoutMs(timeoutMs))
                    .all())
            .flatMap(all -> Optional.ofNullable(all.get(cluster)));
    return new BrokerModes(
        ids(config, BalanceView.DRAINED), ids(config, BalanceView.DECOMMISSIONED));
  }

  /** Returns the word for a state. A broker that still leads partitions is not drained yet. */
  static String shown(String state, boolean leads) {
    return leads && state.equals("drained") ? "draining" : state;
  }

  private static List<Integer> ids(Optional<Config> config, String key) {
    return config.map(it -> it.get(key)).map(ConfigEntry::value).stream()
        .flatMap(value -> ValueType.items(value).stream())
        .filter(id -> id.matches("\\d{1,9}"))
        .map(Integer::valueOf)
        .toList();
  }

  /** Returns the mode of a broker, or empty if it is in service. */
  public Optional<String> of(int broker) {
    if (decommissioned.contains(broker)) {
      return Optional.of("decommissioned");
    }
    return drained.contains(broker) ? Optional.of("drained") : Optional.empty();
  }
}
