package io.dure.cli.client;

import io.dure.base.Json;
import io.dure.cli.client.ClientPath.End;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.config.ConfigException;
import io.dure.config.file.ClientSettings;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.config.SaslConfigs;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options of every command that connects to a cluster. */
public final class ClusterOptions {
  /**
   * How long to wait for the first answer. A broker that takes longer may still answer the client.
   */
  private static final int ANSWER_MS = 1_000;

  private static final String BOOTSTRAP_SERVERS = CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG;

  private static final String REQUEST_TIMEOUT = CommonClientConfigs.REQUEST_TIMEOUT_MS_CONFIG;
  private static final String API_TIMEOUT = CommonClientConfigs.DEFAULT_API_TIMEOUT_MS_CONFIG;

  /** Clients require their overall timeout to cover a request and the producer's linger time. */
  private static final int LINGER_MARGIN_MS = 100;

  private static final Pattern LOGIN_NAME =
      Pattern.compile("\\busername\\s*=\\s*(?:([\"'])((?:\\\\.|.)*?)\\1|([^\\s;]+))");

  public enum Format {
    TEXT,
    JSON
  }

  @Option(
      names = {"-b", "--bootstrap"},
      paramLabel = "HOST:PORT",
      defaultValue = "127.0.0.1:9092",
      description =
          "Any broker of the cluster, or several with commas (default: as in --command-config, or"
              + " ${DEFAULT-VALUE}).")
  public String bootstrap = "127.0.0.1:9092";

  @Option(
      names = {"-o", "--output"},
      paramLabel = "FORMAT",
      defaultValue = "text",
      description = "text or json (default ${DEFAULT-VALUE}).")
  Format format = Format.TEXT;

  @Option(
      names = "--timeout",
      paramLabel = "MS",
      defaultValue = "10000",
      description = "Milliseconds to wait for the cluster (default ${DEFAULT-VALUE}).")
  public int timeoutMs = 10_000;

  @Spec(Spec.Target.MIXEE)
  @Nullable
  public CommandSpec command;

  private SilentBrokers silent = SilentBrokers.NONE;

  @Option(
      names = "--command-config",
      paramLabel = "FILE",
      description =
          "A user's client file, or other settings for the connection, as for Kafka's own tools.")
  public Optional<Path> commandConfig = Optional.empty();

  /** That of {@link #commandConfig}, or the one that was found without it. */
  private Optional<Path> clientFile = Optional.empty();

  private Optional<Map<String, String>> fromFile = Optional.empty();
  private Optional<ClientSockets> sockets = Optional.empty();

  /** Created with the settings of the Kafka client. */
  private Optional<DureAdmin> dureAdmin = Optional.empty();

  /**
   * The settings of {@code --command-config}; none without it. Its addresses are in force unless
   * {@code -b} is given.
   */
  public Map<String, String> connection() {
    if (fromFile.isEmpty()) {
      clientFile = commandConfig.or(() -> LocalClientFile.find(bootstrap, !isGiven("--bootstrap")));
      fromFile = Optional.of(clientFile.map(ClusterOptions::read).orElse(Map.of()));
      adoptTimeout(fromFile.get());
      String addresses = fromFile.get().getOrDefault(BOOTSTRAP_SERVERS, "").replace(" ", "");
      if (!addresses.isEmpty() && !isGiven("--bootstrap")) {
        bootstrap = addresses;
      }
      if (commandConfig.isEmpty() && !isGiven("--bootstrap")) {
        bootstrap = LocalBrokers.orOthers(bootstrap);
      }
    }
    return fromFile.get();
  }

  /** The file with the settings of the connection; empty if there is none. */
  public Optional<Path> clientFile() {
    connection();
    return clientFile;
  }

  public boolean isGiven(String option) {
    return command != null && command.commandLine().getParseResult().hasMatchedOption(option);
  }

  /** Any broker's address, or several with commas. */
  public String bootstrap() {
    connection();
    return bootstrap;
  }

  /** The user that the command logs in as; empty if it does not log in with a password. */
  public Optional<String> loginName() {
    Matcher name = LOGIN_NAME.matcher(connection().getOrDefault(SaslConfigs.SASL_JAAS_CONFIG, ""));
    if (!name.find()) {
      return Optional.empty();
    }
    boolean isQuoted = name.group(1) != null;
    return Optional.of(isQuoted ? name.group(2).replaceAll("\\\\(.)", "$1") : name.group(3));
  }

  private static Map<String, String> read(Path file) {
    try {
      return ClientSettings.read(file.toString(), System.getenv());
    } catch (ConfigException e) {
      throw new CommandException("cannot read --command-config " + file + ": " + e.getMessage());
    }
  }

  /** Without {@code --timeout}, a command waits as long as the client file specifies. */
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

  /** Opens connections for requests that no Kafka client makes. */
  public ClientSockets sockets() {
    if (sockets.isEmpty()) {
      sockets = Optional.of(ClientSockets.of(connection()));
    }
    return sockets.get();
  }

