package io.dure.share.api;

import static io.dure.share.api.QueueFixture.onGroup;
import static io.dure.share.api.QueueFixture.onTopic;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.admin.QueueTotals;
import io.dure.base.NodeId;
import io.dure.base.TopicId;
import io.dure.broker.FakeCluster;
import io.dure.broker.operation.Operations;
import io.dure.broker.request.FakeAccess;
import io.dure.broker.request.ResourcePermission;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.MetadataRecord.FeatureLevelSet;
import io.dure.metadata.MirroredPartition;
import io.dure.metadata.MirroredTopic;
import io.dure.metadata.backup.RestoredTopic;
import io.dure.model.CopySeal;
import io.dure.model.MirrorPhase;
import io.dure.model.QueueProblem;
import io.dure.rpc.AdminRequest.DescribeDeadRecords;
import io.dure.rpc.AdminRequest.DescribeQueue;
import io.dure.rpc.AdminRequest.RedriveRecords;
import io.dure.rpc.DeadRecords;
import io.dure.rpc.DeadRecords.State;
import io.dure.rpc.QueueReport;
import io.dure.rpc.ShareRequest.FindDead;
import io.dure.rpc.ShareRequest.Redrive;
import io.dure.rpc.ShareStatus;
import io.dure.rpc.ShareSummary;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.share.host.LocalSummaries;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the reports on a share group, its problems, and the redrive of its records. */
class QueueRequestsTest {
  private static final TopicId EARLIER = new TopicId(new UUID(9, 9));

  private final QueueFixture fixture = new QueueFixture();
  private final FakeCluster cluster = fixture.cluster;
  private final List<String> audited = cluster.audited;
  private final Operations table = new Operations(cluster, cluster.audit, Optional.empty(), false);
  private final List<QueueReport> reports = new ArrayList<>();
  private final List<WireError> errors = new ArrayList<>();
  private final List<Redrive> forwarded = new ArrayList<>();
  private final List<Integer> redriven = new ArrayList<>();
  private Optional<String> topicId = Optional.empty();

  QueueRequestsTest() {
    new QueueAdminRequests(cluster, fixture.reports).addTo(table);
  }

  private void describe(String group) {
    table.handle(
        new DescribeQueue(group), cluster.request(0), reports::add, it -> errors.add(it.error()));
    cluster.loop.turn();
  }

  private List<QueueReport.Partition> partitions() {
    describe("workers");
    return reports.getLast().partitions();
  }

  private void redrive(int partition) {
    table.handle(
        new RedriveRecords("workers", "jobs", partition, List.of(4L, 7L), topicId),
        cluster.request(0),
        it -> redriven.add(it.redriven()),
        it -> errors.add(it.error()));
    cluster.loop.turn();
  }

  private void leaderResponds(WireError error) {
    cluster
        .handlersOf(NodeId.of(2))
        .register(
            Redrive.class,
            (request, respond) -> {
              forwarded.add(request);
              respond.accept(
                  Optional.of(new Redrive.Response(error.code(), Optional.empty(), 2, List.of())));
            });
  }

  @Test
  void reportPrefersTheLeadersStatusToTheStoredSummary() {
    var live = new ShareStatus(ShareSummary.at(90), 1, List.of(), Optional.empty());
    fixture.loaded.put(fixture.partition(0), live);
    fixture.silent.add(3);

    List<QueueReport.Partition> partitions = partitions();

    assertThat(partitions)
        .map(QueueReport.Partition::lag)
        .containsExactly(Optional.of(10L), Optional.of(55L), Optional.empty());
    assertThat(partitions.getFirst().status()).contains(live);
    assertThat(partitions.getLast().status().map(ShareStatus::summary))
        .contains(QueueFixture.STORED);
  }

  @Test
  void recordsDeletedWhileNotLoadedCountAsDeletedAndNotAsLag() {
    fixture.logStart = 60;

    QueueReport.Partition partition = partitions().getFirst();

    assertThat(partition.lag()).contains(40L);
    assertThat(partition.status().orElseThrow().summary().deleted()).isEqualTo(15);
    assertThat(fixture.resumed).isEmpty();
  }

  @Test
  void leaderIsAskedToLoadIfOnlySomePendingRecordsWereDeleted() {
    fixture.logStart = 20;

    describe("workers");

    assertThat(fixture.resumed)
        .containsExactlyInAnyOrder(fixture.key(0), fixture.key(1), fixture.key(2));
  }

