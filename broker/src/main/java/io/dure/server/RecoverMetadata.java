package io.dure.server;

import static io.dure.base.ProgramName.DURE;

import io.dure.base.DiskException;
import io.dure.base.Endpoint;
import io.dure.base.NodeId;
import io.dure.config.Addresses;
import io.dure.config.ConfigException;
import io.dure.config.NodeKeys;
import io.dure.metadata.BrokerImage;
import io.dure.runtime.loop.SystemClock;
import io.dure.runtime.loop.SystemRng;
import io.dure.runtime.metadata.MetadataRecovery;
import io.dure.runtime.metadata.MetadataRecovery.Found;
import io.dure.runtime.metadata.MetadataRecovery.LogHeld;
import io.dure.runtime.storage.FileDisk;
import io.dure.server.config.Arguments;
import io.dure.server.directory.AuditFile;
import io.dure.server.directory.DataFolder;
import io.dure.server.directory.MetaProperties;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * The command {@code dure recover-metadata}: makes the metadata in the data folder of a stopped
 * broker usable after most voters were lost for good. Without {@code --yes-lose-data} it only
 * reports.
 */
final class RecoverMetadata {
  static final String HELP =
      """
      Usage: dure recover-metadata --data DIR [--follow CLUSTER,NODE@HOST:PORT] [--yes-lose-data] [-o json]

      When most voters of the metadata are lost for good, with their data folders: have a node that is left
      go on without them. If enough of them can come back with their folders, start those instead: nothing is
      lost then. Shows what a stopped node's folder holds, and does nothing more without --yes-lose-data.

        --data DIR         the folder of the node, which must not run
        --follow WHOM      have this node follow the one that goes on, as that one's recovery says
        --yes-lose-data    do it: what was decided after the metadata that are left ends is lost
        -o, --output FORMAT  text or json (default text)

      1. Stop every broker that is left. Run this on each: the one that joined the latest epoch, and of these
         the one whose metadata go furthest, knows most.
      2. There: --yes-lose-data. Start it. It votes alone, under a new cluster id.
      3. On each of the others: --follow with what step 2 said, and --yes-lose-data. Start it.
      4. ./dure broker recover  for partitions of which most copies are lost; ./dure broker decommission N  for
         brokers that will not come back.
      """;

  private static final int OK = 0;
  private static final int FAILED = 1;
  private static final int WRONG_USAGE = 2;

  private final PrintStream out;
  private String folder = NodeKeys.LOG_DIRS.defaultValue();
  private Optional<Followed> followed = Optional.empty();
  private boolean yes;
  private boolean json;

  /** The broker that has recovered the metadata already, and the new id of its cluster. */
  private record Followed(UUID cluster, NodeId node, Endpoint address) {
    static Followed parse(String text) throws ConfigException {
      String[] parts = text.split("[,@]", -1);
      try {
        return new Followed(
            UUID.fromString(parts[0]),
            new NodeId(NodeKeys.NODE_ID.read(parts[1])),
            Addresses.read(parts[2]));
      } catch (ArrayIndexOutOfBoundsException | IllegalArgumentException e) {
        throw new ConfigException(
            "--follow takes CLUSTER,NODE@HOST:PORT as the recovery of the node that goes on says"
                + " it, not "
                + text);
      }
    }
  }

  RecoverMetadata(PrintStream out) {
    this.out = out;
  }

