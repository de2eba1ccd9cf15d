package io.dure.metadata.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.base.Endpoint;
import io.dure.base.FeatureRange;
import io.dure.base.Incarnation;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.ConfigResource;
import io.dure.metadata.JoinTokenImage;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.MirrorImage;
import io.dure.metadata.MirroredPartition;
import io.dure.metadata.MirroredTopic;
import io.dure.metadata.ProducerIdRange;
import io.dure.metadata.QuotaEntity;
import io.dure.metadata.RetentionPause;
import io.dure.metadata.backup.BackupClaim;
import io.dure.metadata.backup.RemoteRange;
import io.dure.metadata.backup.RestoreImage;
import io.dure.metadata.backup.RestoredTopic;
import io.dure.metadata.team.Team;
import io.dure.metadata.team.TeamMember;
import io.dure.metadata.team.TeamRole;
import io.dure.metadata.team.TopicRule;
import io.dure.model.BackupStatus;
import io.dure.model.Chunk;
import io.dure.model.ChunkSeries;
import io.dure.model.CopySeal;
import io.dure.model.CopyStop;
import io.dure.model.MirrorOptions;
import io.dure.model.MirrorPhase;
import io.dure.model.MirrorSource;
import io.dure.model.PointRef;
import io.dure.model.RestoreOptions;
import io.dure.security.Acl;
import io.dure.security.AclOperation;
import io.dure.security.PermissionType;
import io.dure.security.PreviousPassword;
import io.dure.security.ResourcePattern;
import io.dure.security.ResourceType;
import io.dure.security.ScramCredential;
import io.dure.security.ScramMechanism;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Tests the serialization of metadata records. */
class MetadataCodecTest {
  private static final TopicId TOPIC =
      new TopicId(new UUID(0x0102030405060708L, 0x090a0b0c0d0e0f10L));
  private static final PartitionId PARTITION = new PartitionId(TOPIC, 300);
  private static final UUID MIRROR = new UUID(5, 6);

  private static final Acl DENIED =
      new Acl(
          ResourcePattern.literal(ResourceType.GROUP, "g"),
          "User:*",
          "*",
          AclOperation.ALL,
          PermissionType.DENY);

  /** The quota entity for the default user and the client ID "app". */
  private static final QuotaEntity USER_AND_CLIENT_ID =
      QuotaEntity.of(
          Map.of(
              QuotaEntity.Kind.CLIENT_ID, Optional.of("app"),
              QuotaEntity.Kind.USER, Optional.empty()));

