package io.dure.server;

import io.dure.base.Clock;
import io.dure.base.NodeId;
import io.dure.broker.BrokerAssembly;
import io.dure.model.Degraded;
import io.dure.model.QueueProblem;
import io.dure.net.peer.PeerLinks;
import io.dure.net.tls.Tls;
import io.dure.registry.RegistryFeature;
import io.dure.rpc.CompactionBacklog;
import io.dure.rpc.NodeStatus;
import io.dure.runtime.Node;
import io.dure.runtime.partition.api.Partitions;
import io.dure.runtime.storage.FileDisk;
import io.dure.runtime.storage.StrayDirectories;
import io.dure.share.ShareFeature;
import io.dure.text.Version;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Collects the status of this node. Blocks briefly. Thread-safe. */
record NodeStatusReader(
    NodeId self,
    Node node,
    Supplier<Optional<BrokerAssembly>> broker,
    FileDisk dataDirectory,
    List<String> openAddresses,
    Optional<Tls> tls,
    PeerLinks peers,
    Supplier<Optional<Double>> flushP99Ms,
    Supplier<Optional<String>> registryUrl,
    Supplier<List<Degraded>> degraded,
    Clock clock)
    implements Supplier<NodeStatus> {
  /**
   * The timeout for the event loops. A stalled loop must not delay the rest of the status beyond
   * the requester's timeout.
   */
  private static final long LOOPS_WAIT_MS = 500;

  @Override
  public NodeStatus get() {
    var queues = new ConcurrentLinkedQueue<QueueProblem>();
    var queuesChecked =
        new CompletableFuture<Boolean>()
            .completeOnTimeout(false, LOOPS_WAIT_MS, TimeUnit.MILLISECONDS);
    broker
        .get()
        .ifPresentOrElse(
            it ->
                it.feature(ShareFeature.class)
                    .problems()
                    .find(queues::add, () -> queuesChecked.complete(true)),
            () -> queuesChecked.complete(true));
    var compaction =
        new CompletableFuture<Optional<CompactionBacklog>>()
            .completeOnTimeout(Optional.empty(), LOOPS_WAIT_MS, TimeUnit.MILLISECONDS);
    node.collectMetrics(Runnable::run, it -> compaction.complete(Optional.of(it.compaction())));
    var failures = new CompletableFuture<List<Partitions.Failure>>();
    node.partitions().failures(Runnable::run, failures::complete);
    List<Partitions.Failure> all =
        failures.completeOnTimeout(List.of(), LOOPS_WAIT_MS, TimeUnit.MILLISECONDS).join();
    List<String> failed =
        all.stream()
            .filter(it -> it.corruptRanges().isEmpty())
            .map(Partitions.Failure::directory)
            .sorted()
            .toList();
    var _ = queuesChecked.join();
    Map<Integer, Long> unheard = new LinkedHashMap<>();
    node.silentPeers().forEach((other, silentMs) -> unheard.put(other.value(), silentMs));
    long wallMs = clock.wallMs();
    return new NodeStatus(
        unheard,
        broker.get().map(it -> it.handlers().quotas().recentWaits()).orElse(List.of()),
        openAddresses,
        node.memory().usage().stream().map(NodeStatus.Share::of).toList(),
        Optional.of(wallMs),
        Optional.of(
            new NodeStatus.Disk(
                dataDirectory.path(),
                dataDirectory.totalBytes(),
                dataDirectory.usableBytes(),
                node.diskIsLow())),
        failed,
        flushP99Ms.get(),
        tls.map(certificates -> certificates.expiresMs() - wallMs),
        List.copyOf(queues),
        Version.TEXT,
        peers.failures(),
        compaction.join(),
        all.stream()
            .flatMap(it -> it.corruptRanges().stream())
            .sorted(Comparator.comparing(it -> !it.isOnLeader()))
            .limit(NodeStatus.MAX_LISTED)
            .toList(),
        (int) dataDirectory.list("").stream().filter(StrayDirectories::isKept).count(),
        registryUrl.get(),
        broker
            .get()
            .flatMap(
                it -> it.feature(RegistryFeature.class).examine(registryUrl.get().isPresent())),
        degraded.get(),
        dependentProducers());
  }

  /** A producer that has disconnected counts until its batches have been forwarded. */
  private Optional<Integer> dependentProducers() {
    if (!node.image().isDrained(self)) {
      return Optional.empty();
    }
    int connected = peers.inbound().producers().count();
    var waiting = new CompletableFuture<Integer>();
    node.afterForwarded(() -> waiting.complete(0));
    return Optional.of(
        connected > 0
            ? connected
            : waiting.completeOnTimeout(1, LOOPS_WAIT_MS, TimeUnit.MILLISECONDS).join());
  }
}
