package io.dure.group.consumer;

import static io.dure.group.member.CompactFields.items;
import static io.dure.group.member.CompactFields.list;
import static io.dure.group.member.CompactFields.opened;
import static io.dure.group.member.CompactFields.readEpochs;
import static io.dure.group.member.CompactFields.structs;
import static io.dure.group.member.CompactFields.tags;
import static io.dure.group.member.CompactFields.writePartitions;

import io.dure.base.TopicId;
import io.dure.codec.FieldReader;
import io.dure.codec.FieldWriter;
import io.dure.group.member.AssignmentEpochs;
import io.dure.group.member.MemberAssignment;
import io.dure.group.member.PartitionSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntFunction;

/**
 * Encodes and decodes the records of KIP-848 groups in Apache Kafka's format: a key that starts
 * with its type, and a value of version 0 with compact strings and tagged fields, or none (a
 * tombstone).
 *
 * <pre>
 *   3 group            epoch; tag 0 hash of its topics; tag 1 time of creation
 *   5 member           subscription; tag 0 metadata of a classic member
 *   6 group            epoch of the target assignment; tag 0 time of the assignment
 *   7 member           target assignment
 *   8 member           epoch, previous epoch, stage, assigned, revoking
 *  16 regular expression   topics, version of the metadata, time of matching
 * </pre>
 *
 * <p>Type 4 (Kafka before 4.1) is ignored.
 */
public final class ConsumerCodec {
  private static final int EPOCH = 3;
  private static final int MEMBER = 5;
  private static final int TARGET_EPOCH = 6;
  private static final int TARGET = 7;
  private static final int CURRENT_ASSIGNMENT = 8;
  private static final int REGEX = 16;

  private ConsumerCodec() {}

  public static byte[] key(ConsumerRecord record) {
    return switch (record) {
      case ConsumerRecord.EpochStored r -> key(EPOCH, r.groupId()).toArray();
      case ConsumerRecord.EpochForgotten r -> key(EPOCH, r.groupId()).toArray();
      case ConsumerRecord.MemberStored r -> key(MEMBER, r.groupId()).string(r.memberId()).toArray();
      case ConsumerRecord.MemberForgotten r ->
          key(MEMBER, r.groupId()).string(r.memberId()).toArray();
      case ConsumerRecord.TargetEpochStored r -> key(TARGET_EPOCH, r.groupId()).toArray();
      case ConsumerRecord.TargetEpochForgotten r -> key(TARGET_EPOCH, r.groupId()).toArray();
      case ConsumerRecord.TargetStored r -> key(TARGET, r.groupId()).string(r.memberId()).toArray();
      case ConsumerRecord.TargetForgotten r ->
          key(TARGET, r.groupId()).string(r.memberId()).toArray();
      case ConsumerRecord.AssignmentStored r ->
          key(CURRENT_ASSIGNMENT, r.groupId()).string(r.memberId()).toArray();
      case ConsumerRecord.AssignmentForgotten r ->
          key(CURRENT_ASSIGNMENT, r.groupId()).string(r.memberId()).toArray();
      case ConsumerRecord.RegexStored r -> key(REGEX, r.groupId()).string(r.regex()).toArray();
      case ConsumerRecord.RegexForgotten r -> key(REGEX, r.groupId()).string(r.regex()).toArray();
    };
  }

  private static FieldWriter key(int kind, String groupId) {
    return new FieldWriter().int16(kind).string(groupId);
  }

