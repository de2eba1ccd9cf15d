package io.dure.cli.client;

import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.SettingWarnings;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.client.JaasEntry;
import io.dure.config.ConfigException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.CommonClientConfigs;

/** The addresses and client settings of the selected cluster. */
public final class ConnectionSettings {
  static final String BOOTSTRAP_SERVERS = CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG;
  static final String REQUEST_TIMEOUT = CommonClientConfigs.REQUEST_TIMEOUT_MS_CONFIG;
  static final String API_TIMEOUT = CommonClientConfigs.DEFAULT_API_TIMEOUT_MS_CONFIG;

  private final ClusterSelection selection;
  private final Optional<Path> clientFile;
  private final Map<String, String> fromFile;
  private String bootstrap;

  /** Whether neither an option nor the client file has an address, until that is announced. */
  private boolean isFallback;

  /** Reads the client file. Its bootstrap addresses are used unless {@code -b} is given. */
  ConnectionSettings(ClusterSelection selection, String defaultAddress) {
    this.selection = selection;
    Optional<String> given = selection.address().map(ClusterSelection::withPorts);
    clientFile =
        selection
            .file()
            .or(() -> LocalClientFile.find(given.orElse(defaultAddress), given.isEmpty()));
    fromFile = clientFile.map(this::read).orElse(Map.of());
    Optional<String> named =
        given.or(
            () -> Optional.ofNullable(fromFile.get(BOOTSTRAP_SERVERS)).filter(it -> !it.isEmpty()));
    isFallback = named.isEmpty();
    selection.file().ifPresent(file -> checkKeys(file, fromFile.keySet()));
    bootstrap =
        named
            .or(selection::fallbackAddress)
            .map(ClusterSelection::withPorts)
            .orElse(defaultAddress);
  }

  /** Returns the selected client file, or otherwise the file that was detected automatically. */
  public Optional<Path> clientFile() {
    return clientFile;
  }

  /** Returns the settings in the client file, or an empty map if there is no file. */
  public Map<String, String> fromFile() {
    return fromFile;
  }

  /** Returns the comma-separated bootstrap addresses. */
  public String bootstrap() {
    return bootstrap;
  }

  /** Makes further clients connect to other brokers of the same cluster. */
  public void replaceBootstrap(String addresses) {
    bootstrap = addresses;
  }

  /** Returns the timeout that the client file requires. */
  int timeoutMs(int defaultMs) {
    return millis(API_TIMEOUT).orElse(Math.max(defaultMs, millis(REQUEST_TIMEOUT).orElse(0)));
  }

  Optional<Integer> millis(String key) {
    try {
      return Optional.ofNullable(fromFile.get(key)).map(Integer::valueOf);
    } catch (NumberFormatException e) {
      throw new CommandException(
          "%s=%s in --command-config is not a number of milliseconds"
              .formatted(key, fromFile.get(key)));
    }
  }

  /** Returns the user that the command authenticates as, or empty if it does not use a password. */
  public Optional<String> loginName() {
    return Optional.ofNullable(fromFile.get(JaasEntry.KEY))
        .flatMap(JaasEntry::parse)
        .map(entry -> entry.options().get("username"));
  }

  /** Names the cluster before a destructive change, once, if the command line did not select it. */
  public void announceFallback() {
    String source =
        selection.fallbackAddress().isPresent() ? "DURE_BOOTSTRAP" : "the default address";
    if (isFallback) {
      TerminalOutput.standardError()
          .line("using the cluster at %s (%s)".formatted(bootstrap, source));
    }
    isFallback = false;
  }

  private Map<String, String> read(Path file) {
    try {
      return ClientSettings.read(file.toString(), System.getenv());
    } catch (ConfigException e) {
      throw new CommandException(
          "cannot read %s %s: %s"
              .formatted(
                  selection.profile().isPresent() ? "profile" : "--command-config",
                  file,
                  e.getMessage()));
    }
  }

  private void checkKeys(Path file, Set<String> keys) {
    Optional<String> unknown =
        ClientKeys.unknown(keys).map(it -> "unknown settings in " + file + ": " + it);
    boolean selectsNothing = keys.isEmpty() && selection.fallbackAddress().isEmpty();
    if (isFallback && (selectsNothing || ClientKeys.hasMisnamedAddress(keys))) {
      throw new CommandException(
          "%s has no bootstrap.servers; add it, or select the cluster with -b%s"
              .formatted(file, unknown.map(it -> "\n" + it).orElse("")));
    }
    SettingWarnings.print(unknown.stream().toList());
  }
}
