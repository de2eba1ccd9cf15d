package io.dure.server.config;

import io.dure.config.ConfigException;
import io.dure.config.NodeKeys;
import io.dure.config.SecurityKeys;
import io.dure.config.Setting;
import io.dure.config.Settings;
import io.dure.config.file.SettingsFile;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Parses the command line of {@code dure start} to settings. Flags are short names of settings, and
 * win over the file given with {@code --config}.
 */
public final class Arguments {
  static final String HELP =
      """
      Usage: dure start [--node ID] [--listen HOST:PORT] [--advertise HOST:PORT] [--data DIR]
                        [--cluster HOST:PORT,HOST:PORT,...] [--join HOST:PORT,...]
                        [--secure] [--token TOKEN|FILE]
                        [--console HOST:PORT|off] [--config FILE] [--env] [-c key=value ...]

      Runs one broker in this process. Without any flag: a cluster of one, at 127.0.0.1:9092, data in ./dure-data.

        --node ID        this node's number in the cluster; who joins gets a free one, which its data folder keeps
        --listen         where it listens, for clients and for the other nodes; SSL://HOST:PORT with TLS
        --advertise      the address that clients and other nodes are told to use
        --data DIR       where it keeps all it stores
        --cluster        the founding members, the same list on each: HOST:PORT or ID@HOST:PORT
        --join           members of a running cluster that this node joins
        --secure         makes a secure cluster: TLS, logins and access lists, with a user admin; see docs/security.md
        --token          lets this node into a secure cluster: what ./dure token prints there, or a file with it
        --console        where its console, /metrics and /health are served
        --config FILE    settings, key=value on each line
        --env            settings from variables, too: DURE_NUM_PARTITIONS, or KAFKA_… and KAFKA_CFG_… as Kafka's images have
        -c key=value     one setting; Kafka's names where the meaning is Kafka's
        --defaults FILE, --default key=value
                         settings that apply only if no other setting decides the same; the container image uses them

      Settings:
      """;

  private static final Map<String, String> FLAGS =
      Map.of(
          "--node", NodeKeys.NODE_ID.key(),
          "--listen", NodeKeys.LISTENERS.key(),
          "--advertise", NodeKeys.ADVERTISED_LISTENERS.key(),
          "--data", NodeKeys.LOG_DIRS.key(),
          "--cluster", NodeKeys.CLUSTER.key(),
          "--join", NodeKeys.JOIN.key(),
          "--secure", SecurityKeys.SECURE.key(),
          "--token", SecurityKeys.JOIN_TOKEN.key(),
          "--console", NodeKeys.CONSOLE.key());

  /** The character that the JVM puts for each byte that the locale cannot decode. */
  private static final char UNREADABLE = '\ufffd';

  private static final String ENVIRONMENT = "--env";

  private final Map<String, String> defaults = new HashMap<>();
  private final Map<String, String> fromFile = new HashMap<>();
  private final Map<String, String> fromFlags = new HashMap<>();

  private Arguments() {}

  public static boolean asksForHelp(List<String> args) {
    return args.contains("--help") || args.contains("-h");
  }

  public static String help() {
    var text = new StringBuilder(HELP);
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

  static Map<String, String> settings(List<String> args) throws ConfigException {
    return settings(args, Map.of());
  }

  /**
   * @param variables of the environment, which count only with {@code --env}
   */
  public static Map<String, String> settings(List<String> args, Map<String, String> variables)
      throws ConfigException {
    for (String arg : args) {
      if (arg.indexOf(UNREADABLE) >= 0) {
        throw new ConfigException(
            arg
                + " has letters that cannot be read here; set a locale for them, for example"
                + " LC_ALL=C.UTF-8");
      }
    }
    boolean environment = false;
    var arguments = new Arguments();
    for (int i = 0; i < args.size(); i++) {
      String flag = args.get(i);
      int equals = flag.startsWith("--") ? flag.indexOf('=') : -1;
      if (equals > 0) {
        arguments.take(flag.substring(0, equals), flag.substring(equals + 1));
      } else if (flag.equals("--secure")) {
        arguments.take(flag, "true");
      } else if (flag.equals(ENVIRONMENT)) {
        environment = true;
      } else if (i + 1 < args.size()) {
        arguments.take(flag, args.get(++i));
      } else {
        throw new ConfigException(flag + " needs a value, or is not known; see dure start --help");
      }
    }
    var sources =
        new SettingSources(
            arguments.defaults,
            arguments.fromFile,
            environment ? variables : Map.of(),
            arguments.fromFlags);
    Map<String, String> all = sources.combine(variables);
    ZooKeeperSettings.rejectCluster(all);
    return all;
  }

  private void take(String flag, String value) throws ConfigException {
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
      throw new ConfigException("unknown flag " + flag + "; see dure start --help");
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
      throw new ConfigException(flag + " " + pair + " is refused: it takes key=value");
    }
    String key = pair.substring(0, equals).trim();
    Optional<String> similar = UnusedSettings.similar(key);
    if (similar.isPresent()) {
      throw new ConfigException(
          "%s %s is refused: there is no setting %s; did you mean %s?"
              .formatted(flag, pair, key, similar.get()));
    }
    into.put(key, pair.substring(equals + 1));
  }
}
