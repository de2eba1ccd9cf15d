package io.dure.group.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.TopicId;
import io.dure.group.PartitionSets;
import io.dure.group.member.AssignmentEpochs;
import io.dure.group.member.MemberAssignment;
import io.dure.group.member.PartitionSet;
import java.util.HexFormat;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Compares the encoded records with Apache Kafka's ConsumerGroupCurrentMemberAssignmentValue. */
class MemberAssignmentCodecTest {
  private static final TopicId T = new TopicId(new UUID(0x0102030405060708L, 0x1112131415161718L));
  private static final String ID = "01020304050607081112131415161718";

  private static final String HEAD = "0000" + "00000005" + "00000004" + "01";

  @Test
  void assignmentEpochsAreStoredInTaggedField() {
    var memberAssignment =
        new MemberAssignment<>(
            5,
            4,
            MemberAssignment.Stage.UNREVOKED,
            PartitionSets.of(T, 1),
            PartitionSets.of(T, 2),
            new AssignmentEpochs.Builder<TopicId>().add(T, 1, 3).add(T, 2, 5).build());
    var record = new ConsumerRecord.AssignmentStored("g", "m", memberAssignment);

    byte[] value = ConsumerCodec.value(record).orElseThrow();
    assertThat(HexFormat.of().formatHex(value))
        .isEqualTo(
            HEAD
                + ("02" + ID + "02" + "00000001" + "01" + "00" + "05" + "02" + "00000003")
                + ("02" + ID + "02" + "00000002" + "01" + "00" + "05" + "02" + "00000005")
                + "00");
    assertThat(ConsumerCodec.decode(ConsumerCodec.key(record), Optional.of(value)))
        .contains(record);
  }

  /**
   * This is the format before KIP-1251. Commits with an older epoch are rejected for these
   * partitions.
   */
  @Test
  void assignmentEpochsDefaultToMemberEpoch() {
    var record = new ConsumerRecord.AssignmentStored("g", "m", MemberAssignment.none());
    String value = HEAD + ("02" + ID + "02" + "00000001" + "00") + "01" + "00";

    Optional<ConsumerRecord> read =
        ConsumerCodec.decode(
            ConsumerCodec.key(record), Optional.of(HexFormat.of().parseHex(value)));
    assertThat(read)
        .contains(
            new ConsumerRecord.AssignmentStored(
                "g",
                "m",
                new MemberAssignment<>(
                    5,
                    4,
                    MemberAssignment.Stage.UNREVOKED,
                    PartitionSets.of(T, 1),
                    PartitionSet.none(),
                    AssignmentEpochs.since(5, PartitionSets.of(T, 1)))));
  }
}
