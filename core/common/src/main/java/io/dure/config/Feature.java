package io.dure.config;

import io.dure.base.FeatureRange;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Kafka's features, which tell clients what a cluster supports, with the levels that this release
 * supports. The controller decides the finalized level of each feature and stores it in the
 * metadata log ({@code ClusterImage#features}); 0 means that the feature is disabled.
 *
 * <p>The features that are specific to Dure are closed. Every new format gets a level of {@link
 * #DURE_VERSION}.
 */
@SuppressWarnings("ImmutableEnumChecker") // FeatureRange is an immutable record
public enum Feature {
  /**
   * Kafka 4.4-IV2, whose protocol Dure implements. Dure's metadata records are versioned
   * separately.
   */
  METADATA_VERSION("metadata.version", 33, 33),
  /** Voters are part of the metadata (KIP-853). */
  KRAFT_VERSION("kraft.version", 1, 1),
  /** 2: every transaction has its own producer epoch (KIP-890). */
  TRANSACTION_VERSION("transaction.version", 0, 2),
  /** 1: groups balanced by the coordinator (KIP-848). */
  GROUP_VERSION("group.version", 0, 1),
  /** Not needed: leader eligibility follows from majority commits. */
  ELIGIBLE_LEADER_REPLICAS_VERSION("eligible.leader.replicas.version", 0, 0),
  /**
   * 1: share groups (KIP-932). 2: also dead letters (KIP-1191). An upgraded cluster stays at 0
   * until an operator raises it. It can be lowered, because earlier releases skip the records of
   * share groups.
   */
  SHARE_VERSION("share.version", 0, 2),
  /** 1: streams groups (KIP-1071). It is raised and lowered like {@link #SHARE_VERSION}. */
  STREAMS_VERSION("streams.version", 0, 1),
  /**
   * Specific to Dure. 1: the metadata log may contain ACLs, credentials and quotas. The level is
   * raised automatically with the first of them, so that a cluster that uses none remains readable
   * by earlier releases. 2: also ACLs for networks and records of join tokens ({@code
   * FeatureLevel}).
   */
  SECURITY_VERSION("dure.security.version", 0, 2),
  /**
   * Specific to Dure. 1: replicas may acknowledge records before they are flushed ({@code
   * FeatureLevel}). The level is raised automatically when this is first configured.
   */
  DURABILITY_VERSION("dure.durability.version", 0, 1),
  /**
   * Specific to Dure. 1: brokers write version 2 of the storage formats, which earlier releases
   * cannot read. New clusters start at this level; an upgraded cluster stays at 0 until an operator
   * raises it.
   */
  STORAGE_VERSION("dure.storage.version", 0, 1),
  /**
   * Specific to Dure. 1: deleted topics can be restored, and topics can be protected against
   * deletion. New clusters start at this level; an upgraded cluster stays at 0 until an operator
   * raises it.
   */
  RESTORE_VERSION("dure.restore.version", 0, 1),

  /**
   * Specific to Dure. 1: the metadata log may contain mirrors. The level is raised automatically
   * with the first mirror.
   */
  MIRROR_VERSION("dure.mirror.version", 0, 1),

  /**
   * Specific to Dure: one level for each release that stores something that its predecessor cannot
   * read. 1: release 0.2.0. 2: release 0.3.0. 3: release 0.4.0. 4: release 0.5.0. New clusters
   * start at the highest level; an operator raises it to finalize an upgrade.
   */
  DURE_VERSION("dure.version", 0, 4);

  private static final List<FeatureRange> SUPPORTED =
      Arrays.stream(values()).map(Feature::range).toList();

  private final FeatureRange range;

  Feature(String featureName, int min, int max) {
    this.range = new FeatureRange(featureName, min, max);
  }

  /** Returns the features that this release supports, as reported by the broker. */
  public static List<FeatureRange> supported() {
    return SUPPORTED;
  }

  public static Optional<Feature> find(String name) {
    return Arrays.stream(values()).filter(each -> each.featureName().equals(name)).findFirst();
  }

  public String featureName() {
    return range.feature();
  }

  /** Returns the levels that this release supports. */
  public FeatureRange range() {
    return range;
  }

  /** Returns the highest level that this release supports. */
  public int max() {
    return range.max();
  }

  /** Returns the initial level of a new cluster. */
  public int initial() {
    return isRaisedOnFirstUse() ? 0 : max();
  }

  /**
   * Returns whether the controller raises the level when a record requires it. Otherwise only an
   * operator does.
   */
  public boolean isRaisedOnFirstUse() {
    return this == SECURITY_VERSION || this == DURABILITY_VERSION || this == MIRROR_VERSION;
  }

  /**
   * Returns whether the level may be lowered. It may not if data that was written under it remains
   * on disk, and earlier releases cannot read it.
   */
  public boolean isDowngradable() {
    return switch (this) {
      case SECURITY_VERSION, STORAGE_VERSION, RESTORE_VERSION, MIRROR_VERSION, DURE_VERSION ->
          false;
      default -> true;
    };
  }
}
