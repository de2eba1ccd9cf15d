package io.dure.server;

import static io.dure.text.ProgramName.DURE;

import io.dure.base.ClusterIds;
import io.dure.base.DiskException;
import io.dure.base.Endpoint;
import io.dure.base.NodeId;
import io.dure.config.Addresses;
import io.dure.config.ConfigException;
import io.dure.config.NodeKeys;
import io.dure.metadata.BrokerImage;
import io.dure.metadata.MirrorImage;
import io.dure.metadata.RecoveredMirrors;
import io.dure.runtime.loop.SystemClock;
import io.dure.runtime.loop.SystemRng;
import io.dure.runtime.metadata.MetadataRecovery;
import io.dure.runtime.metadata.MetadataRecovery.Found;
import io.dure.runtime.metadata.MetadataRecovery.LogSummary;
import io.dure.runtime.storage.FileDisk;
import io.dure.runtime.storage.PartitionDirectories;
import io.dure.runtime.storage.StrayDirectories;
import io.dure.server.config.Arguments;
import io.dure.server.directory.AuditFile;
import io.dure.server.directory.DataDirectory;
import io.dure.server.directory.MetaProperties;
import io.dure.text.ProgramName;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * The command {@code dure recover-metadata}. It makes the metadata in a stopped broker's data
 * directory usable after the permanent loss of a majority of the voters. Without {@code
 * --yes-lose-data} it is a dry run.
 */
final class RecoverMetadata {
  static final String HELP =
      """
      Usage: dure recover-metadata --data DIR [OPTIONS]

      Let a surviving broker continue after a majority of the voters and their data
      directories are lost. If a majority can be restarted with their data, do that
      instead, which loses nothing. Follow docs/operate/lost-majority.md.

      Examples:
        # Describe the metadata of each surviving broker, without changes
        %1$s recover-metadata --data /var/lib/dure/data
        # Recover on the broker with the highest epoch, and then the highest offset
        %1$s recover-metadata --data /var/lib/dure/data --yes-lose-data

      Options:
        --data DIR           The data directory of the broker, which must be stopped.
        --yes-lose-data      Perform the recovery. Changes of the metadata that the
                             surviving log lacks are lost.
        --follow CLUSTER,NODE@HOST:PORT
                             On each other broker, follow the recovered one. Use the
                             value that its recovery printed.
        -o, --output FORMAT  Output format: text or json (default: text).
      """
          .formatted(ProgramName.DURE);

  private static final String DONE =
      "Done. Start the broker as before, but without --cluster and --join, and without the settings"
          + " cluster and join in its file.";

  private static final int OK = 0;
  private static final int FAILED = 1;
  private static final int USAGE_ERROR = 2;

  private final PrintStream out;
  private String directory = NodeKeys.LOG_DIRS.defaultValue();
  private Optional<FollowTarget> followed = Optional.empty();
  private boolean confirmed;
  private boolean json;

  /** The broker that has already recovered the metadata, and its new cluster ID. */
  private record FollowTarget(UUID cluster, NodeId node, Endpoint address) {
    static FollowTarget parse(String text) throws ConfigException {
      String[] parts = text.split("[,@]", -1);
      try {
        return new FollowTarget(
            UUID.fromString(parts[0]),
            new NodeId(NodeKeys.NODE_ID.read(parts[1])),
            Addresses.read(parts[2]));
      } catch (ArrayIndexOutOfBoundsException | IllegalArgumentException e) {
        throw new ConfigException(
            "--follow must be CLUSTER,NODE@HOST:PORT, as printed by the recovery of the first"
                + " broker, not "
                + text);
      }
    }
  }

  RecoverMetadata(PrintStream out) {
    this.out = out;
  }

  /** Runs the command and returns the exit status. */
  int run(List<String> args, PrintStream errors) {
    if (Arguments.isHelpRequested(args)) {
      out.print(HELP);
      return OK;
    }
    try {
      read(args);
    } catch (ConfigException e) {
      errors.println("dure: " + e.getMessage());
      return USAGE_ERROR;
    }
    if (!Files.exists(Path.of(directory, MetaProperties.NAME))) {
      errors.println(
          "dure: %s does not exist; specify a broker's data directory with --data"
              .formatted(Path.of(directory, MetaProperties.NAME)));
      return FAILED;
    }
    try (FileDisk disk = FileDisk.open(Path.of(directory))) {
      recover(disk);
      Optional<String> displacement = disk.directory().displacement();
      if (displacement.isPresent()) {
        throw new ConfigException(
            displacement.get() + ". The output above applies only to the locked directory");
      }
      return OK;
    } catch (ConfigException | DiskException e) {
      errors.println("dure: " + e.getMessage());
      return FAILED;
    }
  }

