package io.dure.net;

import io.dure.config.NetworkKeys;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;

/**
 * Counts the incoming connections, in total and by address. Clients and brokers share a port, so a
 * connection above a limit may be from a broker. It is therefore kept in a reserve until its first
 * frame shows which it is, and brokers are not counted against their address. The table has entries
 * only for addresses with open connections. Replication connections have a limit of their own, so
 * that they neither displace clients nor use the reserve. Thread-safe.
 */
public final class ConnectionSlots {
  /** The part of the reserve that one address may use; its oldest connections make room. */
  static final int RESERVE_PER_ADDRESS = NetSettings.PEER_RESERVE / 2;

  /**
   * For this many of {@code max.connections}, one replication connection is allowed in addition.
   */
  private static final int CONNECTIONS_PER_REPLICATION = 8;

  /** A limit that a connection exceeds. */
  public record Excess(String setting, int limit) {}

  /** The place of one connection in the counts. */
  public final class Slot {
    private final InetAddress address;
    private final Optional<Excess> excess;
    private final Runnable evict;

    /** Whether the connection counts against {@code max.connections} instead of the reserve. */
    private boolean isAdmitted;

    private boolean isForReplication;

    private Slot(InetAddress address, Optional<Excess> excess, Runnable evict) {
      this.address = address;
      this.excess = excess;
      this.evict = evict;
    }

    /** Returns the limit that was exceeded. If present, only a broker may use the connection. */
    public Optional<Excess> excess() {
      return excess;
    }

    /** Stops counting the connection against its address, because it is from a broker. */
    void exempt(boolean forReplication) {
      admitBroker(this, forReplication);
    }

    /** Frees the slot. Called once, when the connection is closed. */
    public void release() {
      remove(this);
    }
  }

  /** The connections of one address, oldest first. */
  private record Usage(SequencedSet<Slot> admitted, SequencedSet<Slot> reserved) {}

  private final Map<InetAddress, Usage> byAddress = new HashMap<>();
  private int maxConnections;
  private int maxPerAddress = Integer.MAX_VALUE;
  private Map<InetAddress, Integer> overrides = Map.of();
  private int open;
  private int admitted;
  private int replicating;

  ConnectionSlots(int maxConnections) {
    this.maxConnections = maxConnections;
  }

  public synchronized void setMaxConnections(int limit) {
    maxConnections = limit;
  }

  public synchronized void setMaxPerAddress(int limit, Map<InetAddress, Integer> byHost) {
    maxPerAddress = limit;
    overrides = Map.copyOf(byHost);
  }

  /**
   * Counts a new connection.
   *
   * @param evict makes the owner close the connection; must not block
   */
  public synchronized Slot acquire(InetAddress address, Runnable evict) {
    Usage usage =
        byAddress.computeIfAbsent(
            address, _ -> new Usage(new LinkedHashSet<>(2), new LinkedHashSet<>(0)));
    var slot = new Slot(address, excess(address, usage), evict);
    open++;
    if (slot.excess.isEmpty()) {
      admit(slot);
      usage.admitted().add(slot);
    } else {
      usage.reserved().add(slot);
      if (usage.reserved().size() > RESERVE_PER_ADDRESS) {
        usage.reserved().removeFirst().evict.run();
      }
    }
    return slot;
  }

  private Optional<Excess> excess(InetAddress address, Usage usage) {
    int limit = overrides.getOrDefault(address, maxPerAddress);
    if (usage.admitted().size() >= limit) {
      String setting =
          overrides.containsKey(address)
              ? NetworkKeys.MAX_CONNECTIONS_OVERRIDES.key()
              : NetworkKeys.MAX_CONNECTIONS_PER_IP.key();
      return Optional.of(new Excess(setting, limit));
    }
    return admitted >= maxConnections || open >= capacity()
        ? Optional.of(new Excess(NetworkKeys.MAX_CONNECTIONS.key(), maxConnections))
        : Optional.empty();
  }

  /** Returns whether the reserve is exhausted, so that the newest connection cannot be kept. */
  public synchronized boolean isOverCapacity() {
    return open > capacity();
  }

  synchronized boolean hasRoomForReplication() {
    return replicating < maxConnections / CONNECTIONS_PER_REPLICATION;
  }

  private long capacity() {
    return maxConnections + (long) NetSettings.PEER_RESERVE;
  }

  /** Evicts all connections that are not known to be from brokers. */
  public void evictClients() {
    List<Slot> clients = new ArrayList<>();
    synchronized (this) {
      for (Usage usage : byAddress.values()) {
        clients.addAll(usage.admitted());
        clients.addAll(usage.reserved());
      }
    }
    clients.forEach(slot -> slot.evict.run());
  }

  /** Returns the number of addresses in the table. */
  synchronized int addresses() {
    return byAddress.size();
  }

  private void admit(Slot slot) {
    if (!slot.isAdmitted) {
      slot.isAdmitted = true;
      admitted++;
    }
  }

  private synchronized void admitBroker(Slot slot, boolean forReplication) {
    if (forReplication) {
      remove(slot);
      slot.isForReplication = true;
      replicating++;
    } else {
      removeFromAddress(slot);
      admit(slot);
    }
  }

  private synchronized void remove(Slot slot) {
    if (slot.isForReplication) {
      replicating--;
      return;
    }
    removeFromAddress(slot);
    open--;
    if (slot.isAdmitted) {
      admitted--;
    }
  }

  private void removeFromAddress(Slot slot) {
    Usage usage = byAddress.get(slot.address);
    if (usage != null) {
      usage.admitted().remove(slot);
      usage.reserved().remove(slot);
      if (usage.admitted().isEmpty() && usage.reserved().isEmpty()) {
        byAddress.remove(slot.address);
      }
    }
  }
}
