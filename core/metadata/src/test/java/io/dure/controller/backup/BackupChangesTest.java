package io.dure.controller.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.TopicId;
import io.dure.controller.TestCluster;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.memory.MemoryBudgets;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.ConfigResource;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.ProducerIdRange;
import io.dure.metadata.QuotaEntity;
import io.dure.metadata.TopicOwner;
import io.dure.metadata.backup.BackupChange;
import io.dure.metadata.backup.BackupClaim;
import io.dure.metadata.backup.PointCount;
import io.dure.metadata.backup.RestoreImage;
import io.dure.metadata.format.MetadataCodec;
import io.dure.model.BackupStatus;
import io.dure.model.ChunkSeries;
import io.dure.model.PointRef;
import io.dure.model.RestoreOptions;
import io.dure.security.ScramCredential;
import io.dure.security.ScramMechanism;
import io.dure.wire.WireError;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the controller's decisions, whose requests may be repeated or delayed. */
class BackupChangesTest {
  private static final UUID FIRST = new UUID(0, 1);
  private static final UUID SECOND = new UUID(0, 2);
  private static final BackupChange.Source SOURCE = new BackupChange.Source("source", 5_000, false);

  private final TestCluster cluster = TestCluster.of(3);

  @AfterEach
  void snapshotHasTheSameState() {
    List<MetadataRecord> stored =
        cluster.image.toRecords().stream()
            .map(it -> MetadataCodec.decode(ByteBuffer.wrap(MetadataCodec.encode(it))))
            .toList();
    ClusterImage loaded = ClusterImage.EMPTY.apply(stored, cluster.image.endOffset());

    assertThat(loaded.backup().claim()).isEqualTo(cluster.image.backup().claim());
    assertThat(loaded.backup().restore()).isEqualTo(cluster.image.backup().restore());
    assertThat(loaded.backup().purged().values())
        .containsExactlyElementsOf(cluster.image.backup().purged().values());
    assertThat(loaded.backup().restored().values())
        .containsExactlyElementsOf(cluster.image.backup().restored().values());
  }

  private WireError change(BackupChange change) {
    return cluster.execute(new Command.ChangeBackup(change)) instanceof CommandResult.Rejected it
        ? it.result().error()
        : WireError.NONE;
  }

  /** Sends a change twice, and to another controller the second time. */
  private void accept(BackupChange change) {
    assertThat(change(change)).isEqualTo(WireError.NONE);
    cluster.takeOver(1);
    List<MetadataRecord> before = cluster.image.toRecords();
    assertThat(change(change)).isEqualTo(WireError.NONE);
    assertThat(cluster.image.toRecords()).isEqualTo(before);
  }

  private void reject(BackupChange change, WireError error) {
    int before = cluster.log.size();
    assertThat(change(change)).isEqualTo(error);
    assertThat(cluster.log).hasSize(before);
  }

  private static BackupChange claim(Optional<UUID> expected, UUID token) {
    return new BackupChange.Claim(
        expected,
        new BackupClaim(
            1, token, List.of(), ChunkSeries.NONE, Set.of("host:1"), 0, Optional.empty()));
  }

  private static BackupClaim counting(long sequence, long stored, Optional<Integer> points) {
    Optional<PointCount> count = points.map(it -> new PointCount(0, 100, it, 0, 0));
    var history = new BackupClaim.History(List.of(), stored, List.of(), Optional.empty(), count);
    UUID token = new UUID(0, sequence);
    return new BackupClaim(
        sequence, token, List.of(), ChunkSeries.NONE, Set.of("host:1"), 0, Optional.of(history));
  }

  private BackupChange begin(UUID id, BackupChange.Source source) {
    return new BackupChange.BeginRestore(
        id,
        cluster.image.backup().restore().map(RestoreImage::id),
        new PointRef("file:///backup/source", "20260101T000000.000Z"),
        RestoreOptions.CLUSTER,
        source,
        List.of());
  }

  private BackupChange topic(UUID restore, String name) {
    var copy =
        new BackupChange.TopicCopy(
            cluster.freshId(), cluster.freshId(), name, 2, 3, Map.of(), Map.of(), List.of());
    return new BackupChange.RestoreTopics(restore, List.of(copy));
  }

