package io.dure.metadata;

import io.dure.base.NodeId;
import io.dure.config.Scope;
import io.dure.config.Setting;
import io.dure.config.Settings;
import io.dure.config.TopicKeys;
import io.dure.config.TwoReplicas;
import io.dure.model.SparedBytes;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The effective settings of one topic, and the source of each. They are declared in {@link
 * TopicKeys}.
 *
 * <p>A topic that inherits {@code min.insync.replicas} is described with its commit quorum, because
 * tools compare the value with the ISR. A value that Dure has derived has the source
 * DEFAULT_CONFIG, so that no tool copies it into an override. A topic's own value is described as
 * it was set, because Terraform and Strimzi's topic operator would otherwise set it again on every
 * run.
 */
public final class TopicSettings {
  /** The source of a value, in order of precedence. The codes are Kafka's. */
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
   * A value of a setting with its source. It is effective if no source with higher precedence has a
   * value.
   */
  public record Layer(Source source, String key, String value) {}

  /** An internal topic is protected by default, because its deletion cannot be undone. */
  private static final Map<String, String> INTERNAL_DEFAULTS =
      Map.of(TopicKeys.DELETION_PROTECTION.key(), "true");

  private final Map<String, String> overrides;
  private final Map<String, String> broker;
  private final Map<String, String> allBrokers;
  private final Map<String, String> staticDefaults;

  /** The defaults in which this topic differs from others. */
  private final Map<String, String> ownDefaults;

  private final boolean isInternal;

  private TopicSettings(
      Map<String, String> overrides,
      Map<String, String> broker,
      Map<String, String> allBrokers,
      Map<String, String> staticDefaults,
      boolean isInternal) {
    this.ownDefaults = isInternal ? INTERNAL_DEFAULTS : Map.of();
    this.isInternal = isInternal;
    this.overrides = overrides;
    this.broker = broker;
    this.allBrokers = allBrokers;
    this.staticDefaults = staticDefaults;
  }

  /** Returns the topic's overrides and Kafka's defaults, without any broker settings. */
  public static TopicSettings of(TopicImage topic) {
    return new TopicSettings(topic.configs(), Map.of(), Map.of(), Map.of(), topic.internal());
  }

  /** Returns these topic overrides and Kafka's defaults, without any broker settings. */
  public static TopicSettings of(Map<String, String> overrides) {
    return new TopicSettings(Map.copyOf(overrides), Map.of(), Map.of(), Map.of(), false);
  }

  /**
   * Returns the effective settings of a topic on one broker. In order of precedence, the sources
   * are: the topic's overrides, dynamic per-broker settings, dynamic cluster-wide settings, the
   * broker's static settings, and Kafka's defaults.
   *
   * @param staticDefaults the broker's static settings, keyed by the broker setting name ({@link
   *     Settings#TOPIC_DEFAULTS})
   */
  public static TopicSettings effective(
      TopicImage topic, ClusterImage image, NodeId self, Map<String, String> staticDefaults) {
    return effective(topic.configs(), topic.internal(), image, self, staticDefaults);
  }

  /** Returns the effective settings on one broker of a new topic with these overrides. */
  public static TopicSettings effective(
      Map<String, String> overrides,
      ClusterImage image,
      NodeId self,
      Map<String, String> staticDefaults) {
    return effective(overrides, false, image, self, staticDefaults);
  }

  private static TopicSettings effective(
      Map<String, String> overrides,
      boolean isInternal,
      ClusterImage image,
      NodeId self,
      Map<String, String> staticDefaults) {
    ConfigsImage configs = image.configs();
    return new TopicSettings(
        Map.copyOf(overrides),
        configs.ofBroker(self),
        configs.ofAllBrokers(),
        Map.copyOf(staticDefaults),
        isInternal);
  }

  /** Returns the documented settings, and the internal settings that this topic overrides. */
  public List<Setting<?>> visibleSettings() {
    List<Setting<?>> visibleSettings = new ArrayList<>(Settings.of(Scope.TOPIC));
    TopicKeys.KEYS.settings().stream()
        .filter(each -> each.is(Setting.Trait.INTERNAL) && isOverridden(each))
        .forEach(visibleSettings::add);
    return visibleSettings;
  }

  public int segmentBytes() {
    return TopicKeys.INTERNAL_SEGMENT_BYTES
        .in(overrides)
        .orElseGet(() -> get(TopicKeys.SEGMENT_BYTES));
  }

  /** Returns the effective value. */
  public <T> T get(Setting<T> setting) {
    return ignoresBrokers(setting) ? setting.get(overrides) : getWithBrokers(setting);
  }

  /**
   * A later default of the brokers must neither compact a tiered topic nor stop its uploads, and
   * must not endanger the registry.
   */
  private boolean ignoresBrokers(Setting<?> setting) {
    if (TopicKeys.REGISTRY.get(overrides)) {
      return RegistryTopic.FIXED.contains(setting);
    }
    return (setting.equals(TopicKeys.CLEANUP_POLICY) || setting.equals(TopicKeys.BACKUP))
        && TopicKeys.REMOTE_STORAGE_ENABLE.get(overrides);
  }

