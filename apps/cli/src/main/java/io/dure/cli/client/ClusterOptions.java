package io.dure.cli.client;

import io.dure.cli.client.ConnectionProbe.Result;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.Milliseconds;
import io.dure.cli.terminal.SettingWarnings;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.client.JaasEntry;
import io.dure.config.ConfigException;
import io.dure.text.Json;
import io.dure.text.ShellWord;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.stream.Stream;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.clients.admin.Admin;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options shared by all commands that connect to a cluster. */
public final class ClusterOptions {
  /** The timeout of the initial probe. A slower broker may still respond to the Kafka client. */
  private static final int PROBE_TIMEOUT_MS = 1_000;

  /** Longer, because a local broker often withdraws when the machine is overloaded. */
  private static final int FALLBACK_TIMEOUT_MS = 5_000;

  /**
   * Lets a client try another broker in time if packets vanish. The client doubles it for each
   * retry.
   */
  private static final int CONNECT_TIMEOUT_MS = 2_000;

  private static final String BOOTSTRAP_SERVERS = CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG;

  private static final String REQUEST_TIMEOUT = CommonClientConfigs.REQUEST_TIMEOUT_MS_CONFIG;
  private static final String API_TIMEOUT = CommonClientConfigs.DEFAULT_API_TIMEOUT_MS_CONFIG;

  /** Clients require their overall timeout to cover a request and the producer's linger time. */
  private static final int LINGER_MARGIN_MS = 100;

  /** The names of the subcommands that always {@link #announceFallback}. */
  private static final Set<String> DESTRUCTIVE =
      Set.of("delete", "remove", "truncate", "reset", "skip", "decommission", "recover");

  public enum Format {
    TEXT,
    JSON
  }

  @Option(
      names = {"-b", "--bootstrap"},
      paramLabel = "HOST:PORT",
      defaultValue = "127.0.0.1:9092",
      description =
          "Comma-separated list of brokers to connect to (default: from --command-config, the"
              + " profile, or DURE_BOOTSTRAP, otherwise ${DEFAULT-VALUE}).")
  public String bootstrap = "127.0.0.1:9092";

  @Option(
      names = {"-o", "--output"},
      paramLabel = "FORMAT",
      defaultValue = "text",
      description = "Output format: text or json (default: ${DEFAULT-VALUE}).")
  Format format = Format.TEXT;

  @Option(
      names = "--timeout",
      paramLabel = "MS",
      defaultValue = "10000",
      converter = Milliseconds.class,
      description =
          "Time to wait for the cluster, in milliseconds or with a unit such as 30s (default: ${DEFAULT-VALUE}).")
  public int timeoutMs = 10_000;

  @Spec(Spec.Target.MIXEE)
  @Nullable
  public CommandSpec command;

  private UnresponsiveBrokers unresponsive = UnresponsiveBrokers.NONE;

  /** The bootstrap address that responded when the client was created, until it is probed again. */
  private Optional<String> answering = Optional.empty();

  @Option(
      names = "--command-config",
      paramLabel = "FILE",
      description =
          "Properties file with client settings, such as a user's client file. Same format as"
              + " for Kafka's tools.")
  public Optional<Path> commandConfig = Optional.empty();

  @Option(
      names = "--profile",
      paramLabel = "NAME",
      description = "Profile to connect with (default: DURE_PROFILE, or the default profile).")
  Optional<String> profile = Optional.empty();

  private Optional<ClusterSelection> selection = Optional.empty();

  /** The selected client file, or otherwise the file that was detected automatically. */
  private Optional<Path> clientFile = Optional.empty();

  private Optional<Map<String, String>> fromFile = Optional.empty();

  /** Whether neither an option nor the client file has an address, until that is announced. */
  private boolean isFallback;

  private Optional<ClientSockets> sockets = Optional.empty();

  /** Created with the settings of the Kafka client. */
  private Optional<DureAdmin> dureAdmin = Optional.empty();

  /** Created with the settings of the Kafka client. */
  private Optional<LeaderlessPartitions> leaderless = Optional.empty();