  private void read(List<String> args) throws ConfigException {
    for (int i = 0; i < args.size(); i++) {
      String flag = args.get(i);
      switch (flag) {
        case "--yes-lose-data" -> confirmed = true;
        case "--data", "--follow", "-o", "--output" -> {
          if (i + 1 == args.size()) {
            throw new ConfigException(flag + " requires a value; see dure recover-metadata --help");
          }
          String value = args.get(++i);
          switch (flag) {
            case "--data" -> directory = value;
            case "--follow" -> followed = Optional.of(FollowTarget.parse(value));
            default -> json = isJson(flag, value);
          }
        }
        default ->
            throw new ConfigException(
                "unknown option " + flag + "; see dure recover-metadata --help");
      }
    }
  }

  private static boolean isJson(String flag, String format) throws ConfigException {
    return switch (format.toLowerCase(Locale.ROOT)) {
      case "json" -> true;
      case "text" -> false;
      default ->
          throw new ConfigException("%s must be text or json, not %s".formatted(flag, format));
    };
  }

  private void recover(FileDisk disk) throws ConfigException {
    MetaProperties meta =
        DataDirectory.owner(disk, disk.path())
            .filter(owner -> owner.cluster().isPresent())
            .orElseThrow(() ->
                new ConfigException(
                    ("the data directory %s contains no cluster metadata; specify a broker's"
                            + " data directory with --data")
                        .formatted(disk.path())));
    Found found = MetadataRecovery.inspect(disk, meta.voters());
    var commandOutput = new CommandOutput(out, json);
    show(disk, meta, found, commandOutput);
    if (followed.isPresent()) {
      follow(disk, meta, found, followed.get(), commandOutput);
    } else {
      checkSetAsideLog(disk, found, commandOutput);
      recoverAsOnlyVoter(disk, meta, found, commandOutput);
    }
    commandOutput.fact("done", confirmed).end();
  }

  private static void show(
      FileDisk disk, MetaProperties meta, Found found, CommandOutput commandOutput) {
    commandOutput.line(
        "broker %d of cluster %s, data directory %s",
        meta.node().value(), ClusterIds.text(meta.cluster().orElseThrow()), disk.path());
    commandOutput.line(
        "metadata: epoch %d, end offset %d%s; %d brokers, %d topics; voters %s",
        found.epoch(),
        found.end(),
        found.lastChangeMs().map(ms -> ", last changed " + Instant.ofEpochMilli(ms)).orElse(""),
        found.image().brokers().size(),
        found.image().topics().size(),
        ids(found.voters()));
    LogSummary log = found.log();
    commandOutput.line(
        "metadata log: %s, %d bytes; %s",
        log.end() > log.start()
            ? "offsets %d to %d, last epoch %d"
                .formatted(log.start(), log.end() - 1, log.lastEpoch())
            : "no records",
        log.sizeBytes(),
        log.flaw().map(flaw -> "incomplete: " + flaw).orElse("complete"));
    commandOutput
        .fact("node", meta.node().value())
        .fact("cluster", meta.cluster().orElseThrow())
        .fact("folder", disk.path())
        .fact("epoch", found.epoch())
        .fact("end", found.end())
        .fact("brokers", found.image().brokers().size())
        .fact("topics", found.image().topics().size())
        .fact("voters", found.voters());
    commandOutput
        .fact("complete", log.flaw().isEmpty())
        .fact("logStart", log.start())
        .fact("logEnd", log.end())
        .fact("lastEpoch", log.lastEpoch())
        .fact("sizeBytes", log.sizeBytes());
    log.flaw().ifPresent(flaw -> commandOutput.fact("flaw", flaw));
    found
        .lastChangeMs()
        .ifPresent(ms -> commandOutput.fact("lastChange", Instant.ofEpochMilli(ms)));
  }

  private static String ids(List<NodeId> nodes) {
    return nodes.stream().map(node -> "" + node.value()).collect(Collectors.joining(", "));
  }

