package io.dure.sim.node;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.ConfigResource;
import io.dure.metadata.TopicImage;
import io.dure.runtime.Node;
import io.dure.sim.SimRng;
import io.dure.sim.SimScheduler;
import io.dure.sim.Violation;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Deletes, restores and purges topics during the faults, in half of the runs. In the other runs the
 * restore window is 0.
 *
 * <p>A deleted topic keeps its producers and consumers and remains subject to all invariants, so it
 * must have every acknowledged record when it is restored. In addition, a node never serves a topic
 * that it knows to be deleted, no two topics share a directory, and a topic is erased only on
 * request or after a disk has been full.
 */
final class RestoreWorkload {
  private static final long TIMEOUT_MS = 20_000;
  static final String WINDOW = "restore.window.ms";

  private final NodeWorld world;
  private final SimScheduler scheduler;
  private final SimRng rng;
  private final FullDiskInjector fullDisks;
  private final boolean enabled;
  private final Set<TopicId> deletionRequested = new HashSet<>();
  private final Set<TopicId> purgeRequested = new HashSet<>();

  /** The newest committed image that any node has published. */
  private ClusterImage newest = ClusterImage.EMPTY;

  private int nextName;
  private boolean stopped;
  private long markerId = Long.MAX_VALUE;
  private boolean ended;

  RestoreWorkload(NodeWorld world, SimScheduler scheduler, SimRng rng, FullDiskInjector fullDisks) {
    this.world = world;
    this.scheduler = scheduler;
    this.rng = rng;
    this.fullDisks = fullDisks;
    this.enabled = rng.below(2) == 0;
  }

  boolean isEnabled() {
    return enabled && !ended;
  }

  String windowMs() {
    return enabled ? "86400000" : "0";
  }

  void begin() {
    if (enabled) {
      next();
    }
  }

  private void next() {
    scheduler.afterMs(
        rng.between(10, 300),
        () -> {
          if (!stopped) {
            step();
            next();
          }
        });
  }

  private void step() {
    List<TopicImage> deleted = newest.deletedTopics();
    List<TopicId> deletable = world.topics().deletable();
    if (deleted.isEmpty() || rng.below(4) == 0) {
      if (!deletable.isEmpty()) {
        delete(rng.pick(deletable));
      }
      return;
    }
    TopicImage topic = rng.pick(deleted);
    switch (rng.below(8)) {
      case 0 -> purge(topic);
      case 1, 2 -> {
        if (deletable.size() < 4) {
          world.topics().create(1, topic.name());
        }
      }
      default -> restore(topic);
    }
  }

  void delete(TopicId topic) {
    deletionRequested.add(topic);
    send(new Command.DeleteTopics(List.of(new Command.TopicRef.ById(topic))));
  }

  private void restore(TopicImage topic) {
    boolean rename = newest.topic(topic.name()).isPresent() || rng.below(4) == 0;
    send(new Command.RestoreTopic(deletion(topic), rename ? "r" + nextName++ : topic.name()));
  }

  void purge(TopicImage topic) {
    purgeRequested.add(topic.id());
    send(new Command.PurgeTopics(List.of(deletion(topic)), Optional.empty()));
  }

  private static Command.Deletion deletion(TopicImage topic) {
    return new Command.Deletion(topic.id(), topic.deletedMs().orElseThrow());
  }

  private void send(Command command) {
    world
        .cluster()
        .controller()
        .ifPresent(sim -> {
          world.log(sim.id(), "receives " + command);
          sim.node().command(command, Runnable::run, _ -> {});
        });
  }

  /** Exempts a topic from the check of its restore window. */
  void permitErasure(TopicId topic) {
    purgeRequested.add(topic);
  }

  /** Follows the committed metadata. Called before any node has acted on it durably. */
  void onImage(ClusterImage image) {
    if (!isEnabled() || image.endOffset() <= newest.endOffset()) {
      return;
    }
    for (TopicImage before : newest.topics()) {
      Optional<TopicImage> now = image.topic(before.id());
      if (now.isEmpty()) {
        onErased(before);
      } else if (before.isDeleted() && !now.get().isDeleted()) {
        world.counts().restores++;
      }
    }
    Set<String> storageNames = new HashSet<>();
    for (TopicImage topic : image.topics()) {
      world.topics().onNamed(topic.id(), topic.name());
      if (!storageNames.add(topic.storageName())) {
        throw new Violation("two topics are stored as " + topic.storageName());
      }
    }
    newest = image;
  }

  private void onErased(TopicImage topic) {
    boolean forSpace = deletionRequested.contains(topic.id()) && fullDisks.hasFilledAnyDisk();
    boolean isCopy =
        newest.mirrors().isReadOnly(topic.id())
            || newest.backup().restoring(topic.id()).isPresent();
    if (!forSpace && !isCopy && !purgeRequested.contains(topic.id())) {
      throw new Violation("topic " + topic.name() + " was erased within its restore window");
    }
    world.log("topic %s %s is erased".formatted(topic.name(), topic.id()));
    world.topics().forget(topic.id());
  }

  /**
   * Returns a check for a request that is about to be sent, to be run if the request is served. It
   * fails if the node knew the topic to be deleted the whole time.
   */
  Runnable checkOfRequest(NodeId to, PartitionId partition) {
    Node node = world.cluster().sim(to).node();
    OptionalLong atRequest = deletedMs(node, partition);
    return () -> {
      if (atRequest.isPresent() && atRequest.equals(deletedMs(node, partition))) {
        throw new Violation(to + " served the deleted " + world.topics().nameOf(partition));
      }
    };
  }

  private static OptionalLong deletedMs(Node node, PartitionId partition) {
    return node.completeImage()
        .topic(partition.topic())
        .map(TopicImage::deletedMs)
        .orElse(OptionalLong.empty());
  }

  /**
   * Restores the topics that are still deleted, so that the convergence checks read them. Later
   * deletions are final.
   */
  void end() {
    stopped = true;
    if (!enabled) {
      return;
    }
    world.await("all earlier deletions are committed or lost", TIMEOUT_MS, this::isDrained);
    world.await(
        () -> "the deleted topics are restored: " + newest.deletedTopics(),
        TIMEOUT_MS,
        () -> {
          newest.deletedTopics().forEach(this::restore);
          return newest.deletedTopics().isEmpty();
        });
    var change = new Command.ConfigChange(WINDOW, Command.Change.SET, "0");
    var target = new Command.ConfigTarget.Of(ConfigResource.ALL_BROKERS);
    var alteration = new Command.Alteration(target, false, List.of(change));
    world.await(
        "all nodes know that the restore window is 0",
        TIMEOUT_MS,
        () -> {
          send(new Command.AlterConfigs(List.of(alteration), false));
          return world.nodes().stream()
              .allMatch(node ->
                  world.cluster().isUp(node)
                      && world
                          .cluster()
                          .sim(node)
                          .node()
                          .image()
                          .configs()
                          .ofAllBrokers()
                          .containsKey(WINDOW));
        });
    ended = true;
  }

  /** Returns true once a command that follows all earlier ones in the log has been committed. */
  private boolean isDrained() {
    world
        .cluster()
        .controller()
        .ifPresent(sim ->
            sim.node()
                .command(
                    new Command.AllocateProducerIds(),
                    Runnable::run,
                    result -> {
                      if (result.orElse(null) instanceof CommandResult.ProducerIds ids) {
                        markerId = Math.min(markerId, ids.first());
                      }
                    }));
    return newest.nextProducerId() > markerId;
  }
}
