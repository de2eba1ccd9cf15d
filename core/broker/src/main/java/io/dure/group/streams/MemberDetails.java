package io.dure.group.streams;

import io.dure.base.Endpoint;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * What a member has reported about itself.
 *
 * @param processId identifies the application instance, whose members share their local state
 * @param endpoint the address for interactive queries
 */
public record MemberDetails(
    Optional<String> instanceId,
    Optional<String> rackId,
    String clientId,
    String clientHost,
    int rebalanceTimeoutMs,
    int topologyEpoch,
    String processId,
    Optional<Endpoint> endpoint,
    Map<String, String> tags) {
  static final MemberDetails UNKNOWN =
      new MemberDetails(
          Optional.empty(), Optional.empty(), "", "", -1, 0, "", Optional.empty(), Map.of());

  public MemberDetails {
    tags = tags.isEmpty() ? Map.of() : Collections.unmodifiableMap(new TreeMap<>(tags));
  }
}