  /** A startup sets a corrupt log aside, and a recovery without it would lose every topic. */
  private void checkSetAsideLog(FileDisk disk, Found found, CommandOutput commandOutput)
      throws ConfigException {
    Optional<Path> setAside =
        StrayDirectories.newestOf(disk, PartitionDirectories.METADATA)
            .map(disk.directory().path()::resolve);
    if (found.end() > 0 || setAside.isEmpty()) {
      return;
    }
    String advice =
        ("a startup moved the damaged metadata to %s, and a recovery without it would delete all"
                + " topics. To use its intact part, delete the directory %s, give the moved"
                + " directory that name, and repeat this command before you start the broker. To"
                + " continue without it, move it out of the data directory")
            .formatted(
                setAside.get(), disk.directory().path().resolve(PartitionDirectories.METADATA));
    if (confirmed) {
      throw new ConfigException(advice);
    }
    commandOutput.line("warning: %s.", advice);
    commandOutput.fact("setAside", setAside.get());
  }

  private void recoverAsOnlyVoter(
      FileDisk disk, MetaProperties meta, Found found, CommandOutput commandOutput) {
    commandOutput.line(
        "If a majority of these voters (%d) can be restarted with their data directories, do"
            + " that instead; no data is lost that way.",
        found.voters().size() / 2 + 1);
    List<String> mirrors =
        RecoveredMirrors.affected(found.image()).stream().map(MirrorImage::name).toList();
    if (!mirrors.isEmpty()) {
      commandOutput.line(
          "The recovery pauses these mirrors and cancels their promotions: %s. A lost change may"
              + " have made their topics writable.%nFor such topics, run '%s mirror failover' before you resume the mirror.",
          String.join(", ", mirrors), DURE);
      commandOutput.fact("pausedMirrors", mirrors.size());
    }
    if (!confirmed) {
      commandOutput.line(
          "With --yes-lose-data, broker %d becomes the only voter, with a new cluster ID."
              + " Metadata changes from offset %d on are lost: topic creations%nand deletions,"
              + " settings, leaders and replica assignments. The directories of topics unknown to"
              + " this broker are renamed to *.kept. No changes were made.",
          meta.node().value(), found.end());
      return;
    }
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
                    ids(found.voters()),
                    ClusterIds.text(recovered)));
    StrayDirectories.beginRecovery(disk, clock.wallMs());
    // Write the identity first, so that the broker cannot win an election with the old log if the
    // recovery is interrupted.
    meta.withCluster(recovered).withVoters(List.of(meta.node())).write(disk);
    MetadataRecovery.becomeSoleVoter(disk, meta.node(), found.voters(), recovered);
    String address =
        found
            .image()
            .broker(meta.node())
            .map(BrokerImage::endpoint)
            .map(Endpoint::toString)
            .orElse("HOST:PORT");
    String follow = "%s,%d@%s".formatted(recovered, meta.node().value(), address);
    commandOutput.line(DONE + " It is the only voter of cluster %s.", ClusterIds.text(recovered));
    if (found.image().backup().claim().isPresent() && found.image().clusterId().isPresent()) {
      commandOutput.line(
          "The backup continues in a new directory. The earlier restore points stay in the directory %s of backup.url.",
          found.image().clusterIdText());
    }
    commandOutput.line(
        "Stop each other surviving broker and run:%n  "
            + DURE
            + " recover-metadata --data DIR --follow"
            + " %s --yes-lose-data",
        follow);
    commandOutput.fact("recoveredAs", recovered).fact("follow", follow);
  }

  private void follow(
      FileDisk disk,
      MetaProperties meta,
      Found found,
      FollowTarget target,
      CommandOutput commandOutput)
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
      commandOutput.line(
          "With --yes-lose-data, this broker discards its metadata and follows broker %d at"
              + " %s as a member of cluster %s. It keeps its%npartition replicas, except those of"
              + " topics unknown to that cluster, which are renamed to *.kept. No changes"
              + " were made.",
          target.node().value(), target.address(), ClusterIds.text(target.cluster()));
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
    commandOutput.line(DONE);
  }

  private static UUID newId() {
    var rng = new SystemRng();
    return new UUID(rng.nextLong(), rng.nextLong());
  }

  private static String localUser() {
    return System.getProperty("user.name", "unknown user") + " on this machine";
  }
}
