package io.dure.metadata;

import static io.dure.text.ProgramName.DURE;

import io.dure.config.Feature;
import io.dure.config.Scope;
import io.dure.config.Setting;
import io.dure.config.Settings;
import io.dure.wire.WireError;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;

/**
 * A level of a {@link Feature} that metadata records {@linkplain MetadataRecord#requiredLevel
 * require}. The controller raises it with the first such record, provided that every registered
 * broker supports it and the level is not reserved for an operator. The levels of one feature are
 * declared in ascending order.
 */
public enum FeatureLevel {
  /**
   * Always reached. Only for the records that every release can read, never for a new record type.
   */
  BASE(Feature.METADATA_VERSION, 0, WireError.UNSUPPORTED_VERSION, "this request"),
  SECURITY(
      Feature.SECURITY_VERSION, 1, WireError.UNSUPPORTED_VERSION, "ACLs, credentials and quotas"),
  /** Earlier releases would ignore an ACL for a network. */
  EXTENDED_SECURITY(
      Feature.SECURITY_VERSION,
      2,
      WireError.UNSUPPORTED_VERSION,
      "ACLs for networks, or limits and revocations of join tokens"),
  /** Earlier releases would treat a replica that has lost its unflushed records as complete. */
  REPLICATED_DURABILITY(
      Feature.DURABILITY_VERSION, 1, WireError.INVALID_CONFIG, "durability=replicated"),
  /** Only an operator raises this level, because it changes the effect of every deletion. */
  TOPIC_RESTORE(
      Feature.RESTORE_VERSION,
      1,
      WireError.INVALID_CONFIG,
      "restoring deleted topics and deletion protection"),
  /** Earlier releases would reject every change to a resource that has a share setting. */
  SHARE_GROUPS(Feature.SHARE_VERSION, 1, WireError.INVALID_CONFIG, "share groups"),
  DEAD_LETTERS(Feature.SHARE_VERSION, 2, WireError.INVALID_CONFIG, "dead letters"),

  STREAMS_GROUPS(Feature.STREAMS_VERSION, 1, WireError.INVALID_CONFIG, "streams groups"),
  MIRRORS(Feature.MIRROR_VERSION, 1, WireError.UNSUPPORTED_VERSION, "mirrors"),

  /**
   * A controller of e10bb8d3 would reject every change to the broker settings while one that it
   * does not know is stored. It would also drop the wide ACLs option of a mirror.
   */
  RELEASE_0_2(Feature.DURE_VERSION, 1, WireError.INVALID_CONFIG, "the features of release 0.2.0"),
  /**
   * Release 0.2.0 would drop the origins of a restored span, fail at a gap between spans, and need
   * chunks that a rewritten one has replaced.
   */
  RELEASE_0_3(Feature.DURE_VERSION, 2, WireError.INVALID_CONFIG, "the features of release 0.3.0"),
  /**
   * Release 0.3.0 would expire the last restore point that has an unavailable topic, and drop the
   * measured sizes of spans and the count of points. It would also stop at the appointment of a
   * sole voter.
   */
  RELEASE_0_4(Feature.DURE_VERSION, 3, WireError.INVALID_CONFIG, "the features of release 0.4.0"),
  /** Release 0.4.0 would let one of two replicas continue alone without the topic's consent. */
  RELEASE_0_5(Feature.DURE_VERSION, 4, WireError.INVALID_CONFIG, "the features of release 0.5.0");

  private final Feature feature;
  private final int number;
  private final WireError error;
  private final String enables;

  FeatureLevel(Feature feature, int number, WireError error, String enables) {
    this.feature = feature;
    this.number = number;
    this.error = error;
    this.enables = enables;
  }

  /** Returns the level that a change of a topic, group or broker setting requires. */
  public static FeatureLevel ofSetting(String key, Optional<String> value) {
    return Stream.of(Scope.TOPIC, Scope.GROUP, Scope.BROKER)
        .flatMap(scope -> Settings.find(scope, key).stream())
        .findFirst()
        .flatMap(setting -> value.flatMap(setting::gateOf))
        .map(FeatureLevel::of)
        .orElse(BASE);
  }

  private static FeatureLevel of(Setting.Gate<?> gate) {
    return Stream.of(values())
        .filter(each -> each.feature == gate.feature() && each.number == gate.level())
        .findFirst()
        .orElseThrow();
  }

  /**
   * Returns the levels that the records require and the cluster lacks: the highest of each feature.
   */
  public static Collection<FeatureLevel> missing(ClusterImage image, List<MetadataRecord> records) {
    Map<Feature, FeatureLevel> highest = new EnumMap<>(Feature.class);
    for (MetadataRecord record : records) {
      FeatureLevel level = record.requiredLevel();
      if (!level.isReached(image)) {
        highest.merge(level.feature, level, BinaryOperator.maxBy(FeatureLevel::compareTo));
      }
    }
    return highest.values();
  }

  /** Returns whether this is a level of the feature that is higher than {@code level}. */
  public boolean exceeds(Feature other, int level) {
    return feature == other && number > level;
  }

  public boolean isReached(ClusterImage image) {
    return image.level(feature) >= number;
  }

  public boolean isSupportedBy(BrokerImage broker) {
    return FeatureMismatch.range(broker.features(), feature.featureName()).has(number);
  }

  /** Returns the record that raises the cluster to this level. */
  public MetadataRecord record() {
    return new MetadataRecord.FeatureLevelSet(feature.featureName(), number);
  }

  /** Returns the error that a client receives with the {@link #rejection}. */
  public WireError error() {
    return error;
  }

  /**
   * Returns why the cluster cannot reach this level, with the remedy; empty if it can. Offline
   * brokers are included, because they could not register again.
   */
  public Optional<String> rejection(ClusterImage image) {
    if (isReached(image)) {
      return Optional.empty();
    }
    if (!feature.isRaisedOnFirstUse()) {
      String level = feature.featureName() + "=" + feature.max();
      // The first level of dure.version comes with all others that an operator raises.
      boolean needsFinalizing = feature == Feature.DURE_VERSION || !RELEASE_0_2.isReached(image);
      return Optional.of(
          "This cluster has not enabled %s (%s). After all brokers are upgraded, run: %s upgrade %s"
              .formatted(
                  enables, level, DURE, needsFinalizing ? "finalize" : "set-level " + level));
    }
    return image.brokers().stream()
        .filter(it -> !isSupportedBy(it))
        .findFirst()
        .map(it ->
            "Broker %d at %s runs a release that does not support %s. Upgrade it or, if it is permanently offline, remove it: %s broker remove %1$d"
                .formatted(it.node().value(), it.endpoint(), enables, DURE));
  }
}
