package io.dure.server.bootstrap;

import io.dure.base.Clock;
import io.dure.base.NodeId;
import io.dure.runtime.metadata.MetadataStatus;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts the node once it has been opened: immediately if it needs other voters, or after the
 * {@link OnlyVoterCheck} if it can commit alone. Confined to the main thread.
 */
public final class NodeStarter {
  private static final Logger log = LoggerFactory.getLogger(NodeStarter.class);

  private sealed interface State {
    /** The voters are not known yet. */
    record Unopened() implements State {}

    record Waiting(long sinceMs, Runnable start) implements State {}

    /** The node commits nothing without other voters, which detect an outdated directory. */
    record StartedWithPeers() implements State {}

    /** The node has elected itself because no peer reported its data directory as outdated. */
    record StartedAlone() implements State {}
  }

  private final OnlyVoterCheck check;
  private final Clock clock;
  private State state = new State.Unopened();

  public NodeStarter(OnlyVoterCheck check, Clock clock) {
    this.check = check;
    this.clock = clock;
  }

  /**
   * Called when the node has read its data directory. Runs {@code start} now or in a later call.
   */
  public void onOpened(NodeId self, MetadataStatus metadata, Runnable start) {
    if (metadata.incomplete() || !metadata.voters().equals(List.of(self))) {
      state = new State.StartedWithPeers();
      start.run();
      return;
    }
    state = new State.Waiting(clock.nowMs(), start);
    startIfAllowed();
    waitsFor().ifPresent(what -> log.info("waiting for {}", what));
  }

  /**
   * Starts the node if the check allows it. Must be called after each peer response and when the
   * grace period expires.
   */
  public void startIfAllowed() {
    if (!(state instanceof State.Waiting(long sinceMs, Runnable start))
        || !check.mayStart(clock.nowMs() - sinceMs)) {
      return;
    }
    if (check.isOutdated()) {
      log.warn(
          "another broker has seen a newer state of this broker, so it will not start as the"
              + " only voter. It will serve requests once it has caught up with the cluster. If the"
              + " cluster has no other voters, see dure recover-metadata --help");
      state = new State.StartedWithPeers();
    } else {
      state = new State.StartedAlone();
    }
    start.run();
  }

  /**
   * Describes what is delaying the start of the opened node, or returns empty if there is no delay.
   */
  public Optional<String> waitsFor() {
    return state instanceof State.Waiting ? Optional.of(check.describeWait()) : Optional.empty();
  }

  /** Returns whether the node has started as the only voter. */
  public boolean isAlone() {
    return state instanceof State.StartedAlone;
  }

  /**
   * Returns whether a peer reported the data directory as outdated after the node had started as
   * the only voter.
   */
  public boolean hasDiverged() {
    return isAlone() && check.isOutdated();
  }
}
