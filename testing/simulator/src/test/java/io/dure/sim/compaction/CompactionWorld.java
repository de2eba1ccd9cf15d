package io.dure.sim.compaction;

import io.dure.base.Check;
import io.dure.log.AppendInfo;
import io.dure.log.format.BatchBuilder;
import io.dure.log.format.ControlBatch;
import io.dure.log.format.TxnMarker;
import io.dure.log.producer.ProducerVerdict;
import io.dure.log.producer.VerificationGuard;
import io.dure.log.settings.CompactionSettings;
import io.dure.sim.EventCounts;
import io.dure.sim.SimRng;
import io.dure.sim.Simulation.Stats;
import io.dure.sim.Trace;
import io.dure.sim.Violation;
import io.dure.sim.compaction.Model.Batch;
import io.dure.sim.compaction.Model.Item;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * One run: three replicas of a log, one of which is the leader, and a {@link Model} of the appended
 * records. A record is committed when two replicas have flushed it. Each check verifies that:
 *
 * <ul>
 *   <li>a read-committed consumer reads the model's last value of each key, from any replica,
 *       whether it starts at the beginning or resumes from its position;
 *   <li>a record is at the offset where it was appended or has been removed, and batches leave no
 *       gap;
 *   <li>compaction keeps every record that was uncommitted or in an open transaction when the
 *       compaction started, or that is younger than the minimum lag;
 *   <li>a marker is retained as long as a tombstone, so that lagging readers receive it;
 *   <li>all of this applies to a replica that was offline for longer than the tombstone retention,
 *       was removed and added again, or was restored from a backup, and a replica that was only
 *       offline keeps its log;
 *   <li>a retry of a batch that may not have been acknowledged is detected as a duplicate.
 * </ul>
 */
final class CompactionWorld {
  private static final int STEPS = 1_500;
  private static final long TOMBSTONE_MS = 2_000;

  /**
   * A consumer that has lagged for this long catches up immediately, well before tombstones are
   * removed. Replicas may lag indefinitely.
   */
  private static final long MAX_LAG_MS = 1_500;

  private static final int MAX_OFFLINE_MS = 8_000;
  private static final int PRODUCERS = 5;
  private static final int TRANSACTIONAL_FROM = 2;

  /** The events that the statistics count. */
  private enum Event {
    KILLS,
    POWER_LOSSES,
    POWER_LOSSES_DURING_A_FLUSH,
    CLEAN_RESTARTS,
    REPLICAS_OFFLINE,
    REPLICAS_REMOVED,
    DISKS_REPLACED,
    DISKS_RESTORED,
    TRANSACTIONS_COMMITTED,
    TRANSACTIONS_ABORTED,
    BATCHES_RETRIED,
    REPLICA_CHECKS
  }

  private final EventCounts<Event> events = new EventCounts<>(Event.class);
  private final SimRng rng;
  private final Trace.Sink sink;
  private final CompactionSettings compactionSettings;
  private final List<CompactedReplica> replicas = new ArrayList<>();
  private final Model model = new Model();
  private final Map<String, String> readerValues = new HashMap<>();

  /** The append time of each marker, by offset. */
  private final Map<Long, Long> markedMs = new HashMap<>();

  /**
   * The number of times per 1,000 steps that a follower catches up completely. The other replicas
   * wait for it before they purge.
   */
  private final int catchUpRate;

  private CompactedReplica leader;
  private int epoch = 1;
  private long highWatermark;
  private long touchedEnd;
  private long readerOffset;
  private long readerCaughtUpMs;
  private int nextValue;
  private long nowMs = 1_700_000_000_000L;

  CompactionWorld(long seed, Trace.Sink sink) {
    this.rng = new SimRng(seed);
    this.sink = sink;
    long minLagMs = rng.chance(500) ? 0 : 50 + rng.below(4_000);
    this.compactionSettings =
        new CompactionSettings(true, 0, minLagMs, Long.MAX_VALUE, TOMBSTONE_MS);
    for (int i = 0; i < 3; i++) {
      replicas.add(new CompactedReplica("c" + i, rng.split(), compactionSettings));
    }
    this.leader = replicas.getFirst();
    this.catchUpRate = rng.chance(500) ? 20 : 150;
  }

