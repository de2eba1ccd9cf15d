package io.dure.runtime.metadata;

import io.dure.base.DataDirectoryHistory;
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
 * Applies the committed records of the metadata log to the cluster image, and publishes each new
 * image. Accessed only from the metadata loop, except for {@link #findMissingProcess}.
 */
final class CommittedMetadata {
  private static final Logger LOG = LoggerFactory.getLogger(CommittedMetadata.class);

  private final LoopContext context;
  private final PublishedMetadata published;
  private final PreviousIncarnations previousIncarnations;
  private final Consumer<QuorumEvent> quorum;
  private final Consumer<ClusterImage> onPublished;
  private Set<NodeId> brokers = Set.of();

  /** Whether this process has learned that its data directory is stale. */
  private boolean staleDirectoryDetected;

  /**
   * Creates an instance.
   *
   * @param quorum receives events for the core of this quorum member
   * @param onPublished receives each new image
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

  /** Returns the nodes registered as brokers in the latest image. */
  Set<NodeId> brokers() {
    return brokers;
  }

  /**
   * Publishes the image of the latest snapshot, so that it is available before a leader is elected.
   */
  void start() {
    if (published.image().endOffset() > 0) {
      publish(published.image());
    }
  }

  /**
   * Applies the next records of {@code log} below {@code end}: at most {@code maxBytes}, but at
   * least one batch. Returns false if there are none.
   */
  boolean applyNext(PartitionLog log, long end, int maxBytes) {
    ClusterImage image = published.image();
    if (image.endOffset() >= end) {
      return false;
    }
    publish(
        MetadataReplay.apply(
            image,
            log.readSpan(image.endOffset(), maxBytes, end),
            record -> previousIncarnations.onRecord(record).ifPresent(this::onProcessFoundInLog)));
    return true;
  }

  /** Installs a snapshot from the leader that is already durable on this node. */
  void install(ClusterImage snapshot) {
    quorum.accept(
        new QuorumEvent.VotersKnown(
            VoterRecordReader.named(snapshot, context.settings().voters()), snapshot.endOffset()));
    if (snapshot.endOffset() > published.image().endOffset()) {
      PreviousIncarnations.missing(
              snapshot, context.settings().self(), context.states().directoryHistory())
          .ifPresent(this::onProcessFoundInLog);
      previousIncarnations.onSnapshot(snapshot);
      publish(snapshot);
    }
  }

  /**
   * Called when this node joins an epoch and its metadata log is about to be considered complete
   * again. The loss of earlier processes' writes must not be detected a second time, even if this
   * process exits before it is registered.
   */
  void onJoining() {
    if (staleDirectoryDetected) {
      staleDirectoryDetected = false;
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

  /** See {@code Node.findMissingProcess}; callable from any thread. */
  Optional<UUID> findMissingProcess(NodeId peer, DataDirectoryHistory dataDirectoryHistory) {
    return previousIncarnations.onConnected(published.image(), peer, dataDirectoryHistory);
  }

  /**
   * Marks all replicas incomplete because this node previously ran as {@code process} with a
   * different data directory, or with a later state of this one. The promises made by that process
   * are missing here.
   *
   * <p>Does nothing once the current process is registered: by then the log has listed all earlier
   * processes, and a peer that reports another one has a stale image.
   */
  void onProcessKnownToPeer(UUID process) {
    if (markIncompleteIfUnknown(process)) {
      quorum.accept(new QuorumEvent.PromisesLost());
    }
  }

  /**
   * Like {@link #onProcessKnownToPeer}, for a process found in the metadata log. The quorum core is
   * notified in a later turn, because it is processing an event that may make this node the leader
   * and append records.
   */
  private void onProcessFoundInLog(UUID process) {
    if (markIncompleteIfUnknown(process)) {
      context.loop().execute(() -> quorum.accept(new QuorumEvent.PromisesLost()));
    }
  }

  private boolean markIncompleteIfUnknown(UUID process) {
    if (published.incarnation().isPresent() || context.states().containsProcess(process)) {
      return false;
    }
    LOG.error(
        "the data directory is an outdated copy or is not the one this broker last used; its"
            + " replicas are excluded from elections and commits until they have caught up");
    context.states().markIncomplete(process, context.loop(), () -> {});
    staleDirectoryDetected = true;
    return true;
  }
}
