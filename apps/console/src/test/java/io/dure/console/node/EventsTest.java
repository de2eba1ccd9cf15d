package io.dure.console.node;

import static io.dure.console.FakeNode.partition;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.console.FakeNode;
import io.dure.metadata.MetadataRecord.InSyncChanged;
import io.dure.metadata.MetadataRecord.LeaderLost;
import io.dure.metadata.MetadataRecord.PartitionCreated;
import io.dure.metadata.MetadataRecord.TargetSet;
import io.dure.metadata.MetadataRecord.TopicConfigured;
import io.dure.metadata.MetadataRecord.TopicDeleted;
import io.dure.metadata.MetadataRecord.TopicRestored;
import io.dure.metadata.MetadataRecord.TopicRetained;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class EventsTest {
  private final FakeNode node = new FakeNode();
  private final Events events = new Events(() -> node.wallMs);

  @BeforeEach
  void createBrokersAndTopic() {
    node.brokers(3);
    events.onImage(node.topic("orders", 6, 3));
  }

  private List<Event> allEvents() {
    return events.after(0, 100);
  }

  @Test
  void restoredTopicIsNotReportedAsCreated() {
    events.onImage(node.apply(new TopicRetained(FakeNode.topicId("orders"), 1)).forClients());
    events.onImage(
        node.apply(new TopicRestored(FakeNode.topicId("orders"), "orders")).forClients());

    assertThat(allEvents())
        .map(it -> it.kind().name())
        .containsExactly("TOPIC_DELETED", "TOPIC_RESTORED");
  }

  @Test
  void initialImageProducesNoEvents() {
    assertThat(allEvents()).isEmpty();
  }

  @Test
  void leaderChangesWithSameCauseAreGrouped() {
    events.onImage(node.fence(2));
    events.onImage(
        node.apply(node.appointed("orders", 1, 1, 3), node.appointed("orders", 4, 1, 3)));

    assertThat(allEvents())
        .extracting(Event::kind)
        .containsExactly(Event.Kind.BROKER_AWAY, Event.Kind.COPY_BEHIND, Event.Kind.LEADER_DIED);
    assertThat(allEvents().getLast().facts())
        .containsEntry("from", "2")
        .containsEntry("to", "3")
        .containsEntry("count", "2")
        .containsEntry("partitions", "orders-1, orders-4");
  }

  @Test
  void returnToPreferredLeaderIsDistinctEvent() {
    events.onImage(node.apply(node.appointed("orders", 0, 1, 2)));
    events.onImage(node.apply(node.appointed("orders", 0, 2, 1)));

    assertThat(allEvents())
        .extracting(Event::kind)
        .containsExactly(Event.Kind.LEADER_MOVED, Event.Kind.LEADER_HOME);
    assertThat(events.leaderChanges(new NodeId(1))).isEqualTo(1);
  }

  @Test
  void leaderLossAndRecoveryAreReported() {
    events.onImage(node.apply(new LeaderLost(partition("orders", 0), 0)));
    events.onImage(node.apply(node.appointed("orders", 0, 1, 3)));

    assertThat(allEvents())
        .extracting(Event::kind)
        .containsExactly(Event.Kind.LEADER_MISSING, Event.Kind.LEADER_FOUND);
  }

  @Test
  void everyIsrShrinkIsPairedWithExpandEvent() {
    events.onImage(node.apply(inSync(1, 2)));
    node.advance(5_000);
    events.onImage(node.apply(inSync(1, 2, 3)));
    events.onImage(node.apply(inSync(1, 2)));
    node.advance(100);
    events.onImage(node.apply(inSync(1, 2, 3)));

    assertThat(allEvents())
        .extracting(Event::kind)
        .containsExactly(
            Event.Kind.COPY_BEHIND,
            Event.Kind.COPY_IN_STEP,
            Event.Kind.COPY_BEHIND,
            Event.Kind.COPY_IN_STEP);
  }

  @Test
  void replicaOfOfflineBrokerIsBackInSyncOnlyWhenItsBrokerIs() {
    events.onImage(node.apply(inSync(1, 2)));
    events.onImage(node.fence(3));
    events.onImage(node.apply(inSync(1, 2, 3)));
    events.onImage(node.apply(inSync(1, 2)));
    events.onImage(node.apply(inSync(1, 2, 3)));
    assertThat(counts(Event.Kind.COPY_IN_STEP)).isEmpty();
    assertThat(counts(Event.Kind.COPY_BEHIND)).containsExactly("1", "5");

    events.onImage(node.unfence(3));
    assertThat(counts(Event.Kind.COPY_IN_STEP)).containsExactly("6");
  }

  private List<String> counts(Event.Kind kind) {
    return allEvents().stream()
        .filter(event -> event.kind() == kind)
        .map(event -> event.facts().get("count"))
        .toList();
  }

  @Test
  void changedSettingsAreSortedAndHaveUnits() {
    var orders = FakeNode.topicId("orders");
    events.onImage(
        node.apply(
            new TopicConfigured(orders, "retention.ms", Optional.of("2592000000")),
            new TopicConfigured(orders, "retention.bytes", Optional.of("1073741824"))));

    assertThat(allEvents().getLast().facts())
        .containsEntry("settings", "retention.bytes=1073741824, retention.ms=2592000000")
        .containsEntry("formatted", "retention.bytes=1GiB, retention.ms=30d");
  }

  @Test
  void isrExpansionRightAfterElectionIsNotReported() {
    events.onImage(node.apply(node.appointed("orders", 0, 1, 2)));
    events.onImage(
        node.apply(
            new InSyncChanged(
                partition("orders", 0), 1, Set.of(new NodeId(1), new NodeId(2), new NodeId(3)))));

    assertThat(allEvents()).extracting(Event::kind).containsExactly(Event.Kind.LEADER_MOVED);
  }

  @Test
  void replicasOfNewPartitionThatCatchUpWithinGracePeriodAreNotReported() {
    events.onImage(node.topic("new", 1, 3));
    events.onImage(node.apply(inSync("new", 0, 1)));
    node.advance(NewPartitions.GRACE_MS - 1);
    events.onImage(node.apply(inSync("new", 0, 1, 2, 3)));
    node.advance(1);
    assertThat(allEvents()).extracting(Event::kind).containsExactly(Event.Kind.TOPIC_CREATED);

    events.onImage(node.apply(inSync("new", 0, 1, 2)));
    assertThat(allEvents().getLast().kind()).isEqualTo(Event.Kind.COPY_BEHIND);
  }

  @Test
  void replicaOfNewPartitionThatStaysBehindIsReportedOnceWithoutAnotherImage() {
    events.onImage(node.topic("new", 2, 3));
    long endMs = node.wallMs + NewPartitions.GRACE_MS;
    events.onImage(node.apply(inSync("new", 0, 1, 2), inSync("new", 1, 1, 2)));
    node.advance(60_000);

    Event behind = allEvents().getLast();
    assertThat(behind.atMs()).isEqualTo(endMs);
    assertThat(behind.facts()).containsEntry("to", "3").containsEntry("partitions", "new-0, new-1");
    events.onImage(node.apply(inSync("new", 0, 1, 2, 3)));
    assertThat(allEvents())
        .extracting(Event::kind)
        .containsExactly(Event.Kind.TOPIC_CREATED, Event.Kind.COPY_BEHIND, Event.Kind.COPY_IN_STEP);
  }

  @Test
  void gracePeriodOfAddedPartitionStartsWithItsFirstLeaderAndSparesNoOtherPartition() {
    List<NodeId> replicas = List.of(new NodeId(1), new NodeId(2));
    events.onImage(node.apply(new PartitionCreated(partition("orders", 6), replicas)));
    node.advance(60_000);
    events.onImage(node.apply(node.appointed("orders", 6, 0, 1), inSync(1, 2)));
    assertThat(allEvents()).map(it -> it.facts().get("partitions")).containsExactly("orders-0");

    node.advance(NewPartitions.GRACE_MS);
    assertThat(allEvents())
        .map(it -> it.facts().get("partitions"))
        .containsExactly("orders-0", "orders-6");
  }

  @Test
  void topicDeletedDuringGracePeriodIsNotReportedAsOutOfSync() {
    events.onImage(node.topic("new", 1, 3));
    events.onImage(node.apply(inSync("new", 0, 1)));
    events.onImage(node.apply(new TopicDeleted(FakeNode.topicId("new"))));
    node.advance(NewPartitions.GRACE_MS);
    assertThat(allEvents()).extracting(Event::kind).doesNotContain(Event.Kind.COPY_BEHIND);
  }

  private static InSyncChanged inSync(int... nodes) {
    return inSync("orders", 0, nodes);
  }

  private static InSyncChanged inSync(String topic, int index, int... nodes) {
    Set<NodeId> all = new HashSet<>();
    for (int id : nodes) {
      all.add(new NodeId(id));
    }
    return new InSyncChanged(partition(topic, index), 0, all);
  }

  @Test
  void partitionsOfOfflineBrokerAreUnhealthy() {
    events.onImage(node.fence(3));
    assertThat(events.unhealthySince()).hasSize(6);

    events.onImage(node.unfence(3));
    assertThat(events.unhealthySince()).isEmpty();
  }

  @Test
  void moveTopicAndControllerChangesAreReported() {
    events.onImage(node.broker(4));
    events.onImage(
        node.apply(
            new TargetSet(
                partition("orders", 0), List.of(new NodeId(1), new NodeId(2), new NodeId(4)))));
    events.onImage(node.topic("clicks", 2, 3));
    events.onImage(node.apply(new TopicDeleted(FakeNode.topicId("clicks"))));
    events.onController(Optional.of(new NodeId(1)));
    events.onController(Optional.of(new NodeId(2)));

    assertThat(allEvents())
        .extracting(Event::kind)
        .containsExactly(
            Event.Kind.BROKER_JOINED,
            Event.Kind.MOVE_BEGUN,
            Event.Kind.TOPIC_CREATED,
            Event.Kind.TOPIC_DELETED,
            Event.Kind.CONTROLLER_MOVED);
  }

  @Test
  void onlyLatestEventsAreRetainedAndReturnedOnce() {
    for (int i = 0; i < Events.MAX_EVENTS + 10; i++) {
      events.onImage(i % 2 == 0 ? node.fence(2) : node.unfence(2));
    }

    assertThat(events.after(0, 10_000)).hasSize(Events.MAX_EVENTS);
    long last = events.after(0, 1).getFirst().id();
    assertThat(events.after(last, 10)).isEmpty();
    assertThat(onlyEventAfter(last - 1).id()).isEqualTo(last);
  }

  private Event onlyEventAfter(long after) {
    assertThat(events.after(after, 10)).hasSize(1);
    return events.after(after, 10).getFirst();
  }
}