  Stats run() {
    for (int step = 0; step < STEPS; step++) {
      nowMs += rng.below(30);
      step();
      if (nowMs - readerCaughtUpMs > MAX_LAG_MS) {
        read(Integer.MAX_VALUE);
      }
    }
    endTransactions();
    replicas.forEach(copy -> copy.offlineUntilMs = 0);
    replicas.forEach(this::catchUp);
    highWatermark = leader.end();
    replicas.forEach(this::verify);
    read(Integer.MAX_VALUE);
    if (leader.lastStableOffset() != leader.end()) {
      throw new Violation(
          "no transaction is open, but the last stable offset is %d and the log end offset is %d"
              .formatted(leader.lastStableOffset(), leader.end()));
    }
    return stats();
  }

  private Stats stats() {
    var counts = events.byName();
    counts.put("compactions", replicas.stream().mapToLong(CompactedReplica::compactions).sum());
    counts.put("logs discarded", replicas.stream().mapToLong(CompactedReplica::discards).sum());
    return new Stats(STEPS, highWatermark, epoch, 0, STEPS * 15L, counts);
  }

  private void step() {
    int dice = rng.below(1000);
    if (dice < 220) {
      produce();
    } else if (dice < 260) {
      retry();
    } else if (dice < 400) {
      replicateSome(rng.pick(replicas));
    } else if (dice < 520) {
      flush(rng.pick(replicas));
    } else if (dice < 888 - catchUpRate) {
      compact(rng.pick(replicas));
    } else if (dice < 888) {
      catchUp(rng.pick(replicas));
    } else if (dice < 892) {
      goOffline(rng.pick(replicas));
    } else if (dice < 896) {
      rng.pick(replicas).backUp();
    } else if (dice < 900) {
      restore(rng.pick(replicas));
    } else if (dice < 930) {
      read(1 + rng.below(2_000));
    } else if (dice < 960) {
      crash(rng.pick(replicas), rng.chance(700));
    } else if (dice < 972) {
      elect();
    } else if (dice < 976) {
      rng.pick(replicas).log().releaseIdleResources();
    } else if (dice < 984) {
      reopen(rng.pick(replicas));
    } else if (dice < 990) {
      replaceDisk();
    } else {
      verify(rng.pick(replicas));
    }
  }

  // ---- producers ----

  private void produce() {
    long producer = rng.below(PRODUCERS);
    if (producer < TRANSACTIONAL_FROM) {
      write(producer == 0 ? -1 : producer, false);
    } else if (model.isOpen(producer) && rng.chance(400)) {
      end(producer, rng.chance(600));
    } else {
      write(producer, true);
    }
  }

  /**
   * Returns true if each transaction has its own producer epoch, as in version 2 and later. The
   * last producer uses the older version.
   */
  private static boolean ownEpoch(long producer) {
    return producer < PRODUCERS - 1;
  }

  private void write(long producer, boolean transactional) {
    List<Item> items = new ArrayList<>();
    for (int i = 1 + rng.below(3); i > 0; i--) {
      Optional<String> value =
          rng.chance(150)
              ? Optional.empty()
              : Optional.of("v" + nextValue++ + "x".repeat(rng.below(60)));
      // The keys in use change over time, so that a tombstone stays the last record of its key.
      items.add(new Item("k" + (nextValue / 6 + rng.below(20)), value, nowMs));
    }
    int sequence = 0;
    if (producer >= 0) {
      List<Batch> before = model.latestOf(producer);
      sequence =
          before.isEmpty() ? 0 : before.getLast().sequence() + before.getLast().items().size();
    }
    short producerEpoch = producer < 0 ? -1 : model.epochOf(producer);
    var batch =
        new Batch(0, 0, producer, producerEpoch, sequence, transactional, Optional.empty(), items);
    ByteBuffer bytes = bytesOf(batch);
    ProducerVerdict verdict = leader.log().producers().check(bytes, guard());
    if (!(verdict instanceof ProducerVerdict.Accepted)) {
      throw new Violation("%s rejects %s: %s".formatted(leader.name, batch, verdict));
    }
    append(bytes, batch);
  }

