package io.dure.sim.history;

import static io.dure.sim.Violation.require;

import io.dure.base.StepException;
import io.dure.broker.request.InternalTopics;
import io.dure.config.CoordinatorKeys;
import io.dure.config.GroupKeys;
import io.dure.metadata.PartitionImage;
import io.dure.sim.broker.Client;
import io.dure.sim.broker.CompleteBrokers;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;

/** A member that joins a consumer group with drawn settings, and then sends no heartbeat. */
record GroupSession(Run run, String topic) {
  static final String GROUP = "members";

  /** The time in which a coordinator notices that a session has ended. */
  private static final long DETECTION_MS = 2_000;

  private static final int REBALANCE_HEARTBEAT_MS = 300;

  /** Requires that all brokers have the group's settings, and that there are no faults. */
  void check() {
    SettingHistory.View view = run.settings.latest(GROUP);
    int sessionMs = view.get(GroupKeys.SESSION_TIMEOUT_MS);
    long sentMs = run.wallMs();
    int intervalMs = join();
    int configuredMs = view.get(GroupKeys.HEARTBEAT_INTERVAL_MS);
    int rebalanceMs =
        Math.min(REBALANCE_HEARTBEAT_MS, view.get(CoordinatorKeys.CONSUMER_HEARTBEAT_MS));
    require(
        intervalMs == configuredMs || intervalMs == Math.min(configuredMs, rebalanceMs),
        "a member has the heartbeat interval of its group",
        () -> intervalMs + " ms");
    List<Integer> epochs = coordinatorEpochs();
    List<StepException> outages = new ArrayList<>();
    run.skipMs(sessionMs - 500L);
    run.scheduler.runForMs(200);
    require(
        hasMember(outages) || run.wallMs() - sentMs >= sessionMs,
        "a member stays for its session timeout",
        () -> sessionMs + " ms");
    long deadlineMs = run.wallMs() + DETECTION_MS;
    while (hasMember(outages)) {
      if (!epochs.equals(coordinatorEpochs()) || !outages.isEmpty()) {
        return; // as in Kafka, a coordinator that loads its state again begins a new session
      }
      require(
          run.wallMs() < deadlineMs,
          "a member is removed after its session timeout",
          () -> sessionMs + " ms");
      run.scheduler.runForMs(200);
    }
    run.events.count(Event.EXPIRED_SESSIONS);
  }

  private List<Integer> coordinatorEpochs() {
    return run.image().topic(InternalTopics.OFFSETS).orElseThrow().partitions().stream()
        .map(PartitionImage::epoch)
        .toList();
  }

  /** Returns the heartbeat interval, once the member has its partition. */
  private int join() {
    var request =
        new ConsumerGroupHeartbeatRequestData()
            .setGroupId(GROUP)
            .setMemberId("member")
            .setRebalanceTimeoutMs(1_000)
            .setSubscribedTopicNames(List.of(topic))
            .setTopicPartitions(List.of());
    return run.complete(
        "a member joins",
        () ->
            run.brokers
                .<ConsumerGroupHeartbeatResponseData>call(coordinator(), 1, request)
                .map(response -> {
                  Client.require(response.errorCode());
                  if (response.assignment() == null
                      || response.assignment().topicPartitions().isEmpty()) {
                    throw new StepException("an empty assignment");
                  }
                  return response.heartbeatIntervalMs();
                }));
  }

  private boolean hasMember(List<StepException> outages) {
    var request = new ConsumerGroupDescribeRequestData().setGroupIds(List.of(GROUP));
    return run.complete(
        "the group is described",
        () ->
            run.brokers
                .<ConsumerGroupDescribeResponseData>call(coordinator(), 0, request)
                .map(it -> it.groups().getFirst())
                .map(it ->
                    Run.outcome(it.errorCode(), List.of(Errors.GROUP_ID_NOT_FOUND)) == Errors.NONE
                        && !it.members().isEmpty())
                .onFailure(outages::add));
  }

  private Optional<CompleteBrokers.Broker> coordinator() {
    return run.brokers.coordinatorOf(InternalTopics.OFFSETS, GROUP);
  }
}
