package io.dure.writes;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The part of a {@link WriteQueue} that keeps a producer's batches in order when it changes from a
 * former leader to this broker. For example, it sends A to the former leader, refreshes its
 * metadata, and sends B here without waiting for a response. B would overtake A, which has one more
 * hop.
 *
 * <p>The first batch that a connection writes in an epoch therefore waits for a round, in which the
 * former leaders pass on what they have received. The first round of an epoch asks all brokers, and
 * later rounds only those that still forward. The connections that begin during one round share the
 * next. A round waits only for the batches of earlier epochs, so two brokers never wait for each
 * other.
 *
 * <p>A producer can still overtake its batches if it reaches a broker that leads for a second time
 * within the ten minutes of forwarding, before that broker has learned of its appointment, or if
 * outdated metadata takes it away from that broker just afterward.
 *
 * @param <E> the type of the entries
 */
public final class Barrier<E> {
  /** What the barriers of one event loop have in common. */
  public static final class Shared {
    /** A connection that is forgotten only waits for another round. */
    private static final int MAX_STREAMS = 50_000;

    private final Supplier<Collection<NodeId>> otherBrokers;
    private final Predicate<NodeId> isReachable;
    private final SequencedMap<Stream, Long> roundOf = new LinkedHashMap<>();
    private long lastRound;

    /**
     * @param otherBrokers the live brokers except this one
     */
    public Shared(Supplier<Collection<NodeId>> otherBrokers, Predicate<NodeId> isReachable) {
      this.otherBrokers = otherBrokers;
      this.isReachable = isReachable;
    }

    /** Forgets the connections of the partitions whose batches need no round. */
    public void forget(Predicate<PartitionId> isOpen) {
      roundOf.keySet().removeIf(it -> isOpen.test(it.partition()));
    }
  }

  /** The batches of one connection for one leadership of this broker. */
  private record Stream(PartitionId partition, int epoch, long connection) {}

  /** The requests with which a round begins. */
  record Question(List<NodeId> brokers, int epoch, long round) {}

  /** The entries that wait for the same answers. */
  private record Round<E>(long number, int epoch, List<E> entries) {}

  private final PartitionId partition;
  private final Shared shared;
  private final Consumer<E> cleared;
  private final ArrayDeque<Round<E>> rounds = new ArrayDeque<>(0);

  /** The brokers for which the first round waits; empty until it has begun. */
  private Optional<Set<NodeId>> unanswered = Optional.empty();

  /** The latest epoch for which a batch has arrived. Epoch 0 has no former leader. */
  private int epoch;

  /** The brokers that may have led before that epoch, and may still forward. */
  private List<NodeId> forwarders = List.of();

  /**
   * @param cleared receives the entries that may continue
   */
  Barrier(PartitionId partition, Shared shared, Consumer<E> cleared) {
    this.partition = partition;
    this.shared = shared;
    this.cleared = cleared;
  }

  boolean isEmpty() {
    return rounds.isEmpty();
  }

  /** Returns whether the batches of all connections pass at once in this epoch. */
  boolean isOpen(int ledEpoch) {
    return ledEpoch == epoch && forwarders.isEmpty() && rounds.isEmpty();
  }

  /**
   * Passes a batch on, at once or after a round.
   *
   * @param ledEpoch the epoch in which this broker leads or has handed over the partition, or -1
   */
  void add(E batch, long connection, int ledEpoch) {
    if (ledEpoch > epoch) {
      epoch = ledEpoch;
      forwarders = shared.otherBrokers.get().stream().sorted().toList();
    }
    if (isOpen(epoch)) {
      cleared.accept(batch);
      return;
    }
    long number =
        shared.roundOf.computeIfAbsent(new Stream(partition, epoch, connection), _ -> nextRound());
    if (shared.roundOf.size() > Shared.MAX_STREAMS) {
      shared.roundOf.pollFirstEntry();
    }
    addToLast(batch, round -> round.number() == number);
  }

  /** Returns a round of the current epoch that has not begun. */
  private long nextRound() {
    if (rounds.isEmpty()
        || rounds.getLast().epoch() != epoch
        || (rounds.size() == 1 && unanswered.isPresent())) {
      rounds.add(new Round<>(++shared.lastRound, epoch, new ArrayList<>()));
    }
    return rounds.getLast().number();
  }

  /** Passes an entry on after the batches that now wait for a leadership before this epoch. */
  void addBehind(E mark, int laterEpoch) {
    addToLast(mark, round -> round.epoch() < laterEpoch);
  }

  private void addToLast(E entry, Predicate<Round<E>> matches) {
    for (Round<E> round : rounds.reversed()) {
      if (matches.test(round)) {
        round.entries().add(entry);
        return;
      }
    }
    cleared.accept(entry);
  }

  /**
   * Ends the wait for a broker.
   *
   * @param mayForward false if it has stated that it does not forward
   */
  void onAnswer(long round, int askedEpoch, NodeId broker, boolean mayForward) {
    if (!mayForward && askedEpoch == epoch) {
      forwarders = forwarders.stream().filter(it -> !it.equals(broker)).toList();
    }
    if (!rounds.isEmpty() && rounds.getFirst().number() == round) {
      unanswered.ifPresent(it -> it.remove(broker));
    }
  }

  /** Ends the rounds that wait for no reachable broker. Returns the requests of one that begins. */
  Optional<Question> advance() {
    while (!rounds.isEmpty()) {
      Round<E> first = rounds.getFirst();
      if (unanswered.isEmpty()) {
        List<NodeId> asked = forwarders.stream().filter(shared.isReachable).toList();
        unanswered = Optional.of(new HashSet<>(asked));
        return Optional.of(new Question(asked, first.epoch(), first.number()));
      }
      if (unanswered.get().stream().anyMatch(shared.isReachable)) {
        break;
      }
      unanswered = Optional.empty();
      rounds.removeFirst().entries().forEach(cleared);
    }
    return Optional.empty();
  }
}