  private TopicId restore(UUID id, String name, BackupChange.Source source) {
    accept(begin(id, source));
    accept(topic(id, name));
    accept(new BackupChange.EndRestore(id, false));
    return cluster.topic(name).id();
  }

  private static BackupChange records(Stream<MetadataRecord> records) {
    return new BackupChange.RestoreRecords(
        FIRST, records.map(it -> ByteBuffer.wrap(MetadataCodec.encode(it))).toList());
  }

  private long newProducerId() {
    return ((CommandResult.ProducerIds) cluster.execute(new Command.AllocateProducerIds())).first();
  }

  private void assertAcceptsNewProducers(TopicId... topics) {
    long id = newProducerId();
    long lowest = cluster.image.backup().minProducerId();
    assertThat(id).isGreaterThanOrEqualTo(lowest);
    assertThat(topics).noneMatch(it -> cluster.image.mirrors().mayClash(it, id));
    assertThat(topics).noneMatch(it -> cluster.image.backup().mayClash(it, lowest));
  }

  private CommandResult.Result delete(String name) {
    var command = new Command.DeleteTopics(List.of(new Command.TopicRef.ByName(name)));
    return ((CommandResult.TopicsDeleted) cluster.execute(command)).topics().getFirst().result();
  }

  private TopicId erase(String name, Optional<String> cause) {
    TopicId id = cluster.create(name, 1, 3).id();
    delete(name);
    cluster.execute(
        new Command.PurgeTopics(List.of(new Command.Deletion(id, cluster.nowMs)), cause));
    assertThat(cluster.image.topic(id)).isEmpty();
    return id;
  }

  @Test
  void claimDoesNotBringBackAnEarlierCountOfPoints() {
    Optional<UUID> first = Optional.of(FIRST);
    accept(new BackupChange.Claim(Optional.empty(), counting(1, 0, Optional.empty())));
    accept(new BackupChange.Claim(first, counting(1, 1, Optional.of(3))));
    var advance = new BackupChange.Claim(first, counting(2, 1, Optional.of(3)));
    accept(advance);
    Optional<UUID> second = Optional.of(SECOND);
    accept(new BackupChange.Claim(second, counting(2, 2, Optional.of(2))));

    reject(advance, WireError.INVALID_UPDATE_VERSION);
    reject(
        new BackupChange.Claim(second, counting(3, 2, Optional.of(3))),
        WireError.INVALID_UPDATE_VERSION);
    // A takeover discards the count.
    accept(new BackupChange.Claim(second, counting(3, 2, Optional.empty())));
  }

  @Test
  void delayedClaimDoesNotReplaceItsSuccessor() {
    accept(claim(Optional.empty(), FIRST));
    accept(claim(Optional.of(FIRST), SECOND));

    reject(claim(Optional.empty(), FIRST), WireError.INVALID_UPDATE_VERSION);
    reject(claim(Optional.of(FIRST), new UUID(0, 3)), WireError.INVALID_UPDATE_VERSION);
  }

  @Test
  void onlyARequestedPurgeRemovesATopicFromTheBackup() {
    erase("without-backup", Optional.empty());
    accept(claim(Optional.empty(), FIRST));
    erase("expired", Optional.of("restore window"));
    TopicId purged = erase("purged", Optional.empty());
    TopicId pending = erase("pending", Optional.empty());
    assertThat(cluster.image.backup().purged().values()).containsExactlyInAnyOrder(purged, pending);

    accept(new BackupChange.ForgetPurged(List.of(purged)));

    assertThat(cluster.image.backup().purged().values()).containsExactly(pending);
  }

  @Test
  void onlyAnErasedTopicIsPurgedByItsId() {
    accept(claim(Optional.empty(), FIRST));
    TopicId erased = erase("erased", Optional.of("restore window"));
    TopicId live = cluster.create("live", 1, 3).id();
    TopicId deleted = cluster.create("deleted", 1, 3).id();
    delete("deleted");

    reject(new BackupChange.Purge(live), WireError.INVALID_REQUEST);
    reject(new BackupChange.Purge(deleted), WireError.INVALID_REQUEST);
    accept(new BackupChange.Purge(erased));

    assertThat(cluster.image.backup().purged().values()).containsExactly(erased);
  }

