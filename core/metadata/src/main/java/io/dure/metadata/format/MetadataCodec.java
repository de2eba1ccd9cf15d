package io.dure.metadata.format;

import io.dure.base.Endpoint;
import io.dure.base.FeatureRange;
import io.dure.base.Incarnation;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.codec.FieldReader;
import io.dure.codec.FieldWriter;
import io.dure.codec.Id;
import io.dure.codec.MalformedData;
import io.dure.codec.Schema;
import io.dure.metadata.ConfigResource;
import io.dure.metadata.MetadataRecord;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * Encodes metadata records, each of which is the value of a record in the metadata log: one byte
 * for the kind, one for the version of that kind, then the fields. Unknown kinds and versions are
 * rejected. Records written by older releases always remain readable.
 */
public final class MetadataCodec {
  private static final int VERSION = 0;

  /**
   * Version 1 of an appointment adds the voting set. For version 0 it is taken from the partition.
   */
  private static final int WITH_VOTING_SET = 1;

  /** Version 2 adds the log start offset; it is written only if records were deleted. */
  private static final int WITH_LOG_START = 2;

  /** Version 1 of a registration adds the features that the broker's release supports. */
  private static final int WITH_FEATURES = 1;

  // A registration stores two flags as entries after its features, which earlier releases preserve.
  private static final FeatureRange RECORDED_IN_DIRECTORY =
      new FeatureRange("dure.remembered.lives", 0, 0);
  private static final FeatureRange CONTROLLER_ONLY =
      new FeatureRange("dure.controller.only", 0, 0);

  private static final String NEWER_RELEASE_REQUIRED =
      "; the metadata requires a newer release than this broker runs";

  private static final int CLUSTER_FORMED = 1;
  private static final int BROKER_REGISTERED = 2;
  private static final int BROKER_FENCED = 3;
  private static final int BROKER_UNFENCED = 4;
  private static final int BROKER_REMOVED = 5;
  private static final int TOPIC_CREATED = 6;
  private static final int TOPIC_DELETED = 7;
  private static final int PARTITION_CREATED = 8;
  private static final int LEADER_APPOINTED = 9;
  private static final int LEADER_LOST = 10;
  private static final int IN_SYNC_CHANGED = 11;
  private static final int TOPIC_CONFIGURED = 12;
  private static final int PRODUCER_IDS_ALLOCATED = 13;
  private static final int CONFIG_CHANGED = 14;
  private static final int FEATURE_LEVEL_SET = 15;
  private static final int EPOCH_OPENED = 30;
  private static final int TARGET_SET = 31;
  private static final int MANUALLY_ASSIGNED = 32;
  private static final int DEFAULT_REPLICATION_FACTOR_SET = 33;
  private static final int REPLICATION_FACTOR_REQUESTED = 34;
  private static final int VOTERS_CHANGED = 40;
  private static final int ACL_CREATED = 50;
  private static final int ACL_DELETED = 51;
  private static final int SCRAM_CREDENTIAL_CHANGED = 52;
  private static final int QUOTA_CHANGED = 53;

  // Version 0 of these two kinds is read but no longer written.
  private static final int JOIN_TOKEN_CHANGED = 54;
  private static final int JOIN_TOKEN_REMOVED = 55;

  /** The version of every {@link MetadataRecord.Tagged} record. */
  private static final int TAGGED = 1;

  private static final Map<Integer, Class<?>> TAGGED_KINDS =
      Arrays.stream(MetadataRecord.Tagged.class.getPermittedSubclasses())
          .collect(Collectors.toUnmodifiableMap(MetadataCodec::kindOf, type -> type));

  private MetadataCodec() {}

  private static int kindOf(Class<?> type) {
    Id id = type.getAnnotation(Id.class);
    if (id == null || id.value() <= QUOTA_CHANGED || id.value() > 255) {
      throw new IllegalStateException(type + " needs an @Id from 54 to 255");
    }
    return id.value();
  }