  /** Returns the record's value, or empty for a tombstone. */
  public static Optional<byte[]> value(ConsumerRecord record) {
    return switch (record) {
      case ConsumerRecord.EpochStored r -> Optional.of(epochValue(r));
      case ConsumerRecord.MemberStored r -> Optional.of(memberValue(r.subscription()));
      case ConsumerRecord.TargetEpochStored r ->
          Optional.of(
              new FieldWriter()
                  .int16(0)
                  .int32(r.epoch())
                  .varint(1)
                  .varint(0)
                  .varint(Long.BYTES)
                  .int64(r.assignedMs())
                  .toArray());
      case ConsumerRecord.TargetStored r -> {
        var out = new FieldWriter().int16(0);
        write(out, r.partitions(), Optional.empty());
        yield Optional.of(out.varint(0).toArray());
      }
      case ConsumerRecord.AssignmentStored r -> {
        MemberAssignment<TopicId> h = r.memberAssignment();
        var out =
            new FieldWriter()
                .int16(0)
                .int32(h.epoch())
                .int32(h.previousEpoch())
                .int8(h.stage().code());
        write(out, h.assigned(), Optional.of(h.assignmentEpochs()));
        write(out, h.revoking(), Optional.of(h.assignmentEpochs()));
        yield Optional.of(out.varint(0).toArray());
      }
      case ConsumerRecord.RegexStored r -> {
        var out = new FieldWriter().int16(0);
        list(out, r.topics(), out::compactString);
        yield Optional.of(out.int64(r.imageEnd()).int64(r.matchedMs()).varint(0).toArray());
      }
      case ConsumerRecord.EpochForgotten _,
          ConsumerRecord.MemberForgotten _,
          ConsumerRecord.TargetEpochForgotten _,
          ConsumerRecord.TargetForgotten _,
          ConsumerRecord.AssignmentForgotten _,
          ConsumerRecord.RegexForgotten _ ->
          Optional.empty();
    };
  }

  private static byte[] epochValue(ConsumerRecord.EpochStored r) {
    return new FieldWriter()
        .int16(0)
        .int32(r.epoch())
        .varint(2)
        .varint(0)
        .varint(Long.BYTES)
        .int64(r.metadataHash())
        .varint(1)
        .varint(Long.BYTES)
        .int64(r.createdMs())
        .toArray();
  }

  private static byte[] memberValue(MemberSubscription t) {
    var out =
        new FieldWriter()
            .int16(0)
            .compactNullableString(t.instanceId())
            .compactNullableString(t.rackId())
            .compactString(t.clientId())
            .compactString(t.clientHost());
    list(out, t.topics(), out::compactString);
    out.compactNullableString(t.regex())
        .int32(t.rebalanceTimeoutMs())
        .compactNullableString(t.assignor());
    if (t.classic().isEmpty()) {
      return out.varint(0).toArray();
    }
    byte[] classic = classicMetadata(t.classic().get());
    return out.varint(1).varint(0).varint(classic.length).raw(classic).toArray();
  }

  /** A nullable structure in a tagged field starts with 1 if it is present. */
  private static byte[] classicMetadata(ClassicMemberMetadata classic) {
    var out =
        new FieldWriter()
            .varint(1)
            .int32(classic.sessionTimeoutMs())
            .varint(classic.protocols().size() + 1);
    for (ClassicMemberMetadata.Supported p : classic.protocols()) {
      out.compactString(p.name()).compactBytes(p.metadata()).varint(0);
    }
    return out.varint(0).toArray();
  }

  private static FieldWriter write(
      FieldWriter out,
      PartitionSet<TopicId> partitions,
      Optional<AssignmentEpochs<TopicId>> epochs) {
    return list(
        out,
        partitions.keys(),
        topic -> writePartitions(out.uuid(topic.value()), topic, partitions, epochs));
  }

  // ---- reading

  /** Decodes a record. Returns empty for other record types. */
  public static Optional<ConsumerRecord> decode(byte[] key, Optional<byte[]> value) {
    var in = new FieldReader(key);
    int kind = in.int16();
    return switch (kind) {
      case EPOCH, MEMBER, TARGET_EPOCH, TARGET, CURRENT_ASSIGNMENT, REGEX ->
          Optional.of(
              value.isPresent() ? stored(kind, in, opened(value.get())) : forgotten(kind, in));
      default -> Optional.empty();
    };
  }

  private static ConsumerRecord forgotten(int kind, FieldReader key) {
    String group = key.string();
    return switch (kind) {
      case EPOCH -> new ConsumerRecord.EpochForgotten(group);
      case MEMBER -> new ConsumerRecord.MemberForgotten(group, key.string());
      case TARGET_EPOCH -> new ConsumerRecord.TargetEpochForgotten(group);
      case TARGET -> new ConsumerRecord.TargetForgotten(group, key.string());
      case CURRENT_ASSIGNMENT -> new ConsumerRecord.AssignmentForgotten(group, key.string());
      default -> new ConsumerRecord.RegexForgotten(group, key.string());
    };
  }