  /** Returns the exit status. */
  int run(List<String> args, PrintStream errors) {
    if (Arguments.asksForHelp(args)) {
      out.print(HELP);
      return OK;
    }
    try {
      read(args);
    } catch (ConfigException e) {
      errors.println("dure: " + e.getMessage());
      return WRONG_USAGE;
    }
    if (!Files.isDirectory(Path.of(folder))) {
      errors.println("dure: there is no folder " + folder + "; name a node's folder with --data");
      return FAILED;
    }
    try (FileDisk disk = FileDisk.open(Path.of(folder))) {
      recover(disk);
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
        case "--yes-lose-data" -> yes = true;
        case "--data", "--follow", "-o", "--output" -> {
          if (i + 1 == args.size()) {
            throw new ConfigException(flag + " needs a value; see dure recover-metadata --help");
          }
          String value = args.get(++i);
          switch (flag) {
            case "--data" -> folder = value;
            case "--follow" -> followed = Optional.of(Followed.parse(value));
            default -> json = isJson(flag, value);
          }
        }
        default ->
            throw new ConfigException(
                "unknown flag " + flag + "; see dure recover-metadata --help");
      }
    }
  }

  private static boolean isJson(String flag, String format) throws ConfigException {
    return switch (format.toLowerCase(Locale.ROOT)) {
      case "json" -> true;
      case "text" -> false;
      default -> throw new ConfigException("%s takes text or json, not %s".formatted(flag, format));
    };
  }

  private void recover(FileDisk disk) throws ConfigException {
    MetaProperties meta =
        DataFolder.owner(disk, disk.root().toString())
            .filter(owner -> owner.cluster().isPresent())
            .orElseThrow(() ->
                new ConfigException(
                    "the data folder %s holds no cluster's metadata; name a node's folder with --data"
                        .formatted(disk.root())));
    Found found = MetadataRecovery.look(disk, meta.voters());
    var commandOutput = new CommandOutput(out, json);
    show(disk, meta, found, commandOutput);
    if (followed.isPresent()) {
      follow(disk, meta, found, followed.get(), commandOutput);
    } else {
      goOnAlone(disk, meta, found, commandOutput);
    }
    commandOutput.fact("done", yes).end();
  }

  private static void show(
      FileDisk disk, MetaProperties meta, Found found, CommandOutput commandOutput) {
    commandOutput.line(
        "node %d of cluster %s, in %s",
        meta.node().value(), meta.cluster().orElseThrow(), disk.root());
    commandOutput.line(
        "its metadata: epoch %d, up to %d%s; %d brokers, %d topics; the voters are %s",
        found.epoch(),
        found.end(),
        found.lastChangeMs().map(ms -> ", last changed " + Instant.ofEpochMilli(ms)).orElse(""),
        found.image().brokers().size(),
        found.image().topics().size(),
        ids(found.voters()));
    LogHeld log = found.log();
    commandOutput.line(
        "its log: %s, %d bytes; %s",
        log.end() > log.start()
            ? "records %d to %d, the last one of epoch %d"
                .formatted(log.start(), log.end() - 1, log.lastEpoch())
            : "no records",
        log.sizeBytes(),
        log.flaw().map(flaw -> "incomplete: " + flaw).orElse("complete"));
    commandOutput
        .fact("node", meta.node().value())
        .fact("cluster", meta.cluster().orElseThrow())
        .fact("folder", disk.root())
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

  private void goOnAlone(
      FileDisk disk, MetaProperties meta, Found found, CommandOutput commandOutput) {
    commandOutput.line(
        "A majority of these voters, %d, is enough: if so many can start with their folders, start"
            + " them; nothing is lost then.",
        found.voters().size() / 2 + 1);
    if (!yes) {
      commandOutput.line(
          "With --yes-lose-data node %d goes on alone, under a new cluster id. What was decided"
              + " after %d is lost: topics made or deleted,%nsettings, leaders and replicas since"
              + " then; records of topics that it does not know go with their copies. Nothing was"
              + " changed.",
          meta.node().value(), found.end());
      return;
    }
    UUID recovered = newId();
    var clock = new SystemClock();
    new AuditFile(disk, clock)
        .note(
            who(),
            "recovers the metadata of cluster %s, epoch %d up to %d, voters %s: goes on alone as cluster %s"
                .formatted(
                    meta.cluster().orElseThrow(),
                    found.epoch(),
                    found.end(),
                    ids(found.voters()),
                    recovered));
    // Write the identity first: if the rest is interrupted, it cannot win an election with the old
    // log.
    meta.withCluster(recovered).withVoters(List.of(meta.node())).write(disk);
    MetadataRecovery.goOnAlone(disk, meta.node(), found.voters(), recovered);
    String address =
        found
            .image()
            .broker(meta.node())
            .map(BrokerImage::endpoint)
            .map(Endpoint::toString)
            .orElse("HOST:PORT");
    String follow = "%s,%d@%s".formatted(recovered, meta.node().value(), address);
    commandOutput.line(
        "Done. Start it as before, but without --cluster and --join. It is the only voter of"
            + " cluster %s.",
        recovered);
    commandOutput.line(
        "On each other broker that is left, stopped:%n  "
            + DURE
            + " recover-metadata --data DIR --follow"
            + " %s --yes-lose-data",
        follow);
    commandOutput.fact("recoveredAs", recovered).fact("follow", follow);
  }

  private void follow(
      FileDisk disk, MetaProperties meta, Found found, Followed whom, CommandOutput commandOutput)
      throws ConfigException {
    if (whom.node().equals(meta.node())) {
      throw new ConfigException(
          "node %d is the one that goes on: it follows nobody".formatted(meta.node().value()));
    }
    if (meta.cluster().equals(Optional.of(whom.cluster()))
        && !found.voters().isEmpty()
        && found.image().clusterId().equals(Optional.of(whom.cluster()))) {
      throw new ConfigException(
          "node %d is a member of cluster %s already"
              .formatted(meta.node().value(), whom.cluster()));
    }
    if (!yes) {
      commandOutput.line(
          "With --yes-lose-data it forgets these metadata and follows node %d at %s as a member of"
              + " cluster %s, with the copies of partitions%nthat it has; those of topics which"
              + " that cluster does not know are deleted. Nothing was changed.",
          whom.node().value(), whom.address(), whom.cluster());
      return;
    }
    new AuditFile(disk, new SystemClock())
        .note(
            who(),
            "gives up the metadata of cluster %s, epoch %d up to %d: follows node %d of cluster %s"
                .formatted(
                    meta.cluster().orElseThrow(),
                    found.epoch(),
                    found.end(),
                    whom.node().value(),
                    whom.cluster()));
    meta.withCluster(whom.cluster())
        .withVoters(List.of(whom.node()))
        .withMembers(List.of(whom.address().toString()))
        .write(disk);
    MetadataRecovery.startAnew(disk);
    commandOutput.line("Done. Start it as before, but without --cluster and --join.");
  }

  private static UUID newId() {
    var rng = new SystemRng();
    return new UUID(rng.nextLong(), rng.nextLong());
  }

  private static String who() {
    return System.getProperty("user.name", "somebody") + " on this machine";
  }
}
