package io.dure.metadata;

import io.dure.base.FeatureRange;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Kafka's features, by which clients learn what a cluster supports, with the levels that this
 * program supports. The controller decides the level in force of each, which is in the metadata log
 * ({@link ClusterImage#features}); 0 means that the feature is off.
 */
@SuppressWarnings("ImmutableEnumChecker") // a record of numbers and text
public enum Feature {
  /**
   * Kafka 4.4-IV2, whose protocol we serve. Our own metadata records have versions of their own.
   */
  METADATA_VERSION("metadata.version", 33, 33),
  /** Voters are part of the metadata (KIP-853). */
  KRAFT_VERSION("kraft.version", 1, 1),
  /** 2: every transaction has its own producer epoch (KIP-890). */
  TRANSACTION_VERSION("transaction.version", 0, 2),
  /** 1: groups balanced by the coordinator (KIP-848). */
  GROUP_VERSION("group.version", 0, 1),
  /** Not needed: which replicas may lead follows from the commit by majority. */
  ELIGIBLE_LEADER_REPLICAS_VERSION("eligible.leader.replicas.version", 0, 0),
  /** Not served yet (KIP-932). */
  SHARE_VERSION("share.version", 0, 0),
  /** Not served yet (KIP-1071). */
  STREAMS_VERSION("streams.version", 0, 0),
  /**
   * Dure's own. 1: the metadata log may have ACLs, credentials and quotas. The level rises by
   * itself with the first of them, so that a cluster which uses none stays readable for earlier
   * releases. 2: also ACLs for networks and records of join tokens ({@link FeatureLevel}).
   */
  SECURITY_VERSION("dure.security.version", 0, 2),
  /**
   * Dure's own. 1: replicas may acknowledge records before they are flushed ({@link FeatureLevel}).
   * The level rises by itself when that is first asked for.
   */
  DURABILITY_VERSION("dure.durability.version", 0, 1),
  /**
   * Dure's own. 1: brokers write version 2 of the storage formats, which earlier releases cannot
   * read. New clusters start at this level; an upgraded cluster stays at 0 until an operator raises
   * it.
   */
  STORAGE_VERSION("dure.storage.version", 0, 1);

  private static final List<FeatureRange> SUPPORTED =
      Arrays.stream(values()).map(Feature::range).toList();

  private final FeatureRange range;

  Feature(String featureName, int min, int max) {
    this.range = new FeatureRange(featureName, min, max);
  }

  /** The features that this program supports, as its broker reports them. */
  public static List<FeatureRange> supported() {
    return SUPPORTED;
  }

  public static Optional<Feature> find(String name) {
    return Arrays.stream(values()).filter(each -> each.featureName().equals(name)).findFirst();
  }

  public String featureName() {
    return range.feature();
  }

  /** The levels supported here. */
  public FeatureRange range() {
    return range;
  }

  /** The highest level supported here. */
  public int max() {
    return range.max();
  }

  /** The level with which a new cluster begins. */
  public int initial() {
    return this == SECURITY_VERSION || this == DURABILITY_VERSION ? 0 : max();
  }

  /**
   * Whether the level may be lowered. What {@link #SECURITY_VERSION} and {@link #STORAGE_VERSION}
   * allow stays on disk, where earlier releases cannot read it.
   */
  public boolean mayFall() {
    return this != SECURITY_VERSION && this != STORAGE_VERSION;
  }
}