  private static final List<MetadataRecord> ONE_OF_EACH =
      List.of(
          new MetadataRecord.ClusterFormed(new UUID(1, 2)),
          new MetadataRecord.BrokerRegistered(
              new NodeId(1),
              new UUID(3, 4),
              new Incarnation(1L << 40),
              new Endpoint("broker-1.example", 9092),
              Optional.of("rack"),
              List.of(),
              false,
              false),
          new MetadataRecord.BrokerRegistered(
              new NodeId(0),
              new UUID(-1, -1),
              new Incarnation(0),
              new Endpoint("::1", 65_535),
              Optional.empty(),
              List.of(),
              false,
              false),
          new MetadataRecord.BrokerRegistered(
              new NodeId(1),
              new UUID(3, 4),
              new Incarnation(7),
              new Endpoint("h", 1),
              Optional.empty(),
              List.of(new FeatureRange("group.version", 0, 1), new FeatureRange("x", 3, 300)),
              true,
              false),
          new MetadataRecord.BrokerFenced(new NodeId(2), new Incarnation(9)),
          new MetadataRecord.BrokerUnfenced(new NodeId(2), new Incarnation(9)),
          new MetadataRecord.BrokerRemoved(new NodeId(Integer.MAX_VALUE)),
          new MetadataRecord.TopicCreated(TOPIC, "orders", false),
          new MetadataRecord.TopicCreated(TOPIC, "__consumer_offsets", true),
          new MetadataRecord.TopicDeleted(TOPIC),
          new MetadataRecord.PartitionCreated(
              PARTITION, List.of(new NodeId(3), new NodeId(1), new NodeId(2))),
          new MetadataRecord.LeaderAppointed(PARTITION, 7, new NodeId(3), new Incarnation(12)),
          new MetadataRecord.LeaderAppointed(PARTITION, 0, new NodeId(3), Incarnation.NONE),
          new MetadataRecord.LeaderAppointed(
              PARTITION,
              7,
              new NodeId(3),
              new Incarnation(12),
              List.of(new NodeId(3), new NodeId(1)),
              2),
          new MetadataRecord.EpochOpened(PARTITION, 7),
          new MetadataRecord.TargetSet(PARTITION, List.of(new NodeId(4), new NodeId(1))),
          new MetadataRecord.TargetSet(PARTITION, List.of()),
          new MetadataRecord.ManuallyAssigned(PARTITION, true),
          new MetadataRecord.ManuallyAssigned(PARTITION, false),
          new MetadataRecord.DefaultReplicationFactorSet(TOPIC, true),
          new MetadataRecord.DefaultReplicationFactorSet(TOPIC, false),
          new MetadataRecord.ReplicationFactorRequested(PARTITION, 4),
          new MetadataRecord.LeaderLost(PARTITION, 7),
          new MetadataRecord.InSyncChanged(PARTITION, 7, Set.of(new NodeId(1), new NodeId(3))),
          new MetadataRecord.InSyncChanged(PARTITION, 7, Set.of()),
          new MetadataRecord.TopicConfigured(TOPIC, "retention.ms", Optional.of("보관")),
          new MetadataRecord.TopicConfigured(TOPIC, "retention.ms", Optional.empty()),
          new MetadataRecord.ProducerIdsAllocated(Long.MAX_VALUE),
          new MetadataRecord.ConfigChanged(
              ConfigResource.ALL_BROKERS, "message.max.bytes", Optional.of("7")),
          new MetadataRecord.ConfigChanged(
              ConfigResource.group("그룹"), "consumer.session.timeout.ms", Optional.empty()),
          new MetadataRecord.FeatureLevelSet("transaction.version", 0),
          new MetadataRecord.AclCreated(
              new Acl(
                  ResourcePattern.prefixed(ResourceType.TOPIC, "주문-"),
                  "User:CN=billing,O=Example",
                  "10.0.0.1",
                  AclOperation.READ,
                  PermissionType.ALLOW)),
          new MetadataRecord.AclDeleted(DENIED),
          new MetadataRecord.ScramCredentialChanged(
              "ann",
              ScramMechanism.SHA_512,
              Optional.of(new ScramCredential("c2FsdA==", "c3RvcmVk", "c2VydmVy", 8_192))),
          new MetadataRecord.ScramCredentialChanged(
              "ann", ScramMechanism.SHA_256, Optional.empty()),
          new MetadataRecord.QuotaChanged(
              USER_AND_CLIENT_ID, "producer_byte_rate", Optional.of(1024.5)),
          new MetadataRecord.QuotaChanged(
              USER_AND_CLIENT_ID, "producer_byte_rate", Optional.empty()),
          new MetadataRecord.JoinTokenChanged(
              new JoinTokenImage("id", 1L << 41, JoinTokenImage.UNLIMITED, 2, true, "User:ann")),
          new MetadataRecord.JoinTokenRemoved("id"),
          new MetadataRecord.TopicRetained(TopicId.METADATA, 1L << 41),
          new MetadataRecord.TopicRestored(TopicId.METADATA, "orders"),
          new MetadataRecord.RetentionPaused(TOPIC, new RetentionPause(7, 1L << 41)),
          new MetadataRecord.TeamChanged(
              new Team(
                  "web",
                  "web.",
                  List.of(TopicRule.parse("replicas>=3")),
                  new Team.Limits(
                      Optional.of(1L << 41), Optional.of(3), Optional.of(5L), Optional.empty()))),
          new MetadataRecord.TeamRemoved("web"),
          new MetadataRecord.TeamPrefixReleased("web.", 1_700_000_000_000L),
          new MetadataRecord.PreviousPasswordChanged(
              "ann",
              Optional.of(
                  new PreviousPassword(
                      Map.of(
                          ScramMechanism.SHA_512,
                          new ScramCredential("c2FsdA==", "a2V5", "a2V5", 4_096)),
                      1L << 41))),
          new MetadataRecord.TeamMemberChanged(new TeamMember("User:ann", "web", TeamRole.OWNER)),
          new MetadataRecord.TeamMemberRemoved("User:ann"),
          new MetadataRecord.CredentialsLinked("ann", true),
          new MetadataRecord.StorageNameSet(TopicId.METADATA, "orders+01"),
          new MetadataRecord.BothReplicasRequired(TOPIC, true),
          new MetadataRecord.MirrorChanged(
              new MirrorImage(
                  "old",
                  MIRROR,
                  "source",
                  new MirrorSource("127.0.0.1:1", Map.of("sasl.jaas.config", "correct-horse")),
                  new MirrorOptions(
                      List.of("a.*"), List.of("ab"), List.of("g"), true, 1L << 33, false, false),
                  true,
                  3,
                  Optional.of(new MirrorImage.Switch(MirrorPhase.SEALING, true, false, List.of())),
                  false,
                  List.of())),
          new MetadataRecord.MirrorRemoved("old"),
          new MetadataRecord.MirrorIdRetired(MIRROR),
          new MetadataRecord.BackupClaimed(
              new BackupClaim(
                  3,
                  MIRROR,
                  List.of(MIRROR),
                  new ChunkSeries(7, 0),
                  Set.of("a:1"),
                  5,
                  Optional.empty())),
          new MetadataRecord.BackupPurgeChanged(TOPIC, true),
          new MetadataRecord.RestoreChanged(
              new RestoreImage(
                  MIRROR,
                  new PointRef("file:///b/c", "p"),
                  RestoreOptions.CLUSTER,
                  1_000,
                  BackupStatus.Phase.RUNNING,
                  List.of("notice"),
                  List.of())),
          new MetadataRecord.RemoteRangeChanged(
              new PartitionId(TOPIC, 1),
              new RemoteRange(
                  2,
                  List.of(
                      RemoteRange.Span.of(
                          "file:///b",
                          new Chunk(new ChunkSeries(3, 4), 5, 9, 4, 7, 100),
                          1,
                          8,
                          90,
                          6)),
                  List.of(new RemoteRange.Epoch(4, 0)))),
          new MetadataRecord.TopicRestoredFromBackup(
              new RestoredTopic(TOPIC, TopicId.METADATA, MIRROR, 1_000, List.of())),
          new MetadataRecord.MirroredTopicChanged(
              new MirroredTopic(TOPIC, "orders", MIRROR, TopicId.ZERO, MirrorPhase.FAILED_OVER)),
          new MetadataRecord.MirroredTopicRemoved(TOPIC),
          new MetadataRecord.MirroredPartitionChanged(PARTITION, MirroredPartition.INITIAL),
          new MetadataRecord.MirroredPartitionChanged(
              PARTITION,
              MirroredPartition.INITIAL
                  .begun(3, 0, new MirroredPartition.SourceEpochs(1, 5, 2), 1L << 41)
                  .with(new CopyStop(CopyStop.Cause.SOURCE_TRUNCATED, 7, "detail"))
                  .with(
                      new CopySeal(
                          3,
                          4,
                          9,
                          Optional.of(12L),
                          -1,
                          List.of(new CopySeal.OpenTransaction(1, (short) 2, 8)),
                          1,
                          true))),
          new MetadataRecord.MirroredAclChanged(MIRROR, DENIED, true),
          new MetadataRecord.ProducerIdRangeSet(new ProducerIdRange(1L << 40)),
          new MetadataRecord.VotersChanged(List.of(new NodeId(1), new NodeId(3))));

