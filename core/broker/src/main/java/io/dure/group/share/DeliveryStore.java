package io.dure.group.share;

import io.dure.base.TopicId;
import io.dure.memory.MemoryBudget.Growth;
import io.dure.metadata.PartitionImage;
import io.dure.rpc.ShareKey;
import io.dure.rpc.SharePage;
import io.dure.rpc.ShareRequest;
import io.dure.rpc.ShareRequest.DeliveryState;
import io.dure.rpc.ShareRequest.Stored;
import io.dure.rpc.ShareRequest.Written;
import io.dure.rpc.ShareSummary;
import io.dure.share.core.StateTransfer;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Stores the delivery state for the partition leaders, as {@link ShareRequest} specifies.
 *
 * <p>The safety rules:
 *
 * <ol>
 *   <li>Only the owner that opened a share-partition last may read or write it.
 *   <li>A write with a lower sequence than an earlier write is rejected.
 *   <li>An open and a write always append, so a former coordinator cannot confirm them.
 *   <li>Every prefix of the records of a request is a valid state.
 * </ol>
 */
final class DeliveryStore {
  /** A share-partition below this size may use the reserves of the budget. */
  private static final int MIN_STATE_BYTES = 8 << 10;

  /** Records up to this total size are appended in one batch, and so are stored atomically. */
  private static final int ATOMIC_BYTES = 256 << 10;

  /** An upper bound for the size of a record, excluding the group ID and the entries of a page. */
  private static final int RECORD_BYTES = 128;

  /** An upper bound for the size of a page in a response, excluding its entries. */
  private static final int PAGE_FRAME_BYTES = 32;

  private final ShareTable table;
  private final IsolatedMembers isolated;

  DeliveryStore(ShareTable table, IsolatedMembers isolated) {
    this.isolated = isolated;
    this.table = table;
  }

  Stored open(ShareRequest.Open open, ShareContext context) {
    ShareKey key = open.key();
    WireError rejection = rejection(open, context);
    if (rejection != WireError.NONE) {
      return rejected(rejection);
    }
    Optional<StoredPartition> known = table.find(key);
    // A repeated request must not undo the writes that have followed the first one.
    Optional<StateHeader> repeated =
        known.flatMap(StoredPartition::header).filter(it -> it.isOwnedBy(open.owner()));
    Optional<ShareSummary> summary = known.flatMap(StoredPartition::summary);
    if (repeated.isEmpty() && known.filter(StoredPartition::hasPages).isEmpty()) {
      forgetPages(key, context);
    }
    var opened =
        new StateHeader(
            Optional.of(open.owner()),
            0,
            summary.or(
                () -> table.find(key.groupId()).flatMap(it -> it.implicitSummary(key.partition()))),
            initialPartitions(key, context),
            earlierTopics(key),
            known.filter(StoredPartition::isCopy).isPresent());
    store(key, repeated.orElse(opened), context);
    return read(table.find(key).orElseThrow(), Long.MIN_VALUE);
  }

  private List<TopicId> earlierTopics(ShareKey key) {
    return table
        .find(key)
        .flatMap(StoredPartition::header)
        .map(StateHeader::earlierTopics)
        .orElse(List.of());
  }

  private int initialPartitions(ShareKey key, ShareContext context) {
    TopicId topic = key.partition().topic();
    return table
        .find(key.groupId())
        .flatMap(group -> group.firstHeaderOf(topic))
        .map(StateHeader::initialPartitions)
        .or(() -> context.image().topic(topic).map(it -> it.partitions().size()))
        .orElse(Integer.MAX_VALUE);
  }

  private WireError rejection(ShareRequest.Open open, ShareContext context) {
    ShareKey key = open.key();
    if (!table.contains(key.groupId())) {
      return WireError.GROUP_ID_NOT_FOUND;
    }
    Optional<PartitionImage> partition = context.image().partition(key.partition());
    if (partition.isEmpty()) {
      return WireError.UNKNOWN_TOPIC_OR_PARTITION;
    }
    if (partition.get().epoch() > open.leaderEpoch()) {
      return WireError.FENCED_LEADER_EPOCH;
    }
    boolean fits =
        table.find(key).isPresent()
            || table
                .memory()
                .admit(key.groupId(), Growth.EXTENSION, ShareSize.ofPartition(key.groupId()));
    return fits ? WireError.NONE : WireError.POLICY_VIOLATION;
  }

  Stored readPages(ShareRequest.ReadPages request) {
    return owned(request.key(), request.owner())
        .map(partition -> read(partition, request.after()))
        .orElseGet(() -> rejected(WireError.FENCED_STATE_EPOCH));
  }

  private static Stored read(StoredPartition partition, long after) {
    var pages = new ArrayList<SharePage>();
    long bytes = 0;
    for (SharePage page : partition.pagesAfter(after)) {
      bytes += PAGE_FRAME_BYTES + page.entries().remaining();
      if (bytes > ShareRequest.CHUNK_BYTES && !pages.isEmpty()) {
        return new Stored(WireError.NONE.code(), partition.summary(), pages, true);
      }
      pages.add(new SharePage(page.from(), page.to(), page.entries().asReadOnlyBuffer()));
    }
    return new Stored(WireError.NONE.code(), partition.summary(), pages, false);
  }

  private static Stored rejected(WireError error) {
    return new Stored(error.code(), Optional.empty(), List.of(), false);
  }