  @Test
  void topicsAreReadOnlyUntilTheirOwnRestoreEnds() {
    TopicId earlier = restore(FIRST, "earlier", SOURCE);
    accept(begin(SECOND, SOURCE));
    accept(topic(SECOND, "t"));
    TopicId id = cluster.topic("t").id();

    assertThat(TopicOwner.of(cluster.image, id)).isEqualTo(TopicOwner.RESTORE);
    assertThat(TopicOwner.of(cluster.image, earlier)).isEqualTo(TopicOwner.NONE);
    assertThat(delete("t").message().orElseThrow()).contains("being restored");
    cluster.execute(
        new Command.CreatePartitions(List.of(new Command.Growth("t", 3, Optional.empty())), false));
    assertThat(cluster.topic("t").partitions()).hasSize(2);

    accept(new BackupChange.EndRestore(SECOND, false));
    assertThat(delete("t").isDone()).isTrue();
    cluster.purgeDeletedTopics();
    assertThat(cluster.image.backup().restored().get(id)).isEmpty();
  }

  @Test
  void cancelErasesOnlyItsTopicsInOneBatch() {
    cluster.create("live", 1, 3);
    restore(FIRST, "earlier", SOURCE);
    accept(begin(SECOND, SOURCE));
    accept(topic(SECOND, "a"));
    accept(topic(SECOND, "b"));
    reject(topic(SECOND, "live"), WireError.TOPIC_ALREADY_EXISTS);
    reject(new BackupChange.EndRestore(FIRST, true), WireError.INVALID_REQUEST);

    assertThat(change(new BackupChange.EndRestore(SECOND, true))).isEqualTo(WireError.NONE);

    assertThat(cluster.batchSizes.getLast()).isEqualTo(3);
    assertThat(cluster.image.topics()).map(it -> it.name()).containsOnly("live", "earlier");
    assertThat(cluster.image.backup().restore().map(RestoreImage::phase))
        .contains(BackupStatus.Phase.CANCELED);
    accept(new BackupChange.EndRestore(SECOND, true));
    reject(new BackupChange.EndRestore(SECOND, false), WireError.INVALID_REQUEST);
  }

  @Test
  void delayedChangesOfAnEndedRestoreHaveNoEffect() {
    BackupChange late = begin(FIRST, SOURCE);
    BackupChange concurrent = begin(SECOND, SOURCE);
    accept(late);
    reject(begin(SECOND, SOURCE), WireError.POLICY_VIOLATION);
    accept(new BackupChange.EndRestore(FIRST, false));

    accept(late);
    assertThat(cluster.image.backup().runningRestore()).isEmpty();
    reject(concurrent, WireError.POLICY_VIOLATION);
    reject(new BackupChange.EndRestore(FIRST, true), WireError.INVALID_REQUEST);
    accept(begin(SECOND, SOURCE));
    reject(topic(FIRST, "late"), WireError.INVALID_REQUEST);
    reject(records(Stream.of(setting("log.retention.ms", "1"))), WireError.INVALID_REQUEST);
    accept(new BackupChange.EndRestore(SECOND, false));
    reject(late, WireError.POLICY_VIOLATION);
  }

  @Test
  void producerIdsExceedThoseOfEverySource() {
    long before = newProducerId();
    TopicId first = restore(FIRST, "a", SOURCE);
    TopicId second = restore(SECOND, "b", new BackupChange.Source("small", 1_000, false));

    assertThat(List.of(before, 4_999L, 5_000L, -1L))
        .map(it -> cluster.image.backup().mayClash(first, it))
        .containsExactly(true, true, false, false);
    assertAcceptsNewProducers(first, second);
  }

  @Test
  void sourceWithMirrorsGivesThisClusterItsOwnRange() {
    long foreign = ProducerIdRange.of("source", "third").start() + 1_000;
    TopicId first = restore(FIRST, "a", new BackupChange.Source("source", foreign, true));
    ProducerIdRange own = cluster.image.mirrors().producerIds().orElseThrow();
    assertThat(own.contains(foreign)).isFalse();
    long used = newProducerId();
    assertThat(own.contains(used)).isTrue();

    var self = new BackupChange.Source(cluster.image.clusterIdText(), used + 1_000, true);
    TopicId second = restore(SECOND, "b", self);

    assertThat(cluster.image.backup().mayClash(second, used)).isTrue();
    assertThat(cluster.image.backup().mayClash(first, used)).isFalse();
    assertAcceptsNewProducers(first, second);
    assertThat(cluster.image.mirrors().producerIds()).contains(own);
  }

