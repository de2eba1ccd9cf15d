package io.dure.cli.records;

import static io.dure.text.ProgramName.DURE;

import io.dure.admin.Position;
import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.Positions;
import io.dure.cli.client.ShareGroups;
import io.dure.cli.terminal.CommandWords;
import io.dure.cli.terminal.Plural;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.client.ShareFetchRounds;
import io.dure.text.Units;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthorizationException;

/** Connects {@code dure consume --queue} to its share group, and runs a {@link QueueWorker}. */
record QueueSession(
    ClusterOptions cluster, String group, List<String> topics, ConsumeRangeOptions range) {

  /** The longest time for which a waiting fetch delays a record that arrives at another broker. */
  private static final int FETCH_WAIT_MS = 100;

  /** The time for the last acknowledgement and for leaving the group, beyond the task's grace. */
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

  /** Settings of a client file that the share consumer rejects. */
  private static final List<String> CONSUMER_GROUP_SETTINGS =
      List.of(
          "auto.offset.reset",
          "enable.auto.commit",
          "group.instance.id",
          "group.protocol",
          "group.remote.assignor",
          "heartbeat.interval.ms",
          "interceptor.classes",
          "isolation.level",
          "partition.assignment.strategy",
          "session.timeout.ms");

  /** Returns false if output could not be written or an acknowledgement was not confirmed. */
  boolean run(Map<String, Object> settings, QueueTask task, long max)
      throws ExecutionException, InterruptedException {
    cluster.connection().requireMajority();
    try (Admin admin = Admin.create(settings)) {
      List<TopicPartition> partitions = ShareGroups.partitions(admin, topics);
      Optional<String> notice = creationNotice(admin);
      startNewTopics(admin, partitions);
      notice.ifPresent(TerminalOutput.standardError()::line);
      QueueWorker.End end = range.toEnd ? new QueueEnd(admin, group, partitions) : _ -> false;
      return work(consumerSettings(settings), task, max, end);
    }
  }

  /** Returns a notice if the queue is known not to exist, because its name may be mistyped. */
  Optional<String> creationNotice(Admin admin) throws InterruptedException {
    try {
      return ShareGroups.find(admin, group).isPresent()
          ? Optional.empty()
          : Optional.of(
              ("notice: created queue %s with the default settings, except for any from config set."
                      + " To configure retries and dead letters, run: %s queue create %s%s")
                  .formatted(group, DURE, cluster.selectionOptions(), CommandWords.last(group)));
    } catch (ExecutionException unknown) {
      return Optional.empty(); // A worker does not need the description.
    }
  }

  private Map<String, Object> consumerSettings(Map<String, Object> client) {
    Map<String, Object> settings = new HashMap<>(client);
    CONSUMER_GROUP_SETTINGS.forEach(settings::remove);
    settings.put("group.id", group);
    settings.put("allow.auto.create.topics", false);
    settings.put("share.acknowledgement.mode", "explicit");
    settings.put("share.acquire.mode", "record_limit");
    settings.put("max.poll.records", 1);
    // A long lock is renewed rarely, and closing an idle connection would release its record.
    settings.put("connections.max.idle.ms", -1);
    settings.put("max.poll.interval.ms", Integer.MAX_VALUE);
    settings.put("fetch.max.wait.ms", FETCH_WAIT_MS);
    return settings;
  }

  private boolean work(Map<String, Object> settings, QueueTask task, long max, QueueWorker.End end)
      throws ExecutionException, InterruptedException {
    var closed = new CountDownLatch(1);
    try (var consumer = ShareFetchRounds.consumer(settings)) {
      var worker = new QueueWorker(consumer, task, QueueSession::warn);
      Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(worker, task, closed)));
      consumer.subscribe(topics);
      return worker.run(max, end);
    } finally {
      closed.countDown();
    }
  }

  /** Handles Ctrl-C and SIGTERM by letting the worker finish its record and leave the group. */
  private static void stop(QueueWorker worker, QueueTask task, CountDownLatch closed) {
    worker.stop();
    try {
      if (!closed.await(2, TimeUnit.SECONDS)) {
        warn(
            "waiting up to %s for the current record"
                .formatted(Units.formatDuration(task.grace().toMillis())));
        closed.await(task.grace().plus(CLOSE_TIMEOUT).toMillis(), TimeUnit.MILLISECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Starts a topic that is new to the group at its beginning, as {@code consume} does without a
   * queue, unless {@code --new} or the group's own setting chooses the start.
   */
  private void startNewTopics(Admin admin, List<TopicPartition> partitions)
      throws ExecutionException, InterruptedException {
    List<String> fresh = ShareGroups.newTopics(admin, group, topics);
    if (fresh.isEmpty()) {
      return;
    }
    try {
      if (!range.onlyNew
          && ShareGroups.overrides(admin, group).containsKey(ShareGroups.OFFSET_RESET)) {
        return;
      }
    } catch (ExecutionException failure) {
      if (!(failure.getCause() instanceof AuthorizationException)) {
        throw failure;
      }
      warnOfDefaultStart(fresh, "this user may not read the queue's settings");
      return;
    }
    Position position = range.onlyNew ? new Position.Latest() : new Position.Earliest();
    List<TopicPartition> wanted =
        partitions.stream().filter(each -> fresh.contains(each.topic())).toList();
    if (!ShareGroups.start(admin, group, Positions.resolve(admin, position, wanted))) {
      // A worker that was started at the same time has usually set the offsets.
      List<String> remaining = ShareGroups.newTopics(admin, group, fresh);
      if (!remaining.isEmpty()) {
        warnOfDefaultStart(remaining, "the queue has active members");
      }
    }
  }

  private void warnOfDefaultStart(List<String> fresh, String reason) {
    warn(
        ("the start in %s is left to %s, which skips existing records by default, because %s. To"
                + " process them, stop the workers and run: %s queue reset %s--topic %s --to"
                + " earliest --yes %s")
            .formatted(
                Plural.list("topic", fresh),
                ShareGroups.OFFSET_RESET,
                reason,
                DURE,
                cluster.selectionOptions(),
                String.join(",", fresh),
                CommandWords.last(group)));
  }

  static void warn(String warning) {
    TerminalOutput.standardError().line("warning: " + warning);
  }
}
