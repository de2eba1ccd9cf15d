package io.dure.quorum;

import io.dure.base.NodeId;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Tracks whether the cluster may have made progress without this process. It cannot while the
 * process is in contact with the metadata leader or leads a majority, nor after the process has
 * seen so many voters exit that the remaining voters are not a majority. Silence and a pause of
 * this process prove nothing, so they interrupt the contact. Owned by its {@link Quorum}.
 *
 * <pre>
 *   Starting ── contact ─▶ InContact ── the others lose the majority ─▶ Witnessing ── contact ─▶ InContact
 *   InContact ── silence, pause ─▶ Interrupted ── contact ─▶ Resuming ── sustained contact ─▶ InContact
 *   Witnessing ── pause ─▶ Interrupted
 * </pre>
 */
final class ClusterContact {
  private sealed interface State {}

  private record Starting() implements State {}

  private record Interrupted() implements State {}

  private record Resuming(long firstMs) implements State {}

  private record InContact(long sinceMs) implements State {}

  private record Witnessing(long sinceMs, long endedMs) implements State {}

  private final NodeId self;

  /**
   * Messages that arrive within this time after an interruption or a process exit may have been
   * sent before it.
   */
  private final long lateMessageMs;

  private final Set<NodeId> exited = new HashSet<>();
  private State state = new Starting();
  private long contactMs;

  ClusterContact(NodeId self, QuorumSettings settings) {
    this.self = self;
    this.lateMessageMs = settings.electionTimeoutMs() / 2;
  }

  /** Returns the start time of the current uninterrupted contact; empty if there is no contact. */
  OptionalLong sinceMs() {
    return switch (state) {
      case InContact(long sinceMs) -> OptionalLong.of(sinceMs);
      case Witnessing(long sinceMs, long _) -> OptionalLong.of(sinceMs);
      case Starting _, Interrupted _, Resuming _ -> OptionalLong.empty();
    };
  }

  /** Records a message from the leader or, on the leader, contact with a majority. */
  void onContact(long nowMs) {
    contactMs = nowMs;
    state =
        switch (state) {
          case Starting _ -> new InContact(nowMs);
          case Interrupted _ -> new Resuming(nowMs);
          case Resuming(long firstMs) ->
              nowMs - firstMs >= lateMessageMs ? new InContact(nowMs) : state;
          case InContact _ -> state;
          case Witnessing(long sinceMs, long endedMs) ->
              nowMs - endedMs >= lateMessageMs ? new InContact(sinceMs) : state;
        };
  }

  void onConnected(NodeId peer) {
    exited.remove(peer);
  }

  void onProcessExited(NodeId peer, List<NodeId> voters, long nowMs) {
    exited.add(peer);
    long others =
        voters.stream().filter(node -> !node.equals(self) && !exited.contains(node)).count();
    if (voters.contains(peer) && others <= voters.size() / 2) {
      sinceMs().ifPresent(sinceMs -> state = new Witnessing(sinceMs, nowMs));
    }
  }

  /**
   * @param sinceTickMs the time since the previous tick
   * @param limitMs a silence or a pause of this length interrupts the contact
   */
  void onTick(long nowMs, long sinceTickMs, long limitMs) {
    boolean interrupted =
        switch (state) {
          case Starting _, Interrupted _ -> false;
          case Resuming _, InContact _ -> nowMs - contactMs >= limitMs;
          case Witnessing _ -> sinceTickMs >= limitMs;
        };
    if (interrupted) {
      state = new Interrupted();
    }
  }
}
