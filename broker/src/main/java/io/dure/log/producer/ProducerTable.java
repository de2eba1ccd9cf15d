package io.dure.log.producer;

import io.dure.log.format.BatchFormat;
import io.dure.log.format.ControlBatch;
import io.dure.log.format.TxnMarker;
import io.dure.log.producer.Producer.Batch;
import io.dure.log.producer.ProducerVerdict.Reason;
import io.dure.log.segment.AbortedTxn;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Collectors;

/**
 * The state of a log's idempotent and transactional producers: for each its epoch, its last five
 * batches, by which repeated and missing batches are noticed, and the start of its open
 * transaction. Every replica updates it with each append, so it survives a change of leaders. It
 * depends on the log's batches only, except for {@link #announce}. Confined to the log's event
 * loop.
 *
 * <p>Bounded: beyond {@value #MOST} producers, the one that was silent for longest is forgotten.
 * Producers with an open transaction are kept; the coordinators limit their number and end their
 * transactions. The broker also bounds all its tables together, by {@link #evict}.
 */
public final class ProducerTable implements EvictableProducers {
  static final int MOST = 50_000;

  private static final ProducerVerdict ACCEPTED = new ProducerVerdict.Accepted();

  private Map<Long, Producer> producers = new LinkedHashMap<>(2, 0.75f, true);
  private final OpenTransactions open = new OpenTransactions();
  private final FirstSequences announced = new FirstSequences();
  private long forgottenMarker = Producer.NO_OFFSET;
  private ProducerTracker tracker = ProducerTracker.NONE;
  private int trackedEntries;
  private int peakSize;

  public int size() {
    return producers.size();
  }

  public boolean isEmpty() {
    return producers.isEmpty() && open.decidedCount() == 0;
  }

  // ---- before an append ----

  /**
   * Checks a client's batches by the first of them, as Kafka's leaders do; changes nothing.
   *
   * @param guard the coordinator's verification of the producer's transaction; {@link
   *     VerificationGuard#NONE} if it is from another leader epoch
   */
  public ProducerVerdict check(ByteBuffer batches, VerificationGuard guard) {
    int at = batches.position();
    long id = BatchFormat.producerId(batches, at);
    if (id == BatchFormat.NO_PRODUCER) {
      return ACCEPTED;
    }
    Optional<Producer> known = Optional.ofNullable(producers.get(id));
    short epoch = BatchFormat.producerEpoch(batches, at);
    int first = BatchFormat.baseSequence(batches, at);
    int last = lastSequence(first, BatchFormat.lastOffsetDelta(batches, at));
    if (known.isPresent() && known.get().epoch == epoch) {
      for (Batch batch : known.get().batches) {
        if (batch.firstSequence() == first && batch.lastSequence() == last) {
          return new ProducerVerdict.Duplicate(
              batch.baseOffset(), batch.lastOffset() + 1, batch.timestampMs());
        }
      }
      if (known.get().hasOlderBatch(first, last)) {
        return new ProducerVerdict.OldDuplicate(known.get().batches.getFirst().baseOffset());
      }
    }
    boolean transactional = BatchFormat.isTransactional(batches, at);
    return refusal(id, epoch, transactional, known, guard)
        .or(() -> outOfOrder(id, epoch, first, transactional, known))
        .orElse(ACCEPTED);
  }

  /** Checks a client's batches without a verification by the coordinator. */
  public ProducerVerdict check(ByteBuffer batches) {
    return check(batches, VerificationGuard.NONE);
  }

  /** Checks a batch that a coordinator itself writes for a producer; it has no sequence number. */
  public ProducerVerdict checkCoordinated(long id, short epoch, VerificationGuard guard) {
    return refusal(id, epoch, true, Optional.ofNullable(producers.get(id)), guard).orElse(ACCEPTED);
  }

  private Optional<ProducerVerdict> refusal(
      long id,
      short epoch,
      boolean transactional,
      Optional<Producer> known,
      VerificationGuard guard) {
    // This comes first, as clients can recover from it: they abort, and continue with a new epoch.
    Optional<ProducerVerdict.Refused> old = refusalOfOld(id, epoch);
    if (old.isPresent()) {
      return Optional.of(old.get());
    }
    boolean open = known.isPresent() && known.get().inTransaction();
    boolean ofThisEpoch = open && known.get().epoch == epoch;
    if (transactional && !ofThisEpoch && !holds(guard, known)) {
      return refuse(
          Reason.INVALID_TXN_STATE,
          "a batch of producer %d (epoch %d) that belongs to no open transaction"
              .formatted(id, epoch));
    }
    if (open && (!transactional || !ofThisEpoch)) {
      return refuse(
          Reason.INVALID_TXN_STATE,
          "producer %d has a transaction open (epoch %d), and this batch is not part of it"
              .formatted(id, known.get().epoch));
    }
    return Optional.empty();
  }

