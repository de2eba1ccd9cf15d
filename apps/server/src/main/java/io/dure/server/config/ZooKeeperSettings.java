package io.dure.server.config;

import io.dure.config.ConfigException;
import io.dure.config.NodeKeys;
import io.dure.config.SecurityKeys;
import io.dure.config.TopicKeys;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Applies or rejects the identity and membership settings of Kafka's ZooKeeper mode. */
final class ZooKeeperSettings {
  private static final String CONNECT = "zookeeper.connect";
  private static final String OFFSETS_REPLICAS = "offsets.topic.replication.factor";
  private static final String MIN_IN_SYNC = TopicKeys.MIN_INSYNC_REPLICAS.key();
  private static final String BROKER_ID = "broker.id";
  private static final String NODE_ID = NodeKeys.NODE_ID.key();

  /** The value with which Kafka requests a generated ID. */
  private static final String GENERATED = "-1";

  /** Settings that require more than one broker if their value is greater than 1. */
  private static final List<String> REPLICA_COUNTS =
      List.of(
          "default.replication.factor",
          OFFSETS_REPLICAS,
          "transaction.state.log.replication.factor",
          "transaction.state.log.min.isr");

  private ZooKeeperSettings() {}

  /**
   * Replaces {@code broker.id} with {@code node.id}. If it cannot be applied but the node can still
   * start, it remains in the settings and is reported as unused.
   *
   * @param overridden whether {@code --node} or {@code DURE_NODE_ID} is set; these always take
   *     precedence
   */
  static void applyBrokerId(Map<String, String> settings, boolean overridden)
      throws ConfigException {
    String text = settings.getOrDefault(BROKER_ID, "");
    if (text.isEmpty() || text.equals(GENERATED)) {
      return;
    }
    int id = NodeKeys.NODE_ID.type().read(BROKER_ID, text);
    if (settings.containsKey(NODE_ID)) {
      if (NodeKeys.NODE_ID.read(settings.get(NODE_ID)) == id) {
        settings.remove(BROKER_ID);
      } else if (!overridden) {
        throw new ConfigException(
            "broker.id=%d and node.id=%s differ; remove broker.id, or set both to the same value"
                .formatted(id, settings.get(NODE_ID)));
      }
      return;
    }
    Optional<DataLocation.Owner> owner = DataLocation.owner(settings);
    if (owner.isEmpty() || owner.get().nodeId().equals(Integer.toString(id))) {
      settings.remove(BROKER_ID);
      settings.put(NODE_ID, Integer.toString(id));
    } else if (!owner.get().equals(new DataLocation.Owner("1", false))) {
      // Earlier releases created a single broker 1 regardless of broker.id, so that case still
      // starts.
      throw new ConfigException(
          ("broker.id=%1$d is invalid: the data directory %2$s belongs to broker %3$s (earlier"
                  + " releases ignored broker.id). Set broker.id=%3$s to keep its data, or choose"
                  + " another directory with log.dirs")
              .formatted(id, DataLocation.directory(settings), owner.get().nodeId()));
    }
  }

  /**
   * Rejects a configuration that relies on ZooKeeper to discover other brokers, as a replication
   * factor above 1 shows. A new broker is also rejected if its ID or {@code min.insync.replicas} is
   * above 1, if it lists several ZooKeeper servers, or if the variables for Confluent's image omit
   * the replication factor of the offsets topic.
   */
  static void rejectCluster(Map<String, String> settings, ImageVariables image)
      throws ConfigException {
    boolean listsMembers =
        List.of(
                NodeKeys.CLUSTER.key(),
                NodeKeys.JOIN.key(),
                SecurityKeys.JOIN_TOKEN.key(),
                VoterSettings.VOTERS,
                VoterSettings.BOOTSTRAP_SERVERS)
            .stream()
            .anyMatch(key -> !settings.getOrDefault(key, "").isEmpty());
    if (settings.getOrDefault(CONNECT, "").isEmpty() || listsMembers) {
      return;
    }
    Optional<DataLocation.Owner> owner = DataLocation.owner(settings);
    Optional<String> evidence =
        replicatedSetting(settings)
            .map(setting -> setting + " requires")
            // A broker that has data keeps starting, because these signs are not conclusive.
            .or(() -> signOfPeers(settings, image).filter(_ -> owner.isEmpty()));
    if (evidence.isPresent() && owner.filter(DataLocation.Owner::hasPeers).isEmpty()) {
      throw new ConfigException(
          ("zookeeper.connect is not supported: %s several brokers, and brokers do"
                  + " not discover each other through ZooKeeper. List them on each broker with"
                  + " cluster=ID@HOST:PORT,... (--cluster, DURE_CLUSTER). For a single broker, remove"
                  + " zookeeper.connect")
              .formatted(evidence.get()));
    }
  }

  private static Optional<String> signOfPeers(Map<String, String> settings, ImageVariables image) {
    String id = settings.getOrDefault(NODE_ID, "");
    if (isAboveOne(id)) {
      return Optional.of("the broker ID " + id + " suggests");
    }
    String minInSync = settings.getOrDefault(MIN_IN_SYNC, "");
    if (isAboveOne(minInSync)) {
      return Optional.of(MIN_IN_SYNC + "=" + minInSync + " suggests");
    }
    if (settings.getOrDefault(CONNECT, "").matches("(?s)[^/]+,.+")) {
      return Optional.of("a list of ZooKeeper servers suggests");
    }
    return image.isForConfluent() && !settings.containsKey(OFFSETS_REPLICAS)
        ? Optional.of("in Confluent's image, the default " + OFFSETS_REPLICAS + "=3 requires")
        : Optional.empty();
  }

  private static boolean isAboveOne(String number) {
    return number.matches("\\d{1,9}") && Integer.parseInt(number) > 1;
  }

  private static Optional<String> replicatedSetting(Map<String, String> settings)
      throws ConfigException {
    for (String key : REPLICA_COUNTS) {
      String value = settings.getOrDefault(key, "");
      if (isAboveOne(value)) {
        return Optional.of(key + "=" + value);
      }
    }
    return NodeKeys.CREATE_TOPICS
        .read(settings.getOrDefault(NodeKeys.CREATE_TOPICS.key(), ""))
        .stream()
        .filter(topic -> topic.replicas() > 1)
        .map(topic -> "the topic " + topic.name() + " in " + NodeKeys.CREATE_TOPICS.key())
        .findFirst();
  }
}
