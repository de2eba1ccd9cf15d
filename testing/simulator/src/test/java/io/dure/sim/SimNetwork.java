package io.dure.sim;

import io.dure.base.NodeId;
import java.util.HashSet;
import java.util.Set;

/**
 * A network that drops, duplicates, delays and reorders messages, and whose links can be blocked in
 * one direction.
 *
 * @param <M> the message type
 */
public final class SimNetwork<M> {
  /** Receives the delivered messages. */
  public interface Receiver<M> {
    void receive(NodeId from, NodeId to, M message);
  }

  /**
   * The rates of faults, each per thousand messages.
   *
   * @param slow messages delayed by up to {@code slowestMs}, so that many later ones overtake them
   */
  public record FaultRates(int lost, int duplicated, int slow, long slowestMs) {
    public static final FaultRates NONE = new FaultRates(0, 0, 0, 0);
  }

  private record Link(NodeId from, NodeId to) {}

  private final SimScheduler scheduler;
  private final SimRng rng;
  private final Receiver<M> receiver;
  private final Set<Link> blockedLinks = new HashSet<>();
  private FaultRates faultRates = FaultRates.NONE;
  private long messages;

  public SimNetwork(SimScheduler scheduler, SimRng rng, Receiver<M> receiver) {
    this.scheduler = scheduler;
    this.rng = rng;
    this.receiver = receiver;
  }

  public void faultRates(FaultRates now) {
    faultRates = now;
  }

  public long messages() {
    return messages;
  }

  public void block(NodeId from, NodeId to) {
    blockedLinks.add(new Link(from, to));
  }

  /** Unblocks a link. Returns false if it was not blocked. */
  public boolean unblock(NodeId from, NodeId to) {
    return blockedLinks.remove(new Link(from, to));
  }

  /**
   * Unblocks all links and stops all faults. Messages that are already delayed still arrive late.
   */
  public void heal() {
    blockedLinks.clear();
    faultRates = FaultRates.NONE;
  }

  public void send(NodeId from, NodeId to, M message) {
    messages++;
    if (blockedLinks.contains(new Link(from, to)) || rng.chance(faultRates.lost())) {
      return;
    }
    deliver(from, to, message);
    if (rng.chance(faultRates.duplicated())) {
      deliver(from, to, message);
    }
  }

  private void deliver(NodeId from, NodeId to, M message) {
    long delayUs =
        rng.chance(faultRates.slow())
            ? rng.between(1, faultRates.slowestMs()) * 1000
            : rng.between(50, 1500);
    scheduler.afterUs(delayUs, () -> receiver.receive(from, to, message));
  }
}