  public ClientPath path() {
    return new ClientPath(sockets());
  }

  public boolean json() {
    return format == Format.JSON;
  }

  /** Prints the result as JSON or as text. */
  public void say(Object json, String text) {
    TerminalOutput.standard().lines(json() ? Json.write(json) : text);
  }

  public Admin admin() {
    return Admin.create(client());
  }

  /** Returns the client of Dure's admin API. Fails as {@link #client} does. */
  public DureAdmin dureAdmin() {
    if (dureAdmin.isEmpty()) {
      client();
    }
    return dureAdmin.orElseThrow();
  }

  /** The brokers that did not answer when the client was created. */
  public SilentBrokers silent() {
    return silent;
  }

  /** As {@link #admin}, for what needs a majority of the brokers. */
  public Admin majorityAdmin() {
    Map<String, Object> settings = client();
    requireMajority();
    return Admin.create(settings);
  }

  /**
   * Fails if too few brokers answered when the client was created. With {@code --timeout} the
   * command waits for them instead.
   */
  public void requireMajority() {
    if (!isGiven("--timeout") && !silent.isEmpty()) {
      throw new CommandException(silent.words());
    }
  }

  /**
   * Returns the settings for a Kafka client. Fails at once if no broker listens, while a client
   * would try until its timeout.
   */
  public Map<String, Object> client() {
    Optional<String> answering = answeringAddress();
    silent =
        answering
            .map(address -> SilentBrokers.seenFrom(address, sockets()))
            .orElse(SilentBrokers.NONE);
    var settings = new HashMap<String, Object>();
    settings.put(CommonClientConfigs.CLIENT_ID_CONFIG, "dure-cli");
    settings.put(CommonClientConfigs.REQUEST_TIMEOUT_MS_CONFIG, Math.min(timeoutMs, 5_000));
    settings.put(CommonClientConfigs.RECONNECT_BACKOFF_MAX_MS_CONFIG, 500);
    settings.put(CommonClientConfigs.RETRY_BACKOFF_MS_CONFIG, 20);
    settings.put("enable.metrics.push", false);
    settings.put("metric.reporters", "");
    if (!silent.isEmpty()) {
      // The client tries these brokers, too.
      settings.put(CommonClientConfigs.REQUEST_TIMEOUT_MS_CONFIG, Math.min(timeoutMs, 2_000));
      settings.put(CommonClientConfigs.SOCKET_CONNECTION_SETUP_TIMEOUT_MS_CONFIG, ANSWER_MS);
    }
    settings.putAll(connection());
    int longestRequestMs = Math.max(Math.min(timeoutMs, 5_000), timeoutMs - LINGER_MARGIN_MS);
    millis(connection(), REQUEST_TIMEOUT)
        .ifPresent(ms -> settings.put(REQUEST_TIMEOUT, Math.min(ms, longestRequestMs)));
    settings.put(API_TIMEOUT, timeoutMs);
    settings.put(BOOTSTRAP_SERVERS, bootstrap());
    List<String> addresses =
        Stream.concat(answering.stream(), Stream.of(bootstrap().split(","))).distinct().toList();
    dureAdmin = Optional.of(new DureAdmin(addresses, Map.copyOf(settings), sockets(), timeoutMs));
    return settings;
  }

  /** Returns the first bootstrap address that answers; empty if brokers only accept connections. */
  private Optional<String> answeringAddress() {
    boolean slow = false;
    Optional<String> stranger = Optional.empty();
    for (String address : bootstrap().split(",")) {
      int colon = address.lastIndexOf(':');
      if (colon < 1 || !address.substring(colon + 1).matches("\\d{1,5}")) {
        throw new CommandException("-b takes HOST:PORT, not " + address);
      }
      switch (path().walk(address, ANSWER_MS)) {
        case End.Kafka _ -> {
          return Optional.of(address);
        }
        case End.Silent _ -> slow = true;
        case End.NotKafka _ -> stranger = Optional.of(address);
        case End.NeedsTls _ ->
            throw new CommandException(
                "the broker at %s takes TLS only%nName a file with the client's settings: --command-config FILE (security.protocol=SSL, ssl.truststore.location=…)."
                    .formatted(address));
        case End.TlsFailed(String why) ->
            throw new CommandException(
                "the TLS handshake with %s fails: %s%nDoes --command-config name the authority of the broker's certificate and, if the broker wants one, a certificate? Does the broker use TLS?"
                    .formatted(address, why));
        case End.Unresolved _, End.Refused _ -> {
          // The next address may answer.
        }
      }
    }
    if (slow) {
      return Optional.empty();
    }
    if (stranger.isPresent()) {
      throw new CommandException(
          "what answers at %s is no broker%nIs it a broker's console? Clients go to the port that the broker was given with --listen (9092 if none was)."
              .formatted(stranger.get()));
    }
    throw new CommandException(
        "no broker answers at "
            + bootstrap()
            + System.lineSeparator()
            + LocalBrokers.advice(bootstrap()));
  }
}
