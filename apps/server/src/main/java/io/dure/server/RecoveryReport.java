package io.dure.server;

import static io.dure.text.ProgramName.DURE;

import io.dure.base.ClusterIds;
import io.dure.base.Endpoint;
import io.dure.base.NodeId;
import io.dure.metadata.MirrorImage;
import io.dure.metadata.RecoveredMirrors;
import io.dure.runtime.metadata.MetadataRecovery.Found;
import io.dure.runtime.metadata.MetadataRecovery.LogSummary;
import io.dure.runtime.storage.PartitionDirectories;
import io.dure.text.JsonWriter;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * What {@link RecoverMetadata} found in a data directory, and what it did or would do.
 *
 * @param setAside damaged metadata that a startup has moved, and that the recovery would lack
 * @param followed present if this broker follows another, instead of becoming the only voter
 * @param recoveredAs the new cluster ID, if this broker has become the only voter
 */
record RecoveryReport(
    NodeId node,
    UUID cluster,
    String directory,
    Found found,
    Optional<Path> setAside,
    Optional<RecoveredBroker> followed,
    Optional<UUID> recoveredAs,
    boolean done) {
  private static final String DONE =
      "Done. Start the broker as before, but without --cluster and --join, and without the settings"
          + " cluster and join in its file.";

  /** The broker that has already recovered the metadata, and its new cluster ID. */
  record RecoveredBroker(UUID cluster, NodeId node, Endpoint address) {}

  String json() {
    LogSummary log = found.log();
    return new JsonWriter()
        .begin()
        .put("node", node.value())
        .put("cluster", cluster)
        .put("folder", directory)
        .put("epoch", found.epoch())
        .put("end", found.end())
        .put("brokers", found.image().brokers().size())
        .put("topics", found.image().topics().size())
        .put("voters", found.voters().stream().map(NodeId::value).toList())
        .put("complete", log.flaw().isEmpty())
        .put("logStart", log.start())
        .put("logEnd", log.end())
        .put("lastEpoch", log.lastEpoch())
        .put("sizeBytes", log.sizeBytes())
        .put("flaw", log.flaw())
        .put("lastChange", found.lastChangeMs().map(Instant::ofEpochMilli))
        .put("setAside", setAside)
        .put("pausedMirrors", Optional.of(pausedMirrors().size()).filter(count -> count > 0))
        .put("recoveredAs", recoveredAs)
        .put("follow", recoveredAs.map(this::followValue))
        .put("done", done)
        .end()
        .toString();
  }

  String text() {
    return summary()
        + followed
            .map(this::following)
            .orElseGet(() -> warnings() + recoveredAs.map(this::nextSteps).orElseGet(this::plan));
  }

  private String summary() {
    LogSummary log = found.log();
    return """
    broker %d of cluster %s, data directory %s
    metadata: epoch %d, end offset %d%s; %d brokers, %d topics; voters %s
    metadata log: %s, %d bytes; %s
    """
        .formatted(
            node.value(),
            ClusterIds.text(cluster),
            directory,
            found.epoch(),
            found.end(),
            found.lastChangeMs().map(ms -> ", last changed " + Instant.ofEpochMilli(ms)).orElse(""),
            found.image().brokers().size(),
            found.image().topics().size(),
            ids(found.voters()),
            log.end() > log.start()
                ? "offsets %d to %d, last epoch %d"
                    .formatted(log.start(), log.end() - 1, log.lastEpoch())
                : "no records",
            log.sizeBytes(),
            log.flaw().map(flaw -> "incomplete: " + flaw).orElse("complete"));
  }

  private String warnings() {
    String text =
        setAside.map(it -> "warning: " + setAsideAdvice(it) + ".\n").orElse("")
            + "If a majority of these voters (%d) can be restarted with their data directories, do that instead; no data is lost that way.\n"
                .formatted(found.voters().size() / 2 + 1);
    return pausedMirrors().isEmpty()
        ? text
        : text
            + """
            The recovery pauses these mirrors and cancels their promotions: %s. A lost change may have made their topics writable.
            For such topics, run '%s mirror failover' before you resume the mirror.
            """
                .formatted(String.join(", ", pausedMirrors()), DURE);
  }

  private String plan() {
    return """
    With --yes-lose-data, broker %d becomes the only voter, with a new cluster ID. Metadata changes from offset %d on are lost: topic creations
    and deletions, settings, leaders and replica assignments. The directories of topics unknown to this broker are renamed to *.kept. No changes were made.\
    """
        .formatted(node.value(), found.end());
  }

  private String nextSteps(UUID recovered) {
    String backup =
        found.image().backup().claim().isPresent() && found.image().clusterId().isPresent()
            ? "\nThe backup continues in a new directory. The earlier restore points stay in the directory %s of backup.url."
                .formatted(found.image().clusterIdText())
            : "";
    return """
    %s It is the only voter of cluster %s.%s
    Stop each other surviving broker and run:
      %s recover-metadata --data DIR --follow %s --yes-lose-data\
    """
        .formatted(DONE, ClusterIds.text(recovered), backup, DURE, followValue(recovered));
  }

  private String following(RecoveredBroker target) {
    return done
        ? DONE
        : """
        With --yes-lose-data, this broker discards its metadata and follows broker %d at %s as a member of cluster %s. It keeps its
        partition replicas, except those of topics unknown to that cluster, which are renamed to *.kept. No changes were made.\
        """
            .formatted(target.node().value(), target.address(), ClusterIds.text(target.cluster()));
  }

  private List<String> pausedMirrors() {
    return followed.isPresent()
        ? List.of()
        : RecoveredMirrors.affected(found.image()).stream().map(MirrorImage::name).toList();
  }

  private String followValue(UUID recovered) {
    Optional<String> address = found.image().broker(node).map(it -> it.endpoint().toString());
    return "%s,%d@%s".formatted(recovered, node.value(), address.orElse("HOST:PORT"));
  }

  static String ids(List<NodeId> nodes) {
    return nodes.stream().map(it -> "" + it.value()).collect(Collectors.joining(", "));
  }

  static String setAsideAdvice(Path setAside) {
    return ("a startup moved the damaged metadata to %s, and a recovery without it would delete all"
            + " topics. To use its intact part, delete the directory %s, give the moved"
            + " directory that name, and repeat this command before you start the broker. To"
            + " continue without it, move it out of the data directory")
        .formatted(setAside, setAside.resolveSibling(PartitionDirectories.METADATA));
  }
}