  public static byte[] encode(MetadataRecord record) {
    return switch (record) {
      case MetadataRecord.ClusterFormed r -> start(CLUSTER_FORMED).uuid(r.clusterId()).toArray();
      case MetadataRecord.BrokerRegistered r -> registration(r).toArray();
      case MetadataRecord.BrokerFenced r ->
          start(BROKER_FENCED).varlong(r.node().value()).varlong(r.incarnation().value()).toArray();
      case MetadataRecord.BrokerUnfenced r ->
          start(BROKER_UNFENCED)
              .varlong(r.node().value())
              .varlong(r.incarnation().value())
              .toArray();
      case MetadataRecord.BrokerRemoved r ->
          start(BROKER_REMOVED).varlong(r.node().value()).toArray();
      case MetadataRecord.VotersChanged r -> nodes(start(VOTERS_CHANGED), r.voters()).toArray();
      case MetadataRecord.TopicCreated r ->
          start(TOPIC_CREATED).uuid(r.topic().value()).text(r.name()).bool(r.internal()).toArray();
      case MetadataRecord.TopicDeleted r -> start(TOPIC_DELETED).uuid(r.topic().value()).toArray();
      case MetadataRecord.PartitionCreated r ->
          nodes(partition(PARTITION_CREATED, r.partition()), r.replicas()).toArray();
      case MetadataRecord.LeaderAppointed r -> appointment(r).toArray();
      case MetadataRecord.EpochOpened r ->
          partition(EPOCH_OPENED, r.partition()).varlong(r.epoch()).toArray();
      case MetadataRecord.TargetSet r ->
          nodes(partition(TARGET_SET, r.partition()), r.replicas()).toArray();
      case MetadataRecord.ManuallyAssigned r ->
          partition(MANUALLY_ASSIGNED, r.partition()).bool(r.manual()).toArray();
      case MetadataRecord.DefaultReplicationFactorSet r ->
          start(DEFAULT_REPLICATION_FACTOR_SET)
              .uuid(r.topic().value())
              .bool(r.byDefault())
              .toArray();
      case MetadataRecord.ReplicationFactorRequested r ->
          partition(REPLICATION_FACTOR_REQUESTED, r.partition())
              .varlong(r.replicationFactor())
              .toArray();
      case MetadataRecord.LeaderLost r ->
          partition(LEADER_LOST, r.partition()).varlong(r.epoch()).toArray();
      case MetadataRecord.InSyncChanged r ->
          nodes(
                  partition(IN_SYNC_CHANGED, r.partition()).varlong(r.epoch()),
                  r.inSync().stream().sorted().toList())
              .toArray();
      case MetadataRecord.TopicConfigured r ->
          start(TOPIC_CONFIGURED)
              .uuid(r.topic().value())
              .text(r.key())
              .optionalText(r.value())
              .toArray();
      case MetadataRecord.ProducerIdsAllocated r ->
          start(PRODUCER_IDS_ALLOCATED).varlong(r.end()).toArray();
      case MetadataRecord.ConfigChanged r ->
          start(CONFIG_CHANGED)
              .varlong(r.resource().kind().code())
              .text(r.resource().name())
              .text(r.key())
              .optionalText(r.value())
              .toArray();
      case MetadataRecord.FeatureLevelSet r ->
          start(FEATURE_LEVEL_SET).text(r.feature()).varlong(r.level()).toArray();
      case MetadataRecord.AclCreated r ->
          SecurityFields.write(start(ACL_CREATED), r.acl()).toArray();
      case MetadataRecord.AclDeleted r ->
          SecurityFields.write(start(ACL_DELETED), r.acl()).toArray();
      case MetadataRecord.ScramCredentialChanged r ->
          SecurityFields.write(start(SCRAM_CREDENTIAL_CHANGED), r).toArray();
      case MetadataRecord.QuotaChanged r -> SecurityFields.write(start(QUOTA_CHANGED), r).toArray();
      case MetadataRecord.Tagged r -> tagged(r.getClass(), r);
    };
  }

  private static <T> byte[] tagged(Class<T> type, MetadataRecord record) {
    FieldWriter out = start(kindOf(type), TAGGED);
    Schema.of(type).write(type.cast(record), out);
    return out.toArray();
  }

  private static FieldWriter registration(MetadataRecord.BrokerRegistered r) {
    List<FeatureRange> entries = new ArrayList<>(r.features());
    if (r.recordedInDirectory()) {
      entries.add(RECORDED_IN_DIRECTORY);
    }
    if (r.controllerOnly()) {
      entries.add(CONTROLLER_ONLY);
    }
    int version = entries.isEmpty() ? VERSION : WITH_FEATURES;
    FieldWriter out =
        start(BROKER_REGISTERED, version)
            .varlong(r.node().value())
            .uuid(r.process())
            .varlong(r.incarnation().value())
            .text(r.endpoint().host())
            .varlong(r.endpoint().port())
            .optionalText(r.rack());
    if (version >= WITH_FEATURES) {
      out.varlong(entries.size());
      entries.forEach(each -> out.text(each.feature()).varlong(each.min()).varlong(each.max()));
    }
    return out;
  }

