package io.dure.server;

import io.dure.base.Clock;
import io.dure.base.Endpoint;
import io.dure.base.NodeId;
import io.dure.broker.ApiHandlers;
import io.dure.broker.BrokerAssembly;
import io.dure.broker.NodeClient;
import io.dure.broker.operation.Operations;
import io.dure.broker.request.Cluster;
import io.dure.config.ConfigException;
import io.dure.config.NodeKeys;
import io.dure.config.SecurityKeys;
import io.dure.console.Console;
import io.dure.console.node.UserClients;
import io.dure.http.ConsoleSettings;
import io.dure.http.RecordPosts;
import io.dure.memory.MemoryBudget;
import io.dure.metadata.ClusterImage;
import io.dure.model.Degraded;
import io.dure.net.peer.PeerLinks;
import io.dure.operations.NodeView;
import io.dure.registry.RegistryFeature;
import io.dure.runtime.Node;
import io.dure.runtime.peer.RequestHandlers;
import io.dure.runtime.storage.FileDisk;
import io.dure.server.config.Config;
import io.dure.server.console.CheckupRequests;
import io.dure.server.console.ConsoleAccess;
import io.dure.server.console.ConsoleRpcClient;
import io.dure.server.console.DiagnosticsRequests;
import io.dure.server.console.InProcessClient;
import io.dure.server.console.InProcessNodeView;
import io.dure.server.console.InProcessRecordReader;
import io.dure.server.console.InProcessRecords;
import io.dure.server.console.NodeDiagnostics;
import io.dure.server.console.PreviewRequests;
import io.dure.server.listener.ServerListeners;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.function.Supplier;

/** Wires the web console to this node and opens it according to the settings. */
final class NodeConsole {
  /** The number of additional ports to try when the default port is in use. */
  private static final int FALLBACK_PORTS = 32;

  private final Config config;
  private final Optional<ConsoleSettings.Tls> tls;
  private final Optional<ConsoleSettings.Login> login;
  private final ConsoleRpcClient rpcClient =
      new ConsoleRpcClient(Executors.newVirtualThreadPerTaskExecutor());
  private final NodeView nodeView;
  private final UserClients clients;
  private final Console console;
  private String address = "off";

  /**
   * @param listeners the listeners whose certificates and users the console shares
   * @param node empty until the node has started
   * @param broker empty until the node accepts requests
   */
  NodeConsole(
      Config config,
      FileDisk disk,
      NodeId self,
      NodeThreads threads,
      PeerLinks peers,
      ServerListeners listeners,
      Clock clock,
      MemoryBudget memory,
      Supplier<Optional<Node>> node,
      Supplier<Optional<BrokerAssembly>> broker,
      Supplier<List<Degraded>> degraded) {
    this.config = config;
    Supplier<Optional<ApiHandlers>> handlers = () -> broker.get().map(BrokerAssembly::handlers);
    var access = new ConsoleAccess(config, listeners.securities(), listeners.users());
    this.tls = access.tls();
    this.login = access.login(handlers);
    var local =
        new InProcessNodeView(
            self,
            node,
            handlers,
            () -> broker.get().flatMap(it -> it.feature(RegistryFeature.class).status()),
            threads.loops(),
            threads.sockets(),
            threads.flusher(),
            LogSetup::droppedLines,
            degraded,
            peers,
            rpcClient,
            disk,
            listeners.tls(),
            new NodeView.Security(
                config.get(SecurityKeys.SECURE),
                config.authorizer(),
                config.listeners().stream().anyMatch(it -> it.logins().isPresent())),
            clock);
    nodeView = local;
    clients =
        user ->
            new InProcessClient(
                user, rpcClient::client, () -> handlers.get().map(ApiHandlers::userRequests));
    console =
        new Console(
            local,
            clients,
            new InProcessRecords(
                new InProcessRecordReader(() -> node.get().map(Node::partitions), memory),
                InProcessRecords.decoderOf(config)));
  }

  /** Starts the console if it is enabled. */
  void open(String advertisedHost) throws ConfigException {
    Optional<Endpoint> wanted = ConsoleAccess.address(config);
    if (wanted.isEmpty()) {
      console.startSampling();
      return;
    }
    boolean given = config.isGiven(NodeKeys.CONSOLE);
    try {
      address =
          console
              .open(
                  new ConsoleSettings(
                      wanted.get(),
                      given ? 0 : FALLBACK_PORTS,
                      switch (config.get(NodeKeys.CONSOLE_WRITE)) {
                        case "true" -> ConsoleSettings.Write.ALWAYS;
                        case "false" -> ConsoleSettings.Write.NEVER;
                        default -> ConsoleSettings.Write.LOCAL;
                      },
                      List.of(advertisedHost),
                      config.getOrDefault(NodeKeys.CONSOLE_PUBLIC_URLS),
                      tls,
                      login))
              .toString();
    } catch (IOException e) {
      throw new ConfigException(
          ("cannot start the console on %s: %s; choose another address with --console, or"
                  + " disable it with --console off")
              .formatted(wanted.get(), e.getMessage()));
    }
  }

  /** Uses the current certificates for new connections. */
  void refreshCertificates() {
    console.refreshCertificates();
  }

  /** Returns the address of the console, or {@code off} if it is not running. */
  String address() {
    return address;
  }

  /**
   * Adds the admin requests for checkups and previews, which are served even if the console is
   * disabled.
   */
  void addTo(Operations table, RequestHandlers handlers, Cluster cluster) {
    var diagnostics =
        new NodeDiagnostics(config.withPrefix(""), console::metrics, LogSetup::recentLines);
    new DiagnosticsRequests(cluster, diagnostics, Thread::startVirtualThread)
        .register(table, handlers);
    new CheckupRequests(console.doctor(), Thread::startVirtualThread).addTo(table);
    new PreviewRequests(
            nodeView,
            clients.clientOf(Optional.empty()),
            config.startupSettings().broker(),
            Thread::startVirtualThread)
        .addTo(table);
  }

  /** Connects this console to the consoles of the other brokers. */
  void connect(NodeClient brokers, RequestHandlers handlers) {
    rpcClient.connect(brokers);
    rpcClient.registerWith(handlers, console);
  }

  RecordPosts posts() {
    return console.posts();
  }

  Optional<Double> flushP99Ms() {
    return console.flushP99Ms();
  }

  void onImage(ClusterImage image) {
    console.onImage(image);
  }

  void close() {
    console.close();
  }
}
