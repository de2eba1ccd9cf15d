package io.dure.test;

import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Clears a cluster's faults at the end of the test or class that injected them. Faults from a
 * {@code @BeforeAll} method therefore apply to every test in its class. If tests run in parallel,
 * the cluster is restored when the last one finishes. Thread-safe.
 */
final class FaultScopes {
  private final TestCluster cluster;
  private int runningTests;

  /** The state to restore when the running tests have finished. */
  private ClusterFaults afterTests;

  FaultScopes(TestCluster cluster) {
    this.cluster = cluster;
  }

  /**
   * Opens the scope of a class. A nested class is restored to the faults of its enclosing class;
   * any other class is restored to a healthy cluster.
   */
  synchronized void beginClass(ExtensionContext context) {
    ClusterFaults now = ClusterFaults.of(cluster);
    boolean isNested = store(context).get(ClusterFaults.class) != null;
    store(context).put(ClusterFaults.class, isNested ? now : now.healthy());
  }

  synchronized void endClass(ExtensionContext context) {
    ClusterFaults before = store(context).remove(ClusterFaults.class, ClusterFaults.class);
    if (before == null) {
      return;
    }
    if (runningTests == 0) {
      before.restore(cluster);
    } else {
      afterTests = before;
    }
  }

  synchronized void beginTest(ExtensionContext context) {
    if (store(context).get(context.getUniqueId()) != null) {
      return; // two extensions of the class share this cluster
    }
    store(context).put(context.getUniqueId(), true);
    if (runningTests++ == 0) {
      afterTests = ClusterFaults.of(cluster);
    }
  }

  /**
   * Closes the scope of a test. JUnit also calls this for a test that never started because another
   * extension failed first.
   */
  synchronized void endTest(ExtensionContext context) {
    if (store(context).remove(context.getUniqueId()) != null && --runningTests == 0) {
      afterTests.restore(cluster);
    }
  }

  private ExtensionContext.Store store(ExtensionContext context) {
    return context.getStore(ExtensionContext.Namespace.create(this));
  }
}
