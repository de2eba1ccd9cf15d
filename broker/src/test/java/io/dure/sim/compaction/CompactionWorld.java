package io.dure.sim.compaction;

import io.dure.base.Check;
import io.dure.log.AppendInfo;
import io.dure.log.format.BatchBuilder;
import io.dure.log.format.ControlBatch;
import io.dure.log.format.TxnMarker;
import io.dure.log.producer.ProducerVerdict;
import io.dure.log.producer.VerificationGuard;
import io.dure.log.settings.CompactionSettings;
import io.dure.sim.SimRng;
import io.dure.sim.Simulation.Figures;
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
 * One run: three replicas of a log, of which one leads, and a {@link Model} of what was appended. A
 * record is committed when two replicas have flushed it. Each check verifies that:
 *
 * <ul>
 *   <li>a reader of committed transactions gets the model's last value of each key, from any
 *       replica, from the start or continuing where it was;
 *   <li>a record is at the offset where it was appended or has been removed, and batches leave no
 *       gap;
 *   <li>no record is missing that compaction must keep: one that was not committed, or whose
 *       transaction was open, when the compaction began, or that is younger than the minimum lag;
 *   <li>a marker stays for as long as a tombstone, so that those who lag get it;
 *   <li>all this holds for a replica that was offline for longer than tombstones are kept, was
 *       removed and added again, or was restored from a backup; and a replica that was only offline
 *       keeps its log;
 *   <li>a producer that repeats a batch that may not have been answered is recognized.
 * </ul>
 */
final class CompactionWorld {
  private static final int STEPS = 1_500;
  private static final long TOMBSTONE_MS = 2_000;

  /**
   * A reader that has not caught up for this time does so at once, well before tombstones are
   * removed. Replicas may lag for any time.
   */
  private static final long LONGEST_LAG_MS = 1_500;

  private static final int LONGEST_OFFLINE_MS = 8_000;
  private static final int PRODUCERS = 5;
  private static final int TRANSACTIONAL_FROM = 2;

  private final SimRng rng;
  private final Trace.Sink sink;
  private final CompactionSettings compactionSettings;
  private final List<Copy> copies = new ArrayList<>();
  private final Model model = new Model();
  private final Map<String, String> readerValues = new HashMap<>();

  /** When the marker at an offset was appended. */
  private final Map<Long, Long> markedMs = new HashMap<>();

  /** How often a follower catches up at once, per 1,000 steps. The others purge only after it. */
  private final int catchUpRate;

  private Copy leader;
  private int epoch = 1;
  private long highWatermark;
  private long touchedEnd;
  private long readerAt;
  private long readerCaughtUpMs;
  private int nextValue;
  private long nowMs = 1_700_000_000_000L;
  private long powerCuts;
  private long fresh;
  private long repeated;
  private long looks;

  CompactionWorld(long seed, Trace.Sink sink) {
    this.rng = new SimRng(seed);
    this.sink = sink;
    long minLagMs = rng.chance(500) ? 0 : 50 + rng.below(4_000);
    this.compactionSettings =
        new CompactionSettings(true, 0, minLagMs, Long.MAX_VALUE, TOMBSTONE_MS);
    for (int i = 0; i < 3; i++) {
      copies.add(new Copy("c" + i, rng.split(), compactionSettings));
    }
    this.leader = copies.getFirst();
    this.catchUpRate = rng.chance(500) ? 20 : 150;
  }

  Figures run() {
    for (int step = 0; step < STEPS; step++) {
      nowMs += rng.below(30);
      step();
      if (nowMs - readerCaughtUpMs > LONGEST_LAG_MS) {
        read(Integer.MAX_VALUE);
      }
    }
    endTransactions();
    copies.forEach(copy -> copy.offlineUntilMs = 0);
    copies.forEach(this::catchUp);
    highWatermark = leader.end();
    copies.forEach(this::look);
    read(Integer.MAX_VALUE);
    if (leader.stable() != leader.end()) {
      throw new Violation(
          "nothing is open, but stable up to %d of %d".formatted(leader.stable(), leader.end()));
    }
    return figures();
  }

