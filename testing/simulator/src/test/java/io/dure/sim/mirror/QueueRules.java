package io.dure.sim.mirror;

import io.dure.base.PartitionId;
import io.dure.broker.coordinator.CoordinatorReply;
import io.dure.group.GroupCommand;
import io.dure.group.GroupResponse;
import io.dure.group.share.ShareCommand;
import io.dure.metadata.ConfigResource;
import io.dure.model.MirrorFinding.Code;
import io.dure.rpc.ShareRequest.ListSummaries;
import io.dure.rpc.ShareSummary;
import io.dure.sim.mirror.SourceQueues.Queue;
import io.dure.sim.mirror.SourceQueues.State;
import io.dure.sim.node.FaultyCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Checks the share groups of the mirroring cluster after the last switch. As in Kafka, a queue may
 * pass the records below the log start offset.
 */
final class QueueRules {
  private final FaultyCluster cluster;
  private final Brokers brokers;
  private final Copies copies;
  private final SourceCluster source;

  QueueRules(FaultyCluster cluster, Brokers brokers, Copies copies, SourceCluster source) {
    this.cluster = cluster;
    this.brokers = brokers;
    this.copies = copies;
    this.source = source;
  }

  void check(SwitchRules switches) {
    for (Queue queue : List.copyOf(source.queues.queues.values())) {
      Map<PartitionId, Optional<ShareSummary>> stored = read(queue);
      for (CopiedLog log : copies.logs()) {
        if (log.topic.original.name.equals(queue.topic) && !log.topic.original.deleted) {
          Optional<Long> start =
              stored.getOrDefault(log.id, Optional.empty()).map(ShareSummary::start);
          switches
              .promotionOf(log.topic)
              .filter(it -> !it.accepts(queue.id, Code.GROUPS_UNKNOWN, Code.OFFSETS_NOT_COPIED))
              .ifPresentOrElse(
                  period -> checkPromoted(queue, log, start, period),
                  () -> start.ifPresent(it -> checkFailedOver(queue, log, it)));
        }
      }
    }
  }

  private Map<PartitionId, Optional<ShareSummary>> read(Queue queue) {
    List<ListSummaries.Response> results = new ArrayList<>();
    cluster.await(
        () -> "the start offsets of %s are read".formatted(queue.id),
        MirrorWorld.TIMEOUT_MS,
        () -> {
          brokers
              .coordinatorOf(queue.id)
              .ifPresent(broker ->
                  broker.groups.submitDirectly(
                      queue.id,
                      new GroupCommand.OfShare<>(
                          new ShareCommand.ListSummaries(queue.id), copies.image()),
                      reply -> {
                        if (reply
                            instanceof
                            CoordinatorReply.Answered<
                                GroupResponse.OfShare<ListSummaries.Response>>(var it)) {
                          results.add(it.response());
                        }
                      }));
          return !results.isEmpty();
        });
    return results.getFirst().partitions();
  }

  /** Returns the first record that a worker would receive on the source, at most {@code end}. */
  private static long next(Queue queue, Optional<State> state, long end) {
    long start = state.map(State::start).orElse(SourceQueues.UNSET);
    return start != SourceQueues.UNSET ? Math.min(start, end) : queue.startsAtEnd ? end : 0;
  }

  private void checkFailedOver(Queue queue, CopiedLog log, long start) {
    long end = log.seal().orElseThrow().end();
    List<Optional<State>> states = queue.of(log.original).since(0);
    log.require(
        start <= log.start()
            || states.stream().anyMatch(it -> it.isPresent() && start <= next(queue, it, end)),
        "a queue skips only records that the source's queue has passed",
        () -> "%s starts at %d after %s".formatted(queue.id, start, states));
  }

  private void checkPromoted(
      Queue queue, CopiedLog log, Optional<Long> stored, SwitchRules.Period period) {
    List<Optional<State>> states = queue.of(log.original).between(period.fromUs(), period.toUs());
    boolean hasNoState =
        log.topic.original.logs.stream()
            .flatMap(it -> queue.of(it).between(period.fromUs(), period.toUs()).stream())
            .allMatch(Optional::isEmpty);
    if (hasNoState && queue.of(log.original).since(0).stream().anyMatch(Optional::isPresent)) {
      log.require(
          stored.isEmpty(),
          "a promotion keeps no state that the source has deleted",
          stored::toString);
      source.coverage.count(Coverage.Case.DELETED_QUEUES);
    }
    if (states.contains(Optional.<State>empty())) {
      return;
    }
    long end = log.seal().orElseThrow().end();
    Map<String, String> settings = copies.image().configs().of(ConfigResource.group(queue.id));
    List<Map<String, String>> possible = queue.settings.between(period.fromUs(), period.toUs());
    log.require(
        possible.contains(settings) || period.accepts(queue.id, Code.GROUP_SETTINGS_NOT_COPIED),
        "a promotion copies the settings of a queue",
        () -> "%s has %s instead of %s".formatted(queue.id, settings, possible));
    // Without a start offset, the group would skip the records that follow the promotion.
    long start = stored.orElse(queue.startsAtEnd ? Long.MAX_VALUE : 0);
    Supplier<String> details =
        () -> "%s starts at %s instead of %s".formatted(queue.id, stored, states);
    log.require(
        start <= log.start() || states.stream().anyMatch(it -> start <= next(queue, it, end)),
        "a promotion skips no waiting record of a queue",
        details);
    // Workers on the source are a difference that the operator may have accepted.
    if (!queue.active.between(period.fromUs(), period.toUs()).contains(true)
        && !period.accepts(queue.id, Code.RECORDS_REDELIVERED, Code.GROUP_SETTINGS_NOT_COPIED)) {
      log.require(
          states.stream()
              .anyMatch(it ->
                  Math.max(start, log.start()) == Math.max(next(queue, it, end), log.start())
                      && it.orElseThrow().completed() == 0),
          "a promotion repeats no completed record of a queue",
          details);
      source.coverage.count(Coverage.Case.EQUAL_QUEUES);
    }
  }
}