  private static FieldWriter appointment(MetadataRecord.LeaderAppointed r) {
    int version = VERSION;
    if (r.logStart() > 0) {
      version = WITH_LOG_START;
    } else if (!r.replicas().isEmpty()) {
      version = WITH_VOTING_SET;
    }
    FieldWriter out =
        partition(start(LEADER_APPOINTED, version), r.partition())
            .varlong(r.epoch())
            .varlong(r.leader().value())
            .varlong(r.incarnation().value());
    if (version >= WITH_VOTING_SET) {
      nodes(out, r.replicas()).varlong(r.commitQuorum());
    }
    return version >= WITH_LOG_START ? out.varlong(r.logStart()) : out;
  }

  private static FieldWriter start(int kind) {
    return start(kind, VERSION);
  }

  private static FieldWriter start(int kind, int version) {
    return new FieldWriter().int8(kind).int8(version);
  }

  private static FieldWriter partition(int kind, PartitionId id) {
    return partition(start(kind), id);
  }

  private static FieldWriter partition(FieldWriter out, PartitionId id) {
    return out.uuid(id.topic().value()).varlong(id.index());
  }

  private static FieldWriter nodes(FieldWriter out, Collection<NodeId> nodes) {
    out.varlong(nodes.size());
    nodes.forEach(node -> out.varlong(node.value()));
    return out;
  }

  /**
   * Decodes the record in the remaining bytes, which must contain nothing else. The buffer's
   * position is not changed.
   */
  public static MetadataRecord decode(ByteBuffer bytes) {
    try {
      return decode(new FieldReader(bytes));
    } catch (MalformedData.UnknownType e) {
      throw MetadataFormatException.ofLaterRelease(e.getMessage() + NEWER_RELEASE_REQUIRED);
    } catch (MalformedData e) {
      throw new MetadataFormatException(String.valueOf(e.getMessage()));
    }
  }

  private static MetadataRecord decode(FieldReader in) {
    int kind = in.uint8();
    int version = in.uint8();
    if (version > latestVersionOf(kind)) {
      throw unknown(kind, version);
    }
    Class<?> tagged = version == TAGGED ? TAGGED_KINDS.get(kind) : null;
    MetadataRecord record =
        tagged == null ? read(kind, version, in) : (MetadataRecord) Schema.of(tagged).read(in);
    in.requireEnd();
    return record;
  }

  private static int latestVersionOf(int kind) {
    return switch (kind) {
      case LEADER_APPOINTED -> WITH_LOG_START;
      case BROKER_REGISTERED -> WITH_FEATURES;
      default -> TAGGED_KINDS.containsKey(kind) ? TAGGED : VERSION;
    };
  }

  /** Returns whether the record changes the voters; cheaper than decoding it. */
  public static boolean changesVoters(ByteBuffer bytes) {
    return bytes.hasRemaining() && bytes.get(bytes.position()) == VOTERS_CHANGED;
  }

  /** Returns whether the record registers a broker; cheaper than decoding it. */
  public static boolean registersBroker(ByteBuffer bytes) {
    return bytes.hasRemaining() && bytes.get(bytes.position()) == BROKER_REGISTERED;
  }

