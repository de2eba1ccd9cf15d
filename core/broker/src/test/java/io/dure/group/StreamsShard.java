package io.dure.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Endpoint;
import io.dure.base.TopicId;
import io.dure.coordinator.ProducerRef;
import io.dure.group.member.PartitionSet;
import io.dure.group.streams.Status;
import io.dure.group.streams.StreamsHeartbeat;
import io.dure.group.streams.StreamsResponse;
import io.dure.group.streams.StreamsResponse.Accepted;
import io.dure.group.streams.StreamsResponse.Described;
import io.dure.group.streams.StreamsResponse.Rejected;
import io.dure.group.streams.Task;
import io.dure.group.streams.TaskKey;
import io.dure.group.streams.Topology;
import io.dure.group.streams.Topology.InternalTopic;
import io.dure.group.streams.Topology.Subtopology;
import io.dure.metadata.ConfigResource;
import io.dure.metadata.MetadataRecord;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** A shard with stream threads. The topic t and its changelog have four partitions. */
final class StreamsShard extends LimitedShard {
  static final String GROUP = "app";
  static final int INITIAL_DELAY_MS = 3_000;
  static final TaskKey ACTIVE = new TaskKey("0", TaskKey.Role.ACTIVE);
  static final TaskKey STANDBY = new TaskKey("0", TaskKey.Role.STANDBY);
  static final Topology TOPOLOGY = new Topology(0, List.of(stateful("0", "t", "changelog")));

  /** The threads that are in a group. */
  final List<StreamThread> running = new ArrayList<>();

  StreamsShard() {
    this(64 << 20);
  }

  StreamsShard(long limitBytes) {
    super(limitBytes);
    createTopics(4, List.of("t", "changelog"));
  }

  static Subtopology stateful(String id, String source, String changelog) {
    var topic = new InternalTopic(changelog, 0, (short) 0, Map.of());
    return new Subtopology(id, List.of(source), List.of(topic), List.of(), List.of(), List.of());
  }

  void configure(String key, Object value) {
    change(
        List.of(
            new MetadataRecord.ConfigChanged(
                ConfigResource.group(GROUP), "streams." + key, Optional.of(value.toString()))));
  }

  /** Returns a thread in a process of its own, which has not joined yet. */
  StreamThread thread(String id) {
    return new StreamThread(id);
  }

  /** Starts a thread, and waits until the group is stable. */
  StreamThread start(String id) {
    StreamThread thread = thread(id).joined();
    settle();
    return thread;
  }

  /** Lets the initial delay pass, and all threads reconcile. */
  void settle() {
    advanceTime(INITIAL_DELAY_MS);
    for (int round = 0; round < 5; round++) {
      running.forEach(StreamThread::beat);
    }
  }

  void failOver() {
    failOver(memory.limitBytes());
  }

  Described described() {
    StreamsResponse.Description description =
        call(new GroupCommand.StreamsDescribe(GROUP, image)).description();
    assertThat(description).isInstanceOf(Described.class);
    return (Described) description;
  }

  /** Returns the type and the state of each group. */
  List<String> listed() {
    return call(new GroupCommand.ListGroups(Set.of(), Set.of())).groups().stream()
        .map(it -> it.type() + " " + it.state())
        .toList();
  }

  /** Returns the group's committed offsets by partition. */
  Map<Integer, Long> offsets() {
    var all = new TreeMap<Integer, Long>();
    call(new GroupCommand.FetchAllOffsets(GROUP, OffsetReaders.NON_MEMBER))
        .offsets()
        .forEach(it -> all.put(it.key().partition(), it.offset().orElseThrow().offset()));
    return all;
  }

  WireError delete(String group) {
    return call(new GroupCommand.DeleteGroup(group)).error();
  }

  /** A member, which adopts each assignment at once and reports it in its next heartbeat. */
  final class StreamThread {
    final String id;
    String group = GROUP;
    String process;
    Topology topology = TOPOLOGY;
    Optional<String> instanceId = Optional.empty();
    Optional<Endpoint> endpoint = Optional.empty();
    Map<String, String> tags = Map.of();
    Optional<Map<Task, Long>> offsets = Optional.empty();
    boolean shutsDown;
    int epoch;
    PartitionSet<TaskKey> tasks = PartitionSet.none();

    private StreamThread(String id) {
      this.id = id;
      this.process = "process-" + id;
    }

    StreamsResponse.Heartbeat send(int claimedEpoch) {
      boolean joins = claimedEpoch == 0;
      var owned = new HashMap<TaskKey, List<Integer>>();
      if (!joins) {
        tasks.keys().forEach(it -> owned.put(it, tasks.partitionsOf(it)));
      }
      var request =
          new StreamsHeartbeat(
              group,
              id,
              claimedEpoch,
              "connection-" + id,
              instanceId,
              Optional.empty(),
              "client-" + id,
              "/host",
              60_000,
              Optional.of(topology).filter(_ -> joins),
              Optional.of(owned),
              Optional.of(process),
              endpoint,
              Optional.of(tags),
              offsets,
              offsets,
              -1,
              shutsDown);
      StreamsResponse.Heartbeat response =
          call(new GroupCommand.OfStreams(request, image)).response();
      if (response instanceof Accepted accepted) {
        epoch = accepted.memberEpoch();
        tasks = accepted.assignment().orElse(tasks);
        if (joins && !running.contains(this)) {
          running.add(this);
        }
      } else if (response instanceof StreamsResponse.Left) {
        running.remove(this);
      }
      return response;
    }

    /** Sends a heartbeat, and returns its error. */
    WireError error(int claimedEpoch) {
      return send(claimedEpoch) instanceof Rejected rejected ? rejected.error() : WireError.NONE;
    }

    StreamThread joined() {
      assertThat(send(0)).isInstanceOf(Accepted.class);
      return this;
    }

    Accepted beat() {
      StreamsResponse.Heartbeat response = send(epoch);
      assertThat(response).isInstanceOf(Accepted.class);
      return (Accepted) response;
    }

    List<Status.Code> statuses() {
      return beat().statuses().stream().map(Status::code).toList();
    }

    void leave() {
      assertThat(error(-1)).isEqualTo(WireError.NONE);
    }

    /** Closes the connection without leaving the group. */
    void disconnect() {
      running.remove(this);
      call(new GroupCommand.ConnectionLost(group, id, "connection-" + id));
    }

    List<Integer> active() {
      return tasks.partitionsOf(ACTIVE);
    }

    /** Commits the offset 7 for a partition of t. */
    WireError commit(int claimedEpoch, int partition) {
      return call(new GroupCommand.CommitOffsets(
              group, MemberRef.dynamic(id), claimedEpoch, -1, true, offsetOf(partition)))
          .errors()
          .getFirst();
    }

    WireError commitInTransaction(int claimedEpoch, int partition) {
      var producer = new ProducerRef(1, (short) 0);
      return call(new GroupCommand.CommitInTransaction(
              group, producer, MemberRef.dynamic(id), claimedEpoch, true, offsetOf(partition)))
          .errors()
          .getFirst();
    }

    private List<GroupCommand.OffsetToCommit> offsetOf(int partition) {
      TopicId topic = image.topic("t").orElseThrow().id();
      return List.of(
          new GroupCommand.OffsetToCommit(new OffsetKey("t", topic, partition), 7, 0, ""));
    }
  }
}
