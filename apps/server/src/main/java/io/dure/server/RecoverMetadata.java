package io.dure.server;

import io.dure.base.ClusterIds;
import io.dure.base.DiskException;
import io.dure.base.NodeId;
import io.dure.config.Addresses;
import io.dure.config.ConfigException;
import io.dure.config.NodeKeys;
import io.dure.runtime.loop.SystemClock;
import io.dure.runtime.loop.SystemRng;
import io.dure.runtime.metadata.MetadataRecovery;
import io.dure.runtime.metadata.MetadataRecovery.Found;
import io.dure.runtime.storage.FileDisk;
import io.dure.runtime.storage.PartitionDirectories;
import io.dure.runtime.storage.StrayDirectories;
import io.dure.server.RecoveryReport.RecoveredBroker;
import io.dure.server.directory.AuditFile;
import io.dure.server.directory.DataDirectory;
import io.dure.server.directory.MetaProperties;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.TypeConversionException;

/**
 * The command {@code dure recover-metadata}. It makes the metadata in a stopped broker's data
 * directory usable after the permanent loss of a majority of the voters. Without {@code
 * --yes-lose-data} it is a dry run.
 */
@Command(
    name = "dure recover-metadata",
    sortOptions = false,
    abbreviateSynopsis = true,
    description =
        "%nLet a surviving broker continue after a majority of the voters and their data"
            + " directories are lost. If a majority can be restarted with their data, do that"
            + " instead, which loses nothing. Follow docs/operate/lost-majority.md.%n",
    footerHeading = "%nExamples:%n",
    footer = {
      "  # Describe the metadata of each surviving broker, without changes",
      "  ${sys:dure.command:-./dure} recover-metadata --data /var/lib/dure/data",
      "  # Recover on the broker with the highest epoch, and then the highest offset",
      "  ${sys:dure.command:-./dure} recover-metadata --data /var/lib/dure/data --yes-lose-data"
    })
