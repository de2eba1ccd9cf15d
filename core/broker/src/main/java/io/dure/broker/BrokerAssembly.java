package io.dure.broker;

import io.dure.broker.audit.AuditTrail;
import io.dure.config.NetworkKeys;
import io.dure.runtime.Node;
import java.util.List;

/**
 * The handlers, coordinators and features that make a {@link Node} a Kafka broker. The server and
 * the simulator both use this class, and differ only in their {@link BrokerEnvironment} and in the
 * connections of the features. Thread-safe.
 */
public record BrokerAssembly(ApiHandlers handlers, List<BrokerFeature> features) {
  /** Creates the features, whose modules are above this one. */
  public interface FeatureFactory {
    List<BrokerFeature> create(BrokerServices services, ApiHandlers handlers);
  }

  /** Creates the components, and connects them to a node that has not started. */
  public static BrokerAssembly of(
      NodeCluster cluster,
      StartupSettings settings,
      BrokerEnvironment environment,
      FeatureFactory factory) {
    Node node = cluster.node();
    node.setAudit(new AuditTrail(environment.audit(), environment.blocking())::writeOwn);
    BrokerServices services = services(cluster, settings, environment);
    ApiHandlers handlers = ApiHandlers.of(services);
    List<BrokerFeature> features = factory.create(services, handlers);
    features.forEach(it -> it.register(handlers.operations(), node.brokerHandlers()));
    handlers.registerWith(node.brokerHandlers());
    handlers.dispatcher().forNodes(environment.home()).registerWith(node.brokerHandlers());
    node.onImage(_ -> features.forEach(BrokerFeature::onImage));
    return new BrokerAssembly(handlers, features);
  }

  private static BrokerServices services(
      NodeCluster cluster, StartupSettings settings, BrokerEnvironment environment) {
    Node node = cluster.node();
    return new BrokerServices(
        cluster,
        node.partitions(),
        node::metadata,
        settings.broker(),
        settings.groups(),
        settings.transactions(),
        settings.described(),
        settings.values().get(NetworkKeys.TELEMETRY_MAX_BYTES),
        environment.volume(),
        environment.loggers(),
        environment.audit(),
        settings.authorizer(),
        environment.status(),
        environment.joinTokens(),
        environment.authorities(),
        environment.tlsStores(),
        settings.quotaWindow(),
        node.memory(),
        cluster.clock(),
        environment.rng(),
        environment.validation(),
        environment.home(),
        environment.blocking());
  }

  /** Starts the background work of the features, after the node has started. */
  public void start() {
    features.forEach(BrokerFeature::start);
  }

  /** Releases the connections of the features without waiting. */
  public void close() {
    features.forEach(BrokerFeature::close);
  }

  /** Returns the feature of this class, which the broker must have. */
  public <F extends BrokerFeature> F feature(Class<F> type) {
    return features.stream().filter(type::isInstance).map(type::cast).findFirst().orElseThrow();
  }
}