  private void end(long producer, boolean commit) {
    events.count(commit ? Event.TRANSACTIONS_COMMITTED : Event.TRANSACTIONS_ABORTED);
    short producerEpoch = (short) (model.epochOf(producer) + (ownEpoch(producer) ? 1 : 0));
    var marker =
        new TxnMarker(producer, producerEpoch, 1, commit, (short) (ownEpoch(producer) ? 2 : 1));
    markedMs.put(leader.end(), nowMs);
    append(
        ControlBatch.of(marker, nowMs),
        new Batch(0, 0, producer, producerEpoch, -1, true, Optional.of(marker), List.of()));
  }

  private void append(ByteBuffer bytes, Batch batch) {
    AppendInfo info = leader.log().appendAsLeader(bytes, epoch, nowMs);
    model.append(
        new Batch(
            info.baseOffset(),
            info.endOffset(),
            batch.producer(),
            batch.epoch(),
            batch.sequence(),
            batch.transactional(),
            batch.marker(),
            batch.items()));
    trace(() -> leader.name + " appends " + model.batches().getLast());
  }

  private VerificationGuard guard() {
    return new VerificationGuard(epoch, leader.end() + 1);
  }

  private static ByteBuffer bytesOf(Batch batch) {
    var builder = new BatchBuilder();
    for (Item item : batch.items()) {
      builder.add(bytes(item.key()), item.value().map(CompactionWorld::bytes), item.timestampMs());
    }
    if (batch.producer() < 0) {
      return builder.build();
    }
    return batch.transactional()
        ? builder.buildTransactional(batch.producer(), batch.epoch(), batch.sequence())
        : builder.buildIdempotent(batch.producer(), batch.epoch(), batch.sequence());
  }

  /** Retries one of a producer's last batches, as after a lost response. */
  private void retry() {
    List<Batch> sent = model.retriableBatches(1 + rng.below(PRODUCERS - 1));
    if (sent.isEmpty()) {
      return;
    }
    Batch batch = rng.pick(sent);
    events.count(Event.BATCHES_RETRIED);
    ProducerVerdict verdict = leader.log().producers().check(bytesOf(batch), guard());
    boolean known =
        verdict instanceof ProducerVerdict.Duplicate duplicate
            && duplicate.baseOffset() == batch.from()
            && duplicate.endOffset() == batch.end();
    if (!known) {
      throw new Violation(
          "%s does not detect a retried batch as a duplicate: %s, %s"
              .formatted(leader.name, batch, verdict));
    }
  }

  private void endTransactions() {
    for (long producer = TRANSACTIONAL_FROM; producer < PRODUCERS; producer++) {
      if (model.isOpen(producer)) {
        end(producer, rng.chance(500));
      }
    }
  }

  // ---- replication ----

  private void replicateSome(CompactedReplica copy) {
    if (copy != leader && isOnline(copy)) {
      copy.replicateFrom(leader, epoch, 1 + rng.below(3_000));
      if (rng.chance(600)) {
        copy.updateHighWatermark(highWatermark);
      }
    }
  }

  private boolean isOnline(CompactedReplica copy) {
    return nowMs >= copy.offlineUntilMs;
  }

  private void goOffline(CompactedReplica copy) {
    if (copy != leader && replicas.stream().allMatch(this::isOnline)) {
      boolean removed = rng.chance(500);
      trace(() -> copy.name + (removed ? " is removed" : " goes offline"));
      events.count(removed ? Event.REPLICAS_REMOVED : Event.REPLICAS_OFFLINE);
      copy.goOffline(nowMs + rng.below(MAX_OFFLINE_MS), removed);
    }
  }

