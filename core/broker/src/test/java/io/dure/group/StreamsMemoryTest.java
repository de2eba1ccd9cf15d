package io.dure.group;

import static io.dure.group.StreamsShard.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Endpoint;
import io.dure.group.StreamsShard.StreamThread;
import io.dure.group.streams.Status.Code;
import io.dure.group.streams.StreamsResponse;
import io.dure.group.streams.Task;
import io.dure.group.streams.Topology;
import io.dure.group.streams.Topology.InternalTopic;
import io.dure.group.streams.Topology.Subtopology;
import io.dure.wire.WireError;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Verifies that streams groups stay within their shard's memory allowance. */
class StreamsMemoryTest {
  private static final int LIMIT = 400_000;

  private final StreamsShard shard = new StreamsShard(LIMIT);

  /** Creates the topics of a topology whose subtopologies have state, and returns it. */
  static Topology topology(StreamsShard shard, int subtopologies, int partitions) {
    var topology =
        new Topology(
            0,
            IntStream.range(0, subtopologies)
                .mapToObj(it -> StreamsShard.stateful("" + it, "source-" + it, "changelog-" + it))
                .toList());
    shard.createTopics(partitions, List.copyOf(topology.topics()));
    return topology;
  }

  static Optional<Map<Task, Long>> offsets(int partitions) {
    return Optional.of(
        IntStream.range(0, partitions)
            .boxed()
            .collect(Collectors.toMap(it -> new Task("0", it), it -> 1_000L + it)));
  }

  private StreamThread thread(String group, String id, Topology topology) {
    StreamThread thread = shard.thread(id);
    thread.group = group;
    thread.topology = topology;
    return thread;
  }

  /** Joins threads until one is rejected, and returns the number of accepted ones. */
  private int fill(IntFunction<StreamThread> threads) {
    int accepted = 0;
    while (threads.apply(accepted).error(0) == WireError.NONE) {
      assertThat(++accepted).isLessThan(1_000);
    }
    shard.settle();
    assertThat(shard.memory.usedBytes()).isLessThanOrEqualTo(LIMIT);
    assertThat(shard.memory.rejections()).isPositive();
    return accepted;
  }

  private int fillWithOffsets() {
    int groups = 0;
    while (shard.commit("flood" + groups, 1, "") == WireError.NONE) {
      groups++;
    }
    return groups;
  }

  @Test
  void newGroupsAreRejectedWhileExistingOnesRebalance() {
    StreamThread a = shard.start("a");
    Topology topology = topology(shard, 5, 20);

    assertThat(fill(i -> thread("g" + i, "m", topology))).isPositive();

    assertThat(shard.start("b").active()).hasSize(2);
    assertThat(a.commit(a.epoch, a.active().getFirst())).isEqualTo(WireError.NONE);
  }

  @Test
  void membersWithTagsAreBounded() {
    fill(i -> {
      StreamThread thread = shard.thread("m" + i);
      thread.tags = Map.of("tag", "x".repeat(10_000));
      return thread;
    });
  }

  @Test
  void tagsOfExistingMembersAreBounded() {
    fill(i -> shard.thread("m" + i));
    StreamThread first = shard.running.getFirst();

    first.tags = Map.of("tag", "x".repeat(10_000));

    assertThat(first.error(first.epoch)).isEqualTo(WireError.POLICY_VIOLATION);
  }

  /** Each member needs an entry for each subtopology of which it has a task. */
  @Test
  void tasksThatSpreadOverMoreMembersAreBounded() {
    Topology topology = topology(shard, 30, 30);

    thread(GROUP, "first", topology).joined();
    shard.settle();

    assertThat(fill(i -> thread(GROUP, "m" + i, topology))).isGreaterThan(3);

    while (shard.running.size() > 1) {
      shard.running.getFirst().leave();
    }
    shard.settle();
    assertThat(shard.running.getFirst().tasks.size()).isEqualTo(900);
  }

  @Test
  void reportedOffsetsAreDroppedIfTheyDoNotFit() {
    Topology topology = topology(shard, 1, 300);
    for (int i = 0; i < 20; i++) {
      StreamThread thread = thread(GROUP, "m" + i, topology);
      thread.offsets = offsets(1_000);
      thread.joined();
    }
    shard.settle();

    assertThat(shard.memory.usedBytes()).isLessThanOrEqualTo(LIMIT);
    assertThat(shard.described().members())
        .extracting(it -> it.state().offsets().size())
        .containsOnly(0, 300);
    assertThat(shard.running.stream().mapToInt(it -> it.active().size()).sum()).isEqualTo(300);
  }

