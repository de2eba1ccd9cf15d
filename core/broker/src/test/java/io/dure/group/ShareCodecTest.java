package io.dure.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.codec.MalformedData;
import io.dure.group.share.ShareMember;
import io.dure.group.share.ShareRecord;
import io.dure.group.share.StateHeader;
import io.dure.rpc.SharePage;
import io.dure.rpc.ShareSummary;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Pins the stored format of the records of share groups. */
class ShareCodecTest {
  private static final PartitionId PARTITION = new PartitionId(new TopicId(new UUID(1, 2)), 3);
  private static final String PARTITION_KEY = "0001 67 0000000000000001 0000000000000002 00000003";

  private static byte[] bytes(String hex) {
    return HexFormat.of().parseHex(hex.replace(" ", ""));
  }

  private static void assertFormat(
      ShareRecord stored, ShareRecord tombstone, String key, String value) {
    var record = new GroupRecord.OfShare(stored);
    assertThat(RecordCodec.key(record)).isEqualTo(bytes(key));
    assertThat(RecordCodec.value(record).orElseThrow()).isEqualTo(bytes(value));
    assertThat(RecordCodec.decode(bytes(key), Optional.of(bytes(value)))).contains(record);

    var forgotten = new GroupRecord.OfShare(tombstone);
    assertThat(RecordCodec.key(forgotten)).isEqualTo(bytes(key));
    assertThat(RecordCodec.value(forgotten)).isEmpty();
    assertThat(RecordCodec.decode(bytes(key), Optional.empty())).contains(forgotten);
  }

  @Test
  void groupRecord() {
    assertFormat(
        new ShareRecord.GroupStored("g", 2, 9),
        new ShareRecord.GroupForgotten("g"),
        "2710 0001 67",
        "0000 00000002 0000000000000009");
  }

  @Test
  void memberRecord() {
    var member =
        new ShareMember(
            "m", 3, 2, Optional.of("r"), "c", "h", List.of("t"), new ShareMember.Assigned(4, 9));
    assertFormat(
        new ShareRecord.MemberStored("g", member),
        new ShareRecord.MemberForgotten("g", "m"),
        "2711 0001 67 0001 6d",
        "0000 00000003 00000002 00000004 0000000000000009 000172 000163 000168 00000001 000174");
  }

  @Test
  void headerRecord() {
    var summary = new ShareSummary(1, 2, 3, 4, 5, Optional.of(6L), 7, 8);
    assertFormat(
        new ShareRecord.HeaderStored(
            "g",
            PARTITION,
            new StateHeader(Optional.of(10L), 11, Optional.of(summary), 9, List.of(), false)),
        new ShareRecord.HeaderForgotten("g", PARTITION),
        "2712" + PARTITION_KEY,
        "0000 01 000000000000000a 000000000000000b 01 0000000000000001 0000000000000002"
            + "00000003 00000004 00000005 01 0000000000000006 0000000000000007 0000000000000008"
            + "00000009");
    assertFormat(
        new ShareRecord.HeaderStored(
            "g",
            PARTITION,
            new StateHeader(Optional.empty(), 0, Optional.empty(), 1, List.of(), false)),
        new ShareRecord.HeaderForgotten("g", PARTITION),
        "2712" + PARTITION_KEY,
        "0000 00 0000000000000000 00 00000001");
  }

  @Test
  void pageRecord() {
    assertFormat(
        new ShareRecord.PageStored(
            "g", PARTITION, new SharePage(4, 5, ByteBuffer.wrap(bytes("abcd")))),
        new ShareRecord.PageForgotten("g", PARTITION, 4),
        "2713" + PARTITION_KEY + "0000000000000004",
        "0000 0000000000000005 00000002 abcd");
  }

  @Test
  void unknownTypeIsSkippedAndUnknownVersionIsMalformed() {
    assertThat(RecordCodec.decode(bytes("2715"), Optional.empty())).isEmpty();
    assertThatThrownBy(() -> RecordCodec.decode(bytes("2710 0001 67"), Optional.of(bytes("0001"))))
        .isInstanceOf(MalformedData.class);
  }
}
