package io.dure.console;

import io.dure.base.Endpoint;
import io.dure.console.access.VisitorRights;
import io.dure.console.api.Api;
import io.dure.console.api.ConsoleLinks;
import io.dure.console.api.VisitorApis;
import io.dure.console.http.ConsoleSettings;
import io.dure.console.http.HttpGateway;
import io.dure.console.http.HttpLogin;
import io.dure.console.http.HttpLogin.HttpPage;
import io.dure.console.http.Page;
import io.dure.console.http.StaticPages;
import io.dure.console.login.Rights;
import io.dure.console.login.Visitor;
import io.dure.console.metrics.HealthPages;
import io.dure.console.metrics.MetricsPage;
import io.dure.console.node.ClusterClient;
import io.dure.console.node.Events;
import io.dure.console.node.GroupLag;
import io.dure.console.node.History;
import io.dure.console.node.NodeView;
import io.dure.console.records.LocalRecordReader;
import io.dure.metadata.ClusterImage;
import io.dure.rpc.ConsoleRequest;
import java.io.IOException;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The console of one node. It serves the pages, and answers the consoles of other nodes, even if
 * its own pages are switched off.
 *
 * <p>Thread-safe.
 */
public final class Console implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(Console.class);

  private final NodeView nodeView;
  private final ClusterClient clusterClient;
  private final Events events;
  private final History history;
  private final ConsoleRpcHandler consoleRpcHandler;
  private Optional<HttpGateway> door = Optional.empty();

  public Console(
      NodeView nodeView, ClusterClient clusterClient, LocalRecordReader localRecordReader) {
    this.nodeView = nodeView;
    this.clusterClient = clusterClient;
    this.events = new Events(nodeView::wallMs);
    this.history = new History(nodeView);
    this.consoleRpcHandler = new ConsoleRpcHandler(nodeView, localRecordReader, history);
  }

  /** Takes a newer committed image. Images must come in order, from one thread at a time. */
  public void onImage(ClusterImage image) {
    events.onImage(image);
  }

  /** Handles a request of any node's console. May block; empty if this node has no response. */
  public <R> Optional<R> handle(ConsoleRequest<R> request) {
    return consoleRpcHandler.handle(request);
  }

  /**
   * Starts to serve the pages, and returns their address.
   *
   * <p>@throws IOException if the address cannot be used
   */
  public synchronized Endpoint open(ConsoleSettings settings) throws IOException {
    var lag = new GroupLag(nodeView, clusterClient);
    var opened = HttpGateway.open(settings);
    Optional<HttpLogin> login =
        settings
            .login()
            .map(asked -> new HttpLogin(asked.accounts(), Console::nowMs, opened.address().port()));
    var apis =
        new VisitorApis(visitor ->
            Api.of(
                nodeView,
                clusterClient,
                events,
                lag,
                rights(settings, visitor),
                (principal, host) -> rights(settings, new Visitor(principal, host, false)).rights(),
                opened.mayWrite()));
    var metrics = new MetricsPage(nodeView, clusterClient, events, lag);
    Page metricsOfVisitor =
        VisitorRights.explaining(query -> {
          rights(settings, query.visitor()).needCluster();
          return metrics.answer(query);
        });
    boolean hasOpenMetrics = settings.login().filter(ConsoleSettings.Login::forMetrics).isEmpty();
    boolean isOpen = login.isEmpty() && !opened.needsCertificate();
    opened.onProbe("/health/", open(new HealthPages(nodeView, isOpen)));
    opened.onAnyName("/metrics", hasOpenMetrics ? open(metrics) : guarded(metricsOfVisitor, login));
    opened.on("/api/", guarded(apis, login));
    login.ifPresent(asked -> {
      opened.onLogin("/api/login", asked::login);
      opened.onLogin("/api/logout", asked::logout);
    });
    opened.on("/", open(new StaticPages()));
    opened.start();
    history.start();
    consoleRpcHandler.announce(ConsoleLinks.report(opened, settings.hosts().stream().findFirst()));
    door = Optional.of(opened);
    if (settings.tls().isPresent() && login.isEmpty()) {
      log.info(
          opened.isEncrypted()
              ? "the console at {} uses HTTPS, with the certificates of the broker's port"
              : "the console at {} uses no TLS, as only this machine reaches it: whoever may log in"
                  + " here may use it",
          opened.address());
    }
    if (login.isPresent()) {
      log.info("the console at {} asks for a login of the cluster's users", opened.address());
      if (!opened.isEncrypted() && !opened.isLoopback()) {
        log.warn(
            "passwords for the console at {} are not encrypted: give the broker's port TLS, or put"
                + " a proxy with HTTPS before the console",
            opened.address());
      }
    }
    return opened.address();
  }

  private static long nowMs() {
    return System.nanoTime() / 1_000_000;
  }

  private static VisitorRights rights(ConsoleSettings settings, Visitor visitor) {
    return new VisitorRights(
        visitor,
        settings
            .login()
            .map(asked -> asked.accounts().rights(visitor.principal(), visitor.host()))
            .orElse(Rights.ALL));
  }

  /** The page for everybody. */
  private static HttpPage open(Page page) {
    return (_, query) -> page.answer(query);
  }

  private static HttpPage guarded(Page page, Optional<HttpLogin> login) {
    return login.map(asked -> asked.guard(page)).orElseGet(() -> open(page));
  }

  /** Uses the certificates that are in use now for new connections. */
  public synchronized void refreshCertificates() {
    door.ifPresent(HttpGateway::refresh);
  }

  @Override
  public synchronized void close() {
    door.ifPresent(HttpGateway::close);
    history.close();
  }

  /** The 99th percentile of flush times in the newest sample; empty if there is none. */
  public Optional<Double> flushP99Ms() {
    return Optional.of(history.newest("flushP99")).filter(ms -> ms >= 0);
  }
}
