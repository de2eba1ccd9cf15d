package io.dure.cli.local;

import static io.dure.text.ProgramName.DURE;

import io.dure.cli.terminal.CommandException;
import io.dure.config.ConfigException;
import io.dure.config.NodeKeys;
import io.dure.config.file.SettingsFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import picocli.CommandLine.Option;

/** The settings that {@code dure up} passes to all of its brokers, which validate the values. */
final class UpSettings {
  /** Settings that differ between brokers, and the option of {@code up} that determines them. */
  private static final Map<String, String> OPTIONS =
      Map.of(
          "listeners",
          "--port",
          "port",
          "--port",
          "log.dirs",
          "--data",
          "log.dir",
          "--data",
          "console",
          "--console",
          "registry",
          "--registry",
          "secure",
          "--secure",
          "cluster",
          "--nodes",
          "controller.quorum.voters",
          "--nodes");

  /** Settings that differ between brokers and have no corresponding option. */
  private static final Set<String> FIXED =
      Set.of(
          "node.id",
          "broker.id",
          "host.name",
          "advertised.listeners",
          "advertised.port",
          "metadata.log.dir",
          "join",
          "join.token");

  @Option(
      names = "-c",
      paramLabel = "KEY=VALUE",
      description = "Set a broker setting on all brokers. Can be repeated, and overrides --config.")
  List<String> pairs = new ArrayList<>();

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description = "Read broker settings from a file, one key=value per line.")
  Optional<Path> file = Optional.empty();

  /** Returns the corresponding options of {@code dure start}. */
  List<String> arguments() {
    var arguments = new ArrayList<String>();
    file.ifPresent(path -> {
      keys(path).forEach(key -> requireShared(key, key + " in " + path));
      arguments.addAll(List.of("--config", path.toAbsolutePath().toString()));
    });
    for (String pair : pairs) {
      int equals = pair.indexOf('=');
      if (equals < 1) {
        throw new CommandException("-c " + pair + " is invalid: expected KEY=VALUE");
      }
      String key = pair.substring(0, equals).strip();
      requireShared(key, "-c " + key);
      arguments.addAll(List.of("-c", pair));
    }
    String posts = NodeKeys.REGISTRY_PRODUCE.key();
    if (pairs.stream().noneMatch(it -> it.strip().startsWith(posts))
        && file.filter(it -> keys(it).contains(posts)).isEmpty()) {
      arguments.addAll(List.of("-c", posts + "=true"));
    }
    return arguments;
  }

  private static Set<String> keys(Path file) {
    if (Files.exists(file) && !Files.isRegularFile(file)) {
      throw new CommandException(
          "--config " + file + " must be a regular file, because every broker reads it");
    }
    try {
      return new TreeSet<>(SettingsFile.read(file.toString()).keySet());
    } catch (ConfigException e) {
      throw new CommandException("cannot read --config %s: %s".formatted(file, e.getMessage()));
    }
  }

  private static void requireShared(String key, String source) {
    String option = OPTIONS.get(key);
    if (option != null || FIXED.contains(key)) {
      throw new CommandException(
          "%s is not supported, because up determines this setting for each broker; %s"
              .formatted(
                  source,
                  option != null
                      ? "use " + option + " instead"
                      : "remove it, or start the brokers individually with " + DURE + " start"));
    }
  }
}
