package io.dure.broker.admin;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.broker.forward.ControllerForwarder;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.CompletionCounter;
import io.dure.broker.request.RequestContext;
import io.dure.metadata.TopicImage;
import io.dure.metadata.backup.RemoteRange;
import io.dure.rpc.AdminRequest.DescribeBalance;
import io.dure.rpc.AdminRequest.DescribeNode;
import io.dure.rpc.AdminRequest.DescribeReplicas;
import io.dure.rpc.AdminRequest.GiveUpRecords;
import io.dure.rpc.AdminRequest.NodeRequest;
import io.dure.rpc.BalanceReport;
import io.dure.rpc.NodeStatus;
import io.dure.rpc.ReplicaReport;
import io.dure.runtime.partition.api.Partitions;
import io.dure.runtime.peer.RequestHandlers;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Reports the state of this node, and queries the state of other nodes and of the balancer. */
public final class ClusterReports {
  private static final long TIMEOUT_MS = 1_000;

  private final Cluster cluster;
  private final Partitions partitions;
  private final Supplier<NodeStatus> status;
  private final Executor home;
  private final Executor blocking;
  private final RequestHandlers local = new RequestHandlers();

  /**
   * @param status supplies the status of this node; may block
   * @param home an event loop
   */
  public ClusterReports(
      Cluster cluster,
      Partitions partitions,
      Supplier<NodeStatus> status,
      Executor home,
      Executor blocking) {
    this.cluster = cluster;
    this.partitions = partitions;
    this.status = status;
    this.home = home;
    this.blocking = blocking;
    registerWith(local);
  }

  /** Registers the handlers for requests from other nodes and from the console. */
  public void registerWith(RequestHandlers handlers) {
    handlers.register(DescribeBalance.class, (_, respond) -> balance(home, respond));
    handlers.register(
        DescribeNode.class,
        (_, respond) -> blocking.execute(() -> respond.accept(Optional.of(status.get()))));
    handlers.register(
        DescribeReplicas.class,
        (request, respond) -> home.execute(() -> describe(request, respond)));
    handlers.register(GiveUpRecords.class, this::giveUp);
  }

  /** Sends a request to its target node. {@code done} runs on the context's loop. */
  public <R> void request(
      NodeRequest<R> request, RequestContext context, Consumer<Optional<R>> done) {
    NodeId node = request.node();
    if (node.equals(cluster.self())) {
      local.handle(request, response -> context.loop().run(() -> done.accept(response)));
      return;
    }
    cluster.requests().request(node, request, cluster.nowMs() + TIMEOUT_MS, context.loop(), done);
  }

  /**
   * Requests the balancer report. The result is empty if the controller does not respond in time.
   */
  void balance(Executor caller, Consumer<Optional<BalanceReport>> done) {
    long deadlineMs = cluster.nowMs() + ControllerForwarder.MIN_WAIT_MS;
    cluster.requests().requestController(new DescribeBalance(), deadlineMs, caller, done);
  }

  private void giveUp(GiveUpRecords request, Consumer<Optional<GiveUpRecords.Response>> respond) {
    Consumer<Optional<String>> done =
        rejection -> respond.accept(Optional.of(new GiveUpRecords.Response(rejection)));
    cluster
        .image()
        .topic(request.topic())
        .filter(it -> request.partition() >= 0 && request.partition() < it.partitions().size())
        .map(it -> new PartitionId(it.id(), request.partition()))
        .ifPresentOrElse(
            id -> partitions.giveUp(id, request.from(), request.end(), home, done),
            () -> done.accept(Optional.of("The partition does not exist.")));
  }

  private void describe(
      DescribeReplicas request, Consumer<Optional<DescribeReplicas.Response>> respond) {
    Map<DescribeReplicas.Partition, ReplicaReport> replicas = new LinkedHashMap<>();
    var pending =
        new CompletionCounter(
            () -> respond.accept(Optional.of(new DescribeReplicas.Response(replicas))));
    for (DescribeReplicas.Partition each : request.partitions()) {
      Optional<TopicImage> topic = cluster.image().topic(each.topic());
      if (topic.isPresent() && each.index() >= 0) {
        var id = new PartitionId(topic.get().id(), each.index());
        RemoteRange remote = cluster.image().backup().remoteOf(id);
        pending.open();
        partitions.describeLog(
            id,
            home,
            holding -> {
              holding.ifPresent(held -> replicas.put(each, report(held, remote)));
              pending.close();
            });
      }
    }
    pending.close();
  }

  private static ReplicaReport report(Partitions.LogSummary held, RemoteRange remote) {
    long end = remote.end();
    boolean keepsRemote = end > 0 && held.start() <= end && remote.logStart(end) < end;
    return new ReplicaReport(
        held.joinedEpoch(),
        held.lastEpoch(),
        held.start(),
        held.end(),
        held.sizeBytes(),
        held.flaw(),
        Optional.of(end).filter(_ -> keepsRemote));
  }
}
