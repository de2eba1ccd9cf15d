package io.dure.bench;

/** A running system that is measured. */
record Subject(String name, Cluster cluster) {
  /** Returns workloads for the current broker processes, since some workloads restart brokers. */
  Workloads loads() {
    return new Workloads(cluster.clients(), cluster.pids());
  }

  EncodedLoads encoded() {
    return new EncodedLoads(cluster.clients(), cluster.pids());
  }

  KeyedLoads keyed(KeyedLoads.Shape shape) {
    return new KeyedLoads(cluster.clients(), cluster.pids(), cluster.directory(), shape);
  }

  int replicas() {
    return Math.min(3, cluster.nodes());
  }
}