  @Test
  void loadingCoordinatorIsRetriedForALimitedTime() {
    fixture.coordinatorError = WireError.COORDINATOR_LOAD_IN_PROGRESS;
    describe("workers");
    cluster.loop.advance(2_000);
    assertThat(errors).containsExactly(WireError.COORDINATOR_LOAD_IN_PROGRESS);

    describe("workers");
    fixture.coordinatorError = WireError.NONE;
    cluster.loop.advance(100);
    assertThat(reports).hasSize(1);
  }

  @Test
  void unknownGroupAndDisabledFeatureAreErrors() {
    describe("other");
    cluster.write(new FeatureLevelSet("share.version", 0));
    describe("workers");
    redrive(1);

    assertThat(errors)
        .containsExactly(
            WireError.GROUP_ID_NOT_FOUND,
            WireError.UNSUPPORTED_VERSION,
            WireError.UNSUPPORTED_VERSION);
  }

  @Test
  void reportRequiresDescribeOnTheGroupAndOmitsOtherTopics() {
    cluster.access = FakeAccess.of(onTopic(AclOperation.DESCRIBE));
    describe("workers");
    assertThat(errors).containsExactly(WireError.GROUP_AUTHORIZATION_FAILED);

    cluster.access = FakeAccess.of(onGroup(AclOperation.DESCRIBE));
    assertThat(partitions()).isEmpty();

    cluster.access = FakeAccess.of(onGroup(AclOperation.DESCRIBE), onTopic(AclOperation.DESCRIBE));
    assertThat(partitions()).hasSize(3);
  }

  @Test
  void redriveRequiresReadOnGroupAndTopicAndIsAudited() {
    leaderResponds(WireError.NONE);
    cluster.access = FakeAccess.of(onTopic(AclOperation.READ));
    redrive(1);
    cluster.access = FakeAccess.of(onGroup(AclOperation.READ));
    redrive(1);
    assertThat(errors)
        .containsExactly(
            WireError.GROUP_AUTHORIZATION_FAILED, WireError.TOPIC_AUTHORIZATION_FAILED);

    cluster.access = FakeAccess.of(onGroup(AclOperation.READ), onTopic(AclOperation.READ));
    redrive(1);

    assertThat(forwarded).containsExactly(new Redrive(fixture.key(1), List.of(4L, 7L)));
    assertThat(redriven).containsExactly(2);
    assertThat(audited).containsExactly("redrove jobs-1 at offsets 4, 7 for share group workers");
  }

  @Test
  void redriveOfAReplacedTopicDoesNotReachTheLeader() {
    leaderResponds(WireError.NONE);
    topicId = Optional.of("another");
    redrive(1);
    topicId = Optional.of(fixture.partition(1).topic().toString());
    redrive(1);

    assertThat(errors).containsExactly(WireError.UNKNOWN_TOPIC_ID);
    assertThat(forwarded).hasSize(1);
  }

  private DeadRecords lookUp(String topic, TopicId id) {
    cluster
        .handlersOf(NodeId.of(2))
        .register(
            FindDead.class,
            (request, respond) ->
                respond.accept(
                    Optional.of(
                        new FindDead.Response(
                            WireError.NONE.code(),
                            Optional.empty(),
                            DeadRecords.all(request.offsets(), State.COMPLETED)))));
    List<DeadRecords> found = new ArrayList<>();
    table.handle(
        new DescribeDeadRecords(
            "workers", topic, 1, List.of(4L, 7L), Optional.of(id.toString()), Optional.empty()),
        cluster.request(0),
        found::add,
        it -> errors.add(it.error()));
    cluster.loop.turn();
    return found.getFirst();
  }

  private void mirror(MirrorPhase phase) {
    TopicId id = fixture.partition(1).topic();
    cluster.write(
        new MetadataRecord.MirroredTopicChanged(
            new MirroredTopic(id, "jobs", new UUID(1, 1), EARLIER, phase)));
  }

  @Test
  void deadLetterOfARecordThatWasNotCopiedIsReplaced() {
    mirror(MirrorPhase.FAILED_OVER);
    var seal = new CopySeal(1, 0, 7, Optional.empty(), -1, List.of(), 0, true);
    cluster.write(
        new MetadataRecord.MirroredPartitionChanged(
            fixture.partition(1), MirroredPartition.INITIAL.with(seal)));

    assertLettersAreReplacedFromOffset7();
  }

