package io.dure.sim.broker;

import io.dure.backup.store.BackupException;
import io.dure.base.Modified;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.broker.ApiHandlers;
import io.dure.broker.BrokerFeature;
import io.dure.broker.BrokerServices;
import io.dure.broker.admin.AdminFixture;
import io.dure.broker.coordinator.Coordinators;
import io.dure.broker.produce.ValidationThreads;
import io.dure.broker.quota.QuotaWindow;
import io.dure.broker.request.BrokerSettings;
import io.dure.broker.request.CertificateAuthorities;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.FakeLoggers;
import io.dure.broker.request.FakeVolume;
import io.dure.broker.request.Reply;
import io.dure.broker.request.RequestContext;
import io.dure.broker.request.TlsStores;
import io.dure.group.GroupSettings;
import io.dure.metadata.ClusterImage;
import io.dure.rpc.AdminRequest;
import io.dure.rpc.TypedRequest;
import io.dure.runtime.Node;
import io.dure.runtime.loop.Async;
import io.dure.runtime.partition.api.Partitions.Leadership;
import io.dure.runtime.peer.BrokerRequests;
import io.dure.sim.SimNode;
import io.dure.sim.SimRng;
import io.dure.sim.SimScheduler;
import io.dure.txn.TxnSettings;
import java.lang.reflect.Proxy;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Runs the production handlers, the coordinators and features on every node, assembled as the
 * server does, and passes the requests of clients to them.
 */
public final class CompleteBrokers {
  private static final long TIMEOUT_MS = 1_200;

  private static final BrokerSettings SETTINGS =
      Modified.of(BrokerSettings.DEFAULT)
          .with(BrokerSettings::offsetsPartitions, 2)
          .with(BrokerSettings::transactionPartitions, 2)
          .get();

  private static final BinaryOperator<Leadership> NEWER =
      BinaryOperator.maxBy(Comparator.comparingInt(Leadership::epoch));

  /** One process. */
  public record Broker(SimNode sim, Cluster view, ApiHandlers handlers) {
    public void handle(ApiMessage request, RequestContext context, Reply<ApiMessage> reply) {
      handlers
          .operations()
          .handlerOf(ApiKeys.forId(request.apiKey()))
          .orElseThrow()
          .handle(request, context, reply);
    }
  }

  /** Creates the features of a process. */
  public interface Assembly {
    List<BrokerFeature> of(SimNode sim, BrokerServices services, ApiHandlers handlers);
  }

  /** Decides when the feature's requests to other brokers are sent. */
  public interface Dispatch {
    void send(NodeId to, TypedRequest<?> request, Runnable send);
  }

  /** Passes a Kafka request to its handler, on the broker's event loop. */
  public interface Transport {
    /** Passes the messages as objects, without quotas. */
    Transport DIRECT =
        (broker, version, request, reply) ->
            broker.handle(request, RequestContext.ofNode(version, broker.sim().loop()), reply);

    void deliver(Broker to, short version, ApiMessage request, Reply<ApiMessage> reply);
  }

  private final SimScheduler scheduler;
  private final SimRng rng;
  private final Assembly assembly;
  private final Map<NodeId, Broker> brokers = new TreeMap<>();
  private final Map<PartitionId, Leadership> newest = new HashMap<>();
  private boolean keepsEpochs;
  private UnaryOperator<BrokerServices> tuning = UnaryOperator.identity();
  private Transport transport = Transport.DIRECT;
  private Supplier<UnaryOperator<ClusterImage>> imageFilters = UnaryOperator::identity;
  private Dispatch dispatch = (_, _, send) -> send.run();

  public CompleteBrokers(SimScheduler scheduler, SimRng rng, Assembly assembly) {
    this.scheduler = scheduler;
    this.rng = rng;
    this.assembly = assembly;
  }

  /** Makes clients ignore a leader whose epoch is older than one that they know, as Kafka's do. */
  public void keepLeaderEpochs() {
    keepsEpochs = true;
  }

  /** Changes the metadata that the feature sees. */
  public void setImageFilter(Supplier<UnaryOperator<ClusterImage>> ofProcess) {
    imageFilters = ofProcess;
  }

  /** Changes the settings of the processes that start from now on. */
  public void setTuning(UnaryOperator<BrokerServices> next) {
    tuning = next;
  }

  public void setTransport(Transport next) {
    transport = next;
  }

  public void setDispatch(Dispatch next) {
    dispatch = next;
  }

  /** Must be called for each new process, before it starts. */
  public void onStart(SimNode sim, Cluster view) {
    Node node = sim.node();
    var defaults =
        new BrokerServices(
            view,
            node.partitions(),
            node::metadata,
            SETTINGS,
            GroupSettings.DEFAULTS,
            TxnSettings.DEFAULTS,
            List.of(),
            1 << 20,
            new FakeVolume(),
            new FakeLoggers(),
            (_, _) -> {},
            Optional.empty(),
            () -> AdminFixture.STATUS,
            Optional.empty(),
            CertificateAuthorities.NONE,
            TlsStores.NONE,
            QuotaWindow.DEFAULT,
            node.memory(),
            sim.clock(),
            rng.split(),
            ValidationThreads.DIRECT,
            sim.loop(),
            Runnable::run);
    BrokerServices services = tuning.apply(defaults);
    ApiHandlers handlers = ApiHandlers.of(services);
    List<BrokerFeature> features =
        assembly.of(
            sim,
            Modified.of(services).with(BrokerServices::cluster, dispatched(sim, view)).get(),
            handlers);
    features.forEach(it -> it.register(handlers.operations(), node.brokerHandlers()));
    handlers.registerWith(node.brokerHandlers());
    sim.onKafkaRequest(handlers.dispatcher().forNodes(sim.loop()));
    node.onImage(_ -> features.forEach(BrokerFeature::onImage));
    sim.loop().execute(() -> features.forEach(BrokerFeature::start));
    brokers.put(sim.id(), new Broker(sim, view, handlers));
  }