  private static MetadataRecord setting(String key, String value) {
    return new MetadataRecord.ConfigChanged(ConfigResource.ALL_BROKERS, key, Optional.of(value));
  }

  private static MetadataRecord user(String name, ScramMechanism mechanism) {
    var credential = new ScramCredential("c2FsdA==", "c3RvcmVk", "c2VydmVy", 4_096);
    return new MetadataRecord.ScramCredentialChanged(name, mechanism, Optional.of(credential));
  }

  @Test
  void existingSettingsAndUsersAreKeptAndOtherRecordsIgnored() {
    ScramMechanism[] mechanisms = ScramMechanism.values();
    TopicId live = cluster.create("live", 1, 3).id();
    cluster.configure(setting("log.retention.ms", "5"));
    cluster.configure(user("admin", mechanisms[0]));
    accept(begin(FIRST, SOURCE));
    int before = cluster.log.size();
    var added =
        List.of(
            new MetadataRecord.ConfigChanged(
                ConfigResource.group("g"), "consumer.session.timeout.ms", Optional.of("50000")),
            user("app", mechanisms[0]),
            user("app", mechanisms[1]));
    var ignored =
        List.of(
            setting("log.retention.ms", "6"),
            setting("log.retention.bytes", "7"),
            user("admin", mechanisms[1]),
            new MetadataRecord.TopicDeleted(live));

    assertThat(change(records(Stream.concat(added.stream(), ignored.stream()))))
        .isEqualTo(WireError.NONE);

    assertThat(cluster.log.subList(before, cluster.log.size()))
        .filteredOn(it -> !(it instanceof MetadataRecord.FeatureLevelSet))
        .isEqualTo(added);
    accept(records(added.stream()));
    assertThat(cluster.batchSizes).doesNotContain(0);
    reject(
        new BackupChange.RestoreRecords(FIRST, List.of(ByteBuffer.wrap(new byte[] {-1, -1}))),
        WireError.INVALID_REQUEST);
  }

  @Test
  void everythingThatARestoreAddsIsAuditedWithoutSecrets() {
    var entity = QuotaEntity.of(Map.of(QuotaEntity.Kind.USER, Optional.of("app")));
    var group = ConfigResource.group("jobs");
    accept(begin(FIRST, SOURCE));
    accept(
        records(
            Stream.of(
                setting("log.retention.ms", "4711"),
                new MetadataRecord.ConfigChanged(
                    group, "consumer.session.timeout.ms", Optional.of("50000")),
                new MetadataRecord.QuotaChanged(entity, "producer_byte_rate", Optional.of(1e6)),
                user("app", ScramMechanism.SHA_256),
                user("app", ScramMechanism.SHA_512))));
    accept(topic(FIRST, "t"));
    accept(new BackupChange.EndRestore(FIRST, false));

    assertThat(cluster.audited)
        .map(it -> it.replace("restore from a backup: ", ""))
        .filteredOn(it -> !it.startsWith("set feature"))
        .containsExactly(
            "reserved the producer IDs below 5000",
            "the restore of point 20260101T000000.000Z is running",
            "configured broker default: set log.retention.ms",
            "configured group jobs: set consumer.session.timeout.ms=50000",
            "changed the quotas of user app: set producer_byte_rate=1000000",
            "set credentials of user app",
            "created topic t with 2 partitions and the settings {}",
            "the restore of point 20260101T000000.000Z is finished");
  }

  @Test
  void recordsBeyondTheMemoryBudgetAreRejected() {
    accept(begin(FIRST, SOURCE));
    cluster.budget = MemoryBudgets.ofHeap(1 << 20);
    cluster.takeOver(1);
    int before = cluster.log.size();

    WireError error =
        change(
            records(
                IntStream.range(0, 1_000)
                    .mapToObj(i -> user("u" + i, ScramMechanism.values()[0]))));

    assertThat(error).isEqualTo(WireError.POLICY_VIOLATION);
    assertThat(cluster.log).hasSize(before);
  }
}