  /**
   * Returns the settings in the client file, or an empty map if there is no file. Its bootstrap
   * addresses are used unless {@code -b} is given.
   */
  public Map<String, String> connection() {
    if (fromFile.isEmpty()) {
      ClusterSelection selected = selection();
      Optional<String> given = selected.address().map(ClusterSelection::withPorts);
      clientFile =
          selected.file().or(() -> LocalClientFile.find(given.orElse(bootstrap), given.isEmpty()));
      Map<String, String> settings = clientFile.map(this::read).orElse(Map.of());
      fromFile = Optional.of(settings);
      adoptTimeout(settings);
      Optional<String> named =
          given.or(() ->
              Optional.ofNullable(settings.get(BOOTSTRAP_SERVERS)).filter(it -> !it.isEmpty()));
      isFallback = named.isEmpty();
      selected.file().ifPresent(file -> checkKeys(file, settings.keySet()));
      bootstrap =
          named.or(selected::fallbackAddress).map(ClusterSelection::withPorts).orElse(bootstrap);
    }
    return fromFile.get();
  }

  private void checkKeys(Path file, Set<String> keys) {
    Optional<String> unknown =
        ClientKeys.unknown(keys).map(it -> "unknown settings in " + file + ": " + it);
    boolean selectsNothing = keys.isEmpty() && selection().fallbackAddress().isEmpty();
    if (isFallback && (selectsNothing || ClientKeys.hasMisnamedAddress(keys))) {
      throw new CommandException(
          "%s has no bootstrap.servers; add it, or select the cluster with -b%s"
              .formatted(file, unknown.map(it -> "\n" + it).orElse("")));
    }
    SettingWarnings.print(unknown.stream().toList());
  }

  /** Names the cluster before a destructive change, once, if the command line did not select it. */
  public void announceFallback() {
    String source =
        selection().fallbackAddress().isPresent() ? "DURE_BOOTSTRAP" : "the default address";
    if (isFallback) {
      TerminalOutput.standardError()
          .line("using the cluster at %s (%s)".formatted(bootstrap, source));
    }
    isFallback = false;
  }

  /** Returns the cluster that the options, the environment, or the default profile select. */
  public ClusterSelection selection() {
    if (selection.isEmpty()) {
      Optional<String> address = isGiven("--bootstrap") ? Optional.of(bootstrap) : Optional.empty();
      selection =
          Optional.of(ClusterSelection.of(address, commandConfig, profile, System.getenv()));
    }
    return selection.get();
  }

  /** Returns the given options that select the cluster, each followed by a space, for a hint. */
  public String selectionOptions() {
    return (isGiven("--bootstrap") ? "-b " + ShellWord.quote(bootstrap()) + " " : "")
        + commandConfig
            .map(it -> "--command-config " + ShellWord.quote(it.toString()) + " ")
            .orElse("")
        + profile.map(it -> "--profile " + it + " ").orElse("");
  }

  /** Adds {@link #selectionOptions} to the commands in a broker's message that lack them. */
  public String addressCommands(String text) {
    return text.replaceAll(
        "dure (doctor|(mirror|backup|group|queue|config) [a-z][a-z-]*+)(?!( --\\w+)? (-b|--command-|--profile))",
        "$0" + Matcher.quoteReplacement((" " + selectionOptions()).stripTrailing()));
  }

  /** Returns the file with the connection settings, if any. */
  public Optional<Path> clientFile() {
    connection();
    return clientFile;
  }

  public boolean isGiven(String option) {
    return command != null && command.commandLine().getParseResult().hasMatchedOption(option);
  }

  /** Returns the comma-separated bootstrap addresses. */
  public String bootstrap() {
    connection();
    return bootstrap;
  }

  /** Returns the user that the command authenticates as, or empty if it does not use a password. */
  public Optional<String> loginName() {
    return Optional.ofNullable(connection().get(JaasEntry.KEY))
        .flatMap(JaasEntry::parse)
        .map(entry -> entry.options().get("username"));
  }

  private Map<String, String> read(Path file) {
    try {
      return ClientSettings.read(file.toString(), System.getenv());
    } catch (ConfigException e) {
      throw new CommandException(
          "cannot read %s %s: %s"
              .formatted(
                  selection().profile().isPresent() ? "profile" : "--command-config",
                  file,
                  e.getMessage()));
    }
  }