  @Test
  void deadLetterOfARecordThatWasNotRestoredIsReplaced() {
    TopicId id = fixture.partition(1).topic();
    var topic = new RestoredTopic(id, EARLIER, new UUID(1, 1), 0, List.of(0L, 7L, 0L));
    cluster.write(new MetadataRecord.TopicRestoredFromBackup(topic));

    assertLettersAreReplacedFromOffset7();
  }

  private void assertLettersAreReplacedFromOffset7() {
    fixture.earlierTopics.put(fixture.partition(1), List.of(EARLIER));
    leaderResponds(WireError.NONE);
    topicId = Optional.of(EARLIER.toString());

    redrive(1);

    assertThat(errors).containsExactly(WireError.UNKNOWN_TOPIC_ID);
    assertThat(lookUp("jobs", EARLIER).states()).containsExactly(State.COMPLETED, State.REPLACED);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void deadLetterFollowsATopicThatWasRestoredUnderAnotherName(boolean hasNewId) {
    cluster.topic("old", 3);
    fixture.earlierTopics.put(fixture.partition(1), List.of(EARLIER));

    DeadRecords found = lookUp("old", hasNewId ? EARLIER : fixture.partition(1).topic());

    assertThat(found.topic()).contains("jobs");
    assertThat(found.states()).containsOnly(State.COMPLETED);
  }

  @Test
  void deadLetterDoesNotRevealATopicThatTheUserMayNotDescribe() {
    cluster.topic("old", 3);
    cluster.access =
        FakeAccess.of(
            onGroup(AclOperation.DESCRIBE),
            new ResourcePermission(AclOperation.DESCRIBE, ResourceType.TOPIC, "old"));

    assertThat(lookUp("old", fixture.partition(1).topic()))
        .isEqualTo(DeadRecords.all(List.of(4L, 7L), State.REPLACED));
  }

  @Test
  void redriveInAReadOnlyCopyIsRejected() {
    leaderResponds(WireError.NONE);
    mirror(MirrorPhase.FOLLOWING);

    redrive(1);

    assertThat(errors).containsExactly(WireError.POLICY_VIOLATION);
    assertThat(forwarded).isEmpty();
  }

  @Test
  void redriveOfAnUnreadPartitionDoesNotReachTheLeader() {
    leaderResponds(WireError.NONE);
    fixture.stored.remove(fixture.partition(1));

    redrive(1);

    assertThat(errors).containsExactly(WireError.INVALID_REQUEST);
    assertThat(forwarded).isEmpty();
  }

  @Test
  void deadRecordsDeletedWhileNotLoadedAreNotCounted() {
    fixture.stored.put(fixture.partition(0), Optional.of(QueueFixture.STORED.withDead(2, 0, 0)));
    fixture.logStart = 5;
    describe("workers");
    assertThat(fixture.resumed).containsExactly(fixture.key(0));

    fixture.logStart = 60;
    assertThat(QueueTotals.of(partitions().getFirst()).dead()).isZero();
  }

  @Test
  void failedRedriveIsAuditedOnlyIfItTimedOut() {
    leaderResponds(WireError.OFFSET_OUT_OF_RANGE);

    List.of(-1, 3, 1, 2).forEach(this::redrive);

    assertThat(errors)
        .containsExactly(
            WireError.UNKNOWN_TOPIC_OR_PARTITION,
            WireError.UNKNOWN_TOPIC_OR_PARTITION,
            WireError.OFFSET_OUT_OF_RANGE,
            WireError.REQUEST_TIMED_OUT);
    assertThat(audited)
        .containsExactly(
            "redrove jobs-2 at offsets 4, 7 for share group workers (timed out; the outcome is unknown)");
  }

  @Test
  void onlyPartitionsWithProblemsAreReportedToTheDoctor() {
    Optional<String> problem = Optional.of("Create the topic.");
    fixture.loaded.put(
        fixture.partition(1), new ShareStatus(QueueFixture.STORED, 0, List.of(), problem));
    LocalSummaries summaries =
        (_, done) -> done.accept(Map.of(fixture.key(0), QueueFixture.STORED));
    List<Object> events = new ArrayList<>();

    new QueueProblems(summaries, fixture.reports, cluster.loop)
        .find(events::add, () -> events.add("done"));
    cluster.loop.turn();

    assertThat(events).containsExactly(new QueueProblem("workers", "jobs-1", problem, 0), "done");
  }
}
