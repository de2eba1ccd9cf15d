package io.dure.runtime.metadata;

import io.dure.base.DataFolderHistory;
import io.dure.base.Identity;
import io.dure.base.Incarnation;
import io.dure.base.NodeId;
import io.dure.log.PartitionLog;
import io.dure.metadata.ClusterImage;
import io.dure.quorum.QuorumEvent;
import io.dure.runtime.host.LoopContext;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the committed records of the metadata log to the cluster image, and publishes each newer
 * image. Accessed only from the metadata loop, but for {@link #missingLife}.
 */
final class CommittedMetadata {
  private static final Logger LOG = LoggerFactory.getLogger(CommittedMetadata.class);

  private final LoopContext context;
  private final PublishedMetadata published;
  private final PreviousIncarnations previousIncarnations;
  private final Consumer<QuorumEvent> quorum;
  private final Consumer<ClusterImage> onPublished;
  private Set<NodeId> brokers = Set.of();

  /** Whether this process was told that its data folder is too old. */
  private boolean forgotten;

  /**
   * @param quorum takes events for the core of this quorum member
   * @param onPublished takes every newer image
   */
  CommittedMetadata(
      LoopContext context,
      PublishedMetadata published,
      PreviousIncarnations previousIncarnations,
      Consumer<QuorumEvent> quorum,
      Consumer<ClusterImage> onPublished) {
    this.context = context;
    this.published = published;
    this.previousIncarnations = previousIncarnations;
    this.quorum = quorum;
    this.onPublished = onPublished;
  }

  /** The nodes that are registered as brokers in the newest image. */
  Set<NodeId> brokers() {
    return brokers;
  }

  /** Publishes the image of the newest snapshot, so that this node knows it before any leader. */
  void start() {
    if (published.image().endOffset() > 0) {
      publish(published.image());
    }
  }

  /**
   * Applies the records of {@code log} up to {@code end} (exclusive). Returns whether any is new.
   */
  boolean applyTo(PartitionLog log, long end) {
    ClusterImage image = published.image();
    ClusterImage newer =
        MetadataReplay.through(
            log,
            image,
            end,
            record -> previousIncarnations.onRecord(record).ifPresent(this::wroteElsewhere));
    if (Identity.same(newer, image)) {
      return false;
    }
    publish(newer);
    return true;
  }

  /** Takes over a snapshot of the leader, which is durable on this node. */
  void install(ClusterImage snapshot) {
    quorum.accept(
        new QuorumEvent.VotersKnown(
            VoterRecordReader.named(snapshot, context.settings().voters()), snapshot.endOffset()));
    if (snapshot.endOffset() > published.image().endOffset()) {
      PreviousIncarnations.missing(snapshot, context.settings().self(), context.states().lives())
          .ifPresent(this::wroteElsewhere);
      previousIncarnations.onSnapshot(snapshot);
      publish(snapshot);
    }
  }

  /**
   * The metadata log is about to count as complete again, in an epoch that this node joins. What
   * earlier processes wrote was lost, and must not be missed again later, even if this process ends
   * before it is registered.
   */
  void joining() {
    if (forgotten) {
      forgotten = false;
      long end = published.image().endOffset();
      context.states().registered(new Incarnation(end - 1), context.loop());
    }
  }

  private void publish(ClusterImage newer) {
    published.publish(newer);
    Set<NodeId> now = new HashSet<>();
    newer.brokers().forEach(broker -> now.add(broker.node()));
    if (!now.equals(brokers)) {
      brokers = now;
      quorum.accept(new QuorumEvent.BrokersChanged(now));
    }
    onPublished.accept(newer);
  }

  /** See {@link io.dure.runtime.Node#missingLife}; callable from any thread. */
  Optional<UUID> missingLife(NodeId peer, DataFolderHistory dataFolderHistory) {
    return previousIncarnations.onConnected(published.image(), peer, dataFolderHistory);
  }

  /**
   * This node once ran as {@code process} with another data folder, or with a later state of this
   * one. The promises that it made then are missing here, so all its replicas become incomplete.
   *
   * <p>Once the running process is registered, this does nothing: the log has named all processes
   * before it by then, and a peer that names another one has an older image.
   */
  void livedOn(UUID process) {
    if (forget(process)) {
      quorum.accept(new QuorumEvent.PromisesLost());
    }
  }

  /**
   * As above, according to the metadata log. The quorum core is told in a later turn: it is in the
   * middle of an event, with which this node may become the leader and append records.
   */
  private void wroteElsewhere(UUID process) {
    if (forget(process)) {
      context.loop().execute(() -> quorum.accept(new QuorumEvent.PromisesLost()));
    }
  }

  private boolean forget(UUID process) {
    if (published.incarnation().isPresent() || context.states().remembers(process)) {
      return false;
    }
    LOG.error(
        "this data folder is older than what this node has had, or another one: its replicas count"
            + " for nothing until they are copied again");
    context.states().markIncomplete(process, context.loop(), () -> {});
    forgotten = true;
    return true;
  }
}