final class RecoverMetadata {
  enum Format {
    TEXT,
    JSON
  }

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description = "The data directory of the broker, which must be stopped.")
  Path directory = Path.of(NodeKeys.LOG_DIRS.defaultValue());

  @Option(
      names = "--yes-lose-data",
      description =
          "Perform the recovery. Changes of the metadata that the surviving log lacks are lost.")
  boolean confirmed;

  @Option(
      names = "--follow",
      paramLabel = "CLUSTER,NODE@HOST:PORT",
      description =
          "On each other broker, follow the recovered one. Use the value that its recovery printed.")
  Optional<RecoveredBroker> followed = Optional.empty();

  @Option(
      names = {"-o", "--output"},
      paramLabel = "FORMAT",
      description = "Output format: text or json (default: text).")
  Format format = Format.TEXT;

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      hidden = true)
  boolean help;

  private final PrintStream out;

  RecoverMetadata(PrintStream out) {
    this.out = out;
  }

  CommandLine parser() {
    return new CommandLine(this)
        .setExpandAtFiles(false)
        .setCaseInsensitiveEnumValuesAllowed(true)
        .registerConverter(RecoveredBroker.class, RecoverMetadata::recoveredBroker);
  }

  @SuppressWarnings("UnusedException") // the message says all
  private static RecoveredBroker recoveredBroker(String text) {
    String[] parts = text.split("[,@]", -1);
    try {
      return new RecoveredBroker(
          UUID.fromString(parts[0]),
          new NodeId(NodeKeys.NODE_ID.read(parts[1])),
          Addresses.read(parts[2]));
    } catch (ArrayIndexOutOfBoundsException | IllegalArgumentException | ConfigException e) {
      throw new TypeConversionException(
          "expected CLUSTER,NODE@HOST:PORT, as printed by the recovery of the first broker, not "
              + text);
    }
  }

  /** Runs the command and returns the exit status. */
  int run(List<String> args, PrintStream errors) {
    try {
      if (parser().parseArgs(args.toArray(String[]::new)).isUsageHelpRequested()) {
        parser().usage(out);
      } else {
        recover();
      }
      return ExitCode.OK;
    } catch (ParameterException e) {
      errors.println("dure: " + e.getMessage() + "; see dure recover-metadata --help");
      return ExitCode.USAGE;
    } catch (ConfigException | DiskException e) {
      errors.println("dure: " + e.getMessage());
      return ExitCode.SOFTWARE;
    }
  }

  private void recover() throws ConfigException {
    if (!Files.exists(directory.resolve(MetaProperties.NAME))) {
      throw new ConfigException(
          "%s does not exist; specify a broker's data directory with --data"
              .formatted(directory.resolve(MetaProperties.NAME)));
    }
    try (FileDisk disk = FileDisk.open(directory)) {
      RecoveryReport report = recover(disk);
      out.println(format == Format.JSON ? report.json() : report.text());
      Optional<String> displacement = disk.directory().displacement();
      if (displacement.isPresent()) {
        throw new ConfigException(
            displacement.get() + ". The output above applies only to the locked directory");
      }
    }
  }

  private RecoveryReport recover(FileDisk disk) throws ConfigException {
    MetaProperties meta =
        DataDirectory.owner(disk, disk.path())
            .filter(owner -> owner.cluster().isPresent())
            .orElseThrow(() ->
                new ConfigException(
                    ("the data directory %s contains no cluster metadata; specify a broker's"
                            + " data directory with --data")
                        .formatted(disk.path())));
    Found found = MetadataRecovery.inspect(disk, meta.voters());
    // A startup sets a corrupt log aside, and a recovery without it would lose every topic.
    Optional<Path> setAside =
        StrayDirectories.newestOf(disk, PartitionDirectories.METADATA)
            .filter(_ -> followed.isEmpty() && found.end() <= 0)
            .map(disk.directory().path()::resolve);
    if (confirmed) {
      meta.convert(disk);
    }
    Optional<UUID> recoveredAs = Optional.empty();
    if (followed.isPresent()) {
      follow(disk, meta, found, followed.get());
    } else if (confirmed) {
      if (setAside.isPresent()) {
        throw new ConfigException(RecoveryReport.setAsideAdvice(setAside.get()));
      }
      recoveredAs = Optional.of(recoverAsOnlyVoter(disk, meta, found));
    }
    UUID cluster = meta.cluster().orElseThrow();
    return new RecoveryReport(
        meta.node(), cluster, disk.path(), found, setAside, followed, recoveredAs, confirmed);
  }

  /** Returns the new cluster ID. */
  private static UUID recoverAsOnlyVoter(FileDisk disk, MetaProperties meta, Found found) {
    UUID recovered = newId();
    var clock = new SystemClock();
    new AuditFile(disk, clock)
        .write(
            localUser(),
            ("recovered the metadata of cluster %s (epoch %d, end offset %d, voters %s) as the"
                    + " only voter of new cluster %s")
                .formatted(
                    ClusterIds.text(meta.cluster().orElseThrow()),
                    found.epoch(),
                    found.end(),
                    RecoveryReport.ids(found.voters()),
                    ClusterIds.text(recovered)));
    StrayDirectories.beginRecovery(disk, clock.wallMs());
    // Write the identity first, so that the broker cannot win an election with the old log if the
    // recovery is interrupted.
    meta.withCluster(recovered).withVoters(List.of(meta.node())).write(disk);
    MetadataRecovery.becomeSoleVoter(disk, meta.node(), found.voters(), recovered);
    return recovered;
  }

  private void follow(FileDisk disk, MetaProperties meta, Found found, RecoveredBroker target)
      throws ConfigException {
    if (target.node().equals(meta.node())) {
      throw new ConfigException(
          "broker %d cannot follow itself; use --follow only on the other brokers"
              .formatted(meta.node().value()));
    }
    if (meta.cluster().equals(Optional.of(target.cluster()))
        && !found.voters().isEmpty()
        && found.image().clusterId().equals(Optional.of(target.cluster()))) {
      throw new ConfigException(
          "broker %d is already a member of cluster %s"
              .formatted(meta.node().value(), ClusterIds.text(target.cluster())));
    }
    if (!confirmed) {
      return;
    }
    new AuditFile(disk, new SystemClock())
        .write(
            localUser(),
            ("discarded the metadata of cluster %s (epoch %d, end offset %d) to follow broker"
                    + " %d of cluster %s")
                .formatted(
                    ClusterIds.text(meta.cluster().orElseThrow()),
                    found.epoch(),
                    found.end(),
                    target.node().value(),
                    ClusterIds.text(target.cluster())));
    StrayDirectories.beginRecovery(disk, new SystemClock().wallMs());
    meta.withCluster(target.cluster())
        .withVoters(List.of(target.node()))
        .withMembers(Map.of(target.node(), target.address()))
        .write(disk);
    MetadataRecovery.deleteMetadata(disk);
  }

  private static UUID newId() {
    var rng = new SystemRng();
    return new UUID(rng.nextLong(), rng.nextLong());
  }

  private static String localUser() {
    return System.getProperty("user.name", "unknown user") + " on this machine";
  }
}
