package io.dure.metadata;

import io.dure.base.Endpoint;
import io.dure.base.FeatureRange;
import io.dure.base.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A feature whose level in force is not supported by a node's program. The node would misread what
 * the others write, so it does not take part.
 *
 * @param program the levels that the program supports; only 0 (off) if it does not know the feature
 */
public record FeatureMismatch(int level, FeatureRange program) {
  /** The first mismatch, by name, between the levels in force and those that a program supports. */
  public static Optional<FeatureMismatch> between(
      Map<String, Integer> inForce, List<FeatureRange> supported) {
    for (Map.Entry<String, Integer> each : new TreeMap<>(inForce).entrySet()) {
      FeatureRange range = range(supported, each.getKey());
      if (!range.has(each.getValue())) {
        return Optional.of(new FeatureMismatch(each.getValue(), range));
      }
    }
    return Optional.empty();
  }

  /** The levels of a feature that a program supports; only 0 if it does not know the feature. */
  public static FeatureRange range(List<FeatureRange> supported, String feature) {
    return supported.stream()
        .filter(each -> each.feature().equals(feature))
        .findFirst()
        .orElse(new FeatureRange(feature, 0, 0));
  }

  /** An error message for the operator who started the node, with the remedy. */
  public String told(NodeId node, Endpoint address) {
    return "the cluster works at level %d of %s, but the program of node %d at %s supports %s; start it with the release that the others run%s"
        .formatted(level, program.feature(), node.value(), address, supports(), otherWay());
  }

  private String supports() {
    return program.max() == 0 ? "no level of it" : "only " + program;
  }

  /** Suggests another level for the cluster, unless this program does not support that level. */
  private String otherWay() {
    int wanted = level > program.max() ? program.max() : program.min();
    boolean possible =
        Feature.find(program.feature())
            .map(known -> known.range().has(wanted) && (wanted > level || known.mayFall()))
            .orElse(true);
    return possible
        ? ", or have the cluster work at another level first: kafka-features.sh --bootstrap-server HOST:PORT %s --feature %s=%d"
            .formatted(level > wanted ? "downgrade" : "upgrade", program.feature(), wanted)
        : "";
  }
}
