package org.apache.kafka.common.test;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import kafka.server.BrokerServer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.config.types.Password;

/**
 * Shadows Apache Kafka's class of the same name, with which the Streams and Connect tests start
 * their clusters.
 */
public final class KafkaClusterTestKit implements AutoCloseable {
  /** A limit for small machines. Most tests that start several brokers need only one. */
  private static final int MAX_BROKERS = Integer.getInteger("dure.brokers", Integer.MAX_VALUE);

  private final TestKitNodes nodes;
  private final DureProcesses dure;
  private final MockFaultHandler faults = new MockFaultHandler("faults");

  private KafkaClusterTestKit(TestKitNodes nodes, Map<String, String> settings) {
    this.nodes = nodes;
    Map<Integer, Map<String, String>> own =
        nodes.brokerNodes().entrySet().stream()
            .collect(Collectors.toMap(Map.Entry::getKey, e -> e.getValue().propertyOverrides()));
    int brokers = Math.min(nodes.brokerNodes().size(), MAX_BROKERS);
    this.dure = new DureProcesses(brokers, settings, own, ExternalListener.of(settings));
  }

  /** A builder with the same interface as Kafka's. */
  public static final class Builder {
    private final TestKitNodes nodes;
    private final Map<String, String> settings = new TreeMap<>();

    public Builder(TestKitNodes nodes) {
      this.nodes = nodes;
    }

    public Builder setConfigProp(String key, Object value) {
      settings.put(
          key,
          switch (value) {
            case Password hidden -> hidden.value();
            case List<?> several ->
                several.stream().map(Object::toString).collect(Collectors.joining(","));
            default -> value.toString();
          });
      return this;
    }

    public KafkaClusterTestKit build() {
      return new KafkaClusterTestKit(nodes, settings);
    }
  }

  public void format() {}

  public void startup() {
    dure.start();
  }

  public void waitForReadyBrokers() {}

  public String bootstrapServers() {
    return dure.bootstrap();
  }

  public Admin admin() {
    return Admin.create(dure.administrator());
  }

  public TestKitNodes nodes() {
    return nodes;
  }

  public Map<Integer, BrokerServer> brokers() {
    return dure.ids().stream().collect(Collectors.toMap(id -> id, id -> dure.broker(id, Map.of())));
  }

  public MockFaultHandler fatalFaultHandler() {
    return faults;
  }

  public MockFaultHandler nonFatalFaultHandler() {
    return faults;
  }

  @Override
  public void close() {
    dure.stop();
  }
}
