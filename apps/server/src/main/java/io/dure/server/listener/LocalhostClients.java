package io.dure.server.listener;

import static io.dure.server.config.EnvironmentSettings.LOCALHOST_CLIENTS;

import io.dure.config.ConfigException;
import io.dure.config.NodeKeys;
import io.dure.config.SecurityKeys;
import io.dure.config.file.SettingValues;
import io.dure.security.IpNetwork;
import io.dure.server.config.Config;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The clients that reach a container through a port that is published on their own machine. With
 * Docker Desktop or a rootless engine, they have no route to the container's address, so they are
 * given {@code localhost}. Other containers need the container's address. Immutable.
 */
record LocalhostClients(List<IpNetwork> networks) {
  /** The result is empty in a cluster, because only one of its brokers can have the port. */
  static LocalhostClients of(Config config, Map<String, String> variables) throws ConfigException {
    List<IpNetwork> networks = new ArrayList<>();
    for (String each : SettingValues.items(variables.getOrDefault(LOCALHOST_CLIENTS, ""))) {
      networks.add(
          IpNetwork.parse(each)
              .orElseThrow(() ->
                  new ConfigException(
                      "%s is invalid: %s is neither an IP address nor a network in CIDR notation"
                          .formatted(LOCALHOST_CLIENTS, each))));
    }
    boolean hasPeers =
        config.list(NodeKeys.CLUSTER).size() > 1
            || config.isGiven(NodeKeys.JOIN)
            || config.isGiven(SecurityKeys.JOIN_TOKEN)
            || config.voters().filter(quorum -> quorum.voters().size() > 1).isPresent();
    return new LocalhostClients(hasPeers ? List.of() : List.copyOf(networks));
  }

  boolean contains(InetAddress client) {
    return !networks.isEmpty()
        && IpNetwork.parse(client.getHostAddress())
            .filter(address -> networks.stream().anyMatch(each -> each.contains(address)))
            .isPresent();
  }
}
