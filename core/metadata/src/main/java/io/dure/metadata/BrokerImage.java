package io.dure.metadata;

import io.dure.base.Endpoint;
import io.dure.base.FeatureRange;
import io.dure.base.Incarnation;
import io.dure.base.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * The state of one broker in the metadata log. {@code live} is false while the broker is fenced.
 *
 * @param features the features that its release supports; empty if its release does not report them
 * @param controllerOnly whether it has {@code process.roles=controller} ({@link NodeRoles})
 * @param recordedInDirectory whether its data directory records the ID of this process, so that a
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
