package io.dure.metadata;

import io.dure.base.Endpoint;
import io.dure.base.FeatureRange;
import io.dure.base.Incarnation;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * Encodes metadata records, each of which is the value of a record in the metadata log: one byte
 * for the kind, one for the version of that kind, then the fields. Unknown kinds and versions are
 * refused. Whatever older releases have written can be read for ever.
 */
public final class MetadataCodec {
  private static final int VERSION = 0;

  /**
   * Version 1 of an appointment has the voting set. For version 0 it is taken from the partition.
   */
  private static final int WITH_VOTING_SET = 1;

  /** Version 2 also has the log start; it is written only if records were deleted. */
  private static final int WITH_LOG_START = 2;

  /** Version 1 of a registration has the features that the broker's program supports. */
  private static final int WITH_FEATURES = 1;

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
  private static final int IN_STEP_CHANGED = 11;
  private static final int TOPIC_CONFIGURED = 12;
  private static final int PRODUCER_IDS_ALLOCATED = 13;
  private static final int CONFIG_CHANGED = 14;
  private static final int FEATURE_LEVEL_SET = 15;
  private static final int EPOCH_OPENED = 30;
  private static final int TARGET_SET = 31;
  private static final int PLACED_BY_HAND = 32;
  private static final int COPIES_BY_DEFAULT = 33;
  private static final int COPIES_ASKED = 34;
  private static final int VOTERS_CHANGED = 40;
  private static final int ACL_CREATED = 50;
  private static final int ACL_DELETED = 51;
  private static final int SCRAM_CREDENTIAL_CHANGED = 52;
  private static final int QUOTA_CHANGED = 53;
  private static final int JOIN_TOKEN_CHANGED = 54;
  private static final int JOIN_TOKEN_REMOVED = 55;

  private MetadataCodec() {}

  public static byte[] encode(MetadataRecord record) {
    return switch (record) {
      case MetadataRecord.ClusterFormed r -> start(CLUSTER_FORMED).uuid(r.clusterId()).finish();
      case MetadataRecord.BrokerRegistered r -> registration(r).finish();
      case MetadataRecord.BrokerFenced r ->
          start(BROKER_FENCED).number(r.node().value()).number(r.incarnation().value()).finish();
      case MetadataRecord.BrokerUnfenced r ->
          start(BROKER_UNFENCED).number(r.node().value()).number(r.incarnation().value()).finish();
      case MetadataRecord.BrokerRemoved r ->
          start(BROKER_REMOVED).number(r.node().value()).finish();
      case MetadataRecord.VotersChanged r -> nodes(start(VOTERS_CHANGED), r.voters()).finish();
      case MetadataRecord.TopicCreated r ->
          start(TOPIC_CREATED)
              .uuid(r.topic().value())
              .text(r.name())
              .byteValue(r.internal() ? 1 : 0)
              .finish();
      case MetadataRecord.TopicDeleted r -> start(TOPIC_DELETED).uuid(r.topic().value()).finish();
      case MetadataRecord.PartitionCreated r ->
          nodes(partition(PARTITION_CREATED, r.partition()), r.replicas()).finish();
      case MetadataRecord.LeaderAppointed r -> appointment(r).finish();
      case MetadataRecord.EpochOpened r ->
          partition(EPOCH_OPENED, r.partition()).number(r.epoch()).finish();
      case MetadataRecord.TargetSet r ->
          nodes(partition(TARGET_SET, r.partition()), r.replicas()).finish();
      case MetadataRecord.PlacedByHand r ->
          partition(PLACED_BY_HAND, r.partition()).byteValue(r.byHand() ? 1 : 0).finish();
      case MetadataRecord.CopiesByDefault r ->
          start(COPIES_BY_DEFAULT)
              .uuid(r.topic().value())
              .byteValue(r.byDefault() ? 1 : 0)
              .finish();
      case MetadataRecord.ReplicationFactorRequested r ->
          partition(COPIES_ASKED, r.partition()).number(r.copies()).finish();
      case MetadataRecord.LeaderLost r ->
          partition(LEADER_LOST, r.partition()).number(r.epoch()).finish();
      case MetadataRecord.InSyncChanged r ->
          nodes(
                  partition(IN_STEP_CHANGED, r.partition()).number(r.epoch()),
                  r.inSync().stream().sorted().toList())
              .finish();
      case MetadataRecord.TopicConfigured r ->
          start(TOPIC_CONFIGURED)
              .uuid(r.topic().value())
              .text(r.key())
              .optionalText(r.value())
              .finish();
      case MetadataRecord.ProducerIdsAllocated r ->
          start(PRODUCER_IDS_ALLOCATED).number(r.end()).finish();
      case MetadataRecord.ConfigChanged r ->
          start(CONFIG_CHANGED)
              .number(r.resource().kind().code())
              .text(r.resource().name())
              .text(r.key())
              .optionalText(r.value())
              .finish();
      case MetadataRecord.FeatureLevelSet r ->
          start(FEATURE_LEVEL_SET).text(r.feature()).number(r.level()).finish();
      case MetadataRecord.AclCreated r ->
          SecurityFields.write(start(ACL_CREATED), r.acl()).finish();
      case MetadataRecord.AclDeleted r ->
          SecurityFields.write(start(ACL_DELETED), r.acl()).finish();
      case MetadataRecord.ScramCredentialChanged r ->
          SecurityFields.write(start(SCRAM_CREDENTIAL_CHANGED), r).finish();
      case MetadataRecord.QuotaChanged r -> SecurityFields.write(start(QUOTA_CHANGED), r).finish();
      case MetadataRecord.JoinTokenChanged r ->
          SecurityFields.write(start(JOIN_TOKEN_CHANGED), r.token()).finish();
      case MetadataRecord.JoinTokenRemoved r -> start(JOIN_TOKEN_REMOVED).text(r.id()).finish();
    };
  }

