package io.dure.sim.combined;

import io.dure.broker.request.InternalTopics;
import io.dure.runtime.loop.Async;
import io.dure.sim.broker.Client;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;

/** The only thread of a streams group, whose changelog is {@link Profile#RESULTS}. */
final class StreamsMember {
  private static final String SUBTOPOLOGY = "0";

  private final Site site;
  private final String id;
  private int epoch;
  private List<Integer> tasks = List.of();

  StreamsMember(Site site) {
    this.site = site;
    id = "thread-" + site.name;
  }

  /** Returns a client that commits as this member, if it has the task of a partition. */
  Optional<Client> clientFor(Partition partition) {
    return Optional.of(new Client(site.brokers.as(Users.PROCESSOR)).asMember(id, epoch))
        .filter(_ -> tasks.contains(partition.index()));
  }

  Async<Async.Unit> heartbeat() {
    var owned =
        new StreamsGroupHeartbeatRequestData.TaskIds()
            .setSubtopologyId(SUBTOPOLOGY)
            .setPartitions(tasks);
    StreamsGroupHeartbeatRequestData request =
        request(epoch)
            .setActiveTasks(tasks.isEmpty() ? List.of() : List.of(owned))
            .setStandbyTasks(List.of())
            .setWarmupTasks(List.of());
    if (epoch == 0) {
      var subtopology =
          new StreamsGroupHeartbeatRequestData.Subtopology()
              .setSubtopologyId(SUBTOPOLOGY)
              .setSourceTopics(List.of(Profile.JOBS))
              .setStateChangelogTopics(
                  List.of(
                      new StreamsGroupHeartbeatRequestData.TopicInfo().setName(Profile.RESULTS)));
      request
          .setRebalanceTimeoutMs(30_000)
          .setProcessId(id)
          .setTopology(
              new StreamsGroupHeartbeatRequestData.Topology()
                  .setSubtopologies(List.of(subtopology)));
    }
    return send(request).accept(this::onResponse);
  }

  private void onResponse(StreamsGroupHeartbeatResponseData response) {
    if (Heartbeats.isExpelled(response.errorCode())) {
      epoch = 0;
      tasks = List.of();
    }
    Heartbeats.require(response.errorCode());
    epoch = response.memberEpoch();
    if (response.activeTasks() != null) {
      tasks = response.activeTasks().stream().flatMap(it -> it.partitions().stream()).toList();
    }
  }

  Async<Async.Unit> leave() {
    return send(request(Heartbeats.LEAVE)).accept(it -> Heartbeats.requireLeft(it.errorCode()));
  }

  private StreamsGroupHeartbeatRequestData request(int memberEpoch) {
    return new StreamsGroupHeartbeatRequestData()
        .setGroupId(Processor.GROUP)
        .setMemberId(id)
        .setMemberEpoch(memberEpoch);
  }

  private Async<StreamsGroupHeartbeatResponseData> send(StreamsGroupHeartbeatRequestData request) {
    return site.brokers
        .as(Users.PROCESSOR)
        .call(site.brokers.coordinatorOf(InternalTopics.OFFSETS, Processor.GROUP), 0, request);
  }
}
