package io.dure.operations;

import io.dure.base.NodeId;
import io.dure.doctor.Checkup;
import io.dure.metadata.BrokerImage;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.TopicImage;
import io.dure.model.BackupStatus;
import io.dure.rpc.AdminRequest.DescribeBalance;
import io.dure.rpc.AdminRequest.DescribeNode;
import io.dure.rpc.BackupAdminRequest.DescribeBackup;
import io.dure.rpc.BackupAdminRequest.DescribeTiers;
import io.dure.rpc.BalanceReport;
import io.dure.rpc.ClientAdminRequest.ListClients;
import io.dure.rpc.ClientAdminRequest.Order;
import io.dure.rpc.ClientAdminRequest.Scope;
import io.dure.rpc.ClientAdminRequest.Selection;
import io.dure.rpc.MirrorReport;
import io.dure.rpc.NodeStatus;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state of the whole cluster, as this broker has collected it for the {@link Doctor}. It is not
 * filtered for any user. A part is empty if it could not be read in time.
 *
 * @param quorum empty until this broker has joined the cluster
 * @param nodes the reports of the live nodes that have responded
 * @param largest only of the nodes whose disks lack space
 * @param lag not requested without a controller, like {@code backup} and {@code balance}
 */
record Survey(
    ClusterImage image,
    Optional<NodeView.Quorum> quorum,
    Map<NodeId, NodeReport> nodes,
    Map<NodeId, LargestTopics> largest,
    Optional<LagProblems> lag,
    Optional<BackupStatus> backup,
    Optional<DescribeTiers.Response> tiers,
    Optional<List<MirrorReport>> mirrors,
    Optional<ListClients.Response> failingClients,
    Optional<BalanceReport> balance) {
  private static final Logger log = LoggerFactory.getLogger(Survey.class);

  /** A request may wait for two surveys, and the default timeout of a command is 10 s. */
  private static final long TIMEOUT_MS = 4_000;

  /**
   * @param clockAheadMs how far the node's clock is at least ahead of this broker's; negative if
   *     behind
   */
  record NodeReport(NodeStatus status, Optional<Long> clockAheadMs) {}

  /**
   * Reads all parts at once, so that unresponsive nodes cost one timeout. Blocks.
   *
   * @param threads runs the requests, which block
   */
  static Survey of(NodeView node, Supplier<LagProblems> lagProblems, Executor threads) {
    ClusterImage image = node.image();
    Optional<NodeView.Quorum> quorum = node.quorum();
    Optional<NodeId> controller = quorum.flatMap(NodeView.Quorum::leader);
    Map<NodeId, CompletableFuture<Optional<NodeReport>>> reports = new TreeMap<>();
    for (BrokerImage broker : image.brokers()) {
      if (broker.live()) {
        reports.put(broker.node(), start(threads, () -> report(node, broker.node())));
      }
    }
    Map<NodeId, CompletableFuture<Optional<LargestTopics>>> sizes = new TreeMap<>();
    reports.forEach((id, report) ->
        sizes.put(
            id,
            start(
                threads,
                () ->
                    report
                        .join()
                        .flatMap(it -> it.status().disk())
                        .filter(
                            it -> Checkup.lacksSpace(it.totalBytes(), it.usableBytes(), it.low()))
                        .flatMap(_ -> LargestTopics.read(node, image, id)))));
    var lag = start(threads, () -> controller.map(_ -> lagProblems.get()));
    var backup =
        start(
            threads,
            () -> controller.flatMap(_ -> node.request(node.self(), new DescribeBackup())));
    var balance =
        start(
            threads,
            () -> controller.flatMap(_ -> node.request(node.self(), new DescribeBalance())));
    var failing =
        new ListClients(Selection.ALL, Scope.FAILING, Optional.empty(), false, Order.ERRORS);
    var clients = start(threads, () -> node.request(node.self(), failing));
    var tiers = start(threads, () -> tiers(node, image));
    var mirrors = start(threads, () -> MirrorLookup.reports(node, Optional.empty()));
    Map<NodeId, NodeReport> nodes = new TreeMap<>();
    reports.forEach((id, report) -> report.join().ifPresent(it -> nodes.put(id, it)));
    Map<NodeId, LargestTopics> largest = new TreeMap<>();
    sizes.forEach((id, topics) -> topics.join().ifPresent(it -> largest.put(id, it)));
    return new Survey(
        image,
        quorum,
        nodes,
        largest,
        lag.join(),
        backup.join(),
        tiers.join(),
        mirrors.join(),
        clients.join(),
        balance.join());
  }

  boolean hasController() {
    return quorum.flatMap(NodeView.Quorum::leader).isPresent();
  }

  private static <T> CompletableFuture<Optional<T>> start(
      Executor threads, Supplier<Optional<T>> part) {
    return CompletableFuture.supplyAsync(part, threads)
        .exceptionally(failure -> {
          log.warn("a part of the checkup failed", failure);
          return Optional.empty();
        })
        .completeOnTimeout(Optional.empty(), TIMEOUT_MS, TimeUnit.MILLISECONDS);
  }

  /**
   * The node reads its clock at some time during the request, so a delay does not count as skew.
   */
  private static Optional<NodeReport> report(NodeView node, NodeId target) {
    long sentMs = node.wallMs();
    Optional<NodeStatus> status = node.request(target, new DescribeNode(target));
    long receivedMs = Math.max(sentMs, node.wallMs());
    return status.map(
        it -> new NodeReport(it, it.wallMs().map(ms -> ms - Math.clamp(ms, sentMs, receivedMs))));
  }

  private static Optional<DescribeTiers.Response> tiers(NodeView node, ClusterImage image) {
    List<String> tiered =
        image.topics().stream().filter(TopicImage::isTiered).map(TopicImage::name).toList();
    return tiered.isEmpty()
        ? Optional.of(new DescribeTiers.Response(Map.of()))
        : node.request(node.self(), new DescribeTiers(tiered));
  }
}