  /** Returns the value that is effective unless the topic is tiered. */
  public <T> T getWithBrokers(Setting<T> setting) {
    return setting
        .in(overrides)
        .or(() -> setting.synonym().flatMap(this::ofBrokers))
        .or(() -> setting.in(ownDefaults))
        .orElseGet(setting::parsedDefault);
  }

  private <T> Optional<T> ofBrokers(Setting<T> synonym) {
    return synonym.in(broker).or(() -> synonym.in(allBrokers)).or(() -> synonym.in(staticDefaults));
  }

  /** Returns all values of a setting, the effective value first; never empty. */
  public List<Layer> layers(Setting<?> setting) {
    List<Layer> layers = new ArrayList<>();
    add(layers, Source.TOPIC, setting.key(), overrides);
    String key = setting.synonym().map(Setting::key).orElse(setting.key());
    if (setting.synonym().isPresent() && !ignoresBrokers(setting)) {
      add(layers, Source.BROKER, key, broker);
      add(layers, Source.ALL_BROKERS, key, allBrokers);
      add(layers, Source.STARTED, key, staticDefaults);
    }
    layers.add(
        new Layer(
            Source.DEFAULT, key, ownDefaults.getOrDefault(setting.key(), setting.defaultValue())));
    return layers;
  }

  /**
   * Returns the {@link #layers} as clients see them, for a topic with this many replicas.
   *
   * <p>Tools compare {@code min.insync.replicas} with the ISR to decide whether a broker may stop.
   * An inherited value that is not the commit quorum is therefore replaced by the quorum. That has
   * the source {@code DEFAULT}, so that tools do not copy it into an override. The topic's own
   * value is returned unchanged, because tools that manage topics would set it again and again.
   */
  public List<Layer> describedLayers(Setting<?> setting, int replicas) {
    if (!setting.equals(TopicKeys.MIN_INSYNC_REPLICAS)) {
      return layers(setting);
    }
    List<Layer> described = new ArrayList<>();
    for (Layer layer : layers(setting)) {
      int value = TopicKeys.MIN_INSYNC_REPLICAS.get(Map.of(setting.key(), layer.value()));
      int quorum = allowsSoleVoter(replicas, value) ? 1 : VotingSet.quorumOf(replicas, value);
      if (layer.source() != Source.TOPIC && value != quorum) {
        described.add(new Layer(Source.DEFAULT, layer.key(), Integer.toString(quorum)));
        break;
      }
      described.add(layer);
    }
    return described;
  }

  private static void add(
      List<Layer> layers, Source source, String key, Map<String, String> values) {
    String value = values.get(key);
    if (value != null) {
      layers.add(new Layer(source, key, value));
    }
  }

  /**
   * Returns whether replicas acknowledge records before they flush them. The broker default does
   * not apply to internal topics, because coordinators rely on their contents.
   */
  public boolean acknowledgesUnflushed(boolean internal) {
    return get(TopicKeys.DURABILITY).equals(TopicKeys.REPLICATED)
        && (!internal || isOverridden(TopicKeys.DURABILITY));
  }

  /** Returns whether one replica may continue alone in a partition that has this many. */
  public boolean allowsSoleVoter(int replicas) {
    return allowsSoleVoter(replicas, get(TopicKeys.MIN_INSYNC_REPLICAS));
  }

  private boolean allowsSoleVoter(int replicas, int minInSync) {
    return replicas == 2 && minInSync == 1 && !isInternal && !TwoReplicas.requiresBoth(overrides);
  }

  /** Returns whether clients may delete records, which a topic that is only compacted forbids. */
  public boolean allowsTruncation() {
    List<String> policy = get(TopicKeys.CLEANUP_POLICY);
    return policy.contains("delete") || !policy.contains("compact");
  }

  public boolean isOverridden(Setting<?> setting) {
    return overrides.containsKey(setting.key());
  }

  /**
   * Returns why a topic cannot have these settings; empty if it can. An empty value represents a
   * null in the client's request.
   */
  public static Optional<String> rejection(Map<String, Optional<String>> configs) {
    Map<String, String> overrides = new LinkedHashMap<>();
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
      Optional<String> rejection = setting.get().rejection(value);
      if (rejection.isPresent()) {
        return rejection;
      }
      overrides.put(name, value);
    }
    return of(overrides).findConflict();
  }

  private Optional<String> findConflict() {
    long minLagMs = get(TopicKeys.MIN_COMPACTION_LAG_MS);
    long maxLagMs = get(TopicKeys.MAX_COMPACTION_LAG_MS);
    if (minLagMs > maxLagMs) {
      return Optional.of(
          "conflict topic config setting min.compaction.lag.ms (%s) > max.compaction.lag.ms (%s)"
              .formatted(minLagMs, maxLagMs));
    }
    return RegistryTopic.conflict(overrides);
  }

  /** See {@link SparedBytes}. */
  public long sparedBytes() {
    return SparedBytes.apply(
            key ->
                layers(Settings.find(Scope.TOPIC, key).orElseThrow()).getFirst().source()
                    != Source.DEFAULT,
            get(TopicKeys.RETENTION_BYTES) >= 0,
            get(TopicKeys.REMOTE_STORAGE_ENABLE))
        ? get(TopicKeys.SHARE_RETENTION_BYTES)
        : 0;
  }
}