  private Cluster dispatched(SimNode sim, Cluster view) {
    var requests =
        new BrokerRequests() {
          @Override
          public <R> void request(
              NodeId to,
              TypedRequest<R> request,
              long deadlineMs,
              Executor caller,
              Consumer<Optional<R>> done,
              Runnable lost) {
            Runnable send =
                () -> view.requests().request(to, request, deadlineMs, caller, done, lost);
            dispatch.send(to, request, () -> sim.loop().execute(send));
          }

          @Override
          public <R> void requestController(
              TypedRequest<R> request,
              long deadlineMs,
              Executor caller,
              Consumer<Optional<R>> done) {
            view.requests().requestController(request, deadlineMs, caller, done);
          }
        };
    UnaryOperator<ClusterImage> filter = imageFilters.get();
    return (Cluster)
        Proxy.newProxyInstance(
            Cluster.class.getClassLoader(),
            new Class<?>[] {Cluster.class},
            (_, method, arguments) ->
                switch (method.getName()) {
                  case "requests" -> requests;
                  case "image" -> filter.apply(view.image());
                  default -> method.invoke(view, arguments);
                });
  }

  public List<Broker> alive() {
    return brokers.values().stream().filter(it -> !it.sim().isDead()).toList();
  }

  public Optional<Broker> any() {
    List<Broker> running = alive().stream().filter(it -> !it.sim().isFrozen()).toList();
    return running.isEmpty() ? Optional.empty() : Optional.of(rng.pick(running));
  }

  /** Returns the leader according to a random node, whose metadata may be stale. */
  public Optional<Broker> leaderOf(PartitionId partition) {
    return any()
        .flatMap(asked -> asked.view().leaderForClients(partition))
        .map(reported -> keepsEpochs ? newest.merge(partition, reported, NEWER) : reported)
        .map(leadership -> brokers.get(leadership.leader()))
        .filter(it -> !it.sim().isDead());
  }

  /** Returns the coordinator of a group or transactional ID, which is stored in this topic. */
  public Optional<Broker> coordinatorOf(String topic, String id) {
    return any()
        .flatMap(it -> Coordinators.partitionFor(it.view().image(), topic, id))
        .flatMap(this::leaderOf);
  }

  /** Sends a Kafka request. The step fails without a broker, or after a timeout. */
  public <R extends ApiMessage> Async<R> call(
      Optional<Broker> to, int version, ApiMessage request) {
    return call(to, transport, TIMEOUT_MS, version, request);
  }

  /** Sends a Kafka request of another client than the applications. */
  @SuppressWarnings("unchecked") // each handler returns the response type of its API
  public <R extends ApiMessage> Async<R> call(
      Optional<Broker> to, Transport over, long timeoutMs, int version, ApiMessage request) {
    return exchange(
        to,
        timeoutMs,
        (broker, done) ->
            over.deliver(
                broker,
                (short) version,
                request,
                new Reply<>() {
                  @Override
                  public void send(ApiMessage response) {
                    done.accept(Async.of((R) response));
                  }

                  @Override
                  public void completeWithoutResponse() {}

                  @Override
                  public void closeConnection(String reason) {
                    done.accept(failure(reason));
                  }
                }));
  }

  /** Sends an admin request to any broker. */
  public <R> Async<R> call(AdminRequest<R> request) {
    return exchange(
        any(),
        TIMEOUT_MS,
        (broker, done) ->
            broker
                .handlers()
                .operations()
                .handle(
                    request,
                    RequestContext.ofNode((short) 0, broker.sim().loop()),
                    response -> done.accept(Async.of(response)),
                    denial -> done.accept(failure(denial.toString()))));
  }

  private <R> Async<R> exchange(
      Optional<Broker> to, long timeoutMs, BiConsumer<Broker, Consumer<Async<R>>> send) {
    return (done, failed) -> {
      var isComplete = new AtomicBoolean();
      Consumer<Async<R>> complete =
          result ->
              scheduler.afterUs(
                  rng.between(100, 2_000),
                  () -> {
                    if (!isComplete.getAndSet(true)) {
                      result.run(done, failed);
                    }
                  });
      scheduler.afterMs(
          to.isPresent() ? timeoutMs : 0, () -> complete.accept(failure("no response")));
      to.ifPresent(broker -> broker.sim().loop().execute(() -> send.accept(broker, complete)));
    };
  }

  private static <R> Async<R> failure(String reason) {
    return (_, failed) -> failed.accept(BackupException.retriable(reason));
  }
}
