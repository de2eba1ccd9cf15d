package io.dure.group;

import static io.dure.group.ShareShard.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.codec.FieldWriter;
import io.dure.group.share.ShareCommand;
import io.dure.rpc.ShareKey;
import io.dure.rpc.SharePage;
import io.dure.rpc.ShareRequest;
import io.dure.rpc.ShareRequest.DeliveryState;
import io.dure.rpc.ShareSummary;
import io.dure.share.core.StateTransfer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** The coordinator stores the state of another topic, and passes it on. */
class TransferredStateTest {
  private static final TopicId SOURCE = new TopicId(new UUID(9, 9));

  private final ShareShard shard = new ShareShard();
  private final PartitionId partition = new PartitionId(shard.createTopic("jobs", 1), 0);
  private final ShareKey key = new ShareKey(GROUP, partition);

  /** Returns a state with a page for each pending record. */
  private static DeliveryState state(long end, long... pending) {
    List<SharePage> pages = new ArrayList<>();
    for (long offset : pending) {
      var entries =
          new FieldWriter().int8(1).varlong(0).int8(0).varlong(offset).varint(1).varint(0);
      pages.add(new SharePage(offset, offset + 1, entries.toBuffer()));
    }
    var summary = new ShareSummary(0, end, 0, 0, 0, Optional.empty(), 0, 0);
    var state = new DeliveryState(Optional.of(summary), pages, List.of(SOURCE));
    return StateTransfer.cut(state, end, Long.MAX_VALUE);
  }

  private void transfer(DeliveryState state) {
    shard.call(new ShareCommand.RestoreOffsets(GROUP, Map.of(partition, state)));
  }

  private DeliveryState open(ShareShard coordinator) {
    ShareRequest.Stored stored =
        coordinator.call(new ShareCommand.Open(new ShareRequest.Open(key, 0, 1)));
    return new DeliveryState(stored.summary(), stored.pages(), List.of(SOURCE));
  }

  @Test
  void nextLeaderLoadsTheStateAlsoAfterAFailover() {
    DeliveryState state = state(100, 3, 50);
    transfer(state);

    assertThat(open(shard.failOver())).isEqualTo(state);
  }

  @Test
  void earlierTopicsOutlastLeadersAndResetsAndArePassedOn() {
    transfer(state(100, 3));
    open(shard);
    shard.call(new ShareCommand.AlterOffsets(GROUP, Map.of(partition, 5L)));
    ShareShard next = shard.failOver();

    assertThat(next.call(new ShareCommand.ListSummaries(GROUP)).earlierTopics())
        .isEqualTo(Map.of(partition, List.of(SOURCE)));
    assertThat(next.call(new ShareCommand.Export(GROUP)).states().get(partition))
        .isEqualTo(DeliveryState.at(5).leaving(SOURCE).leaving(partition.topic()));
    assertThat(open(next).pages()).isEmpty();
  }

  @Test
  void interruptedTransferCompletesOnlyWhatOneOfTheStatesHasCompleted() {
    transfer(state(100, 3, 50, 90));
    int before = shard.log.all().size();
    transfer(state(60, 3, 20, 55));

    for (int size = before; size <= shard.log.all().size(); size++) {
      DeliveryState loaded = open(shard.replaying(shard.log.all().subList(0, size)));
      assertThat(StateTransfer.completesMore(loaded, state(100, 3, 90))).isFalse();
      assertThat(StateTransfer.completesMore(state(60, 3, 20, 50, 55), loaded)).isFalse();
    }
  }

  @Test
  void interruptedFirstTransferKeepsTheStartOffset() {
    shard.call(new ShareCommand.AlterOffsets(GROUP, Map.of(partition, 3L)));
    int before = shard.log.all().size();
    transfer(state(100, 3, 50));

    for (int size = before; size < shard.log.all().size(); size++) {
      DeliveryState loaded = open(shard.replaying(shard.log.all().subList(0, size)));
      assertThat(loaded.summary()).hasValue(ShareSummary.at(3));
      assertThat(loaded.pages()).isEmpty();
    }
  }

  @Test
  void backupHasTheWholeState() {
    DeliveryState state = state(100, 3, 50);
    transfer(state);

    assertThat(GroupPositionsTest.replayed(shard.log).deliveryStates(_ -> 1).get(GROUP))
        .isEqualTo(Map.of(partition, state.leaving(partition.topic())));
  }
}
