package io.dure.group.share;

import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.codec.FieldReader;
import io.dure.codec.FieldWriter;
import io.dure.codec.MalformedData;
import io.dure.rpc.SharePage;
import io.dure.rpc.ShareSummary;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Encodes and decodes the records of share groups, as described in {@code docs/design/formats.md}.
 * The key types are far above Kafka's, so that its tools and earlier releases skip them.
 */
public final class ShareCodec {
  private static final short GROUP = 10_000;
  private static final short MEMBER = 10_001;
  private static final short HEADER = 10_002;
  private static final short PAGE = 10_003;
  private static final short VALUE_VERSION = 0;

  /** The version of a header whose state was transferred. It requires {@code dure.version} 2. */
  private static final short TRANSFERRED_VERSION = 1;

  private ShareCodec() {}

  public static byte[] key(ShareRecord record) {
    FieldWriter key =
        switch (record) {
          case ShareRecord.GroupStored _, ShareRecord.GroupForgotten _ -> key(GROUP, record);
          case ShareRecord.MemberStored r -> key(MEMBER, r).string(r.member().id());
          case ShareRecord.MemberForgotten r -> key(MEMBER, r).string(r.memberId());
          case ShareRecord.HeaderStored r -> key(HEADER, r, r.partition());
          case ShareRecord.HeaderForgotten r -> key(HEADER, r, r.partition());
          case ShareRecord.PageStored r -> key(PAGE, r, r.partition()).int64(r.page().from());
          case ShareRecord.PageForgotten r -> key(PAGE, r, r.partition()).int64(r.from());
        };
    return key.toArray();
  }

  private static FieldWriter key(short type, ShareRecord record) {
    return new FieldWriter().int16(type).string(record.groupId());
  }

  private static FieldWriter key(short type, ShareRecord record, PartitionId partition) {
    return key(type, record).uuid(partition.topic().value()).int32(partition.index());
  }

  /** Returns the record's value, or empty for a tombstone. */
  public static Optional<byte[]> value(ShareRecord record) {
    Optional<FieldWriter> value =
        switch (record) {
          case ShareRecord.GroupStored r ->
              Optional.of(newValue().int32(r.epoch()).int64(r.topicsHash()));
          case ShareRecord.MemberStored r -> Optional.of(write(r.member()));
          case ShareRecord.HeaderStored r -> Optional.of(write(r.header()));
          case ShareRecord.PageStored r -> Optional.of(write(r.page()));
          case ShareRecord.GroupForgotten _,
              ShareRecord.MemberForgotten _,
              ShareRecord.HeaderForgotten _,
              ShareRecord.PageForgotten _ ->
              Optional.empty();
        };
    return value.map(FieldWriter::toArray);
  }

  private static FieldWriter newValue() {
    return new FieldWriter().int16(VALUE_VERSION);
  }

  private static FieldWriter write(ShareMember member) {
    FieldWriter out =
        newValue()
            .int32(member.epoch())
            .int32(member.previousEpoch())
            .int32(member.assigned().partitionCount())
            .int64(member.assigned().hash())
            .nullableString(member.rackId())
            .string(member.clientId())
            .string(member.clientHost())
            .int32(member.topics().size());
    member.topics().forEach(out::string);
    return out;
  }

  private static FieldWriter write(StateHeader header) {
    boolean isTransferred = !header.earlierTopics().isEmpty();
    var out = new FieldWriter().int16(isTransferred ? TRANSFERRED_VERSION : VALUE_VERSION);
    if (isTransferred) {
      out.bool(header.isCopy()).int8(header.earlierTopics().size());
      for (TopicId topic : header.earlierTopics()) {
        out.uuid(topic.value());
      }
    }
    write(out, header.owner());
    out.int64(header.sequence()).bool(header.summary().isPresent());
    if (header.summary().isPresent()) {
      ShareSummary summary = header.summary().get();
      out.int64(summary.start()).int64(summary.end());
      out.int32(summary.pending()).int32(summary.delayed()).int32(summary.archiving());
      write(out, summary.nextDueMs());
      out.int64(summary.failed()).int64(summary.deleted());
    }
    out.int32(header.initialPartitions());
    header
        .summary()
        .ifPresent(it -> it.deadFrom().ifPresent(from -> out.int32(it.dead()).int64(from)));
    header
        .summary()
        .filter(it -> it.deadFrom().isPresent() && it.incomplete() > 0)
        .ifPresent(it -> out.int64(it.incomplete()));
    return out;
  }

