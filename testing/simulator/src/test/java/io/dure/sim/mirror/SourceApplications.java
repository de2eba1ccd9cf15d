package io.dure.sim.mirror;

import io.dure.sim.SimRng;
import io.dure.sim.mirror.LogBatch.Content;
import io.dure.sim.mirror.LogBatch.Item;
import io.dure.sim.mirror.LogBatch.Marker;
import io.dure.sim.mirror.LogBatch.Writer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The producers and consumers of the source, with one application for each topic. Producer IDs
 * count from 0, as they do in a new Dure cluster.
 */
final class SourceApplications {
  /** A group that also commits offsets in the mirroring cluster. */
  static final String SHARED_GROUP = "shared";

  /** A group whose consumer assigns its own partitions, and commits offsets in transactions. */
  static final String MEMBERLESS_GROUP = "memberless";

  /** A producer that no coordinator knows. */
  static final long HANGING_ID = 6;

  private static final List<Long> TRANSACTIONAL_IDS = List.of(1L, 2L, 3L);
  private static final List<Long> OTHER_IDS = List.of(-1L, -1L, 4L, 5L);
  private static final int COORDINATOR_EPOCH = 7;
  private static final int COMMITTED_EPOCH = 50;

  private final SourceCluster source;
  private final SimRng rng;
  private int nextValue;
  private boolean suspended;

  SourceApplications(SourceCluster source, SimRng rng) {
    this.source = source;
    this.rng = rng;
  }

  static String groupOf(String topic) {
    return topic + "-readers";
  }

  void begin() {
    SourceTopic topic = rng.pick(List.copyOf(source.topics.values()));
    if (topic.inUse && !suspended) {
      SourceLog log = rng.pick(topic.logs);
      write(log);
      if (rng.below(4) == 0) {
        commit(topic, log);
      }
    }
    source.scheduler.afterMs(rng.between(1, 30), this::begin);
  }

  /** Interrupts or continues all applications, whose transactions remain open. */
  void setSuspended(boolean now) {
    suspended = now;
  }

  void start(SourceTopic topic) {
    source.log(() -> "the application of %s starts".formatted(topic.name));
    topic.inUse = true;
  }

  /** Stops an application cleanly. */
  void stop(SourceTopic topic) {
    if (topic.inUse) {
      source.log(() -> "the application of %s stops".formatted(topic.name));
      commit(topic, rng.pick(topic.logs));
    }
    topic.inUse = false;
    for (SourceLog log : topic.logs) {
      List.copyOf(log.transactions().open().keySet()).forEach(id -> endTransaction(log, id));
    }
    SourceGroup group = source.group(groupOf(topic.name));
    group.active = false;
    group.endTransaction(true);
  }

  /** Appends a batch of records, or a marker. */
  void write(SourceLog log) {

    if (log.lastOf(0).isEmpty()) {
      append(log, 0, 1, Content.PLAIN, 0);
      return;
    }
    boolean isTransactional = rng.below(3) > 0;
    long id = rng.pick(isTransactional ? TRANSACTIONAL_IDS : OTHER_IDS);
    if (log.transactions().open().containsKey(id) && rng.below(3) > 0) {
      endTransaction(log, id);
    } else {
      append(log, id, 1 + rng.below(4), isTransactional ? Content.TRANSACTIONAL : Content.PLAIN, 0);
    }
  }

  /** Leaves a transaction as the only open one of a log, which only an operator ends. */
  void hang(SourceLog log) {
    List.copyOf(log.transactions().open().keySet()).forEach(id -> endTransaction(log, id));
    append(log, HANGING_ID, 1, Content.TRANSACTIONAL, 0);
  }

  void endHanging(SourceLog log) {
    endTransaction(log, HANGING_ID);
  }

  /** Deletes a group's offsets for a topic, so that its application starts again. */
  void deleteOffsets(SourceTopic topic) {
    SourceGroup group = source.group(rng.below(3) == 0 ? SHARED_GROUP : groupOf(topic.name));
    source.log(() -> "deletes the offsets of %s for %s".formatted(group.id, topic.name));
    group.endTransaction(false);
    topic.logs.forEach(log -> group.of(log).set(Optional.empty()));
  }

