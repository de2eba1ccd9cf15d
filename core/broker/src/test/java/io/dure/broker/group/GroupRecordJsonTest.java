package io.dure.broker.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.TopicId;
import io.dure.group.GroupRecord;
import io.dure.group.OffsetSlot;
import io.dure.group.RecordCodec;
import io.dure.group.StoredOffset;
import io.dure.group.consumer.ConsumerRecord;
import io.dure.text.GroupRecordText;
import java.util.Arrays;
import java.util.ServiceLoader;
import org.junit.jupiter.api.Test;

class GroupRecordJsonTest {
  private static final GroupRecord OFFSET =
      new GroupRecord.OffsetStored(
          "g", "t", 1, new StoredOffset(8, 2, "m", 1_000, -1, TopicId.ZERO), OffsetSlot.OWN);

  private final GroupRecordText text =
      ServiceLoader.load(GroupRecordText.class).findFirst().orElseThrow();

  @Test
  void valueHasTheFieldsOfItsKey() {
    byte[] key = RecordCodec.key(OFFSET);
    String fields = "{\"type\":\"offset\",\"groupId\":\"g\",\"topic\":\"t\",\"partition\":1";

    assertThat(text.key(key)).hasValue(fields + "}");
    assertThat(text.value(key, RecordCodec.value(OFFSET).orElseThrow()))
        .hasValue(
            fields
                + ",\"offset\":8,\"leaderEpoch\":2,\"metadata\":\"m\",\"commitTimestamp\":1000}");
  }

  @Test
  void otherRecordsNameTheirType() {
    var record = new GroupRecord.OfConsumer(new ConsumerRecord.TargetEpochStored("g", 3, 5));

    assertThat(text.value(RecordCodec.key(record), RecordCodec.value(record).orElseThrow()))
        .hasValue(
            "{\"type\":\"consumer_target_epoch\",\"groupId\":\"g\",\"epoch\":3,\"assignedMs\":5}");
  }

  @Test
  void unknownOrTruncatedDataIsNotDecoded() {
    byte[] value = RecordCodec.value(OFFSET).orElseThrow();

    assertThat(text.key(new byte[] {0, 99, 0, 0})).isEmpty();
    for (int length = 0; length < value.length; length++) {
      assertThat(text.value(RecordCodec.key(OFFSET), Arrays.copyOf(value, length))).isEmpty();
    }
  }
}