  private static FieldWriter write(SharePage page) {
    return newValue().int64(page.to()).int32(page.entries().remaining()).raw(page.entries());
  }

  private static void write(FieldWriter out, Optional<Long> value) {
    out.bool(value.isPresent());
    value.ifPresent(out::int64);
  }

  /** Decodes a record. Returns empty if it does not belong to a share group. */
  public static Optional<ShareRecord> decode(byte[] keyBytes, Optional<byte[]> valueBytes) {
    var key = new FieldReader(keyBytes);
    short type = key.int16();
    if (type < GROUP || type > PAGE) {
      return Optional.empty();
    }
    return Optional.of(
        valueBytes.isPresent()
            ? stored(type, key, new FieldReader(valueBytes.get()))
            : forgotten(type, key));
  }

  private static ShareRecord stored(short type, FieldReader key, FieldReader in) {
    int version = in.int16();
    if (version != VALUE_VERSION && !(type == HEADER && version == TRANSFERRED_VERSION)) {
      throw new MalformedData("value version " + version + " is not supported; expected version 0");
    }
    String groupId = key.string();
    return switch (type) {
      case GROUP -> new ShareRecord.GroupStored(groupId, in.int32(), in.int64());
      case MEMBER -> new ShareRecord.MemberStored(groupId, member(key.string(), in));
      case HEADER -> new ShareRecord.HeaderStored(groupId, partition(key), header(in, version));
      default -> new ShareRecord.PageStored(groupId, partition(key), page(key.int64(), in));
    };
  }

  private static ShareRecord forgotten(short type, FieldReader key) {
    String groupId = key.string();
    return switch (type) {
      case GROUP -> new ShareRecord.GroupForgotten(groupId);
      case MEMBER -> new ShareRecord.MemberForgotten(groupId, key.string());
      case HEADER -> new ShareRecord.HeaderForgotten(groupId, partition(key));
      default -> new ShareRecord.PageForgotten(groupId, partition(key), key.int64());
    };
  }

  private static PartitionId partition(FieldReader key) {
    return new PartitionId(new TopicId(key.uuid()), key.int32());
  }

  private static ShareMember member(String id, FieldReader in) {
    int epoch = in.int32();
    int previousEpoch = in.int32();
    var assigned = new ShareMember.Assigned(in.int32(), in.int64());
    Optional<String> rackId = in.nullableString();
    String clientId = in.string();
    String clientHost = in.string();
    var topics = new ArrayList<String>();
    for (int left = in.int32(); left > 0; left--) {
      topics.add(in.string());
    }
    return new ShareMember(
        id, epoch, previousEpoch, rackId, clientId, clientHost, topics, assigned);
  }

  private static StateHeader header(FieldReader in, int version) {
    boolean isCopy = version == TRANSFERRED_VERSION && in.bool();
    var earlierTopics = new ArrayList<TopicId>();
    for (int left = version == TRANSFERRED_VERSION ? in.int8() : 0; left > 0; left--) {
      earlierTopics.add(new TopicId(in.uuid()));
    }
    Optional<Long> owner = optionalLong(in);
    long sequence = in.int64();
    Optional<ShareSummary> summary = in.bool() ? Optional.of(summary(in)) : Optional.empty();
    int initialPartitions = in.int32();
    return new StateHeader(
        owner,
        sequence,
        summary.map(it ->
            in.remaining() > 0
                ? it.withDead(in.int32(), in.int64(), in.remaining() > 0 ? in.int64() : 0)
                : it),
        initialPartitions,
        List.copyOf(earlierTopics),
        isCopy);
  }

  private static ShareSummary summary(FieldReader in) {
    return new ShareSummary(
        in.int64(),
        in.int64(),
        in.int32(),
        in.int32(),
        in.int32(),
        optionalLong(in),
        in.int64(),
        in.int64());
  }

  private static SharePage page(long from, FieldReader in) {
    return new SharePage(from, in.int64(), ByteBuffer.wrap(in.bytes().raw()));
  }

  private static Optional<Long> optionalLong(FieldReader in) {
    return in.bool() ? Optional.of(in.int64()) : Optional.empty();
  }
}
