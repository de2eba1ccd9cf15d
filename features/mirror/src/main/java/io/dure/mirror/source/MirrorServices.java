package io.dure.mirror.source;

import io.dure.base.Rng;
import io.dure.broker.request.BrokerSettings;
import io.dure.broker.request.Cluster;
import io.dure.memory.MemoryBudgets;
import io.dure.mirror.core.MirrorTiming;
import io.dure.runtime.loop.Loop;
import io.dure.runtime.partition.api.Partitions;
import io.dure.security.Authorizer;
import java.util.Map;
import java.util.Optional;

/**
 * The dependencies of the components of mirrors on one broker.
 *
 * @param nodeSettings the effective values of this broker's own settings
 * @param home the event loop that owns the state of these components
 */
public record MirrorServices(
    Cluster cluster,
    Partitions partitions,
    Sources sources,
    BrokerSettings settings,
    Map<String, String> nodeSettings,
    Optional<Authorizer> authorizer,
    MemoryBudgets memory,
    MirrorTiming timing,
    Rng rng,
    Loop home) {}
