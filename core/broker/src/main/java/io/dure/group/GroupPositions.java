package io.dure.group;

import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.group.share.ShareRecord;
import io.dure.log.format.LogRecord;
import io.dure.memory.MemoryBudget;
import io.dure.rpc.ShareRequest.DeliveryState;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.ToIntFunction;

/**
 * Replays a partition of {@code __consumer_offsets} from a backup, to find the position of each
 * group. The offsets of a transaction that is open at the end have no effect. Confined to one
 * thread at a time.
 */
public final class GroupPositions {
  /** Receives a committed offset, whose topic has this storage name. */
  public interface OffsetVisitor {
    void visit(String groupId, String storageName, int partition, StoredOffset offset);
  }

  private final MemoryBudget memory = MemoryBudget.unlimited();
  private final GroupTable table = new GroupTable(memory);
  private final Set<Long> openProducers = new LinkedHashSet<>();

  /**
   * Applies the next record.
   *
   * @throws io.dure.codec.MalformedData if no coordinator has written it
   */
  public void replay(LogRecord record) {
    if (record.marker().isPresent()) {
      openProducers.remove(record.producerId());
    } else if (record.transactional()) {
      openProducers.add(record.producerId());
    }
    record.marker().ifPresent(it -> table.complete(it.producerId(), it.commit()));
    RecordCodec.decode(record).filter(GroupPositions::isPosition).ifPresent(table::apply);
  }

  /**
   * Discards the offsets of the open transactions, because records are missing. Otherwise, the
   * marker of a producer's next transaction could commit them.
   */
  public void abortOpenTransactions() {
    openProducers.forEach(it -> table.complete(it, false));
    openProducers.clear();
  }

  private static boolean isPosition(GroupRecord record) {
    return switch (record) {
      case GroupRecord.OffsetStored _,
          GroupRecord.OffsetPending _,
          GroupRecord.OffsetForgotten _,
          GroupRecord.RetainedOffsetForgotten _ ->
          true;
      case GroupRecord.OfShare(ShareRecord change) ->
          change instanceof ShareRecord.HeaderStored
              || change instanceof ShareRecord.HeaderForgotten
              || change instanceof ShareRecord.PageStored
              || change instanceof ShareRecord.PageForgotten;
      default -> false;
    };
  }

  public long heapBytes() {
    return memory.usedBytes();
  }

  public void forEachOffset(OffsetVisitor visitor) {
    for (Group group : table.all()) {
      group
          .offsets()
          .forEach(
              (topic, partition, offset) -> visitor.visit(group.id(), topic, partition, offset));
    }
  }

  /** See {@link io.dure.group.share.ShareTable#export}. */
  public Map<String, Map<PartitionId, DeliveryState>> deliveryStates(
      ToIntFunction<TopicId> partitionCount) {
    return table.shares().export(partitionCount);
  }
}