  @Test
  void groupIsRejectedWithAdviceIfItsTasksDoNotFit() {
    StreamsResponse.Heartbeat response = thread(GROUP, "a", topology(shard, 1, 3_000)).send(0);

    assertThat(response.toString()).contains("POLICY_VIOLATION", "Delete unused groups");
    assertThat(shard.memory.usedBytes()).isZero();
  }

  @Test
  void tasksOfLaterTopicsAreAssignedOnlyWhenMemoryIsAvailable() {
    var later = new Topology(0, List.of(StreamsShard.stateful("0", "source-0", "changelog-0")));
    StreamThread a = thread(GROUP, "a", later).joined();
    int groups = fillWithOffsets();

    topology(shard, 1, 1_000);
    shard.settle();
    assertThat(a.statuses()).containsExactly(Code.ASSIGNMENT_DELAYED);
    assertThat(shard.memory.usedBytes()).isLessThanOrEqualTo(LIMIT);

    IntStream.range(0, groups).forEach(i -> shard.delete("flood" + i));
    shard.advanceTime(10_000);
    assertThat(a.statuses()).isEmpty();
    assertThat(a.active()).hasSize(1_000);
  }

  @Test
  void standbysAreLeftOutIfTheyDoNotFit() {
    shard.configure("num.standby.replicas", 2);
    Topology topology = topology(shard, 1, 750);
    for (String id : List.of("a", "b", "c")) {
      thread(GROUP, id, topology).joined();
    }
    shard.settle();

    assertThat(shard.running).allMatch(it -> it.active().size() == 250 && it.tasks.size() == 500);
    assertThat(shard.memory.usedBytes()).isLessThanOrEqualTo(LIMIT);
  }

  @Test
  void replayAccountsSameMemoryAndDeletionReleasesAll() {
    shard.configure("num.standby.replicas", 1);
    Topology topology = topology(shard, 3, 10);
    for (int i = 0; i < 4; i++) {
      StreamThread thread = thread(GROUP, "m" + i, topology);
      thread.instanceId = Optional.of("instance" + i);
      thread.endpoint = Optional.of(new Endpoint("host", i + 1));
      thread.tags = Map.of("zone", "z" + i);
      thread.joined();
      shard.settle();
    }
    long used = shard.memory.usedBytes();

    shard.failOver();
    assertThat(shard.memory.usedBytes()).isEqualTo(used);
    shard.running.forEach(it -> it.offsets = offsets(10));
    shard.settle();
    assertThat(shard.memory.usedBytes()).isGreaterThan(used);
    shard.running.getFirst().leave();
    shard.skipTime(60_000);
    long empty = shard.memory.usedBytes();
    shard.failOver();
    assertThat(shard.memory.usedBytes()).isEqualTo(empty);
    shard.delete(GROUP);

    assertThat(shard.memory.usedBytes()).isZero();
  }

  @Test
  void excessiveOrInvalidTopologyIsExplainedAndStoresNothing() {
    var roomy = new StreamsShard();
    var huge = new InternalTopic("r", Integer.MAX_VALUE, (short) 0, Map.of());
    Map<String, Subtopology> cases =
        Map.of(
            "Divide it among several applications",
            reading(Collections.nCopies(20_000, "t"), List.of()),
            "Use topics with fewer partitions",
            reading(List.of("t"), List.of(huge)),
            "No source topics",
            reading(List.of(), List.of()));

    cases.forEach((text, subtopology) -> {
      StreamThread thread = roomy.thread("a");
      thread.topology = new Topology(0, List.of(subtopology));
      assertThat(thread.send(0).toString()).contains("STREAMS_INVALID_TOPOLOGY", text);
    });

    assertThat(roomy.log).isEmpty();
    assertThat(roomy.memory.usedBytes()).isZero();
  }

  @Test
  void groupWhoseLaterTopicsHaveTooManyTasksIsNotReady() {
    var huge = new InternalTopic("r", Integer.MAX_VALUE, (short) 0, Map.of());
    StreamThread a =
        thread(GROUP, "a", new Topology(0, List.of(reading(List.of("later"), List.of(huge)))));
    a.joined();
    shard.settle();
    long used = shard.memory.usedBytes();

    shard.createTopics(1, List.of("later"));

    assertThat(a.statuses()).containsExactly(Code.INCORRECTLY_PARTITIONED_TOPICS);
    assertThat(a.beat().missingTopics()).isEmpty();
    assertThat(shard.memory.usedBytes()).isEqualTo(used);
  }

  private static Subtopology reading(List<String> sources, List<InternalTopic> repartitions) {
    return new Subtopology("0", sources, List.of(), List.of(), repartitions, List.of());
  }
}