  @Test
  void everyRecordTypeHasExample() {
    assertThat(ONE_OF_EACH.stream().<Class<?>>map(Object::getClass))
        .containsAll(
            Arrays.stream(MetadataRecord.class.getDeclaredClasses())
                .filter(Class::isRecord)
                .toList());
  }

  @Test
  void recordTypesThatThePreviousReleaseLacksRequireAFeatureLevel() {
    int lastTypeOfPreviousRelease = 78;

    assertThat(ONE_OF_EACH)
        .filteredOn(
            it -> Byte.toUnsignedInt(MetadataCodec.encode(it)[0]) > lastTypeOfPreviousRelease)
        .isNotEmpty()
        .noneMatch(record -> record.requiredLevel().isReached(ClusterImage.EMPTY));
  }

  @Test
  void textOfRecordsOmitsCredentialsOfSource() {
    assertThat(ONE_OF_EACH.toString()).contains("127.0.0.1:1").doesNotContain("correct-horse");
  }

  @Test
  void everyRecordRoundTrips() {
    for (MetadataRecord record : ONE_OF_EACH) {
      assertThat(MetadataCodec.decode(ByteBuffer.wrap(MetadataCodec.encode(record))))
          .isEqualTo(record);
    }
  }

  /** Stored records must remain readable, so these bytes may change only with a new version. */
  @Test
  void serializedFormatIsStable() {
    assertThat(
            hex(
                new MetadataRecord.LeaderAppointed(
                    PARTITION, 7, new NodeId(3), new Incarnation(300))))
        .isEqualTo("0900" + "0102030405060708090a0b0c0d0e0f10" + "ac02" + "07" + "03" + "ac02");
    assertThat(
            hex(
                new MetadataRecord.LeaderAppointed(
                    PARTITION,
                    7,
                    new NodeId(3),
                    new Incarnation(300),
                    List.of(new NodeId(3)),
                    1,
                    129)))
        .isEqualTo(
            "0902"
                + "0102030405060708090a0b0c0d0e0f10"
                + "ac02"
                + "07"
                + "03"
                + "ac02"
                + "01"
                + "03"
                + "01"
                + "8101");
    assertThat(
            hex(
                new MetadataRecord.LeaderAppointed(
                    PARTITION, 7, new NodeId(3), new Incarnation(300), List.of(new NodeId(3)), 1)))
        .isEqualTo(
            "0901"
                + "0102030405060708090a0b0c0d0e0f10"
                + "ac02"
                + "07"
                + "03"
                + "ac02"
                + "01"
                + "03"
                + "01");
    assertThat(hex(registered()))
        .isEqualTo(
            "0200"
                + "05"
                + "00".repeat(7)
                + "03"
                + "00".repeat(7)
                + "04"
                + "07"
                + "0168"
                + "01"
                + "00");
    assertThat(hex(registered(new FeatureRange("f", 1, 2))))
        .isEqualTo(
            "0201"
                + "05"
                + "00".repeat(7)
                + "03"
                + "00".repeat(7)
                + "04"
                + "07"
                + "0168"
                + "01"
                + "00"
                + "01"
                + "0166"
                + "01"
                + "02");
    assertThat(
            hex(
                new MetadataRecord.ConfigChanged(
                    ConfigResource.broker(new NodeId(3)), "k", Optional.of("v"))))
        .isEqualTo("0e00" + "04" + "0133" + "016b" + "01" + "0176");
    assertThat(hex(new MetadataRecord.FeatureLevelSet("f", 300)))
        .isEqualTo("0f00" + "0166" + "ac02");
    assertThat(hex(new MetadataRecord.TopicConfigured(TOPIC, "k", Optional.of("v"))))
        .isEqualTo("0c00" + "0102030405060708090a0b0c0d0e0f10" + "016b" + "01" + "0176");
  }

