package io.dure.console;

import io.dure.admin.LagDiagnosis;
import io.dure.base.Endpoint;
import io.dure.console.access.UserPermissions;
import io.dure.console.api.Api;
import io.dure.console.api.ConsoleLinks;
import io.dure.console.api.TopicPosts;
import io.dure.console.api.UserApis;
import io.dure.console.metrics.HealthPages;
import io.dure.console.metrics.MetricsPage;
import io.dure.console.node.Events;
import io.dure.console.node.History;
import io.dure.console.node.LocalNode;
import io.dure.console.node.UserClients;
import io.dure.console.records.NodeRecords;
import io.dure.console.records.RecordEditor;
import io.dure.console.records.UserDecoders;
import io.dure.http.ConsoleSettings;
import io.dure.http.HttpGateway;
import io.dure.http.HttpListener;
import io.dure.http.HttpLogin;
import io.dure.http.HttpLogin.HttpPage;
import io.dure.http.Page;
import io.dure.http.RecordPosts;
import io.dure.http.login.Accounts;
import io.dure.metadata.ClusterImage;
import io.dure.operations.ClusterClient;
import io.dure.operations.Doctor;
import io.dure.operations.GroupLag;
import io.dure.operations.LagProblems;
import io.dure.rpc.AdminRequest.DescribeLagHistory;
import io.dure.rpc.ConsoleRequest;
import io.dure.security.AclOperation;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The web console of one broker. It serves the pages, and responds to the consoles of other brokers
 * even if its own pages are disabled.
 *
 * <p>Thread-safe.
 */
