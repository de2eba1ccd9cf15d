package io.dure.group;

import io.dure.base.TopicId;
import io.dure.codec.Blob;
import io.dure.codec.FieldReader;
import io.dure.codec.FieldWriter;
import io.dure.codec.MalformedData;
import io.dure.coordinator.ProducerRef;
import io.dure.group.consumer.ConsumerCodec;
import io.dure.group.share.ShareCodec;
import io.dure.group.streams.StreamsCodec;
import io.dure.log.format.LogRecord;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Encodes and decodes records of {@code __consumer_offsets} in Apache Kafka's format: a key and a
 * value that each start with a two-byte version.
 *
 * <pre>
 *   offset key   1: group, topic, partition
 *   offset value 1: offset, metadata, committed at, expires at
 *                3: offset, leader epoch, metadata, committed at
 *                4: the same with compact strings and, as tagged field 0, the topic ID;
 *                   Dure adds tagged fields: 10000, the step of the mirror that copied the offset;
 *                   10001, the storage name if the key has another name; with that, 10002, expires at
 *   offset key   10004: group, storage name, partition; see {@link OffsetSlot.Retained}
 *   group key    2: group
 *   group value  3: type, generation, protocol, leader, settled at, members
 * </pre>
 *
 * <p>The other keys belong to {@link ConsumerCodec}, {@link StreamsCodec} and {@link ShareCodec}.
 * This class writes offset values of version 1 (with an expiry), 3 and 4 (with a topic ID) and
 * group values of version 3, and reads all of Kafka's versions. A null value is a tombstone.
 */
public final class RecordCodec {
  private static final short OFFSET_KEY_OLD = 0;
  private static final short OFFSET_KEY = 1;
  private static final short GROUP_KEY = 2;
  private static final short RETAINED_OFFSET_KEY = 10_004;
  private static final int COMPACT_FROM = 4;
  private static final int TOPIC_ID_TAG = 0;

  /** Far above the tags that Kafka assigns. */
  private static final int COPIED_IN_STEP_TAG = 10_000;

  private static final int STORAGE_NAME_TAG = 10_001;
  private static final int EXPIRY_TAG = 10_002;

  private RecordCodec() {}

  public static byte[] key(GroupRecord record) {
    return switch (record) {
      case GroupRecord.OffsetStored r ->
          r.slot()
              .nameInKey(r.topic())
              .map(name -> offsetKey(OFFSET_KEY, r.groupId(), name, r.partition()))
              .orElseGet(
                  () -> offsetKey(RETAINED_OFFSET_KEY, r.groupId(), r.topic(), r.partition()));
      case GroupRecord.OffsetPending r -> key(r.offset());
      case GroupRecord.OffsetForgotten r ->
          offsetKey(OFFSET_KEY, r.groupId(), r.topic(), r.partition());
      case GroupRecord.RetainedOffsetForgotten r ->
          offsetKey(RETAINED_OFFSET_KEY, r.groupId(), r.topic(), r.partition());
      case GroupRecord.GroupStored r -> groupKey(r.groupId());
      case GroupRecord.GroupForgotten r -> groupKey(r.groupId());
      case GroupRecord.OfConsumer r -> ConsumerCodec.key(r.change());
      case GroupRecord.OfStreams r -> StreamsCodec.key(r.change());
      case GroupRecord.OfShare r -> ShareCodec.key(r.change());
    };
  }

  /** Returns the record's value, or empty for a tombstone. */
  public static Optional<byte[]> value(GroupRecord record) {
    return switch (record) {
      case GroupRecord.OffsetStored r -> Optional.of(offsetValue(r));
      case GroupRecord.OffsetPending r -> value(r.offset());
      case GroupRecord.GroupStored r -> Optional.of(groupValue(r));
      case GroupRecord.OfConsumer r -> ConsumerCodec.value(r.change());
      case GroupRecord.OfStreams r -> StreamsCodec.value(r.change());
      case GroupRecord.OfShare r -> ShareCodec.value(r.change());
      case GroupRecord.OffsetForgotten _,
          GroupRecord.RetainedOffsetForgotten _,
          GroupRecord.GroupForgotten _ ->
          Optional.empty();
    };
  }

