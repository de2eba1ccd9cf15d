package io.dure.group;

import static io.dure.group.ShareShard.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.coordinator.ProducerRef;
import io.dure.group.share.ShareCommand;
import io.dure.log.format.LogRecord;
import io.dure.log.format.TxnMarker;
import io.dure.rpc.ShareRequest.DeliveryState;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class GroupPositionsTest {
  private final GroupLog log = new GroupLog();

  static GroupPositions replayed(GroupLog log) {
    var positions = new GroupPositions();
    log.all().forEach(it -> positions.replay(recordOf(it)));
    return positions;
  }

  private static LogRecord recordOf(GroupLog.Entry entry) {
    return switch (entry) {
      case GroupLog.Data it ->
          new LogRecord(
              0,
              0,
              Optional.of(ByteBuffer.wrap(it.key())),
              it.value().map(ByteBuffer::wrap),
              List.of(),
              it.producer().map(ProducerRef::id).orElse(-1L),
              (short) 0,
              it.producer().isPresent(),
              Optional.empty(),
              0);
      case GroupLog.End it ->
          new LogRecord(
              0,
              0,
              Optional.of(ByteBuffer.allocate(4)),
              Optional.empty(),
              List.of(),
              it.producerId(),
              (short) 0,
              true,
              Optional.of(new TxnMarker(it.producerId(), (short) 0, 0, it.commit(), (short) 0)),
              0);
    };
  }

  private static GroupRecord.OffsetStored offset(int partition, long offset) {
    return new GroupRecord.OffsetStored(
        "g", "t", partition, new StoredOffset(offset, -1, "", 0, -1, TopicId.ZERO), OffsetSlot.OWN);
  }

  private void pending(long producerId, int partition, long offset) {
    var producer = new ProducerRef(producerId, (short) 0);
    log.append(new GroupRecord.OffsetPending(producer, offset(partition, offset)));
  }

  private List<String> offsets() {
    List<String> all = new ArrayList<>();
    replayed(log)
        .forEachOffset((group, topic, partition, offset) ->
            all.add(group + " " + topic + "-" + partition + " " + offset.offset()));
    return all;
  }

  @Test
  void onlyCommittedTransactionsMoveOffsets() {
    for (int partition = 0; partition < 3; partition++) {
      log.append(offset(partition, 10));
      pending(partition, partition, 20);
    }
    log.end(0, true);
    log.end(1, false);

    assertThat(offsets()).containsExactlyInAnyOrder("g t-0 20", "g t-1 10", "g t-2 10");
  }

  @Test
  void laterRecordWinsOverATransactionThatCommitsAfterIt() {
    pending(1, 0, 20);
    log.append(offset(0, 5));
    log.append(offset(1, 6));
    log.append(new GroupRecord.OffsetForgotten("g", "t", 1));
    log.end(1, true);

    assertThat(offsets()).containsExactly("g t-0 5");
  }

  @Test
  void memoryFollowsThePositionsAndNotTheLog() {
    log.append(offset(0, 0));
    long once = replayed(log).heapBytes();
    for (int i = 0; i < 100; i++) {
      log.append(offset(0, i));
    }

    assertThat(replayed(log).heapBytes()).isEqualTo(once).isPositive();
  }

  @Test
  void queueHasTheStartOffsetsThatItsCoordinatorReports() {
    var shard = new ShareShard();
    TopicId topic = shard.createTopic("jobs", 2);
    var first = new PartitionId(topic, 0);
    shard.call(new ShareCommand.AlterOffsets(GROUP, Map.of(first, 7L)));

    assertThat(replayed(shard.log).deliveryStates(_ -> 2).get(GROUP))
        .containsOnly(
            Map.entry(first, DeliveryState.at(7).leaving(topic)),
            Map.entry(new PartitionId(topic, 1), DeliveryState.at(-1).leaving(topic)));
    assertThat(replayed(shard.log).deliveryStates(_ -> 0)).isEqualTo(Map.of(GROUP, Map.of()));
  }
}