public final class Console implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(Console.class);

  private final LocalNode nodeView;
  private final UserClients clients;

  private final Events events;
  private final History history;
  private final GroupLag lag;
  private final Doctor doctor;
  private final RecordEditor editor;
  private final ConsoleRpcHandler consoleRpcHandler;
  private volatile Optional<HttpGateway> gateway = Optional.empty();

  public Console(LocalNode nodeView, UserClients clients, NodeRecords records) {
    this.nodeView = nodeView;
    this.clients = clients;

    this.events = new Events(nodeView::wallMs);
    this.history = new History(nodeView);
    this.lag = new GroupLag(nodeView, clients.clientOf(Optional.empty()));
    this.doctor = new Doctor(nodeView, this::lagProblems, Thread::startVirtualThread);
    var decoders = new UserDecoders(records.decoder(), clients, nodeView::image);
    this.editor = new RecordEditor(decoders);
    this.consoleRpcHandler = new ConsoleRpcHandler(nodeView, records.reader(), decoders, history);
  }

  /** Applies a newer committed image. Images must be passed in order, from one thread at a time. */
  public void onImage(ClusterImage image) {
    events.onImage(image);
  }

  /**
   * Handles a request from the console of any broker. May block. Returns empty if this broker has
   * no response.
   */
  public <R> Optional<R> handle(ConsoleRequest<R> request) {
    return consoleRpcHandler.handle(request);
  }

  /** Returns the observations of a group's lag. May block. */
  public DescribeLagHistory.Response lagHistory(DescribeLagHistory request) {
    return lag.monitor().describe(request);
  }

  /** Returns the problems of all consumer groups. May block. */
  private LagProblems lagProblems() {
    lag.monitor().start();
    LagProblems found = lag.problems();
    if (gateway.isPresent() || lag.monitor().observedMs() >= LagDiagnosis.STUCK_MS) {
      return found;
    }
    // Without pages, the first request has started the observation, however old the broker is.
    int undecided = lag.suspects().size() - found.problems().size();
    return new LagProblems(
        found.problems(), Math.max(0, undecided), found.notReady(), found.isIncomplete());
  }

  /** Returns the text of {@code /metrics}, even if the pages are disabled. May block. */
  public String metrics() throws IOException {
    return new String(new MetricsPage(nodeView, events, lag).text(), StandardCharsets.UTF_8);
  }

  /** Returns the writer of posted records, which also works while the pages are disabled. */
  public RecordPosts posts() {
    return new TopicPosts(nodeView, clients, editor);
  }

  /** Returns the doctor, which also works while the pages are disabled. */
  public Doctor doctor() {
    return doctor;
  }

  /**
   * Starts to sample the metrics without serving the pages. The checkup needs the samples to detect
   * a slow disk.
   */
  public void startSampling() {
    history.start();
  }

  /**
   * Starts serving the pages and returns their address.
   *
   * @throws IOException if the address cannot be bound
   */
  public synchronized Endpoint open(ConsoleSettings settings) throws IOException {
    var opened = HttpGateway.open(settings);
    HttpListener listener = opened.listener();
    Optional<HttpLogin> login =
        settings
            .login()
            .map(it ->
                new HttpLogin(
                    "console",
                    it.accounts(),
                    Console::nowMs,
                    listener.address().port(),
                    !settings.publicUrls().isEmpty()));
    Optional<Accounts> accounts = settings.login().map(ConsoleSettings.Login::accounts);
    var apis =
        new UserApis(user ->
            new Api(
                nodeView,
                clients.clientOf(Optional.of(user)),
                events,
                lag,
                doctor,
                editor,
                new UserPermissions(user, accounts),
                opened.mayWrite()));
    var metrics = new MetricsPage(nodeView, events, lag);
    Page metricsOfUser =
        query -> {
          try {
            new UserPermissions(query.user(), accounts).requireOnCluster(AclOperation.DESCRIBE);
          } catch (ClusterClient.Rejected e) {
            return Api.response(e);
          }
          return metrics.handle(query);
        };
    boolean hasOpenMetrics = settings.login().filter(ConsoleSettings.Login::forMetrics).isEmpty();
    boolean isOpen = login.isEmpty() && !listener.needsCertificate();
    opened.onProbe(
        "/health/",
        (exchange, query) ->
            new HealthPages(nodeView, isOpen && opened.rebindingRejection(exchange).isEmpty())
                .handle(query));
    opened.onScrape("/metrics", hasOpenMetrics ? open(metrics) : guarded(metricsOfUser, login));
    opened.on("/api/", guarded(apis, login));
    login.ifPresent(it -> {
      opened.onLogin("/api/login", it::login);
      opened.onLogin("/api/logout", it::logout);
    });
    opened.on("/", open(new StaticPages()));
    opened.start();
    history.start();
    lag.monitor().start();
    consoleRpcHandler.announce(ConsoleLinks.report(listener, settings));
    gateway = Optional.of(opened);
    if (settings.tls().isPresent() && login.isEmpty()) {
      log.info(
          listener.isEncrypted()
              ? "the console at {} uses HTTPS with the certificates of the broker port"
              : "the console at {} does not use TLS because it listens on loopback only; any"
                  + " local user can access it",
          listener.address());
    }
    if (isOpen && !settings.publicUrls().isEmpty()) {
      log.warn(
          "the console requires no login: anyone who can open {} can read records{}; authenticate"
              + " users in the proxy or in the cluster",
          settings.publicUrls().getFirst(),
          opened.mayWrite() ? " and make changes" : "");
    }
    if (login.isPresent()) {
      log.info(
          "the console at {}://{} requires users to log in with their cluster credentials",
          listener.isEncrypted() ? "https" : "http",
          listener.address());
      if (!listener.isEncrypted() && !listener.isLoopback()) {
        log.warn(
            "passwords for the console at {} are sent unencrypted; enable TLS on the broker"
                + " port, or put an HTTPS proxy in front of the console",
            listener.address());
      }
    }
    return listener.address();
  }

  private static long nowMs() {
    return System.nanoTime() / 1_000_000;
  }

  /** Serves a page without authentication. */
  private static HttpPage open(Page page) {
    return (_, query) -> page.handle(query);
  }

  private static HttpPage guarded(Page page, Optional<HttpLogin> login) {
    return login.map(it -> it.guard(page)).orElseGet(() -> open(page));
  }

  /** Applies the current certificates to new connections. */
  public synchronized void refreshCertificates() {
    gateway.ifPresent(it -> it.listener().refresh());
  }

  @Override
  public synchronized void close() {
    gateway.ifPresent(HttpGateway::close);
    history.close();
    lag.monitor().close();
  }

  /** Returns the recent p99 flush time, or empty if it is not available yet. */
  public Optional<Double> flushP99Ms() {
    return history.flushP99Ms();
  }
}
