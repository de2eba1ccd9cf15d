package io.dure.server;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads Kafka's settings of the controller quorum. */
final class VoterSettings {
  private static final String VOTERS = "controller.quorum.voters";
  private static final String CONTROLLERS = "controller.quorum.bootstrap.servers";

  private VoterSettings() {}

  /**
   * Kafka's list of controllers names the founding members, too, if each is on a host of its own.
   * There is no port for controllers here, so they are reached where this node's own brokers are.
   */
  static Map<String, String> withMembers(Map<String, String> settings) throws ConfigException {
    Optional<String> controllers =
        Optional.ofNullable(settings.get(VOTERS))
            .or(() -> Optional.ofNullable(settings.get(CONTROLLERS)));
    if (controllers.isEmpty()
        || settings.containsKey(Settings.CLUSTER.key())
        || settings.containsKey(Settings.JOIN.key())) {
      return settings;
    }
    KafkaListeners.Listener own = new KafkaListeners(settings).all().getFirst();
    int port = own.advertised().orElse(own.address()).port();
    var hosts = new HashSet<String>();
    List<String> members = new ArrayList<>();
    for (String controller : controllers.get().split(",")) {
      int colon = controller.lastIndexOf(':');
      if (colon < 1) {
        return settings;
      }
      String member = controller.substring(0, colon).strip();
      hosts.add(member.substring(member.indexOf('@') + 1));
      members.add(member + ":" + port);
    }
    if (members.size() < 2 || hosts.size() < members.size()) {
      return settings;
    }
    var all = new HashMap<>(settings);
    all.remove(VOTERS);
    all.remove(CONTROLLERS);
    all.put(Settings.CLUSTER.key(), String.join(",", members));
    return all;
  }
}