  /** Refuses an epoch that is older than the producer's last one, whatever its coordinator says. */
  public Optional<ProducerVerdict.Refused> refusalOfOld(long id, short epoch) {
    return Optional.ofNullable(producers.get(id))
        .filter(known -> epoch < known.epoch)
        .map(known ->
            new ProducerVerdict.Refused(
                Reason.INVALID_PRODUCER_EPOCH,
                "epoch %d of producer %d is older than its last epoch %d"
                    .formatted(epoch, id, known.epoch)));
  }

  /** Whether no marker of the producer was appended since the guard was taken. */
  private boolean holds(VerificationGuard guard, Optional<Producer> known) {
    long marker = known.map(p -> p.lastMarkerOffset).orElse(forgottenMarker);
    return marker < guard.logEnd();
  }

  private Optional<ProducerVerdict> outOfOrder(
      long id, short epoch, int first, boolean transactional, Optional<Producer> known) {
    if (known.isEmpty()) {
      var lowest = transactional ? announced.of(id, epoch) : OptionalInt.empty();
      return lowest.isPresent() && first > lowest.getAsInt()
          ? outOfOrder(id, first, lowest.getAsInt(), epoch)
          : Optional.empty();
    }
    Producer producer = known.get();
    int expected =
        epoch > producer.epoch || producer.batches.isEmpty()
            ? 0
            : next(producer.batches.getLast().lastSequence());
    return first == expected ? Optional.empty() : outOfOrder(id, first, expected, epoch);
  }

  private static Optional<ProducerVerdict> outOfOrder(
      long id, int first, int expected, short epoch) {
    return refuse(
        Reason.OUT_OF_ORDER_SEQUENCE_NUMBER,
        "sequence %d of producer %d (epoch %d) where %d is next"
            .formatted(first, id, epoch, expected));
  }

  /** Checks a marker by the rules of its transaction version (KIP-890, KIP-1228). */
  public ProducerVerdict check(TxnMarker marker) {
    Producer producer = producers.get(marker.producerId());
    if (producer == null) {
      return ACCEPTED;
    }
    boolean ownEpoch = marker.transactionVersion() >= 2;
    // If the response to a marker was lost, the marker comes again, and ends nothing.
    boolean again = marker.producerEpoch() == producer.epoch && !producer.inTransaction();
    boolean old =
        ownEpoch
            ? marker.producerEpoch() <= producer.epoch && !again
            : marker.producerEpoch() < producer.epoch;
    if (old) {
      return refuse(
              Reason.INVALID_PRODUCER_EPOCH,
              "a marker (transaction version %d) of epoch %d, where producer %d has epoch %d"
                  .formatted(
                      marker.transactionVersion(),
                      marker.producerEpoch(),
                      marker.producerId(),
                      producer.epoch))
          .orElseThrow();
    }
    return marker.coordinatorEpoch() < producer.coordinatorEpoch
        ? refuse(
                Reason.TRANSACTION_COORDINATOR_FENCED,
                "a marker of the coordinator of epoch %d, where producer %d has one of epoch %d"
                    .formatted(
                        marker.coordinatorEpoch(), marker.producerId(), producer.coordinatorEpoch))
            .orElseThrow()
        : ACCEPTED;
  }

  private static Optional<ProducerVerdict> refuse(Reason reason, String text) {
    return Optional.of(new ProducerVerdict.Refused(reason, text));
  }

  /**
   * Whether the producer has an open transaction of that epoch. Its batches need no verification by
   * the coordinator.
   */
  public boolean inTransaction(long id, short epoch) {
    Producer producer = producers.get(id);
    return producer != null && producer.inTransaction() && producer.epoch == epoch;
  }

  /**
   * Whether a transaction of an older epoch is still open, whose marker has yet to come. The marker
   * would invalidate any verification for a newer epoch that is obtained before it.
   */
  public boolean awaitsMarkerBefore(long id, short epoch) {
    Producer producer = producers.get(id);
    return producer != null && producer.inTransaction() && producer.epoch < epoch;
  }

