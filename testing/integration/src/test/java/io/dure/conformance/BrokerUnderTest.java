package io.dure.conformance;

import io.dure.it.fixture.ClusterFork;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The broker under test. It is either a Dure broker in a separate process or the broker at {@code
 * -Dconformance.target=HOST:PORT}, such as an Apache Kafka broker.
 */
final class BrokerUnderTest implements AutoCloseable {
  private final Optional<ClusterFork> fork;
  private final String address;

  private BrokerUnderTest(Optional<ClusterFork> fork, String address) {
    this.fork = fork;
    this.address = address;
  }

  static BrokerUnderTest broker(Path directory) {
    String target = System.getProperty("conformance.target", "");
    if (!target.isEmpty()) {
      return new BrokerUnderTest(Optional.empty(), target);
    }
    ClusterFork fork = ClusterFork.start(1, directory);
    return new BrokerUnderTest(Optional.of(fork), fork.address(1));
  }

  boolean isForked() {
    return fork.isPresent();
  }

  String address() {
    return address;
  }

  @Override
  public void close() {
    fork.ifPresent(ClusterFork::close);
  }
}
