package io.dure.cli.client;

import io.dure.admin.RegistryClient;
import io.dure.cli.client.ConnectionProbe.Result;
import io.dure.cli.terminal.CommandException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Model.CommandSpec;

/** Creates the clients of a command, and remembers which brokers responded to explain failures. */
public final class ClusterConnection {
  /**
   * Lets a client try another broker in time if packets vanish. The client doubles it for each
   * retry.
   */
  private static final int CONNECT_TIMEOUT_MS = 2_000;

  /** Clients require their overall timeout to cover a request and the producer's linger time. */
  private static final int LINGER_MARGIN_MS = 100;

  /** The names of the subcommands that always {@link ConnectionSettings#announceFallback}. */
  private static final Set<String> DESTRUCTIVE =
      Set.of(
          "delete",
          "remove",
          "truncate",
          "reset",
          "skip",
          "decommission",
          "recover",
          "accept-damage");

  /**
   * The result of probing the brokers: the settings of a Kafka client, and the clients that use
   * them.
   */
  private record Clients(
      Map<String, Object> settings, DureAdmin dureAdmin, LeaderlessPartitions leaderless) {}

  private final ClusterOptions options;
  private Optional<ClientSockets> sockets = Optional.empty();
  private Optional<Clients> latest = Optional.empty();
  private UnresponsiveBrokers unresponsive = UnresponsiveBrokers.NONE;

  /** The bootstrap address that responded when the client was created, until it is probed again. */
  private Optional<String> answering = Optional.empty();

  ClusterConnection(ClusterOptions options) {
    this.options = options;
  }

  /** Returns the socket factory for requests that the Kafka clients do not support. */
  public ClientSockets sockets() {
    if (sockets.isEmpty()) {
      sockets = Optional.of(ClientSockets.of(options.settings().fromFile()));
    }
    return sockets.get();
  }

  public ConnectionProbe probe() {
    return new ConnectionProbe(sockets());
  }

  /** See {@link BootstrapProbe#run}. */
  public Map<String, Result> probeBootstrap() {
    return new BootstrapProbe(options, sockets()).run();
  }

  public Admin admin() {
    return Admin.create(client());
  }

  /**
   * Returns the client for Dure's admin API. Fails under the same conditions as {@link #client}.
   */
  public DureAdmin dureAdmin() {
    return latest.orElseGet(this::connect).dureAdmin();
  }

  /** Returns the client of the built-in schema registry, which connects on its first request. */
  public RegistryClient registry() {
    return new RegistryClient(request -> dureAdmin().callRegistry(request));
  }

  /** Returns the brokers that did not respond when the client was created. */
  public UnresponsiveBrokers unresponsive() {
    return unresponsive;
  }

  /** Explains a timeout if the majority is lost, even if that happened during the command. */
  public synchronized Optional<String> lostMajority() {
    answering.ifPresent(it -> unresponsive = UnresponsiveBrokers.probe(it, sockets(), false));
    answering = Optional.empty();
    return unresponsive.isEmpty() ? Optional.empty() : Optional.of(unresponsive.describe());
  }

  /** Explains a timeout if partitions of these topics have no leader. */
  Optional<String> missingLeaders(List<String> topics) {
    return latest.flatMap(it -> it.leaderless().describe(topics));
  }

  /** Like {@link #admin}, but for operations that require a majority of the brokers. */
  public Admin majorityAdmin() {
    Map<String, Object> settings = client();
    requireMajority();
    return Admin.create(settings);
  }

  /**
   * Fails if too few brokers responded when the client was created. If {@code --timeout} is given,
   * the command waits for them instead.
   */
  public void requireMajority() {
    if (!options.isGiven("--timeout") && !unresponsive.isEmpty()) {
      throw new CommandException(unresponsive.describe());
    }
  }

  /**
   * Returns the settings for a Kafka client. Fails immediately if no broker is listening, whereas a
   * client would retry until its timeout.
   */
  public Map<String, Object> client() {
    return new HashMap<>(connect().settings());
  }

  private Clients connect() {
    List<String> responding = new BootstrapProbe(options, sockets()).respondingAddresses();
    answering = responding.stream().findFirst();
    CommandSpec command = options.command;
    if (command != null && DESTRUCTIVE.contains(command.commandLine().getCommandName())) {
      options.settings().announceFallback();
    }
    unresponsive =
        answering
            .map(address -> UnresponsiveBrokers.probe(address, sockets(), true))
            .orElse(UnresponsiveBrokers.NONE);
    Map<String, Object> settings = clientSettings(responding);
    List<String> addresses =
        Stream.concat(responding.stream(), Stream.of(options.settings().bootstrap().split(",")))
            .distinct()
            .toList();
    var clients =
        new Clients(
            settings,
            new DureAdmin(addresses, settings, sockets(), options.timeoutMs),
            new LeaderlessPartitions(settings));
    latest.ifPresent(earlier -> earlier.dureAdmin().disconnect());
    latest = Optional.of(clients);
    return clients;
  }

  private Map<String, Object> clientSettings(List<String> responding) {
    int timeoutMs = options.timeoutMs;
    var settings = new HashMap<String, Object>();
    settings.put(CommonClientConfigs.CLIENT_ID_CONFIG, ClientSockets.CLIENT_ID);
    settings.put(CommonClientConfigs.REQUEST_TIMEOUT_MS_CONFIG, Math.min(timeoutMs, 5_000));
    settings.put(CommonClientConfigs.RECONNECT_BACKOFF_MAX_MS_CONFIG, 500);
    settings.put(CommonClientConfigs.RETRY_BACKOFF_MS_CONFIG, 20);
    settings.put(CommonClientConfigs.SOCKET_CONNECTION_SETUP_TIMEOUT_MS_CONFIG, CONNECT_TIMEOUT_MS);
    settings.put("enable.metrics.push", false);
    settings.put("metric.reporters", "");
    if (!unresponsive.isEmpty()) {
      // The client also tries the unresponsive brokers, so use shorter timeouts.
      settings.put(CommonClientConfigs.REQUEST_TIMEOUT_MS_CONFIG, Math.min(timeoutMs, 2_000));
      settings.put(
          CommonClientConfigs.SOCKET_CONNECTION_SETUP_TIMEOUT_MS_CONFIG,
          BootstrapProbe.PROBE_TIMEOUT_MS);
    }
    settings.putAll(options.settings().fromFile());
    int longestRequestMs = Math.max(Math.min(timeoutMs, 5_000), timeoutMs - LINGER_MARGIN_MS);
    options
        .settings()
        .millis(ConnectionSettings.REQUEST_TIMEOUT)
        .ifPresent(
            ms -> settings.put(ConnectionSettings.REQUEST_TIMEOUT, Math.min(ms, longestRequestMs)));
    settings.put(ConnectionSettings.API_TIMEOUT, timeoutMs);
    // A client picks its addresses at random, and would wait for its timeout at each silent one.
    settings.put(
        ConnectionSettings.BOOTSTRAP_SERVERS,
        responding.isEmpty() ? options.settings().bootstrap() : String.join(",", responding));
    return Map.copyOf(settings);
  }
}