  /**
   * Records the first sequence of a batch before its coordinator is asked to verify the
   * transaction.
   *
   * @param ownEpoch whether each of the producer's transactions has its own epoch, and so begins
   *     with sequence 0
   */
  public void announce(long id, short epoch, int sequence, boolean ownEpoch) {
    Producer producer = producers.get(id);
    boolean first = producer == null || producer.batches.isEmpty();
    announced.announced(id, epoch, ownEpoch && first ? 0 : sequence);
    announced.usedMs = tracker.nowMs();
    onResized();
  }

  private static int next(int sequence) {
    return sequence == Integer.MAX_VALUE ? 0 : sequence + 1;
  }

  private static int lastSequence(int first, int delta) {
    return first > Integer.MAX_VALUE - delta
        ? delta - (Integer.MAX_VALUE - first) - 1
        : first + delta;
  }

  // ---- with an append ----

  /**
   * Updates the producer of an appended batch, without any check. Returns the transaction that the
   * batch aborts, if it is an abort marker and the log has records of the transaction.
   */
  public Optional<AbortedTxn> apply(ByteBuffer bytes, int at) {
    long id = BatchFormat.producerId(bytes, at);
    if (id == BatchFormat.NO_PRODUCER) {
      return Optional.empty();
    }
    Optional<TxnMarker> marker = Optional.empty();
    if (BatchFormat.isControl(bytes, at)) {
      marker = ControlBatch.marker(bytes, at);
      if (marker.isEmpty()) {
        return Optional.empty(); // another kind of marker, or emptied by compaction
      }
    }
    short epoch = BatchFormat.producerEpoch(bytes, at);
    Producer producer = producers.computeIfAbsent(id, _ -> new Producer(epoch));
    producer.enter(epoch);
    producer.usedMs = tracker.nowMs();
    producer.lastTimestampMs = BatchFormat.maxTimestamp(bytes, at);
    Optional<AbortedTxn> aborted = Optional.empty();
    if (marker.isPresent()) {
      aborted = end(producer, marker.get(), BatchFormat.baseOffset(bytes, at));
    } else {
      add(producer, id, bytes, at);
    }
    if (producers.size() > MOST) {
      forgetOldest(1, Long.MAX_VALUE, Long.MAX_VALUE);
    }
    onResized();
    return aborted;
  }

  private void add(Producer producer, long id, ByteBuffer bytes, int at) {
    int delta = BatchFormat.lastOffsetDelta(bytes, at);
    producer.add(
        new Batch(
            lastSequence(BatchFormat.baseSequence(bytes, at), delta),
            BatchFormat.endOffset(bytes, at) - 1,
            delta,
            producer.lastTimestampMs));
    announced.appended(id);
    if (BatchFormat.isTransactional(bytes, at) && !producer.inTransaction()) {
      producer.txnFirstOffset = BatchFormat.baseOffset(bytes, at);
      open.began(producer.txnFirstOffset, id);
    }
  }

  private Optional<AbortedTxn> end(Producer producer, TxnMarker marker, long offset) {
    producer.coordinatorEpoch = marker.coordinatorEpoch();
    producer.lastMarkerOffset = offset;
    announced.appended(marker.producerId());
    if (!producer.inTransaction()) {
      return Optional.empty();
    }
    long first = producer.txnFirstOffset;
    producer.txnFirstOffset = Producer.NO_OFFSET;
    long lastStable = open.ended(first, offset);
    return marker.commit()
        ? Optional.empty()
        : Optional.of(new AbortedTxn(marker.producerId(), first, offset, lastStable));
  }

  private void forgetOldest(int count, long usedBeforeMs, long timestampBeforeMs) {
    Iterator<Producer> eldestFirst = producers.values().iterator();
    for (int left = count; left > 0 && eldestFirst.hasNext(); ) {
      Producer producer = eldestFirst.next();
      if (producer.inTransaction()) {
        continue;
      }
      boolean tooNew =
          timestampBeforeMs != Long.MAX_VALUE && producer.lastTimestampMs >= timestampBeforeMs;
      if (producer.usedMs >= usedBeforeMs || tooNew) {
        return;
      }
      forget(producer);
      eldestFirst.remove();
      left--;
    }
  }

  private void forget(Producer producer) {
    forgottenMarker = Math.max(forgottenMarker, producer.lastMarkerOffset);
  }

  /**
   * Forgets producers whose last batch is {@code expiryMs} or more older than {@code wallMs} and
   * that have no transaction open.
   */
  public void expire(long wallMs, long expiryMs) {
    producers
        .values()
        .removeIf(p -> {
          boolean expired = !p.inTransaction() && wallMs - p.lastTimestampMs >= expiryMs;
          if (expired) {
            forget(p);
          }
          return expired;
        });
    onResized();
  }