  @Test
  void serializedFormatOfSecurityRecordsIsStable() {
    String denied = "03" + "03" + "0167" + "06557365723a2a" + "012a" + "02" + "02";
    assertThat(hex(new MetadataRecord.AclCreated(DENIED))).isEqualTo("3200" + denied);
    assertThat(hex(new MetadataRecord.AclDeleted(DENIED))).isEqualTo("3300" + denied);
    assertThat(
            hex(
                new MetadataRecord.ScramCredentialChanged(
                    "a",
                    ScramMechanism.SHA_256,
                    Optional.of(new ScramCredential("b", "c", "d", 4_096)))))
        .isEqualTo("3400" + "0161" + "01" + "01" + "0162" + "0163" + "0164" + "8020");
    assertThat(hex(new MetadataRecord.QuotaChanged(USER_AND_CLIENT_ID, "k", Optional.of(1.0))))
        .isEqualTo(
            "3500" + "02" + "0100" + "0201" + "03617070" + "016b" + "01" + "3ff0000000000000");
  }

  @Test
  void joinTokensAreWrittenTaggedAndReadInBothVersions() {
    var changed =
        new MetadataRecord.JoinTokenChanged(new JoinTokenImage("a", 300, 2, 1, true, "b"));
    var removed = new MetadataRecord.JoinTokenRemoved("a");

    assertThat(hex(changed))
        .isEqualTo(
            "3601"
                + "0161"
                + "000000000000012c"
                + "00000002"
                + "00000001"
                + "01"
                + "0162"
                + "00"
                + "00");
    assertThat(hex(removed)).isEqualTo("3701" + "0161" + "00");
    assertThat(decoded("3600" + "0161" + "ac02" + "02" + "01" + "01" + "0162")).isEqualTo(changed);
    assertThat(decoded("3700" + "0161")).isEqualTo(removed);
  }

