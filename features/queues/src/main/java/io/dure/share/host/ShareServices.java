package io.dure.share.host;

import io.dure.base.Clock;
import io.dure.base.Moment;
import io.dure.base.Rng;
import io.dure.broker.coordinator.Coordinators;
import io.dure.broker.request.BrokerSettings;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.Delegation;
import io.dure.broker.request.InternalTopics;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.TopicImage;
import io.dure.metadata.TopicSettings;
import io.dure.rpc.ShareKey;
import io.dure.rpc.ShareRequest;
import io.dure.runtime.loop.Loop;
import io.dure.runtime.partition.api.Partitions;
import io.dure.runtime.partition.api.Partitions.Locate;
import io.dure.runtime.partition.api.Partitions.LocateOutcome;
import io.dure.share.core.ShareDefaults;
import io.dure.share.core.ShareSettings;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** The dependencies of the share-partitions of one event loop. */
record ShareServices(
    Cluster cluster,
    Partitions partitions,
    ShareDefaults defaults,
    BrokerSettings settings,
    Delegation delegation,
    QueueMemory memory,
    ReadAhead readAhead,
    Clock clock,
    Rng rng,
    Loop loop) {

  /** The time after which a request to another node is considered lost. */
  static final int REQUEST_TIMEOUT_MS = 2_000;

  /** The delay before a request that was lost or rejected temporarily is repeated. */
  static final int RETRY_MS = 50;

  Moment now() {
    return Moment.of(clock);
  }

  TopicSettings settingsOf(ClusterImage image, TopicImage topic) {
    return TopicSettings.effective(topic, image, cluster.self(), settings.staticDefaults());
  }

  ShareSettings settingsOf(ShareKey key) {
    return defaults.forGroup(cluster.image(), key.groupId());
  }

  /** Looks up an offset in a partition that this node leads. Runs exactly one of the callbacks. */
  void locate(ShareKey key, Locate what, LongConsumer found, Runnable failed) {
    partitions.locate(
        key.partition(),
        what,
        -1,
        loop,
        outcome -> {
          switch (outcome) {
            case LocateOutcome.Found it -> found.accept(it.offset());
            case LocateOutcome.Rejected _ -> failed.run();
          }
        });
  }

  /** Returns the name of a share-partition for log messages. */
  String nameOf(ShareKey key) {
    String topic =
        cluster
            .image()
            .topic(key.partition().topic())
            .map(TopicImage::name)
            .orElseGet(() -> key.partition().topic().toString());
    return "share group %s on %s-%d".formatted(key.groupId(), topic, key.partition().index());
  }

  /** Sends a request to a group's coordinator once. The response is empty if it is lost. */
  <R> void requestCoordinator(String groupId, ShareRequest<R> request, Consumer<Optional<R>> done) {
    Coordinators.partitionFor(cluster.image(), InternalTopics.OFFSETS, groupId)
        .flatMap(cluster::leaderForClients)
        .ifPresentOrElse(
            coordinator ->
                cluster
                    .requests()
                    .request(
                        coordinator.leader(),
                        request,
                        clock.nowMs() + REQUEST_TIMEOUT_MS,
                        loop,
                        done),
            () -> loop.execute(() -> done.accept(Optional.empty())));
  }
}