  // ---- the broker-wide bound ----

  /** Returns whether the table has an entry for the producer. */
  public boolean contains(long id) {
    return producers.containsKey(id);
  }

  @Override
  public int entries() {
    return producers.size() + announced.size();
  }

  @Override
  public long idleSinceMs() {
    long eldestMs =
        producers.values().stream()
            .filter(each -> !each.inTransaction())
            .mapToLong(each -> each.usedMs)
            .findFirst()
            .orElse(Long.MAX_VALUE);
    return announced.isEmpty() ? eldestMs : Math.min(eldestMs, announced.usedMs);
  }

  @Override
  public int evict(int maxEntries, long usedBeforeMs, long timestampBeforeMs) {
    int before = entries();
    if (announced.usedMs < usedBeforeMs) {
      announced.clear();
    }
    forgetOldest(maxEntries - (before - entries()), usedBeforeMs, timestampBeforeMs);
    onResized();
    return before - entries();
  }

  @Override
  public void track(ProducerTracker next) {
    tracker.onEntries(-trackedEntries);
    trackedEntries = 0;
    tracker = next;
    markUsed(next.nowMs());
    onResized();
  }

  /** Sets the time of all entries. */
  void markUsed(long usedMs) {
    announced.usedMs = usedMs;
    producers.values().forEach(each -> each.usedMs = usedMs);
  }

  /** When an entry was last used. */
  long lastUsedMs() {
    return producers.values().stream().mapToLong(each -> each.usedMs).max().orElse(0);
  }

  private void onResized() {
    if (entries() != trackedEntries) {
      tracker.onEntries(entries() - trackedEntries);
      trackedEntries = entries();
    }
    peakSize = Math.max(peakSize, producers.size());
    if (producers.size() < peakSize / 4) {
      // A hash table never shrinks by itself.
      var smaller = new LinkedHashMap<Long, Producer>(2, 0.75f, true);
      smaller.putAll(producers);
      producers = smaller;
      peakSize = producers.size();
    }
  }

  // ---- what is stable ----

  /** Everything below {@code highWatermark} (exclusive) is committed. */
  public void committedTo(long highWatermark) {
    open.committedTo(highWatermark);
  }

  /**
   * The first offset of the oldest transaction that has no marker, or one that is not known to be
   * committed; {@code Long.MAX_VALUE} if there is none.
   */
  public long firstUnstable() {
    return open.firstUnstable();
  }

  public List<ProducerState> states() {
    return producers.entrySet().stream()
        .map(e -> {
          Producer p = e.getValue();
          int sequence = p.batches.isEmpty() ? -1 : p.batches.getLast().lastSequence();
          return new ProducerState(
              e.getKey(),
              p.epoch,
              sequence,
              p.lastTimestampMs,
              p.coordinatorEpoch,
              p.txnFirstOffset);
        })
        .toList();
  }

  /** The batches by which each producer is recognized, by producer id. */
  public Map<Long, RememberedBatches> remembered() {
    Map<Long, RememberedBatches> remembered = new HashMap<>();
    producers.forEach((id, producer) ->
        remembered.put(
            id,
            new RememberedBatches(
                producer.epoch,
                producer.batches.stream().map(Batch::lastOffset).collect(Collectors.toSet()))));
    return remembered;
  }

  // ---- kept ----

  /** Whether a transaction is open or announced, or one has ended since the log was opened. */
  boolean knowsTransactions() {
    return firstUnstable() != Long.MAX_VALUE
        || !announced.isEmpty()
        || forgottenMarker != Producer.NO_OFFSET
        || producers.values().stream()
            .anyMatch(each -> each.lastMarkerOffset != Producer.NO_OFFSET);
  }

  void clear() {
    producers.clear();
    open.clear();
    announced.clear();
    forgottenMarker = Producer.NO_OFFSET;
  }

  public void replaceBy(ProducerTable other) {
    clear();
    producers.putAll(other.producers);
    open.replaceBy(other.open);
    markUsed(tracker.nowMs());
    onResized();
  }

  public byte[] encode() {
    return ProducerSnapshot.encode(producers, open);
  }

  /** Fills an empty table; false, and still empty, when the bytes are torn or corrupt. */
  public boolean decode(byte[] bytes) {
    return ProducerSnapshot.decode(bytes, producers, open);
  }
}
