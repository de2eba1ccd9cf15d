package io.dure.metadata;

import io.dure.base.Endpoint;
import io.dure.base.FeatureRange;
import io.dure.base.NodeId;
import io.dure.config.Feature;
import io.dure.text.ProgramName;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A feature whose finalized level is not supported by a node's release. The node would misread what
 * the other nodes write, so it does not join the cluster.
 *
 * @param supportedRange the levels that the release supports; only 0 (disabled) if it does not know
 *     the feature
 */
public record FeatureMismatch(int level, FeatureRange supportedRange) {
  /**
   * Returns the first mismatch, by name, between the finalized levels and the levels that a release
   * supports.
   */
  public static Optional<FeatureMismatch> between(
      Map<String, Integer> finalized, List<FeatureRange> supported) {
    for (Map.Entry<String, Integer> each : new TreeMap<>(finalized).entrySet()) {
      FeatureRange range = range(supported, each.getKey());
      if (!range.has(each.getValue())) {
        return Optional.of(new FeatureMismatch(each.getValue(), range));
      }
    }
    return Optional.empty();
  }

  /**
   * Returns the levels of a feature that a release supports; only 0 if it does not know the
   * feature.
   */
  public static FeatureRange range(List<FeatureRange> supported, String feature) {
    return supported.stream()
        .filter(each -> each.feature().equals(feature))
        .findFirst()
        .orElse(new FeatureRange(feature, 0, 0));
  }

  /** Returns an error message for the operator who started the node, with the remedy. */
  public String message(NodeId node, Endpoint address) {
    return ("the cluster is at level %d of %s, but the release of broker %d at %s supports %s;"
            + " start it with the same release as the other brokers%s")
        .formatted(
            level,
            supportedRange.feature(),
            node.value(),
            address,
            supportedLevels(),
            alternative());
  }

  private String supportedLevels() {
    return supportedRange.max() == 0 ? "no level of this feature" : "only " + supportedRange;
  }

  /** Suggests another level for the cluster, unless this release does not support that level. */
  private String alternative() {
    int wanted = level > supportedRange.max() ? supportedRange.max() : supportedRange.min();
    boolean possible =
        Feature.find(supportedRange.feature())
            .map(known -> known.range().has(wanted) && (wanted > level || known.isDowngradable()))
            .orElse(true);
    return possible
        ? ", or change the feature level of the cluster first: %s upgrade set-level %s=%d"
            .formatted(ProgramName.DURE, supportedRange.feature(), wanted)
        : "";
  }
}
