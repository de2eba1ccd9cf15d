package io.dure.broker.group;

import static io.dure.text.Json.object;

import io.dure.base.TopicId;
import io.dure.codec.MalformedData;
import io.dure.group.GroupRecord;
import io.dure.group.OffsetSlot;
import io.dure.group.RecordCodec;
import io.dure.group.StoredOffset;
import io.dure.group.consumer.ConsumerRecord;
import io.dure.group.share.ShareRecord;
import io.dure.group.streams.StreamsRecord;
import io.dure.text.GroupRecordText;
import io.dure.text.JsonWriter;
import java.util.Map;
import java.util.Optional;

/** Shows a {@link GroupRecord} as JSON, for {@code dure consume} and the console. */
public final class GroupRecordJson implements GroupRecordText {
  /** A kind of record, and the record or map with its fields. */
  private record Shown(String type, Object fields) {}

  @Override
  public Optional<String> key(byte[] key) {
    // A tombstone has exactly the fields of its key.
    return json(key, Optional.empty());
  }

  @Override
  public Optional<String> value(byte[] key, byte[] value) {
    return json(key, Optional.of(value));
  }

  private static Optional<String> json(byte[] key, Optional<byte[]> value) {
    try {
      return RecordCodec.decode(key, value)
          .map(GroupRecordJson::shown)
          .map(it ->
              new JsonWriter()
                  .begin()
                  .put("type", it.type())
                  .members(it.fields())
                  .end()
                  .toString());
    } catch (MalformedData e) {
      return Optional.empty();
    }
  }

  private static Shown shown(GroupRecord record) {
    return switch (record) {
      case GroupRecord.OffsetStored it ->
          new Shown(
              it.slot().equals(OffsetSlot.RETAINED) ? "retained_offset" : "offset", offset(it));
      case GroupRecord.OffsetPending it -> shown(it.offset());
      case GroupRecord.OffsetForgotten it -> new Shown("offset", it);
      case GroupRecord.RetainedOffsetForgotten it -> new Shown("retained_offset", it);
      case GroupRecord.GroupStored _, GroupRecord.GroupForgotten _ ->
          new Shown("classic_group", record);
      case GroupRecord.OfConsumer it -> shown(it.change());
      case GroupRecord.OfStreams it -> shown(it.change());
      case GroupRecord.OfShare it -> shown(it.change());
    };
  }

  private static Map<String, Object> offset(GroupRecord.OffsetStored record) {
    StoredOffset stored = record.offset();
    return object(
        "groupId", record.groupId(),
        "topic", record.slot().nameInKey(record.topic()).orElse(record.topic()),
        "partition", record.partition(),
        "offset", stored.offset(),
        "leaderEpoch", stored.leaderEpoch(),
        "metadata", stored.metadata(),
        "commitTimestamp", stored.commitMs(),
        "expireTimestamp", Optional.of(stored.expireMs()).filter(it -> it >= 0),
        "topicId", Optional.of(stored.topicId()).filter(it -> !it.equals(TopicId.ZERO)));
  }

  private static Shown shown(ConsumerRecord record) {
    return new Shown(
        switch (record) {
          case ConsumerRecord.EpochStored _, ConsumerRecord.EpochForgotten _ -> "consumer_group";
          case ConsumerRecord.MemberStored _, ConsumerRecord.MemberForgotten _ -> "consumer_member";
          case ConsumerRecord.TargetEpochStored _, ConsumerRecord.TargetEpochForgotten _ ->
              "consumer_target_epoch";
          case ConsumerRecord.TargetStored _, ConsumerRecord.TargetForgotten _ -> "consumer_target";
          case ConsumerRecord.AssignmentStored _, ConsumerRecord.AssignmentForgotten _ ->
              "consumer_assignment";
          case ConsumerRecord.RegexStored _, ConsumerRecord.RegexForgotten _ -> "consumer_regex";
        },
        record);
  }

  private static Shown shown(StreamsRecord record) {
    return new Shown(
        switch (record) {
          case StreamsRecord.OfEpoch _ -> "streams_group";
          case StreamsRecord.OfTopology _ -> "streams_topology";
          case StreamsRecord.OfTargetEpoch _ -> "streams_target_epoch";
          case StreamsRecord.OfMember _ -> "streams_member";
          case StreamsRecord.OfTarget _ -> "streams_target";
          case StreamsRecord.OfAssignment _ -> "streams_assignment";
        },
        record);
  }

  private static Shown shown(ShareRecord record) {
    return switch (record) {
      case ShareRecord.GroupStored _, ShareRecord.GroupForgotten _ ->
          new Shown("share_group", record);
      case ShareRecord.MemberStored _, ShareRecord.MemberForgotten _ ->
          new Shown("share_member", record);
      case ShareRecord.HeaderStored _, ShareRecord.HeaderForgotten _ ->
          new Shown("share_partition", record);
      case ShareRecord.PageForgotten _ -> new Shown("share_page", record);
      case ShareRecord.PageStored it ->
          new Shown(
              "share_page",
              object(
                  "groupId", it.groupId(),
                  "partition", it.partition(),
                  "from", it.page().from(),
                  "to", it.page().to()));
    };
  }
}
