package io.dure.server.config;

import io.dure.config.ConfigException;
import io.dure.config.NodeKeys;
import io.dure.config.SecurityKeys;
import io.dure.config.Setting;
import io.dure.config.Settings;
import io.dure.config.file.SettingsFile;
import io.dure.text.ProgramName;
import io.dure.text.Units;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Parses the command line of {@code dure start} into settings. Options are short names for
 * settings, and take precedence over the file specified with {@code --config}.
 */
public final class Arguments {
  static final String HELP =
      """
      Usage: dure start [OPTIONS]

      Start a broker in the foreground. Without options, it is a cluster of one broker
      on 127.0.0.1:9092.

      Examples:
        # One of three founding brokers
        %1$s start --node 1 --listen a:9092 --cluster a:9092,b:9092,c:9092
        # A new broker for a running cluster
        %1$s start --listen d:9092 --join a:9092
        # With the settings of a file
        %1$s start --config /etc/dure/dure.properties

      Options:
        --data DIR               The data directory (default: dure-data).
        --node ID                The broker ID. By default, a joining broker gets an
                                 unused one, which its data directory stores.
        --secure                 Enable TLS, authentication and ACLs, and create the
                                 user admin. See docs/secure/overview.md.
        --config FILE            Read settings from a properties file.
        -c KEY=VALUE             Set one setting. May be repeated.
        --env                    Also read environment variables: DURE_NUM_PARTITIONS,
                                 or KAFKA_... and KAFKA_CFG_... as in Kafka's images.
        --defaults FILE, --default KEY=VALUE
                                 Defaults that any other setting overrides.
        --list-settings          Print all settings with their defaults, and exit.

      Connection:
        --listen HOST:PORT       The address to listen on for clients and other
                                 brokers. SSL://HOST:PORT enables TLS.
        --advertise HOST:PORT    The address that clients and other brokers receive.
        --cluster HOST:PORT,...  The founding members, optionally as ID@HOST:PORT. Use
                                 the same list on each.
        --join HOST:PORT,...     Members of a running cluster to join.
        --token TOKEN|FILE       The join token of a secure cluster, or a file that
                                 contains it.
        --console HOST:PORT|off  The address of the console, /metrics and /health.
        --registry HOST:PORT     The address of the schema registry (default: off).
      """
          .formatted(ProgramName.DURE);

  private static final Map<String, String> FLAGS =
      Map.of(
          "--node",
          NodeKeys.NODE_ID.key(),
          "--listen",
          NodeKeys.LISTENERS.key(),
          "--advertise",
          NodeKeys.ADVERTISED_LISTENERS.key(),
          "--data",
          NodeKeys.LOG_DIRS.key(),
          "--cluster",
          NodeKeys.CLUSTER.key(),
          "--join",
          NodeKeys.JOIN.key(),
          "--secure",
          SecurityKeys.SECURE.key(),
          "--token",
          SecurityKeys.JOIN_TOKEN.key(),
          "--console",
          NodeKeys.CONSOLE.key(),
          "--registry",
          NodeKeys.REGISTRY.key());

  /** The character that the JVM substitutes for each byte that the locale cannot decode. */
  private static final char UNREADABLE = '\ufffd';

  private static final String ENVIRONMENT = "--env";

  private final Map<String, String> defaults = new HashMap<>();
  private final Map<String, String> fromFile = new HashMap<>();
  private final Map<String, String> fromFlags = new HashMap<>();

  private Arguments() {}

  /** Returns the text to print instead of starting a broker, if the arguments ask for one. */
  public static Optional<String> help(List<String> args) {
    if (args.contains("--help") || args.contains("-h")) {
      return Optional.of(HELP);
    }
    return args.contains("--list-settings") ? Optional.of(listSettings()) : Optional.empty();
  }

  private static String listSettings() {
    var text = new StringBuilder();
    for (Setting<?> setting : Settings.STARTUP) {
      text.append(
          "  %s=%s  (%s%s)%n      %s%n"
              .formatted(
                  setting.key(),
                  Config.defaultOf(setting),
                  setting.type().range(),
                  setting.type().unit().isEmpty() ? "" : " " + setting.type().unit(),
                  setting.text()));
    }
    return text.toString();
  }

  /**
   * @param variables the environment variables, which are used only with {@code --env}
   */
  public static Map<String, String> settings(List<String> args, Map<String, String> variables)
      throws ConfigException {
    for (String arg : args) {
      if (arg.indexOf(UNREADABLE) >= 0) {
        throw new ConfigException(
            arg
                + " contains characters that the current locale cannot decode; set a suitable"
                + " locale, for example LC_ALL=C.UTF-8");
      }
    }
    boolean environment = false;
    var arguments = new Arguments();
    for (int i = 0; i < args.size(); i++) {
      String flag = args.get(i);
      int equals = flag.startsWith("--") ? flag.indexOf('=') : -1;
      if (equals > 0) {
        arguments.applyOption(flag.substring(0, equals), flag.substring(equals + 1));
      } else if (flag.equals("--secure")) {
        arguments.applyOption(flag, "true");
      } else if (flag.equals(ENVIRONMENT)) {
        environment = true;
      } else if (i + 1 < args.size()) {
        arguments.applyOption(flag, args.get(++i));
      } else {
        throw new ConfigException(
            flag + " is an unknown option or requires a value; see dure start --help");
      }
    }
    var sources =
        new SettingSources(
            arguments.defaults,
            arguments.fromFile,
            environment ? variables : Map.of(),
            arguments.fromFlags);
    Map<String, String> all = sources.combine(variables);
    ZooKeeperSettings.rejectCluster(all, new ImageVariables(sources.variables()));
    return all;
  }

  private void applyOption(String flag, String value) throws ConfigException {
    String key = FLAGS.get(flag);
    if (key != null) {
      fromFlags.put(key, value);
    } else if (flag.equals("-c")) {
      pair(flag, value, fromFlags);
    } else if (flag.equals("--default")) {
      pair(flag, value, defaults);
    } else if (flag.equals("--defaults")) {
      defaults.putAll(read(flag, value));
    } else if (flag.equals("--config")) {
      fromFile.putAll(read(flag, value));
    } else {
      throw new ConfigException("unknown option " + flag + "; see dure start --help");
    }
  }

  private static Map<String, String> read(String flag, String file) throws ConfigException {
    try {
      return SettingsFile.read(file);
    } catch (ConfigException e) {
      throw new ConfigException("cannot read %s %s: %s".formatted(flag, file, e.getMessage()));
    }
  }

  private static void pair(String flag, String pair, Map<String, String> into)
      throws ConfigException {
    int equals = pair.indexOf('=');
    if (equals < 1) {
      throw new ConfigException(flag + " " + pair + " is invalid: expected key=value");
    }
    String key = pair.substring(0, equals).trim();
    Optional<String> similar = UnusedSettings.similar(key);
    if (similar.isPresent()) {
      throw new ConfigException(
          "%s %s is invalid: unknown setting %s; did you mean %s?"
              .formatted(flag, pair, key, similar.get()));
    }
    try {
      into.put(key, Units.parse(key, pair.substring(equals + 1)));
    } catch (IllegalArgumentException e) {
      throw new ConfigException("%s %s is invalid: %s".formatted(flag, pair, e.getMessage()));
    }
  }
}
