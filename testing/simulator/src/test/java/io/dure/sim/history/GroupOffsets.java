package io.dure.sim.history;

import static io.dure.sim.Violation.require;

import io.dure.broker.request.InternalTopics;
import io.dure.config.CoordinatorKeys;
import io.dure.runtime.loop.Async;
import io.dure.sim.broker.Client;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.protocol.Errors;

/** Commits offsets for groups without members, and predicts when they expire. */
final class GroupOffsets {
  private record Commit(long offset, long sentMs, long confirmedMs) {}

  private final Run run;
  private final String topic;
  private final Map<String, Commit> commits = new TreeMap<>();

  GroupOffsets(Run run, String topic) {
    this.run = run;
    this.topic = topic;
  }

  Async<Async.Unit> commit() {
    String group = "offsets-" + run.rng.below(2);
    long offset = run.rng.anyMagnitude(1, Long.MAX_VALUE);
    int limit =
        run.settings.latest(SettingHistory.BROKERS).get(CoordinatorKeys.OFFSET_METADATA_MAX);
    int length = run.rng.pick(List.of(0, 0, 10, limit, limit + 1));
    var partition =
        new OffsetCommitRequestData.OffsetCommitRequestPartition()
            .setCommittedOffset(offset)
            .setCommittedMetadata("m".repeat(length));
    var request =
        new OffsetCommitRequestData()
            .setGroupId(group)
            .setTopics(
                List.of(
                    new OffsetCommitRequestData.OffsetCommitRequestTopic()
                        .setName(topic)
                        .setPartitions(List.of(partition))));
    long sentMs = run.wallMs();
    return run.retry(() ->
        run.brokers
            .<OffsetCommitResponseData>call(
                run.brokers.coordinatorOf(InternalTopics.OFFSETS, group), 9, request)
            .accept(response -> {
              Run.expect(
                  length > limit ? Errors.OFFSET_METADATA_TOO_LARGE : Errors.NONE,
                  response.topics().getFirst().partitions().getFirst().errorCode(),
                  "a commit of " + group);
              if (length > limit) {
                run.events.count(Event.REJECTED_OFFSET_METADATA);
              } else {
                commits.put(group, new Commit(offset, sentMs, run.wallMs()));
              }
            }));
  }

  /** Checks all offsets, and names one that had expired at the end of a pause. */
  Optional<String> overdue(Pause pause) {
    new TreeMap<>(commits).forEach(this::checkKept);
    long limitMs = retentionMs(run.settings.latest(SettingHistory.BROKERS));
    return commits.entrySet().stream()
        .filter(it ->
            run.isFrequent(CoordinatorKeys.OFFSETS_RETENTION_CHECK_MS)
                && pause.untilMs() - it.getValue().confirmedMs() > limitMs)
        .findFirst()
        .map(it -> "the group " + it.getKey() + " has its offset");
  }

  private void checkKept(String group, Commit commit) {
    long found =
        run.complete(
            "an offset is fetched", () -> new Client(run.brokers).fetchOffset(group, topic, 0));
    if (found != commit.offset()) {
      require(
          found == 0
              && run.settings.mayHaveExpired(
                  SettingHistory.BROKERS, commit.sentMs(), GroupOffsets::retentionMs),
          "an offset is kept until it expires",
          () -> "%s has %d instead of %s".formatted(group, found, commit));
      run.events.count(Event.EXPIRED_GROUP_OFFSETS);
      commits.remove(group);
    }
  }

  private static long retentionMs(SettingHistory.View view) {
    return view.get(CoordinatorKeys.OFFSETS_RETENTION_MINUTES) * 60_000L;
  }
}
