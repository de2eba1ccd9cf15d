package io.dure.sim.history;

import io.dure.base.PartitionId;
import io.dure.config.BackupKeys;
import io.dure.config.Scope;
import io.dure.config.Setting;
import io.dure.config.Settings;
import io.dure.config.TopicKeys;
import io.dure.runtime.loop.Async;
import io.dure.sim.broker.Client;
import io.dure.sim.history.SettingHistory.View;
import io.dure.sim.settings.ConfigRequests;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FindCoordinatorRequest;

/** Starts the brokers, creates topics and changes settings, all with drawn values. */
record Operator(Run run) {
  /** A simulated disk holds a preallocated segment in memory. */
  private static final int MAX_PREALLOCATED_BYTES = 8_000;

  /** The time in which all event loops apply the metadata that their broker has published. */
  private static final long PROPAGATION_MS = 200;

  /** The startup settings that apply unless they are drawn. They keep a run short. */
  private static final Map<String, String> BASELINE =
      Map.of(
          "log.segment.bytes", "4000",
          "log.retention.check.interval.ms", "100",
          "log.cleaner.backoff.ms", "50",
          "log.scrub.interval.ms", "3600000",
          "restore.window.ms", "86400000",
          "group.consumer.heartbeat.interval.ms", "500",
          "offsets.topic.num.partitions", "1",
          "offsets.retention.check.interval.ms", "200",
          "transaction.state.log.num.partitions", "1",
          "transaction.remove.expired.transaction.cleanup.interval.ms", "200");

  /** The settings that decide the most, and that a new topic therefore has more often. */
  private static final List<Setting<?>> FREQUENT =
      List.of(
          TopicKeys.RETENTION_MS,
          TopicKeys.RETENTION_BYTES,
          TopicKeys.INTERNAL_SEGMENT_BYTES,
          TopicKeys.SEGMENT_MS,
          TopicKeys.DELETE_RETENTION_MS,
          TopicKeys.MIN_CLEANABLE_DIRTY_RATIO,
          TopicKeys.MIN_COMPACTION_LAG_MS,
          TopicKeys.MAX_COMPACTION_LAG_MS,
          TopicKeys.TIMESTAMP_AFTER_MAX_MS);

  void start(boolean hasBackup) {
    Map<String, String> file = new TreeMap<>(BASELINE);
    if (hasBackup) {
      file.put(BackupKeys.URL.key(), RestorePoints.URL);
      file.put(BackupKeys.INTERVAL_MS.key(), "400");
    }
    file.putAll(run.draws.subset(Scope.NODE));
    configure(file);
    run.cluster.start(run);
    run.await("the backup has begun", () -> !hasBackup || run.image().backup().claim().isPresent());
  }

  void restartWithOtherSettings() {
    Map<String, String> file = new TreeMap<>(run.settings.latest(SettingHistory.BROKERS).startup());
    run.draws.changes(Scope.NODE).forEach((key, value) -> value.ifPresent(it -> file.put(key, it)));
    configure(file);
    run.cluster.nodes().forEach(it -> run.cluster.restart(it, run.rng.between(1, 50)));
    run.events.count(Event.RESTARTS_WITH_OTHER_SETTINGS);
  }

  private void configure(Map<String, String> file) {
    run.log(() -> "brokers start with " + file);
    run.settings.request(SettingHistory.STARTUP, file);
    run.cluster.configure(file);
  }

  /** Waits until all brokers apply the changes, which must have been acknowledged. */
  void awaitSettings() {
    long offset = run.image().endOffset();
    run.await(
        "all brokers have the settings",
        () ->
            run.cluster.nodes().stream()
                .allMatch(node ->
                    run.cluster
                        .process(node)
                        .filter(it -> it.node().image().endOffset() >= offset)
                        .isPresent()));
    run.scheduler.runForMs(PROPAGATION_MS);
    run.settings.confirm();
  }

  /** Creates a topic with one partition. Draws other settings until they are accepted. */
  PartitionId createTopic(String name, boolean prefersTiers) {
    View before = run.settings.latest(name);
    Errors outcome;
    do {
      Map<String, String> own = drawTopic(prefersTiers && run.rng.chance(900));
      outcome = predict(name, own, SettingRules.acceptsTopic(before, before.withOwn(own)));
      create(name, own, outcome);
    } while (outcome != Errors.NONE);
    run.await(name + " exists", () -> run.image().topic(name).isPresent());
    return new PartitionId(run.image().topic(name).orElseThrow().id(), 0);
  }

