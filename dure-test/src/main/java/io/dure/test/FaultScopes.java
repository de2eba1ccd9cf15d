package io.dure.test;

import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Ends the faults of a cluster with the test or class that has caused them. Faults from a
 * {@code @BeforeAll} method therefore apply to every test of its class. Where tests run in
 * parallel, the cluster is restored when the last of them ends. Thread-safe.
 */
final class FaultScopes {
  private final TestCluster cluster;
  private int runningTests;

  /** What to restore when the running tests have ended. */
  private ClusterFaults afterTests;

  FaultScopes(TestCluster cluster) {
    this.cluster = cluster;
  }

  /** A nested class returns to the faults of the class around it, any other one to none. */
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

  /** JUnit also calls this for a test that has not begun, if another extension failed first. */
  synchronized void endTest(ExtensionContext context) {
    if (store(context).remove(context.getUniqueId()) != null && --runningTests == 0) {
      afterTests.restore(cluster);
    }
  }

  private ExtensionContext.Store store(ExtensionContext context) {
    return context.getStore(ExtensionContext.Namespace.create(this));
  }
}
