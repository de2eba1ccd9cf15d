package io.dure.metadata;

import io.dure.base.NodeId;
import io.dure.config.Scope;
import io.dure.config.Setting;
import io.dure.config.Settings;
import io.dure.config.TopicKeys;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The settings in force for one topic, and the source of each. {@link TopicKeys} declares them. */
public final class TopicSettings {
  /** The source of a value. The first one that has a value wins. The codes are Kafka's. */
  public enum Source {
    TOPIC(1),
    BROKER(2),
    ALL_BROKERS(3),
    STARTED(4),
    DEFAULT(5);

    private final byte code;

    Source(int code) {
      this.code = (byte) code;
    }

    public byte code() {
      return code;
    }
  }

  /**
   * A value of a setting with its source. It is in force if no source before this one has a value.
   */
  public record Layer(Source source, String key, String value) {}

  private final Map<String, String> own;
  private final Map<String, String> broker;
  private final Map<String, String> allBrokers;
  private final Map<String, String> started;
  private final boolean mayCountInMemory;

  private TopicSettings(
      Map<String, String> own,
      Map<String, String> broker,
      Map<String, String> allBrokers,
      Map<String, String> started,
      boolean mayCountInMemory) {
    this.mayCountInMemory = mayCountInMemory;
    this.own = own;
    this.broker = broker;
    this.allBrokers = allBrokers;
    this.started = started;
  }

  /** The topic's own settings and Kafka's defaults, without any settings of brokers. */
  public static TopicSettings of(TopicImage topic) {
    return of(topic.configs());
  }

  /** The same for a topic that would have these settings of its own. */
  public static TopicSettings of(Map<String, String> own) {
    return new TopicSettings(Map.copyOf(own), Map.of(), Map.of(), Map.of(), false);
  }

  /**
   * The settings in force for a topic on one broker. The first of these has precedence: the topic's
   * own settings, those changed at runtime for this broker, those changed at runtime for all
   * brokers, those that the broker was started with, Kafka's defaults.
   *
   * @param started the settings that the broker was started with, by the broker's key ({@link
   *     Settings#TOPIC_DEFAULTS})
   */
  public static TopicSettings inForce(
      TopicImage topic, ClusterImage image, NodeId self, Map<String, String> started) {
    return inForce(topic.configs(), image, self, started);
  }

  /** The same for a topic that would have these settings of its own. */
  public static TopicSettings inForce(
      Map<String, String> own, ClusterImage image, NodeId self, Map<String, String> started) {
    ConfigsImage configs = image.configs();
    return new TopicSettings(
        Map.copyOf(own),
        configs.ofBroker(self),
        configs.ofAllBrokers(),
        Map.copyOf(started),
        FeatureLevel.REPLICATED_DURABILITY.isReached(image));
  }

  /** The documented settings, and the internal ones that this topic has. */
  public List<Setting<?>> shown() {
    List<Setting<?>> shown = new ArrayList<>(Settings.of(Scope.TOPIC));
    TopicKeys.KEYS.settings().stream()
        .filter(each -> each.is(Setting.Trait.INTERNAL) && isOwn(each))
        .forEach(shown::add);
    return shown;
  }

  public int segmentBytes() {
    return TopicKeys.INTERNAL_SEGMENT_BYTES.in(own).orElseGet(() -> get(TopicKeys.SEGMENT_BYTES));
  }

  /** The effective value. */
  public <T> T get(Setting<T> setting) {
    return setting
        .in(own)
        .or(() -> setting.synonym().flatMap(this::ofBrokers))
        .orElseGet(setting::parsedDefault);
  }

  private <T> Optional<T> ofBrokers(Setting<T> synonym) {
    return synonym.in(broker).or(() -> synonym.in(allBrokers)).or(() -> synonym.in(started));
  }