  private Map<String, String> drawTopic(boolean isTiered) {
    Map<String, String> own = run.draws.subset(Scope.TOPIC);
    Consumer<Setting<?>> draw = it -> own.put(it.key(), run.draws.value(it));
    FREQUENT.stream().filter(_ -> run.rng.chance(350)).forEach(draw);
    if (isTiered) {
      own.put(TopicKeys.REMOTE_STORAGE_ENABLE.key(), "true");
      draw.accept(
          run.rng.chance(500) ? TopicKeys.LOCAL_RETENTION_MS : TopicKeys.LOCAL_RETENTION_BYTES);
      if (run.rng.chance(500)) { // most drawn limits would keep the few records on the disks
        own.put(TopicKeys.LOCAL_RETENTION_BYTES.key(), "0");
      }
    } else if (run.rng.chance(800)) {
      draw.accept(TopicKeys.CLEANUP_POLICY);
    }
    limitPreallocation(own);
    return own;
  }

  private static void limitPreallocation(Map<String, String> own) {
    if (TopicKeys.PREALLOCATE.get(own)
        && TopicKeys.INTERNAL_SEGMENT_BYTES.get(own) > MAX_PREALLOCATED_BYTES) {
      own.put(TopicKeys.INTERNAL_SEGMENT_BYTES.key(), Integer.toString(MAX_PREALLOCATED_BYTES));
    }
  }

  private void create(String name, Map<String, String> own, Errors predicted) {
    var topic =
        new CreateTopicsRequestData.CreatableTopic()
            .setName(name)
            .setNumPartitions(1)
            .setReplicationFactor((short) -1);
    own.forEach((key, value) ->
        topic
            .configs()
            .add(new CreateTopicsRequestData.CreatableTopicConfig().setName(key).setValue(value)));
    var request = new CreateTopicsRequestData().setTimeoutMs(1_000);
    request.topics().add(topic);
    run.complete(
        name + " is created",
        () ->
            run.brokers
                .<CreateTopicsResponseData>call(run.brokers.any(), 7, request)
                .map(it -> it.topics().iterator().next().errorCode())
                .accept(code ->
                    Run.expect(
                        predicted,
                        code == Errors.TOPIC_ALREADY_EXISTS.code() ? Errors.NONE.code() : code,
                        own)));
  }

  /** Returns a step that changes a few settings. No other change may run at the same time. */
  Async<Async.Unit> change(Scope scope, String name) {
    return Async.defer(() -> {
      View before = run.settings.latest(name);
      Map<String, String> own = new TreeMap<>(before.own());
      run.draws
          .changes(scope)
          .forEach((key, value) -> own.compute(key, (_, _) -> value.orElse(null)));
      // Most random changes would leave the existing overrides alone.
      if (!own.isEmpty()) {
        String key = run.rng.pick(List.copyOf(own.keySet()));
        own.put(key, run.draws.value(Settings.find(scope, key).orElseThrow()));
      }
      if (before.isTiered() && run.rng.chance(150)) {
        own.remove(TopicKeys.REMOTE_STORAGE_ENABLE.key());
        own.put(TopicKeys.REMOTE_LOG_DELETE_ON_DISABLE.key(), "true");
      }
      limitPreallocation(own);
      return replace(scope, name, own);
    });
  }

  /** Replaces all overrides of a resource, unless the model predicts a rejection. */
  Async<Async.Unit> replace(Scope scope, String name, Map<String, String> own) {
    View before = run.settings.latest(name);
    boolean isValid =
        switch (scope) {
          case TOPIC -> SettingRules.acceptsTopic(before, before.withOwn(own));
          case GROUP -> SettingRules.acceptsGroup(before.withOwn(own));
          case BROKER, NODE, CLIENT_METRICS -> true;
        };
    Map<String, Optional<String>> changes = new TreeMap<>();
    before.own().keySet().forEach(key -> changes.put(key, Optional.empty()));
    own.forEach((key, value) -> changes.put(key, Optional.of(value)));
    Errors predicted = predict(name, own, isValid);
    return run.retry(() ->
        ConfigRequests.alter(run.brokers, scope, name, changes)
            .accept(code -> Run.expect(predicted, code, own)));
  }

  private Errors predict(String name, Map<String, String> own, boolean isValid) {
    run.log(() -> "'%s' %s the settings %s".formatted(name, isValid ? "gets" : "must reject", own));
    run.events.count(isValid ? Event.ACCEPTED_SETTINGS : Event.REJECTED_SETTINGS);
    if (isValid) {
      run.settings.request(name, own);
    }
    return isValid ? Errors.NONE : Errors.INVALID_CONFIG;
  }

  /** Creates the internal topic of a kind of coordinator, as a client's first request does. */
  void findCoordinator(FindCoordinatorRequest.CoordinatorType type) {
    var request = new FindCoordinatorRequestData().setKeyType(type.id()).setKey("any");
    run.complete(
        "a coordinator exists",
        () ->
            run.brokers
                .<FindCoordinatorResponseData>call(run.brokers.any(), 3, request)
                .accept(it -> Client.require(it.errorCode())));
  }
}
