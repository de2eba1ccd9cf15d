package io.dure.bench;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options that put the brokers on a {@link LimitedVolume}. */
final class VolumeOptions {
  @Option(
      names = "--volume",
      paramLabel = "cgroup|model",
      description =
          "Limit the bytes and operations of each broker (cgroup), or of one shared volume (model)."
              + " Requires root; model also requires a C compiler and libfuse3-dev.")
  Optional<LimitedVolume.Kind> kind = Optional.empty();

  @Option(
      names = "--volume-mb",
      description = "The volume's MB per second (default: ${DEFAULT-VALUE}).")
  int megabytes = 125;

  @Option(
      names = "--volume-operations",
      description = "The volume's operations per second (default: ${DEFAULT-VALUE}).")
  int operations = 3_000;

  private Optional<LimitedVolume> created = Optional.empty();

  /** See {@link LimitedVolume#wrapper}. */
  List<String> wrapper(int node) {
    return created.map(it -> it.wrapper(node)).orElse(List.of());
  }

  /** Returns the directory for the brokers. A volume is removed when this process exits. */
  Path directoryIn(Path parent) throws Exception {
    if (kind.isEmpty()) {
      return parent;
    }
    var volume = new LimitedVolume(parent);
    Runtime.getRuntime().addShutdownHook(new Thread(volume::close));
    volume.limit(kind.get(), megabytes * 1_000_000L, operations);
    created = Optional.of(volume);
    return volume.directory();
  }
}