  /** Appends a plain batch after a range of offsets that compaction has removed. */
  void writeAfterGap(SourceLog log, long gap, int records) {
    append(log, -1, records, Content.PLAIN, gap);
  }

  private void append(SourceLog log, long id, int records, Content content, long gap) {
    long base = log.end() + gap;
    List<Item> items = new ArrayList<>();
    for (int i = 0; i < records; i++) {
      Optional<String> value =
          rng.below(5) == 0 ? Optional.empty() : Optional.of("v" + nextValue++);
      items.add(
          new Item(
              base + i, Character.toString('a' + rng.below(rng.below(2) == 0 ? 4 : 26)), value));
    }
    Writer writer = id < 0 ? Writer.NONE : nextOf(log, id);
    append(
        log,
        new LogBatch(
            base,
            base + records,
            log.nextTimestampMs(source.wallMs()),
            writer,
            content,
            items,
            Optional.empty()));
  }

  private static Writer nextOf(SourceLog log, long id) {
    short epoch = log.lastOf(id).map(it -> it.writer().epoch()).orElse((short) 0);
    int sequence =
        log.lineage().stream()
            .filter(it -> it.writer().id() == id && it.writer().epoch() == epoch)
            .mapToInt(it -> it.items().size())
            .sum();
    return new Writer(id, epoch, sequence);
  }

  /** Producers with odd IDs use transaction version 2, in which each marker raises the epoch. */
  private void endTransaction(SourceLog log, long id) {
    var writer =
        new Writer(id, (short) (log.lastOf(id).orElseThrow().writer().epoch() + id % 2), -1);
    var marker = new Marker(rng.below(3) > 0, COORDINATOR_EPOCH);
    append(
        log,
        new LogBatch(
            log.end(),
            log.end() + 1,
            log.nextTimestampMs(source.wallMs()),
            writer,
            Content.CONTROL,
            List.of(),
            Optional.of(marker)));
  }

  private void append(SourceLog log, LogBatch batch) {
    log.append(batch);
    source.log(() -> "%s: appends %s".formatted(log, batch));
    source.wakeFetches();
  }

  /** Commits an offset near the end, or resets the group to an earlier one. */
  void commit(SourceTopic topic, SourceLog log) {
    if (!source.isPublished(log)) {
      return;
    }
    SourceGroup group = source.group(rng.below(4) == 0 ? SHARED_GROUP : groupOf(topic.name));
    SourceGroup.Commit commit = nextCommit(log);
    group.endTransaction(true);
    source.log(() -> "%s: %s commits %s".formatted(log, group.id, commit));
    group.of(log).set(Optional.of(commit));
    if (topic.inUse && !group.id.equals(SHARED_GROUP)) {
      group.active = true;
      if (rng.below(6) == 0) {
        group.pendingOf(log).set(Optional.of(nextCommit(log)));
      }
    }
  }

  /** Commits an offset in a transaction that has no records, and that ends some time later. */
  void commitSlowly(SourceLog log) {
    SourceGroup group = source.group(MEMBERLESS_GROUP);
    if (!group.hasTransaction() && source.isPublished(log)) {
      SourceGroup.Commit commit = nextCommit(log);
      source.log(() -> "%s: %s has %s in a transaction".formatted(log, group.id, commit));
      group.pendingOf(log).set(Optional.of(commit));
      source.scheduler.afterMs(
          rng.between(100, 1_500),
          () -> {
            source.log(() -> "the transaction of %s ends".formatted(group.id));
            group.endTransaction(rng.below(2) == 0);
          });
    }
  }

  private SourceGroup.Commit nextCommit(SourceLog log) {
    long offset = rng.below(5) == 0 ? rng.between(log.start(), log.end()) : log.end();
    return new SourceGroup.Commit(offset, COMMITTED_EPOCH + log.epoch(), "m" + nextValue++);
  }
}
