package io.dure.sim.queue;

import io.dure.base.PartitionId;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.metadata.ConfigResource;
import io.dure.rpc.ShareKey;
import io.dure.rpc.ShareRequest;
import io.dure.rpc.ShareStatus;
import io.dure.rpc.ShareSummary;
import io.dure.sim.SimRng;
import io.dure.sim.node.FaultyCluster;
import io.dure.sim.queue.History.Call;
import io.dure.sim.queue.History.RecordId;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/** Changes settings, redrives and deletes records, and asks leaders for the group's progress. */
final class QueueOperator {
  /**
   * A timeout applies to this many records, because slow flushes can make a backlog take minutes.
   */
  private static final int PROGRESS_RECORDS = 500;

  private static final long TIMEOUT_MS = 20_000;
  private static final long POLL_MS = 40;

  private final QueueWorld world;
  private final FaultyCluster cluster;
  private final QueueProfile profile;
  private final History history;
  private final CommittedRecords logs;
  private final SimRng rng;
  private boolean stopped;

  QueueOperator(
      QueueWorld world,
      FaultyCluster cluster,
      QueueProfile profile,
      CommittedRecords logs,
      SimRng rng) {
    this.world = world;
    this.cluster = cluster;
    this.profile = profile;
    this.history = world.history();
    this.logs = logs;
    this.rng = rng;
  }

  void begin(List<PartitionId> sources) {
    if (profile.redrives()) {
      every(100, () -> redrive(rng.pick(sources)));
    }
    if (profile.deletesRecords()) {
      every(1_500, () -> deleteRecords(rng.pick(sources)));
    }
    if (profile.breaksDeadLetters()) {
      every(1_000, () -> alter(deadLetterTopic(), acceptsDeadLetters(rng.below(2) == 0), _ -> {}));
    }
  }

  void end() {
    stopped = true;
  }

  private void every(long ms, Runnable action) {
    cluster
        .scheduler()
        .afterMs(
            rng.between(1, 2 * ms),
            () -> {
              if (!stopped) {
                action.run();
                every(ms, action);
              }
            });
  }

  /** Redrives a record that a worker has accepted or rejected, or has tried to. */
  private void redrive(PartitionId partition) {
    var id = new RecordId(partition, rng.between(0, logs.of(partition).size()));
    if (history.of(id).acks().stream().noneMatch(History.Ack::isFinal)) {
      return;
    }
    var key = new ShareKey(QueueProfile.GROUP, partition);
    world
        .brokers()
        .leaderOf(partition)
        .ifPresent(leader ->
            world
                .brokers()
                .send(
                    leader,
                    () -> {
                      Call call = history.begin(leader.sim(), "the operator");
                      history.of(id).redrives().add(call);
                      world.log(key, () -> "redrive of %d %s".formatted(id.offset(), call));
                      leader
                          .sim()
                          .node()
                          .brokerHandlers()
                          .handle(
                              new ShareRequest.Redrive(key, List.of(id.offset())),
                              response -> response.ifPresent(it -> onRedriven(key, call, it)));
                    }));
  }

  private void onRedriven(ShareKey key, Call call, ShareRequest.Redrive.Response response) {
    world.log(key, () -> "redrive %s: %s".formatted(call, response));
    if (response.errorCode() == WireError.NONE.code()) {
      if (response.redriven() == 0) {
        history.refuse(call);
      } else {
        history.confirm(call);
      }
    }
  }

  private void deleteRecords(PartitionId partition) {
    long end = rng.between(0, logs.of(partition).size());
    world
        .brokers()
        .leaderOf(partition)
        .ifPresent(leader -> {
          world.log(new ShareKey(QueueProfile.GROUP, partition), () -> "deletion up to " + end);
          history.onDeletion(partition, end);
          long deadlineMs = cluster.scheduler().nowMs() + 500;
          leader
              .sim()
              .node()
              .partitions()
              .deleteRecords(partition, end, deadlineMs, Runnable::run, _ -> {});
        });
  }

  void configureGroup(String group, Map<String, String> settings) {
    alterAndAwait(new Command.ConfigTarget.Of(ConfigResource.group(group)), settings);
  }