  private Figures figures() {
    long compactions = copies.stream().mapToLong(Copy::compactions).sum();
    return new Figures(
        STEPS,
        highWatermark,
        epoch,
        0,
        STEPS * 15L,
        new TreeMap<>(
            Map.of(
                "compactions", compactions,
                "power cuts", powerCuts,
                "copies started anew", fresh,
                "logs discarded", copies.stream().mapToLong(Copy::discards).sum(),
                "batches repeated", repeated,
                "looks", looks)));
  }

  private void step() {
    int dice = rng.below(1000);
    if (dice < 220) {
      produce();
    } else if (dice < 260) {
      repeat();
    } else if (dice < 400) {
      copySome(rng.pick(copies));
    } else if (dice < 520) {
      flush(rng.pick(copies));
    } else if (dice < 888 - catchUpRate) {
      compact(rng.pick(copies));
    } else if (dice < 888) {
      catchUp(rng.pick(copies));
    } else if (dice < 892) {
      goOffline(rng.pick(copies));
    } else if (dice < 896) {
      rng.pick(copies).backUp();
    } else if (dice < 900) {
      restore(rng.pick(copies));
    } else if (dice < 930) {
      read(1 + rng.below(2_000));
    } else if (dice < 960) {
      crash(rng.pick(copies), rng.chance(700));
    } else if (dice < 972) {
      elect();
    } else if (dice < 976) {
      rng.pick(copies).log().releaseIdleResources();
    } else if (dice < 984) {
      reopen(rng.pick(copies));
    } else if (dice < 990) {
      startAnew();
    } else {
      look(rng.pick(copies));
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
   * True if each transaction gets its own epoch, as from version 2 on. The last producer uses the
   * older version.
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
      throw new Violation("%s does not take %s: %s".formatted(leader.name, batch, verdict));
    }
    append(bytes, batch);
  }