  private static ConsumerRecord stored(int kind, FieldReader key, FieldReader in) {
    String group = key.string();
    return switch (kind) {
      case EPOCH -> epochStored(group, in);
      case MEMBER -> new ConsumerRecord.MemberStored(group, key.string(), terms(in));
      case TARGET_EPOCH ->
          new ConsumerRecord.TargetEpochStored(group, in.int32(), int64(tags(in).apply(0), 0));
      case TARGET -> new ConsumerRecord.TargetStored(group, key.string(), partitions(in));
      case CURRENT_ASSIGNMENT ->
          new ConsumerRecord.AssignmentStored(group, key.string(), readAssignment(in));
      default ->
          new ConsumerRecord.RegexStored(group, key.string(), texts(in), in.int64(), in.int64());
    };
  }

  private static ConsumerRecord epochStored(String group, FieldReader in) {
    int epoch = in.int32();
    IntFunction<Optional<FieldReader>> tags = tags(in);
    return new ConsumerRecord.EpochStored(
        group, epoch, int64(tags.apply(0), 0), int64(tags.apply(1), -1));
  }

  private static long int64(Optional<FieldReader> field, long absent) {
    return field.filter(it -> it.remaining() == Long.BYTES).map(FieldReader::int64).orElse(absent);
  }

  private static MemberSubscription terms(FieldReader in) {
    Optional<String> instanceId = in.compactNullableString();
    Optional<String> rackId = in.compactNullableString();
    String clientId = in.compactString();
    String clientHost = in.compactString();
    Set<String> topics = texts(in);
    Optional<String> regex = in.compactNullableString();
    int rebalanceTimeoutMs = in.int32();
    Optional<String> assignor = in.compactNullableString();
    Optional<ClassicMemberMetadata> classic =
        tags(in).apply(0).flatMap(ConsumerCodec::classicMetadata);
    return new MemberSubscription(
        instanceId,
        rackId,
        clientId,
        clientHost,
        rebalanceTimeoutMs,
        topics,
        regex.filter(r -> !r.isEmpty()),
        assignor,
        classic);
  }

  private static Optional<ClassicMemberMetadata> classicMetadata(FieldReader in) {
    if (in.int8() < 0) {
      return Optional.empty();
    }
    return Optional.of(
        new ClassicMemberMetadata(
            in.int32(),
            structs(
                in,
                () -> new ClassicMemberMetadata.Supported(in.compactString(), in.compactBytes()))));
  }

  private static Set<String> texts(FieldReader in) {
    return new TreeSet<>(items(in, in::compactString));
  }

  private static MemberAssignment<TopicId> readAssignment(FieldReader in) {
    int epoch = in.int32();
    int previousEpoch = in.int32();
    MemberAssignment.Stage stage = MemberAssignment.Stage.of(in.int8());
    var known = new AssignmentEpochs.Builder<TopicId>();
    PartitionSet<TopicId> assigned = partitions(in, known);
    PartitionSet<TopicId> revoking = partitions(in, known);
    // A record without assignment epochs was written by a coordinator that accepts commits only
    // with the member's current epoch.
    AssignmentEpochs<TopicId> assignmentEpochs = known.build().over(assigned.plus(revoking), epoch);
    return new MemberAssignment<>(
        epoch, previousEpoch, stage, assigned, revoking, assignmentEpochs);
  }

  private static PartitionSet<TopicId> partitions(FieldReader in) {
    return partitions(in, new AssignmentEpochs.Builder<TopicId>());
  }

  private static PartitionSet<TopicId> partitions(
      FieldReader in, AssignmentEpochs.Builder<TopicId> assignmentEpochs) {
    var draft = new PartitionSet.Builder<TopicId>();
    for (int left = in.varint() - 1; left > 0; left--) {
      var topic = new TopicId(in.uuid());
      List<Integer> its = items(in, in::int32);
      its.forEach(partition -> draft.add(topic, partition));
      readEpochs(in, topic, its, assignmentEpochs);
    }
    return draft.build();
  }
}