  /** All values that a setting has, the effective one first; never empty. */
  public List<Layer> layers(Setting<?> setting) {
    List<Layer> layers = new ArrayList<>();
    add(layers, Source.TOPIC, setting.key(), own);
    String key = setting.synonym().map(Setting::key).orElse(setting.key());
    if (setting.synonym().isPresent()) {
      add(layers, Source.BROKER, key, broker);
      add(layers, Source.ALL_BROKERS, key, allBrokers);
      add(layers, Source.STARTED, key, started);
    }
    layers.add(new Layer(Source.DEFAULT, key, setting.defaultValue()));
    return layers;
  }

  private static void add(
      List<Layer> layers, Source source, String key, Map<String, String> values) {
    String value = values.get(key);
    if (value != null) {
      layers.add(new Layer(source, key, value));
    }
  }

  /**
   * Whether replicas acknowledge records before they flush them; false as long as the cluster has
   * brokers that do not know this. The default of brokers does not hold for internal topics, as
   * coordinators rely on what these say.
   */
  public boolean acknowledgesUnflushed(boolean internal) {
    return mayCountInMemory
        && get(TopicKeys.DURABILITY).equals(TopicKeys.REPLICATED)
        && (!internal || isOwn(TopicKeys.DURABILITY));
  }

  /** Whether settings of a topic or of brokers need {@link FeatureLevel#REPLICATED_DURABILITY}. */
  public static boolean asksForDurabilityLevel(Map<String, String> configs) {
    return TopicKeys.REPLICATED.equals(configs.get(TopicKeys.DURABILITY.key()));
  }

  public boolean isOwn(Setting<?> setting) {
    return own.containsKey(setting.key());
  }

  /**
   * Why a topic with {@code replicas} replicas cannot have these settings; empty if it can. An
   * empty value stands for a null in the client's request.
   */
  public static Optional<String> refusal(Map<String, Optional<String>> configs, int replicas) {
    Map<String, String> own = new LinkedHashMap<>();
    for (Map.Entry<String, Optional<String>> config : configs.entrySet()) {
      String name = config.getKey();
      Optional<Setting<?>> setting = Settings.find(Scope.TOPIC, name);
      if (setting.isEmpty()) {
        return Optional.of("Unknown topic config name: " + name);
      }
      if (config.getValue().isEmpty()) {
        return Optional.of("Null value not supported for topic configs: " + name);
      }
      String value = config.getValue().get();
      Optional<String> refusal = setting.get().rejection(value);
      if (refusal.isPresent()) {
        return refusal;
      }
      own.put(name, value);
    }
    return of(own).contradiction(replicas);
  }

  private Optional<String> contradiction(int replicas) {
    long minLagMs = get(TopicKeys.MIN_COMPACTION_LAG_MS);
    long maxLagMs = get(TopicKeys.MAX_COMPACTION_LAG_MS);
    if (minLagMs > maxLagMs) {
      return Optional.of(
          "conflict topic config setting min.compaction.lag.ms (%s) > max.compaction.lag.ms (%s)"
              .formatted(minLagMs, maxLagMs));
    }
    if (get(TopicKeys.REMOTE_STORAGE_ENABLE)) {
      return Optional.of(
          "Tiered storage functionality is disabled in the broker. "
              + "Topic cannot be configured with remote log storage.");
    }
    if (get(TopicKeys.DEAD_LETTER_QUEUE)) {
      return Optional.of(
          TopicKeys.DEAD_LETTER_QUEUE.key()
              + " cannot be true: this cluster has no share groups, and so no dead letter queues.");
    }
    if (get(TopicKeys.MIN_INSYNC_REPLICAS) > replicas) {
      return Optional.of(
          "Invalid value "
              + get(TopicKeys.MIN_INSYNC_REPLICAS)
              + " for configuration "
              + TopicKeys.MIN_INSYNC_REPLICAS.key()
              + ": the topic has a replication factor of "
              + replicas
              + ", so no write could ever be acknowledged");
    }
    return Optional.empty();
  }
}