  /** Decodes a record. Returns empty if its type is unknown. */
  public static Optional<GroupRecord> decode(byte[] key, Optional<byte[]> value) {
    var in = new FieldReader(key);
    return switch (in.int16()) {
      case OFFSET_KEY_OLD, OFFSET_KEY ->
          Optional.of(offsetRecord(in.string(), in.string(), in.int32(), value));
      case RETAINED_OFFSET_KEY ->
          Optional.of(retainedRecord(in.string(), in.string(), in.int32(), value));
      case GROUP_KEY -> Optional.of(groupRecord(in.string(), value));
      default ->
          ConsumerCodec.decode(key, value)
              .<GroupRecord>map(GroupRecord.OfConsumer::new)
              .or(() -> StreamsCodec.decode(key, value).map(GroupRecord.OfStreams::new))
              .or(() -> ShareCodec.decode(key, value).map(GroupRecord.OfShare::new));
    };
  }

  /** Decodes a record from a transactional batch of {@code producer}. */
  public static Optional<GroupRecord> decode(
      byte[] key, Optional<byte[]> value, ProducerRef producer) {
    return decode(key, value)
        .map(record ->
            record instanceof GroupRecord.OffsetStored stored
                ? new GroupRecord.OffsetPending(producer, stored)
                : record);
  }

  /** Decodes a record of the log. Returns empty for a marker, or if its type is unknown. */
  public static Optional<GroupRecord> decode(LogRecord record) {
    if (record.marker().isPresent() || record.key().isEmpty()) {
      return Optional.empty();
    }
    byte[] key = bytes(record.key().get());
    Optional<byte[]> value = record.value().map(RecordCodec::bytes);
    return record.transactional()
        ? decode(key, value, new ProducerRef(record.producerId(), record.producerEpoch()))
        : decode(key, value);
  }

  private static byte[] bytes(ByteBuffer buffer) {
    byte[] bytes = new byte[buffer.remaining()];
    buffer.get(buffer.position(), bytes);
    return bytes;
  }

  private static byte[] offsetKey(short version, String groupId, String topic, int partition) {
    return new FieldWriter()
        .int16(version)
        .string(groupId)
        .string(topic)
        .int32(partition)
        .toArray();
  }

  private static byte[] groupKey(String groupId) {
    return new FieldWriter().int16(GROUP_KEY).string(groupId).toArray();
  }

  private static byte[] offsetValue(GroupRecord.OffsetStored record) {
    StoredOffset o = record.offset();
    boolean isNamed = record.slot() instanceof OffsetSlot.Named;
    if (o.expireMs() >= 0 && !isNamed) {
      return new FieldWriter()
          .int16(1)
          .int64(o.offset())
          .string(o.metadata())
          .int64(o.commitMs())
          .int64(o.expireMs())
          .toArray();
    }
    if (o.topicId().equals(TopicId.ZERO) && !isNamed) {
      return new FieldWriter()
          .int16(3)
          .int64(o.offset())
          .int32(o.leaderEpoch())
          .string(o.metadata())
          .int64(o.commitMs())
          .toArray();
    }
    FieldWriter out =
        new FieldWriter()
            .int16(4)
            .int64(o.offset())
            .int32(o.leaderEpoch())
            .compactString(o.metadata())
            .int64(o.commitMs())
            .varint(
                1 + count(o.copiedInStep().isPresent()) + count(isNamed) + count(o.expireMs() >= 0))
            .varint(TOPIC_ID_TAG)
            .varint(16)
            .uuid(o.topicId().value());
    o.copiedInStep()
        .ifPresent(step -> out.varint(COPIED_IN_STEP_TAG).varint(Long.BYTES).int64(step));
    if (isNamed) {
      byte[] name = new FieldWriter().compactString(record.topic()).toArray();
      out.varint(STORAGE_NAME_TAG).varint(name.length).raw(name);
    }
    if (o.expireMs() >= 0) {
      out.varint(EXPIRY_TAG).varint(Long.BYTES).int64(o.expireMs());
    }
    return out.toArray();
  }

  private static int count(boolean isPresent) {
    return isPresent ? 1 : 0;
  }

  private static GroupRecord retainedRecord(
      String groupId, String topic, int partition, Optional<byte[]> value) {
    return offsetRecord(groupId, topic, partition, value) instanceof GroupRecord.OffsetStored it
        ? new GroupRecord.OffsetStored(groupId, topic, partition, it.offset(), OffsetSlot.RETAINED)
        : new GroupRecord.RetainedOffsetForgotten(groupId, topic, partition);
  }

