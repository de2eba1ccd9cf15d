package io.dure.test;

import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Starts a {@link TestCluster} for a JUnit 5 test class, and prints the broker logs when a test
 * fails.
 *
 * <pre>{@code
 * @RegisterExtension
 * static final DureExtension KAFKA = new DureExtension(TestCluster.of(1));
 *
 * @Test
 * void ordersAreCounted() {
 *   String orders = KAFKA.name("orders"); // no other test uses this topic
 *   KAFKA.cluster().createTopic(orders, 1);
 *   ...
 * }
 * }</pre>
 *
 * <p>Classes that request the same configuration share a cluster. Its address is published in the
 * system properties that Spring Boot, Quarkus and Kafka's own tests use to find their brokers.
 *
 * <p>After each test, brokers, links, request faults and the clock are restored to their state
 * before the test. Faults from a {@code @BeforeAll} method last until the end of the class.
 */
public final class DureExtension
    implements BeforeAllCallback,
        BeforeEachCallback,
        AfterEachCallback,
        AfterTestExecutionCallback,
        AfterAllCallback {
  private static final String[] ADDRESS_PROPERTIES = {
    "spring.kafka.bootstrap-servers",
    "spring.embedded.kafka.brokers",
    "kafka.bootstrap.servers",
    "bootstrap.servers"
  };

  private static final String STARTED = "started";

  private final TestCluster.Builder wanted;
  private TestCluster cluster;
  private String test = "";
  private boolean keepsFaults;

  public DureExtension(TestCluster.Builder wanted) {
    this.wanted = wanted;
  }

  /**
   * Restores the cluster only after the whole class has run, for ordered tests that depend on each
   * other.
   */
  public DureExtension keepFaultsBetweenTests() {
    keepsFaults = true;
    return this;
  }

  public TestCluster cluster() {
    if (cluster == null) {
      throw new IllegalStateException(
          "the cluster has not been started; declare the extension as a static field"
              + " annotated with @RegisterExtension, so that it starts before the first test of the"
              + " class");
    }
    return cluster;
  }

  public String bootstrapServers() {
    return cluster().bootstrapServers();
  }

  /** Returns a topic or group name that is unique to the current test. */
  public String name(String name) {
    return name + "-" + test;
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    ExtensionContext.Store store = context.getStore(ExtensionContext.Namespace.create(this));
    // A nested class reuses the cluster of its enclosing class, even if the cluster's clock was
    // advanced.
    if (store.get(STARTED) == null) {
      cluster = wanted.shared();
      store.put(STARTED, true);
    }
    cluster.faultScopes().beginClass(context);
    publishAddress(cluster);
  }

  /** Sets the system properties through which frameworks discover the brokers. */
  static void publishAddress(TestCluster cluster) {
    for (String property : ADDRESS_PROPERTIES) {
      System.setProperty(property, cluster.bootstrapServers());
    }
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    test = Integer.toHexString(context.getUniqueId().hashCode());
    if (cluster != null && !keepsFaults) {
      cluster.faultScopes().beginTest(context);
    }
  }

  @Override
  public void afterEach(ExtensionContext context) {
    if (cluster != null) {
      cluster.faultScopes().endTest(context);
    }
  }

  @Override
  public void afterTestExecution(ExtensionContext context) {
    if (context.getExecutionException().isPresent()) {
      System.err.println(cluster.logs());
    }
  }

  @Override
  public void afterAll(ExtensionContext context) {
    if (cluster != null) {
      cluster.faultScopes().endClass(context);
    }
  }
}
