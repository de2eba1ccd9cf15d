package io.dure.sim.group;

import io.dure.base.Endpoint;
import java.util.Optional;

/**
 * One run of an application instance.
 *
 * @param id stored with the local state, so a later run can have the same
 * @param instanceId the prefix of the threads' instance IDs, if they are static members
 * @param zone the value of the client tag {@link #ZONE}
 */
record StreamsProcess(
    String id,
    Optional<String> instanceId,
    String zone,
    Optional<Endpoint> endpoint,
    boolean isTransactional) {
  static final String ZONE = "zone";
}