  Written write(ShareRequest.Write write, ShareContext context) {
    ShareKey key = write.key();
    Optional<StoredPartition> owned = owned(key, write.owner());
    if (owned.isEmpty()) {
      return fenced();
    }
    StoredPartition partition = owned.get();
    StateHeader before = partition.header().orElseThrow();
    if (write.sequence() < before.sequence()) {
      return fenced();
    }
    if (mayBeDivided(write, partition)) {
      // If only some of the pages are stored, a delayed earlier write must not replace them.
      store(key, before.afterWrite(write, before.summary()), context);
    }
    storePages(key, partition, write.pages(), context);
    Optional<ShareSummary> summary = write.summary().or(before::summary);
    store(key, before.afterWrite(write, summary), context);
    ShareGroup group = table.find(key.groupId()).orElseThrow();
    return confirmed(
        key, partition, isolated.replace(key, write.isolated(), group, context.nowMs()));
  }

  private static void storePages(
      ShareKey key, StoredPartition partition, List<SharePage> descending, ShareContext context) {
    for (SharePage page : descending) {
      if (!partition.contains(page)) {
        context.store(new ShareRecord.PageStored(key.groupId(), key.partition(), page));
      }
      for (long from : partition.replacedBy(page)) {
        context.store(new ShareRecord.PageForgotten(key.groupId(), key.partition(), from));
      }
    }
  }

  private static boolean mayBeDivided(ShareRequest.Write write, StoredPartition partition) {
    long recordBytes = RECORD_BYTES + 3L * write.key().groupId().length();
    long bytes = recordBytes;
    for (SharePage page : write.pages()) {
      bytes += page.entries().remaining() + recordBytes * (1 + partition.replacedBy(page).size());
    }
    return bytes > ATOMIC_BYTES;
  }

  Written verify(ShareRequest.Verify request) {
    return owned(request.key(), request.owner())
        .map(partition -> confirmed(request.key(), partition, List.of()))
        .orElseGet(DeliveryStore::fenced);
  }

  private Optional<StoredPartition> owned(ShareKey key, long owner) {
    return table.find(key).filter(it -> it.header().filter(h -> h.isOwnedBy(owner)).isPresent());
  }

  private Written confirmed(
      ShareKey key, StoredPartition partition, List<String> isolatedElsewhere) {
    Growth growth = partition.pagesBytes() > MIN_STATE_BYTES ? Growth.NEW : Growth.OPERATION;
    boolean isFull = !table.memory().fits(growth, MIN_STATE_BYTES);
    return new Written(
        WireError.NONE.code(), isFull || hasUsedItsRoom(key.groupId()), isolatedElsewhere);
  }

  /**
   * Pages may use half of the shard's memory, so that the other half remains for groups and their
   * offsets. Stored state cannot be taken back, so each group leaves some of that half to others.
   */
  private boolean hasUsedItsRoom(String groupId) {
    long freeBytes = table.memory().limitBytes() / 2 - table.pagesBytes();
    long groupBytes = table.find(groupId).orElseThrow().pagesBytes();
    return groupBytes > MIN_STATE_BYTES && groupBytes / 4 > freeBytes;
  }

  private static Written fenced() {
    return new Written(WireError.FENCED_STATE_EPOCH.code(), false);
  }

  /**
   * Discards the pending and dead records, sets the start offset, and fences the owner. After a
   * negative offset the next owner chooses the start.
   */
  void reset(ShareKey key, long offset, ShareContext context) {
    ShareSummary old = table.find(key).flatMap(StoredPartition::summary).orElse(ShareSummary.at(0));
    var summary =
        new ShareSummary(offset, offset, 0, 0, 0, Optional.empty(), old.failed(), old.deleted());
    if (old.failed() > 0) {
      summary = summary.withDead(0, offset, 0);
    }
    store(
        key,
        new StateHeader(
            Optional.empty(),
            0,
            offset < 0 ? Optional.empty() : Optional.of(summary),
            initialPartitions(key, context),
            earlierTopics(key),
            false),
        context);
    forgetPages(key, context);
  }

  /**
   * Replaces the state with one from another topic, and fences the owner. An earlier copy is
   * changed in place, so that an interruption does not bring back its completed records.
   *
   * @param state its pages must cover all offsets, as after {@link StateTransfer#cut}
   */
  void replace(ShareKey key, DeliveryState state, ShareContext context) {
    if (state.topics().isEmpty()) {
      reset(key, state.start(), context);
      return;
    }
    Function<Optional<ShareSummary>, StateHeader> header =
        it ->
            new StateHeader(
                Optional.empty(), 0, it, initialPartitions(key, context), state.topics(), true);
    Optional<StoredPartition> copy = table.find(key).filter(StoredPartition::isCopy);
    if (copy.isPresent() && state.summary().isPresent()) {
      // The new pages do not list the records beyond their end, which would count as completed.
      long end = state.summary().get().end();
      StateHeader cut = header.apply(copy.get().summary().map(it -> it.truncatedTo(end)));
      if (!copy.get().header().equals(Optional.of(cut))) {
        store(key, cut, context);
      }
    } else {
      reset(key, state.start(), context);
    }
    storePages(key, table.find(key).orElseThrow(), state.pages().reversed(), context);
    store(key, header.apply(state.summary()), context);
  }

  /** Deletes the state, which fences the owner. */
  void delete(ShareKey key, ShareContext context) {
    context.store(new ShareRecord.HeaderForgotten(key.groupId(), key.partition()));
    forgetPages(key, context);
  }

  private void forgetPages(ShareKey key, ShareContext context) {
    for (long from : table.find(key).map(StoredPartition::pageStarts).orElse(List.of())) {
      context.store(new ShareRecord.PageForgotten(key.groupId(), key.partition(), from));
    }
  }

  private static void store(ShareKey key, StateHeader header, ShareContext context) {
    context.store(new ShareRecord.HeaderStored(key.groupId(), key.partition(), header));
  }
}