  private static GroupRecord offsetRecord(
      String groupId, String topic, int partition, Optional<byte[]> value) {
    if (value.isEmpty()) {
      return new GroupRecord.OffsetForgotten(groupId, topic, partition);
    }
    var in = new FieldReader(value.get());
    int version = checkVersion(in.int16());
    long offset = in.int64();
    int leaderEpoch = version >= 3 ? in.int32() : -1;
    String metadata = version >= COMPACT_FROM ? in.compactString() : in.string();
    long commitMs = in.int64();
    Tags tags = version >= COMPACT_FROM ? tags(in) : Tags.NONE;
    long expireMs = version == 1 ? in.int64() : tags.expireMs();
    String storageName = tags.storageName().orElse(topic);
    return new GroupRecord.OffsetStored(
        groupId,
        storageName,
        partition,
        new StoredOffset(
            offset, leaderEpoch, metadata, commitMs, expireMs, tags.topicId(), tags.copiedInStep()),
        OffsetSlot.of(topic, storageName));
  }

  private static byte[] groupValue(GroupRecord.GroupStored g) {
    FieldWriter out =
        new FieldWriter()
            .int16(3)
            .string(g.protocolType())
            .int32(g.generation())
            .nullableString(g.protocol())
            .nullableString(g.leader())
            .int64(g.settledMs())
            .int32(g.members().size());
    for (GroupRecord.StoredMember m : g.members()) {
      out.string(m.memberId())
          .nullableString(m.instanceId())
          .string(m.clientId())
          .string(m.clientHost())
          .int32(m.rebalanceTimeoutMs())
          .int32(m.sessionTimeoutMs())
          .bytes(m.subscription())
          .bytes(m.assignment());
    }
    return out.toArray();
  }

  private static GroupRecord groupRecord(String groupId, Optional<byte[]> value) {
    if (value.isEmpty()) {
      return new GroupRecord.GroupForgotten(groupId);
    }
    var in = new FieldReader(value.get());
    int version = checkVersion(in.int16());
    boolean compact = version >= COMPACT_FROM;
    String protocolType = compact ? in.compactString() : in.string();
    int generation = in.int32();
    Optional<String> protocol = compact ? in.compactNullableString() : in.nullableString();
    Optional<String> leader = compact ? in.compactNullableString() : in.nullableString();
    long settledMs = version >= 2 ? in.int64() : -1;
    int count = compact ? in.varint() - 1 : in.int32();
    List<GroupRecord.StoredMember> members = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      members.add(member(in, version));
    }
    return new GroupRecord.GroupStored(
        groupId, protocolType, generation, protocol, leader, settledMs, members);
  }

  private static GroupRecord.StoredMember member(FieldReader in, int version) {
    boolean compact = version >= COMPACT_FROM;
    String memberId = compact ? in.compactString() : in.string();
    Optional<String> instanceId =
        version < 3 ? Optional.empty() : compact ? in.compactNullableString() : in.nullableString();
    String clientId = compact ? in.compactString() : in.string();
    String clientHost = compact ? in.compactString() : in.string();
    int givenRebalanceMs = version >= 1 ? in.int32() : -1;
    int sessionMs = in.int32();
    int rebalanceMs = givenRebalanceMs >= 0 ? givenRebalanceMs : sessionMs;
    Blob subscription = compact ? in.compactBytes() : in.bytes();
    Blob assignment = compact ? in.compactBytes() : in.bytes();
    if (compact) {
      tags(in);
    }
    return new GroupRecord.StoredMember(
        memberId,
        instanceId,
        clientId,
        clientHost,
        rebalanceMs,
        sessionMs,
        subscription,
        assignment);
  }

  /** The recognized tagged fields of a value. */
  private record Tags(
      TopicId topicId, OptionalLong copiedInStep, Optional<String> storageName, long expireMs) {
    static final Tags NONE = new Tags(TopicId.ZERO, OptionalLong.empty(), Optional.empty(), -1);
  }

  /** Reads a section of tagged fields, skipping those that are not recognized. */
  private static Tags tags(FieldReader in) {
    TopicId id = TopicId.ZERO;
    OptionalLong step = OptionalLong.empty();
    Optional<String> storageName = Optional.empty();
    long expireMs = -1;
    int count = in.varint();
    for (int i = 0; i < count; i++) {
      int tag = in.varint();
      int size = in.varint();
      if (tag == TOPIC_ID_TAG && size == 16) {
        id = new TopicId(in.uuid());
      } else if (tag == COPIED_IN_STEP_TAG && size == Long.BYTES) {
        step = OptionalLong.of(in.int64());
      } else if (tag == STORAGE_NAME_TAG) {
        storageName = Optional.of(in.compactString());
      } else if (tag == EXPIRY_TAG && size == Long.BYTES) {
        expireMs = in.int64();
      } else {
        in.skip(size);
      }
    }
    return new Tags(id, step, storageName, expireMs);
  }

  private static int checkVersion(short version) {
    if (version < 0 || version > 4) {
      throw new MalformedData(
          "value version " + version + " is outside the supported range of 0 to 4");
    }
    return version;
  }
}