  private static MetadataBytes.Writer registration(MetadataRecord.BrokerRegistered r) {
    int version = r.features().isEmpty() ? VERSION : WITH_FEATURES;
    MetadataBytes.Writer out =
        start(BROKER_REGISTERED, version)
            .number(r.node().value())
            .uuid(r.process())
            .number(r.incarnation().value())
            .text(r.endpoint().host())
            .number(r.endpoint().port())
            .optionalText(r.rack());
    if (version >= WITH_FEATURES) {
      out.number(r.features().size());
      r.features().forEach(each -> out.text(each.feature()).number(each.min()).number(each.max()));
    }
    return out;
  }

  private static MetadataBytes.Writer appointment(MetadataRecord.LeaderAppointed r) {
    int version = VERSION;
    if (r.logStart() > 0) {
      version = WITH_LOG_START;
    } else if (!r.replicas().isEmpty()) {
      version = WITH_VOTING_SET;
    }
    MetadataBytes.Writer out =
        partition(start(LEADER_APPOINTED, version), r.partition())
            .number(r.epoch())
            .number(r.leader().value())
            .number(r.incarnation().value());
    if (version >= WITH_VOTING_SET) {
      nodes(out, r.replicas()).number(r.commitQuorum());
    }
    return version >= WITH_LOG_START ? out.number(r.logStart()) : out;
  }

  private static MetadataBytes.Writer start(int kind) {
    return start(kind, VERSION);
  }

  private static MetadataBytes.Writer start(int kind, int version) {
    return new MetadataBytes.Writer().byteValue(kind).byteValue(version);
  }

  private static MetadataBytes.Writer partition(int kind, PartitionId id) {
    return partition(start(kind), id);
  }

  private static MetadataBytes.Writer partition(MetadataBytes.Writer out, PartitionId id) {
    return out.uuid(id.topic().value()).number(id.index());
  }

  private static MetadataBytes.Writer nodes(MetadataBytes.Writer out, Collection<NodeId> nodes) {
    out.number(nodes.size());
    nodes.forEach(node -> out.number(node.value()));
    return out;
  }

  /**
   * Decodes the record in the remaining bytes, which must hold nothing else. The buffer's position
   * does not move.
   */
  public static MetadataRecord decode(ByteBuffer bytes) {
    MetadataBytes.Reader in = new MetadataBytes.Reader(bytes);
    int kind = in.byteValue();
    int version = in.byteValue();
    if (version < 0 || version > newestOf(kind)) {
      throw unknown(kind, version);
    }
    MetadataRecord record = read(kind, version, in);
    in.finish();
    return record;
  }

  private static int newestOf(int kind) {
    return switch (kind) {
      case LEADER_APPOINTED -> WITH_LOG_START;
      case BROKER_REGISTERED -> WITH_FEATURES;
      default -> VERSION;
    };
  }

  /** Whether the record names the voters; cheaper than decoding it. */
  public static boolean namesVoters(ByteBuffer bytes) {
    return bytes.hasRemaining() && bytes.get(bytes.position()) == VOTERS_CHANGED;
  }

  /** Whether the record registers a broker; cheaper than decoding it. */
  public static boolean registersBroker(ByteBuffer bytes) {
    return bytes.hasRemaining() && bytes.get(bytes.position()) == BROKER_REGISTERED;
  }

