package io.dure.backup.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.metadata.backup.BackupChange.TopicCopy;
import io.dure.rpc.BackupRequest.RestoreGroup;
import io.dure.rpc.SharePage;
import io.dure.rpc.ShareRequest.DeliveryState;
import io.dure.rpc.ShareSummary;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class QueueRestoreTest {
  private static final UUID RESTORE = new UUID(0, 1);
  private static final TopicId SOURCE = new TopicId(new UUID(0, 2));
  private static final TopicCopy TOPIC =
      new TopicCopy(
          new TopicId(new UUID(0, 3)), SOURCE, "jobs", 1, 1, Map.of(), Map.of(), List.of());
  private static final PartitionId PARTITION = new PartitionId(TOPIC.id(), 0);

  /** Offset 1 is pending, and the others below 5,002 are completed. */
  private static final DeliveryState STATE =
      new DeliveryState(
          Optional.of(new ShareSummary(1, 5_002, 1, 0, 0, Optional.empty(), 0, 0)),
          List.of(new SharePage(0, Long.MAX_VALUE, ByteBuffer.wrap(new byte[] {1, 0, 0, 1, 1, 0}))),
          List.of(SOURCE));

  private static QueueRestore restore() {
    var queue = new QueueRestore("billing");
    queue.add(TOPIC, 0, STATE);
    return queue;
  }

  @Test
  void wholeStateIsRestoredWithoutANotice() {
    QueueRestore queue = restore();

    assertThat(queue.requests(RESTORE))
        .map(RestoreGroup::states)
        .containsExactly(Map.of(PARTITION, STATE));
    assertThat(queue.notices(false)).isEmpty();
    assertThat(queue.notices(true)).singleElement().asString().contains("without its settings");
  }
}