  /** Makes the dead-letter topic accept or reject dead letters, and waits for the commit. */
  void setAcceptsDeadLetters(boolean accepts) {
    alterAndAwait(deadLetterTopic(), acceptsDeadLetters(accepts));
  }

  private static Command.ConfigTarget deadLetterTopic() {
    return new Command.ConfigTarget.Topic(QueueProfile.DEAD_LETTER_TOPIC);
  }

  static Map<String, String> acceptsDeadLetters(boolean accepts) {
    return Map.of("errors.deadletterqueue.group.enable", Boolean.toString(accepts));
  }

  private void alterAndAwait(Command.ConfigTarget target, Map<String, String> settings) {
    var results = new ArrayList<CommandResult.Result>();
    cluster.await(
        () ->
            "the settings %s are accepted: %s"
                .formatted(settings, results.stream().distinct().toList()),
        TIMEOUT_MS,
        () -> {
          if (results.stream().anyMatch(CommandResult.Result::isDone)) {
            return true;
          }
          alter(target, settings, results::add);
          cluster.scheduler().runForMs(POLL_MS);
          return false;
        });
  }

  private void alter(
      Command.ConfigTarget target,
      Map<String, String> settings,
      Consumer<CommandResult.Result> done) {
    List<Command.ConfigChange> changes =
        settings.entrySet().stream()
            .map(it -> new Command.ConfigChange(it.getKey(), Command.Change.SET, it.getValue()))
            .toList();
    var command =
        new Command.AlterConfigs(List.of(new Command.Alteration(target, false, changes)), false);
    world.log(() -> "the operator sets " + settings);
    cluster
        .controller()
        .ifPresent(sim ->
            sim.node()
                .command(
                    command,
                    Runnable::run,
                    result -> {
                      if (result.orElse(null) instanceof CommandResult.ConfigsAltered altered) {
                        done.accept(altered.resources().getFirst());
                      }
                    }));
  }

  /** A share-partition that was unloaded for lack of memory has no status until it has work. */
  private void loadIfComplete(PartitionId partition) {
    var key = new ShareKey(QueueProfile.GROUP, partition);
    ShareSummary stored = world.brokers().storedSummary(key).orElse(ShareSummary.at(0));
    if (stored.lag(logs.of(partition).size()) == 0) {
      world
          .brokers()
          .leaderOf(partition)
          .ifPresent(
              it -> it.sim().node().brokerHandlers().handle(new ShareRequest.Resume(key), _ -> {}));
    }
  }

  /** Waits until the leader reports that the group has completed all records of a partition. */
  ShareSummary awaitNoLag(PartitionId partition, long timeoutMs) {
    ShareSummary summary = ShareSummary.at(0);
    do {
      summary = awaitProgress(partition, summary.start() + PROGRESS_RECORDS, timeoutMs);
    } while (summary.lag(logs.of(partition).size()) > 0);
    return summary;
  }

  private ShareSummary awaitProgress(PartitionId partition, long start, long timeoutMs) {
    var last = new AtomicReference<Optional<ShareStatus>>(Optional.empty());
    var request = new ShareRequest.DescribePartitions(QueueProfile.GROUP, List.of(partition), true);
    cluster.await(
        () ->
            "partition %d, which ends at %d, has no lag: %s"
                .formatted(partition.index(), logs.of(partition).size(), last),
        timeoutMs,
        () -> {
          if (last.get()
              .filter(it ->
                  it.summary().lag(logs.of(partition).size()) == 0 || it.summary().start() >= start)
              .isPresent()) {
            return true;
          }
          if (last.get().isEmpty()) {
            loadIfComplete(partition);
          }
          world
              .brokers()
              .leaderOf(partition)
              .ifPresent(leader ->
                  leader
                      .sim()
                      .node()
                      .brokerHandlers()
                      .handle(
                          request,
                          response ->
                              last.set(
                                  response
                                      .map(it -> it.partitions().get(partition))
                                      .flatMap(
                                          ShareRequest.DescribePartitions.Partition::status))));
          cluster.scheduler().runForMs(POLL_MS);
          return false;
        });
    return last.get().orElseThrow().summary();
  }
}