  /** Uses the timeout from the client file unless {@code --timeout} is given. */
  private void adoptTimeout(Map<String, String> file) {
    if (!isGiven("--timeout")) {
      timeoutMs =
          millis(file, API_TIMEOUT)
              .orElse(Math.max(timeoutMs, millis(file, REQUEST_TIMEOUT).orElse(0)));
    }
  }

  private static Optional<Integer> millis(Map<String, String> file, String key) {
    try {
      return Optional.ofNullable(file.get(key)).map(Integer::valueOf);
    } catch (NumberFormatException e) {
      throw new CommandException(
          "%s=%s in --command-config is not a number of milliseconds"
              .formatted(key, file.get(key)));
    }
  }

  /** Returns the socket factory for requests that the Kafka clients do not support. */
  public ClientSockets sockets() {
    if (sockets.isEmpty()) {
      sockets = Optional.of(ClientSockets.of(connection()));
    }
    return sockets.get();
  }

  public ConnectionProbe probe() {
    return new ConnectionProbe(sockets());
  }

  public boolean json() {
    return format == Format.JSON;
  }

  /** Prints the result as JSON or as text. */
  public void print(Object json, String text) {
    TerminalOutput.standard().lines(json() ? Json.write(json) : text);
  }

  public Admin admin() {
    return Admin.create(client());
  }

  /**
   * Returns the client for Dure's admin API. Fails under the same conditions as {@link #client}.
   */
  public DureAdmin dureAdmin() {
    if (dureAdmin.isEmpty()) {
      client();
    }
    return dureAdmin.orElseThrow();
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
    return leaderless.flatMap(it -> it.describe(topics));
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
    if (!isGiven("--timeout") && !unresponsive.isEmpty()) {
      throw new CommandException(unresponsive.describe());
    }
  }

  /**
   * Returns the settings for a Kafka client. Fails immediately if no broker is listening, whereas a
   * client would retry until its timeout.
   */
  public Map<String, Object> client() {
    List<String> responding = respondingAddresses();
    answering = responding.stream().findFirst();
    if (command != null && DESTRUCTIVE.contains(command.commandLine().getCommandName())) {
      announceFallback();
    }
    unresponsive =
        answering
            .map(address -> UnresponsiveBrokers.probe(address, sockets(), true))
            .orElse(UnresponsiveBrokers.NONE);
    var settings = new HashMap<String, Object>();
    settings.put(CommonClientConfigs.CLIENT_ID_CONFIG, "dure-cli");
    settings.put(CommonClientConfigs.REQUEST_TIMEOUT_MS_CONFIG, Math.min(timeoutMs, 5_000));
    settings.put(CommonClientConfigs.RECONNECT_BACKOFF_MAX_MS_CONFIG, 500);
    settings.put(CommonClientConfigs.RETRY_BACKOFF_MS_CONFIG, 20);
    settings.put(CommonClientConfigs.SOCKET_CONNECTION_SETUP_TIMEOUT_MS_CONFIG, CONNECT_TIMEOUT_MS);
    settings.put("enable.metrics.push", false);
    settings.put("metric.reporters", "");
    if (!unresponsive.isEmpty()) {
      // The client also tries the unresponsive brokers, so use shorter timeouts.
      settings.put(CommonClientConfigs.REQUEST_TIMEOUT_MS_CONFIG, Math.min(timeoutMs, 2_000));
      settings.put(CommonClientConfigs.SOCKET_CONNECTION_SETUP_TIMEOUT_MS_CONFIG, PROBE_TIMEOUT_MS);
    }
    settings.putAll(connection());
    int longestRequestMs = Math.max(Math.min(timeoutMs, 5_000), timeoutMs - LINGER_MARGIN_MS);
    millis(connection(), REQUEST_TIMEOUT)
        .ifPresent(ms -> settings.put(REQUEST_TIMEOUT, Math.min(ms, longestRequestMs)));
    settings.put(API_TIMEOUT, timeoutMs);
    // A client picks its addresses at random, and would wait for its timeout at each silent one.
    settings.put(
        BOOTSTRAP_SERVERS, responding.isEmpty() ? bootstrap() : String.join(",", responding));
    List<String> addresses =
        Stream.concat(responding.stream(), Stream.of(bootstrap().split(","))).distinct().toList();
    dureAdmin = Optional.of(new DureAdmin(addresses, Map.copyOf(settings), sockets(), timeoutMs));
    leaderless = Optional.of(new LeaderlessPartitions(Map.copyOf(settings)));
    return settings;
  }

