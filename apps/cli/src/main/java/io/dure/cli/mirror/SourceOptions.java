package io.dure.cli.mirror;

import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.ClusterSelection;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.model.MirrorSource;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** The options that specify the address of the source and the means to authenticate to it. */
final class SourceOptions {
  @Option(
      names = "--from",
      paramLabel = "HOST:PORT",
      description =
          "Comma-separated brokers of the source, as this cluster's brokers reach them (default:"
              + " bootstrap.servers in --source-config).")
  Optional<String> from = Optional.empty();

  @Option(
      names = "--source-config",
      paramLabel = "FILE",
      description = "Kafka client properties with the TLS and SASL settings for the source.")
  Optional<Path> file = Optional.empty();

  boolean isGiven() {
    return from.isPresent() || file.isPresent();
  }

  /**
   * Reads the file, and prints notes and warnings about it on standard error.
   *
   * @param current the address to use if neither option specifies one
   */
  MirrorSource read(ClusterOptions cluster, Optional<String> current) {
    SourceConfig config =
        file.map(it -> SourceConfig.read(it, System.getenv())).orElse(SourceConfig.NONE);
    String bootstrap =
        from.or(config::bootstrap)
            .or(() -> current)
            .map(ClusterSelection::withPorts)
            .orElseThrow(() ->
                new CommandException(
                    "specify the source with --from HOST:PORT, or with bootstrap.servers in --source-config"));
    TerminalOutput errors = TerminalOutput.standardError();
    config.note().ifPresent(note -> errors.line("note: " + note));
    if (config.hasCredentials()
        && !cluster.connection().sockets().isTls()
        && !isLocal(cluster.settings().bootstrap())) {
      errors.line(
          "warning: the source's credentials are sent to %s without TLS; use a TLS listener if the network is not trusted"
              .formatted(cluster.settings().bootstrap()));
    }
    return new MirrorSource(bootstrap, config.settings());
  }

  static boolean isLocal(String addresses) {
    return Stream.of(addresses.split(",", -1))
        .allMatch(it -> it.matches("(?i)(127(\\.\\d+){3}|localhost|\\[::1]):\\d+"));
  }
}