  @Test
  void unknownTagIsSkippedAndUnknownVersionIsRejected() {
    assertThat(decoded("3701" + "0161" + "01" + "07" + "00000002" + "abcd"))
        .isEqualTo(new MetadataRecord.JoinTokenRemoved("a"));
    assertThatThrownBy(() -> decoded("3702" + "0161" + "00"))
        .hasMessageContaining("requires a newer release");
  }

  @Test
  void registrationFlagsAreStoredAfterFeatures() {
    var feature = new FeatureRange("f", 1, 2);
    var flagged =
        new MetadataRecord.BrokerRegistered(
            new NodeId(5),
            new UUID(3, 4),
            new Incarnation(7),
            new Endpoint("h", 1),
            Optional.empty(),
            List.of(feature),
            true,
            true);
    String stored =
        hex(
            registered(
                feature,
                new FeatureRange("dure.remembered.lives", 0, 0),
                new FeatureRange("dure.controller.only", 0, 0)));

    assertThat(hex(flagged)).isEqualTo(stored);
    assertThat(decoded(stored)).isEqualTo(flagged);
  }

  private static MetadataRecord decoded(String hex) {
    return MetadataCodec.decode(ByteBuffer.wrap(HexFormat.of().parseHex(hex)));
  }

  private static MetadataRecord registered(FeatureRange... features) {
    return new MetadataRecord.BrokerRegistered(
        new NodeId(5),
        new UUID(3, 4),
        new Incarnation(7),
        new Endpoint("h", 1),
        Optional.empty(),
        List.of(features),
        false,
        false);
  }

  private static String hex(MetadataRecord record) {
    return HexFormat.of().formatHex(MetadataCodec.encode(record));
  }

  @Test
  void unknownVersionOrTypeIsRejected() {
    byte[] newerVersion = MetadataCodec.encode(new MetadataRecord.ProducerIdsAllocated(1));
    newerVersion[1] = 1;
    byte[] unknownKind = MetadataCodec.encode(new MetadataRecord.ProducerIdsAllocated(1));
    unknownKind[0] = 99;

    assertThatThrownBy(() -> MetadataCodec.decode(ByteBuffer.wrap(newerVersion)))
        .isInstanceOf(MetadataFormatException.class)
        .hasMessageContaining("requires a newer release");
    assertThatThrownBy(() -> MetadataCodec.decode(ByteBuffer.wrap(unknownKind)))
        .isInstanceOf(MetadataFormatException.class);
  }

  @Test
  void truncatedOrPaddedRecordsAreRejected() {
    for (MetadataRecord record : ONE_OF_EACH) {
      byte[] bytes = MetadataCodec.encode(record);
      for (int length = 0; length < bytes.length; length++) {
        byte[] truncated = Arrays.copyOf(bytes, length);
        assertThatThrownBy(() -> MetadataCodec.decode(ByteBuffer.wrap(truncated)))
            .isInstanceOf(MetadataFormatException.class);
      }
      byte[] longer = Arrays.copyOf(bytes, bytes.length + 1);
      assertThatThrownBy(() -> MetadataCodec.decode(ByteBuffer.wrap(longer)))
          .isInstanceOf(MetadataFormatException.class);
    }
  }
}
