package io.dure.metadata;

import io.dure.base.Endpoint;
import io.dure.base.FeatureRange;
import io.dure.base.Incarnation;
import io.dure.base.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * One broker according to the metadata log. {@code live} is false while it is fenced.
 *
 * @param features the features that its program supports; empty if its release did not report them
 * @param controllerOnly whether it has {@code process.roles=controller} ({@link NodeRoles})
 * @param recordedInDirectory whether its data directory records the id of this process, so that a
 *     replaced directory can be detected; false for early releases
 */
public record BrokerImage(
    NodeId node,
    UUID process,
    Incarnation incarnation,
    Endpoint endpoint,
    Optional<String> rack,
    List<FeatureRange> features,
    boolean controllerOnly,
    boolean recordedInDirectory,
    boolean live) {
  public BrokerImage {
    features = List.copyOf(features);
  }

  BrokerImage withLive(boolean now) {
    return new BrokerImage(
        node,
        process,
        incarnation,
        endpoint,
        rack,
        features,
        controllerOnly,
        recordedInDirectory,
        now);
  }
}