  private static MetadataRecord read(int kind, int version, MetadataBytes.Reader in) {
    return switch (kind) {
      case CLUSTER_FORMED -> new MetadataRecord.ClusterFormed(in.uuid());
      case BROKER_REGISTERED -> readRegistration(version, in);
      case BROKER_FENCED -> new MetadataRecord.BrokerFenced(node(in), new Incarnation(in.number()));
      case BROKER_UNFENCED ->
          new MetadataRecord.BrokerUnfenced(node(in), new Incarnation(in.number()));
      case BROKER_REMOVED -> new MetadataRecord.BrokerRemoved(node(in));
      case TOPIC_CREATED ->
          new MetadataRecord.TopicCreated(new TopicId(in.uuid()), in.text(), in.byteValue() != 0);
      case TOPIC_DELETED -> new MetadataRecord.TopicDeleted(new TopicId(in.uuid()));
      case PARTITION_CREATED -> new MetadataRecord.PartitionCreated(partition(in), nodes(in));
      case LEADER_APPOINTED -> readAppointment(version, in);
      case EPOCH_OPENED -> new MetadataRecord.EpochOpened(partition(in), in.intNumber());
      case TARGET_SET -> new MetadataRecord.TargetSet(partition(in), nodes(in));
      case PLACED_BY_HAND -> new MetadataRecord.PlacedByHand(partition(in), in.byteValue() != 0);
      case COPIES_BY_DEFAULT ->
          new MetadataRecord.CopiesByDefault(new TopicId(in.uuid()), in.byteValue() != 0);
      case COPIES_ASKED ->
          new MetadataRecord.ReplicationFactorRequested(partition(in), in.intNumber());
      case VOTERS_CHANGED -> new MetadataRecord.VotersChanged(nodes(in));
      case LEADER_LOST -> new MetadataRecord.LeaderLost(partition(in), in.intNumber());
      case IN_STEP_CHANGED ->
          new MetadataRecord.InSyncChanged(partition(in), in.intNumber(), Set.copyOf(nodes(in)));
      case TOPIC_CONFIGURED ->
          new MetadataRecord.TopicConfigured(new TopicId(in.uuid()), in.text(), in.optionalText());
      case PRODUCER_IDS_ALLOCATED -> new MetadataRecord.ProducerIdsAllocated(in.number());
      case CONFIG_CHANGED ->
          new MetadataRecord.ConfigChanged(
              new ConfigResource(resourceKind(in.intNumber()), in.text()),
              in.text(),
              in.optionalText());
      case FEATURE_LEVEL_SET -> new MetadataRecord.FeatureLevelSet(in.text(), in.intNumber());
      case ACL_CREATED -> new MetadataRecord.AclCreated(SecurityFields.acl(in));
      case ACL_DELETED -> new MetadataRecord.AclDeleted(SecurityFields.acl(in));
      case SCRAM_CREDENTIAL_CHANGED -> SecurityFields.credential(in);
      case QUOTA_CHANGED -> SecurityFields.quota(in);
      case JOIN_TOKEN_CHANGED -> new MetadataRecord.JoinTokenChanged(SecurityFields.joinToken(in));
      case JOIN_TOKEN_REMOVED -> new MetadataRecord.JoinTokenRemoved(in.text());
      default -> throw unknown(kind, version);
    };
  }

  private static MetadataRecord readAppointment(int version, MetadataBytes.Reader in) {
    PartitionId partition = partition(in);
    int epoch = in.intNumber();
    NodeId leader = node(in);
    Incarnation incarnation = new Incarnation(in.number());
    if (version < WITH_VOTING_SET) {
      return new MetadataRecord.LeaderAppointed(partition, epoch, leader, incarnation);
    }
    List<NodeId> replicas = nodes(in);
    int commitQuorum = in.intNumber();
    long logStart = version < WITH_LOG_START ? 0 : in.number();
    return new MetadataRecord.LeaderAppointed(
        partition, epoch, leader, incarnation, replicas, commitQuorum, logStart);
  }

  private static MetadataRecord readRegistration(int version, MetadataBytes.Reader in) {
    NodeId node = node(in);
    UUID process = in.uuid();
    Incarnation incarnation = new Incarnation(in.number());
    String host = in.text();
    int port = in.intNumber();
    Optional<String> rack = in.optionalText();
    List<FeatureRange> features = version < WITH_FEATURES ? List.of() : features(in);
    return new MetadataRecord.BrokerRegistered(
        node, process, incarnation, new Endpoint(host, port), rack, features);
  }

  private static List<FeatureRange> features(MetadataBytes.Reader in) {
    int count = in.count();
    List<FeatureRange> features = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      features.add(new FeatureRange(in.text(), in.intNumber(), in.intNumber()));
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
        "settings of a kind of resource (" + code + ") that is unknown here");
  }

  private static NodeId node(MetadataBytes.Reader in) {
    return NodeId.of(in.intNumber());
  }

  private static PartitionId partition(MetadataBytes.Reader in) {
    return new PartitionId(new TopicId(in.uuid()), in.intNumber());
  }

  private static List<NodeId> nodes(MetadataBytes.Reader in) {
    int count = in.count();
    List<NodeId> nodes = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      nodes.add(node(in));
    }
    return nodes;
  }

  private static MetadataFormatException unknown(int kind, int version) {
    return MetadataFormatException.ofLaterRelease(
        "metadata record of kind "
            + kind
            + ", version "
            + version
            + " is unknown here; this node runs an older version of the program than the metadata"
            + " needs");
  }
}