  private void end(long producer, boolean commit) {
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
    say(() -> leader.name + " appends " + model.batches().getLast());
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

  /** Sends one of a producer's last batches again, as after a lost response. */
  private void repeat() {
    List<Batch> sent = model.unansweredOf(1 + rng.below(PRODUCERS - 1));
    if (sent.isEmpty()) {
      return;
    }
    Batch batch = rng.pick(sent);
    repeated++;
    ProducerVerdict verdict = leader.log().producers().check(bytesOf(batch), guard());
    boolean known =
        verdict instanceof ProducerVerdict.Duplicate duplicate
            && duplicate.baseOffset() == batch.from()
            && duplicate.endOffset() == batch.end();
    if (!known) {
      throw new Violation(
          "a repeated batch is not known to %s: %s, %s".formatted(leader.name, batch, verdict));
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

  private void copySome(Copy copy) {
    if (copy != leader && isOnline(copy)) {
      copy.copyFrom(leader, epoch, 1 + rng.below(3_000));
      if (rng.chance(600)) {
        copy.knows(highWatermark);
      }
    }
  }

  private boolean isOnline(Copy copy) {
    return nowMs >= copy.offlineUntilMs;
  }

  private void goOffline(Copy copy) {
    if (copy != leader && copies.stream().allMatch(this::isOnline)) {
      boolean removed = rng.chance(500);
      say(() -> copy.name + (removed ? " is removed" : " goes offline"));
      copy.goOffline(nowMs + rng.below(LONGEST_OFFLINE_MS), removed);
    }
  }

  private void flush(Copy copy) {
    if (copy.flush(rng.chance(20))) {
      commit();
    } else {
      losePower(copy);
    }
  }

  private void commit() {
    List<Long> ends = copies.stream().map(copy -> copy.log().flushedEnd()).sorted().toList();
    highWatermark = Math.max(highWatermark, ends.get(1));
    leader.knows(highWatermark);
  }

  private void catchUp(Copy copy) {
    if (!isOnline(copy)) {
      return;
    }
    while (copy.end() < leader.end()) {
      copy.copyFrom(leader, epoch, 1 + rng.below(5_000));
    }
    copy.caughtUp();
    Check.that(copy.flush(false), "a flush failed by itself");
    commit();
    copy.knows(highWatermark);
  }

  private void crash(Copy copy, boolean power) {
    say(() -> copy.name + (power ? " loses power" : " is killed"));
    powerCuts += power ? 1 : 0;
    copy.crash(power);
    back(copy);
  }

  private void losePower(Copy copy) {
    say(() -> copy.name + " loses power in the middle of a flush");
    powerCuts++;
    copy.crash(true);
    back(copy);
  }

  private void reopen(Copy copy) {
    copy.closeAndOpen();
    back(copy);
  }

  private void back(Copy copy) {
    if (copy == leader) {
      elect();
    } else {
      copy.follow(leader);
    }
  }

  /**
   * Elects any replica that has all committed records as leader. It keeps the records that it has
   * beyond these.
   */
  private void elect() {
    List<Copy> able = copies.stream().filter(copy -> copy.end() >= highWatermark).toList();
    if (able.isEmpty()) {
      throw new Violation("no copy holds what is committed up to " + highWatermark);
    }
    leader = rng.pick(able);
    epoch++;
    model.cutTo(leader.end());
    if (model.end() != leader.end()) {
      throw new Violation(
          "%s ends at %d, the model at %d".formatted(leader.name, leader.end(), model.end()));
    }
    say(() -> "%s leads epoch %d from %d".formatted(leader.name, epoch, leader.end()));
    copies.stream().filter(copy -> copy != leader).forEach(copy -> copy.follow(leader));
    leader.knows(highWatermark);
    leader.offlineUntilMs = 0;
  }

  /** Whether the replica is a follower, and the other two have all committed records. */
  private boolean mayLoseData(Copy copy) {
    return copy != leader
        && copies.stream()
            .filter(other -> other != copy)
            .allMatch(other -> other.log().flushedEnd() >= highWatermark);
  }

  /** Gives a follower an empty disk. It copies in steps, while leaders change and compact. */
  private void startAnew() {
    Copy copy = rng.pick(copies);
    if (mayLoseData(copy)) {
      say(() -> copy.name + " starts anew");
      fresh++;
      copy.startAnew();
    }
  }

  private void restore(Copy copy) {
    if (mayLoseData(copy)) {
      say(() -> copy.name + " is restored from its backup");
      copy.restore();
      copy.follow(leader);
    }
  }

  private void compact(Copy copy) {
    long cleanedByOthers =
        copies.stream()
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

  // ---- looking ----

  /** Reads as a consumer that continues where it was, from the current leader. */
  private void read(int maxBytes) {
    long stable = leader.stable();
    int left = maxBytes;
    while (readerAt < stable && left > 0) {
      int bytes = 1 + rng.below(2_000);
      left -= bytes;
      readerAt =
          leader.fetch(
              readerAt,
              bytes,
              record ->
                  Model.put(
                      readerValues,
                      text(record.key().orElseThrow()),
                      record.value().map(CompactionWorld::text)));
    }
    if (readerAt >= stable) {
      readerCaughtUpMs = nowMs;
      same("a consumer that goes on", model.values(readerAt), readerValues);
    }
  }

  private void look(Copy copy) {
    looks++;
    if (copy.end() < highWatermark) {
      return;
    }
    copy.knows(highWatermark);
    long stable = copy.stable();
    if (stable != model.stable(highWatermark)) {
      throw new Violation(
          "%s is stable up to %d, and should be up to %d"
              .formatted(copy.name, stable, model.stable(highWatermark)));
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
    same("a new consumer of " + copy.name, model.values(stable), values);
    lookAtRecords(copy);
  }

  private static void same(String who, Map<String, String> expected, Map<String, String> found) {
    if (!expected.equals(found)) {
      var wrong = new TreeMap<String, String>();
      for (String key : expected.keySet()) {
        if (!expected.get(key).equals(found.get(key))) {
          wrong.put(key, found.get(key) + " instead of " + expected.get(key));
        }
      }
      found.keySet().stream()
          .filter(key -> !expected.containsKey(key))
          .forEach(key -> wrong.put(key, found.get(key) + " instead of nothing"));
      throw new Violation(who + " has wrong values: " + wrong);
    }
  }

  private void lookAtRecords(Copy copy) {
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
            "%s has dropped the marker at %d early".formatted(copy.name, batch.from()));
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
      throw new Violation(copy.name + " has what nobody appended: " + found);
    }
  }

  private void say(java.util.function.Supplier<String> what) {
    if (sink != Trace.NOBODY) {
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