  private void flush(CompactedReplica copy) {
    if (copy.flush(rng.chance(20))) {
      commit();
    } else {
      losePower(copy);
    }
  }

  private void commit() {
    List<Long> ends = replicas.stream().map(copy -> copy.log().flushedEnd()).sorted().toList();
    highWatermark = Math.max(highWatermark, ends.get(1));
    leader.updateHighWatermark(highWatermark);
  }

  private void catchUp(CompactedReplica copy) {
    if (!isOnline(copy)) {
      return;
    }
    while (copy.end() < leader.end()) {
      copy.replicateFrom(leader, epoch, 1 + rng.below(5_000));
    }
    copy.caughtUp();
    Check.that(copy.flush(false), "a flush failed without an injected fault");
    commit();
    copy.updateHighWatermark(highWatermark);
  }

  private void crash(CompactedReplica copy, boolean power) {
    trace(() -> copy.name + (power ? " loses power" : " is killed"));
    events.count(power ? Event.POWER_LOSSES : Event.KILLS);
    copy.crash(power);
    rejoin(copy);
  }

  private void losePower(CompactedReplica copy) {
    trace(() -> copy.name + " loses power during a flush");
    events.count(Event.POWER_LOSSES_DURING_A_FLUSH);
    copy.crash(true);
    rejoin(copy);
  }

  private void reopen(CompactedReplica copy) {
    events.count(Event.CLEAN_RESTARTS);
    copy.closeAndOpen();
    rejoin(copy);
  }

  private void rejoin(CompactedReplica copy) {
    if (copy == leader) {
      elect();
    } else {
      copy.follow(leader);
    }
  }

  /**
   * Elects a random replica that has all committed records. The new leader keeps its uncommitted
   * records.
   */
  private void elect() {
    List<CompactedReplica> able =
        replicas.stream().filter(copy -> copy.end() >= highWatermark).toList();
    if (able.isEmpty()) {
      throw new Violation("no replica has all committed records up to offset " + highWatermark);
    }
    leader = rng.pick(able);
    epoch++;
    model.truncateTo(leader.end());
    if (model.end() != leader.end()) {
      throw new Violation(
          "%s ends at %d, but the model ends at %d"
              .formatted(leader.name, leader.end(), model.end()));
    }
    trace(() -> "%s leads epoch %d from %d".formatted(leader.name, epoch, leader.end()));
    replicas.stream().filter(copy -> copy != leader).forEach(copy -> copy.follow(leader));
    leader.updateHighWatermark(highWatermark);
    leader.offlineUntilMs = 0;
  }

  /** Returns true if the replica is a follower and the other two have all committed records. */
  private boolean mayLoseData(CompactedReplica copy) {
    return copy != leader
        && replicas.stream()
            .filter(other -> other != copy)
            .allMatch(other -> other.log().flushedEnd() >= highWatermark);
  }

  /**
   * Replaces the disk of a follower with an empty one. The follower catches up in steps, while
   * leaders change and compact.
   */
  private void replaceDisk() {
    CompactedReplica copy = rng.pick(replicas);
    if (mayLoseData(copy)) {
      trace(() -> copy.name + " restarts with an empty disk");
      events.count(Event.DISKS_REPLACED);
      copy.replaceDisk();
    }
  }

  private void restore(CompactedReplica copy) {
    if (mayLoseData(copy)) {
      trace(() -> copy.name + " is restored from its backup");
      events.count(Event.DISKS_RESTORED);
      copy.restore();
      copy.follow(leader);
    }
  }

  private void compact(CompactedReplica copy) {
    long cleanedByOthers =
        replicas.stream()
            .filter(other -> other != copy)
            .mapToLong(other -> other.reportedCleanedEnd(nowMs))
            .min()
            .orElseThrow();
    for (int turns = isOnline(copy) ? 1 + rng.below(6) : 0; turns > 0; turns--) {
      if (!copy.compact(nowMs, cleanedByOthers, rng.chance(20))) {
        losePower(copy);
        break;
      }
    }
    touchedEnd = Math.max(touchedEnd, copy.touchedEnd());
  }