  private static MetadataRecord read(int kind, int version, FieldReader in) {
    return switch (kind) {
      case CLUSTER_FORMED -> new MetadataRecord.ClusterFormed(in.uuid());
      case BROKER_REGISTERED -> readRegistration(version, in);
      case BROKER_FENCED ->
          new MetadataRecord.BrokerFenced(node(in), new Incarnation(in.varlong()));
      case BROKER_UNFENCED ->
          new MetadataRecord.BrokerUnfenced(node(in), new Incarnation(in.varlong()));
      case BROKER_REMOVED -> new MetadataRecord.BrokerRemoved(node(in));
      case TOPIC_CREATED ->
          new MetadataRecord.TopicCreated(new TopicId(in.uuid()), in.text(), in.bool());
      case TOPIC_DELETED -> new MetadataRecord.TopicDeleted(new TopicId(in.uuid()));
      case PARTITION_CREATED -> new MetadataRecord.PartitionCreated(partition(in), nodes(in));
      case LEADER_APPOINTED -> readAppointment(version, in);
      case EPOCH_OPENED -> new MetadataRecord.EpochOpened(partition(in), in.varlongAsInt());
      case TARGET_SET -> new MetadataRecord.TargetSet(partition(in), nodes(in));
      case MANUALLY_ASSIGNED -> new MetadataRecord.ManuallyAssigned(partition(in), in.bool());
      case DEFAULT_REPLICATION_FACTOR_SET ->
          new MetadataRecord.DefaultReplicationFactorSet(new TopicId(in.uuid()), in.bool());
      case REPLICATION_FACTOR_REQUESTED ->
          new MetadataRecord.ReplicationFactorRequested(partition(in), in.varlongAsInt());
      case VOTERS_CHANGED -> new MetadataRecord.VotersChanged(nodes(in));
      case LEADER_LOST -> new MetadataRecord.LeaderLost(partition(in), in.varlongAsInt());
      case IN_SYNC_CHANGED ->
          new MetadataRecord.InSyncChanged(partition(in), in.varlongAsInt(), Set.copyOf(nodes(in)));
      case TOPIC_CONFIGURED ->
          new MetadataRecord.TopicConfigured(new TopicId(in.uuid()), in.text(), in.optionalText());
      case PRODUCER_IDS_ALLOCATED -> new MetadataRecord.ProducerIdsAllocated(in.varlong());
      case CONFIG_CHANGED ->
          new MetadataRecord.ConfigChanged(
              new ConfigResource(resourceKind(in.varlongAsInt()), in.text()),
              in.text(),
              in.optionalText());
      case FEATURE_LEVEL_SET -> new MetadataRecord.FeatureLevelSet(in.text(), in.varlongAsInt());
      case ACL_CREATED -> new MetadataRecord.AclCreated(SecurityFields.acl(in));
      case ACL_DELETED -> new MetadataRecord.AclDeleted(SecurityFields.acl(in));
      case SCRAM_CREDENTIAL_CHANGED -> SecurityFields.credential(in);
      case QUOTA_CHANGED -> SecurityFields.quota(in);
      case JOIN_TOKEN_CHANGED -> new MetadataRecord.JoinTokenChanged(SecurityFields.joinToken(in));
      case JOIN_TOKEN_REMOVED -> new MetadataRecord.JoinTokenRemoved(in.text());
      default -> throw unknown(kind, version);
    };
  }

  private static MetadataRecord readAppointment(int version, FieldReader in) {
    PartitionId partition = partition(in);
    int epoch = in.varlongAsInt();
    NodeId leader = node(in);
    Incarnation incarnation = new Incarnation(in.varlong());
    if (version < WITH_VOTING_SET) {
      return new MetadataRecord.LeaderAppointed(partition, epoch, leader, incarnation);
    }
    List<NodeId> replicas = nodes(in);
    int commitQuorum = in.varlongAsInt();
    long logStart = version < WITH_LOG_START ? 0 : in.varlong();
    return new MetadataRecord.LeaderAppointed(
        partition, epoch, leader, incarnation, replicas, commitQuorum, logStart);
  }

  private static MetadataRecord readRegistration(int version, FieldReader in) {
    NodeId node = node(in);
    UUID process = in.uuid();
    Incarnation incarnation = new Incarnation(in.varlong());
    String host = in.text();
    int port = in.varlongAsInt();
    Optional<String> rack = in.optionalText();
    List<FeatureRange> entries = version < WITH_FEATURES ? new ArrayList<>() : features(in);
    boolean controllerOnly = entries.remove(CONTROLLER_ONLY);
    boolean recordedInDirectory = entries.remove(RECORDED_IN_DIRECTORY);
    return new MetadataRecord.BrokerRegistered(
        node,
        process,
        incarnation,
        new Endpoint(host, port),
        rack,
        entries,
        controllerOnly,
        recordedInDirectory);
  }

  private static List<FeatureRange> features(FieldReader in) {
    int count = in.count();
    List<FeatureRange> features = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      features.add(new FeatureRange(in.text(), in.varlongAsInt(), in.varlongAsInt()));
    }
    return features;
  }

  private static ConfigResource.Kind resourceKind(int code) {
    for (ConfigResource.Kind kind : ConfigResource.Kind.values()) {
      if (kind.code() == code) {
        return kind;
      }
    }
    throw new MetadataFormatException(
        "unknown configuration resource type " + code + " in a metadata record");
  }

  private static NodeId node(FieldReader in) {
    return NodeId.of(in.varlongAsInt());
  }

  private static PartitionId partition(FieldReader in) {
    return new PartitionId(new TopicId(in.uuid()), in.varlongAsInt());
  }

  private static List<NodeId> nodes(FieldReader in) {
    int count = in.count();
    List<NodeId> nodes = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      nodes.add(node(in));
    }
    return nodes;
  }

  private static MetadataFormatException unknown(int kind, int version) {
    return MetadataFormatException.ofLaterRelease(
        "unknown metadata record of kind %d, version %d".formatted(kind, version)
            + NEWER_RELEASE_REQUIRED);
  }
}