  /**
   * Probes the bootstrap addresses. If no cluster is selected and the local broker does not
   * respond, replaces it with the other brokers of its cluster.
   */
  public Map<String, Result> probeBootstrap() {
    Map<String, Result> results = probeAll(bootstrap(), PROBE_TIMEOUT_MS);
    if (!selection().isEmpty() || !ConnectionProbe.responding(results).isEmpty()) {
      return results;
    }
    Optional<String> others = LocalBrokers.others(bootstrap);
    Map<String, Result> local =
        others.map(it -> probeAll(it, FALLBACK_TIMEOUT_MS)).orElse(Map.of());
    if (ConnectionProbe.responding(local).isEmpty()) {
      return results;
    }
    TerminalOutput.standardError()
        .line(
            "warning: no broker is reachable at %s; using other brokers of the same cluster: %s"
                .formatted(bootstrap, others.orElseThrow()));
    bootstrap = others.orElseThrow();
    return local;
  }

  private Map<String, Result> probeAll(String commaSeparated, int waitMs) {
    List<String> addresses = List.of(commaSeparated.split(","));
    String source = isGiven("--bootstrap") ? "-b" : BOOTSTRAP_SERVERS;
    addresses.forEach(it -> ClusterSelection.requireValid(it, source));
    return probe().probeAll(addresses, waitMs);
  }

  /**
   * Returns the bootstrap addresses that respond, or none if brokers accept connections but do not
   * respond.
   */
  private List<String> respondingAddresses() {
    Map<String, Result> results = probeBootstrap();
    List<String> responding = ConnectionProbe.responding(results);
    if (!responding.isEmpty()) {
      return BootstrapBrokers.select(responding, sockets());
    }
    boolean slow = false;
    Optional<String> closed = Optional.empty();
    Optional<String> nonKafkaAddress = Optional.empty();
    for (Map.Entry<String, Result> each : results.entrySet()) {
      String address = each.getKey();
      switch (each.getValue()) {
        case Result.Unresponsive _ -> slow = true;
        case Result.Closed end ->
            closed = Optional.of(address + ": " + ConnectionProbe.describe(end));
        case Result.NotKafka _ -> nonKafkaAddress = Optional.of(address);
        case Result.NeedsTls _ ->
            throw new CommandException(
                ("the broker at %s requires TLS%nPass the client settings with"
                        + " --command-config FILE (security.protocol=SSL, ssl.truststore.location=…).")
                    .formatted(address));
        case Result.TlsFailed(String why) ->
            throw new CommandException(
                ("TLS handshake with %s failed: %s%nCheck that the broker uses TLS, and that"
                        + " --command-config specifies the CA that signed the broker's certificate and,"
                        + " if the broker requires one, a client certificate.")
                    .formatted(address, why));
        case Result.Kafka _, Result.Unresolved _, Result.Rejected _ -> {}
      }
    }
    if (slow) {
      return List.of();
    }
    if (closed.isPresent()) {
      throw new CommandException(
          "%s%nThe broker's log shows the cause. To recover from a lockout, see docs/quotas.md.%s"
              .formatted(
                  closed.get(),
                  LocalBrokers.adviceToUseOthers(bootstrap())
                      .map(it -> System.lineSeparator() + it)
                      .orElse("")));
    }
    if (nonKafkaAddress.isPresent()) {
      throw new CommandException(
          ("%s is not a Kafka port%nIt may be a broker's console port. Connect to the port"
                  + " that the broker was given with --listen (default: 9092).")
              .formatted(nonKafkaAddress.get()));
    }
    throw new CommandException(
        "no broker is reachable at "
            + bootstrap()
            + System.lineSeparator()
            + selection()
                .profile()
                .map(name ->
                    "This is the address of profile "
                        + name
                        + ". Select another cluster with -b or --profile.")
                .orElseGet(() -> LocalBrokers.advice(bootstrap())));
  }
}