  // ---- verification ----

  /** Reads from the current leader as a consumer that resumes from its position. */
  private void read(int maxBytes) {
    long stable = leader.lastStableOffset();
    int left = maxBytes;
    while (readerOffset < stable && left > 0) {
      int bytes = 1 + rng.below(2_000);
      left -= bytes;
      readerOffset =
          leader.fetch(
              readerOffset,
              bytes,
              record ->
                  Model.put(
                      readerValues,
                      text(record.key().orElseThrow()),
                      record.value().map(CompactionWorld::text)));
    }
    if (readerOffset >= stable) {
      readerCaughtUpMs = nowMs;
      assertSameValues("a resuming consumer", model.values(readerOffset), readerValues);
    }
  }

  private void verify(CompactedReplica copy) {
    events.count(Event.REPLICA_CHECKS);
    if (copy.end() < highWatermark) {
      return;
    }
    copy.updateHighWatermark(highWatermark);
    long stable = copy.lastStableOffset();
    if (stable != model.lastStableOffset(highWatermark)) {
      throw new Violation(
          "%s has last stable offset %d, expected %d"
              .formatted(copy.name, stable, model.lastStableOffset(highWatermark)));
    }
    Map<String, String> values = new HashMap<>();
    for (long at = 0; at < stable; ) {
      at =
          copy.fetch(
              at,
              1 + rng.below(3_000),
              record ->
                  Model.put(
                      values,
                      text(record.key().orElseThrow()),
                      record.value().map(CompactionWorld::text)));
    }
    assertSameValues("a new consumer of " + copy.name, model.values(stable), values);
    verifyRecords(copy);
  }

  private static void assertSameValues(
      String consumer, Map<String, String> expected, Map<String, String> found) {
    if (!expected.equals(found)) {
      var wrong = new TreeMap<String, String>();
      for (String key : expected.keySet()) {
        if (!expected.get(key).equals(found.get(key))) {
          wrong.put(key, found.get(key) + " instead of " + expected.get(key));
        }
      }
      found.keySet().stream()
          .filter(key -> !expected.containsKey(key))
          .forEach(key -> wrong.put(key, found.get(key) + " instead of no value"));
      throw new Violation(consumer + " has wrong values: " + wrong);
    }
  }

  private void verifyRecords(CompactedReplica copy) {
    Map<Long, Item> found = new HashMap<>();
    Set<Long> markers = new HashSet<>();
    copy.scan(
        0,
        copy.end(),
        record -> {
          if (record.marker().isPresent()) {
            markers.add(record.offset());
          } else {
            found.put(
                record.offset(),
                new Item(
                    text(record.key().orElseThrow()),
                    record.value().map(CompactionWorld::text),
                    record.timestampMs()));
          }
        });
    for (Batch batch : model.batches()) {
      boolean young =
          batch.marker().isPresent() && nowMs < markedMs.get(batch.from()) + TOMBSTONE_MS;
      if (young && batch.end() <= copy.end() && !markers.contains(batch.from())) {
        throw new Violation(
            "%s removed the marker at %d too early".formatted(copy.name, batch.from()));
      }
      for (int i = 0; i < batch.items().size(); i++) {
        long offset = batch.from() + i;
        Item item = batch.items().get(i);
        Item there = found.remove(offset);
        boolean untouched =
            offset >= touchedEnd || item.timestampMs() > nowMs - compactionSettings.minLagMs();
        if (there == null ? untouched && offset < copy.end() : !there.equals(item)) {
          throw new Violation(
              "%s has %s at %d instead of %s".formatted(copy.name, there, offset, item));
        }
      }
    }
    if (!found.isEmpty()) {
      throw new Violation(copy.name + " has records that were never appended: " + found);
    }
  }

  private void trace(java.util.function.Supplier<String> what) {
    if (sink != Trace.DISCARD) {
      sink.line(what.get());
    }
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static String text(ByteBuffer field) {
    return StandardCharsets.UTF_8.decode(field.duplicate()).toString();
  }
}
