package io.dure.backup.admin;

import io.dure.backup.host.Async;
import io.dure.backup.host.Async.Unit;
import io.dure.backup.host.BackupServices;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.broker.operation.Operations;
import io.dure.broker.operation.Permission;
import io.dure.config.TopicKeys;
import io.dure.log.format.BatchFormat;
import io.dure.log.segment.LogSlice;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import io.dure.model.TierUsage;
import io.dure.rpc.BackupAdminRequest.DescribeTiers;
import io.dure.rpc.BackupRequest.MeasureTiers;
import io.dure.runtime.partition.api.LeaderLog;
import io.dure.runtime.partition.api.Partitions.Isolation;
import io.dure.runtime.partition.api.Partitions.Locate;
import io.dure.runtime.partition.api.Partitions.LocateOutcome;
import io.dure.runtime.peer.RequestHandlers;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Reports the {@link TierUsage} of partitions, on the home event loop. Never reads a bucket. */
public record TierReports(BackupServices services) {
  /** Shorter than the time for which the console and the commands wait. */
  private static final long TIMEOUT_MS = 1_500;

  private static final int CONCURRENT_PARTITIONS = 64;

  public void register(Operations table, RequestHandlers peers) {
    table.read(
        DescribeTiers.class,
        Permission.topic(AclOperation.DESCRIBE),
        (request, context, done, _) -> {
          List<String> allowed =
              request.topics().stream()
                  .filter(
                      it -> context.access().allows(AclOperation.DESCRIBE, ResourceType.TOPIC, it))
                  .toList();
          services.home().execute(() -> describe(allowed, done));
        });
    peers.register(
        DescribeTiers.class,
        (request, respond) ->
            services
                .home()
                .execute(() -> describe(request.topics(), it -> respond.accept(Optional.of(it)))));
    peers.register(
        MeasureTiers.class,
        (request, respond) ->
            services
                .home()
                .execute(() -> measure(request.topics(), it -> respond.accept(Optional.of(it)))));
  }

  /** Returns an empty entry for each of these topics that is tiered. */
  private static Map<String, Map<Integer, TierUsage>> tiered(
      ClusterImage image, List<String> names) {
    Map<String, Map<Integer, TierUsage>> topics = new TreeMap<>();
    names.stream()
        .flatMap(name -> image.topic(name).stream())
        .filter(it -> TopicKeys.REMOTE_STORAGE_ENABLE.get(it.configs()))
        .forEach(it -> topics.put(it.name(), new TreeMap<>()));
    return topics;
  }

  private static List<PartitionImage> partitionsOf(ClusterImage image, String topic) {
    return image.topic(topic).map(TopicImage::partitions).orElse(List.of());
  }

  private void describe(List<String> names, Consumer<DescribeTiers.Response> done) {
    ClusterImage image = services.image();
    Map<String, Map<Integer, TierUsage>> topics = tiered(image, names);
    var request = new MeasureTiers(List.copyOf(topics.keySet()));
    List<NodeId> leaders =
        topics.keySet().stream()
            .flatMap(name -> partitionsOf(image, name).stream())
            .flatMap(it -> it.leader().stream())
            .distinct()
            .toList();
    Async.all(
            leaders,
            leader ->
                services
                    .request(leader, request, TIMEOUT_MS)
                    .accept(it -> topics.forEach((name, all) -> all.putAll(it.of(name))))
                    .orElse(Unit.UNIT, _ -> {}))
        .andAlways(() -> done.accept(new DescribeTiers.Response(topics)));
  }

  private void measure(List<String> names, Consumer<DescribeTiers.Response> done) {
    ClusterImage image = services.image();
    Map<String, Map<Integer, TierUsage>> topics = tiered(image, names);
    record Led(PartitionId id, Map<Integer, TierUsage> results) {}
    List<Led> led =
        topics.entrySet().stream()
            .flatMap(topic ->
                partitionsOf(image, topic.getKey()).stream()
                    .filter(it -> it.leader().equals(Optional.of(services.self())))
                    .map(it -> new Led(it.id(), topic.getValue())))
            .toList();
    Async.each(
            led,
            CONCURRENT_PARTITIONS,
            it ->
                usage(it.id())
                    .accept(usage -> it.results().put(it.id().index(), usage))
                    .orElse(Unit.UNIT, _ -> {}))
        .andAlways(() -> done.accept(new DescribeTiers.Response(topics)));
  }

  private Async<TierUsage> usage(PartitionId id) {
    Async<LocateOutcome> located =
        (done, _) ->
            services.partitions().locate(id, new Locate.Uploaded(false), -1, services.home(), done);
    return located.then(outcome -> {
      long offset = outcome instanceof LocateOutcome.Found found ? found.offset() : -1;
      long wallMs = services.wallMs();
      return services.onLog(
          id,
          log ->
              new TierUsage(
                  log.sizeBytes(),
                  log.remoteRange().sizeBytes(),
                  services.partitions().leaderLog(id).flatMap(it -> ageMs(it, offset, wallMs))));
    });
  }

  /** Returns the age of the first batch from {@code offset} on, or 0 if there is none. */
  private static Optional<Long> ageMs(LeaderLog log, long offset, long wallMs) {
    if (offset < 0) {
      return Optional.empty();
    }
    long next = Math.max(offset, log.startOffset());
    while (next < log.highWatermark()) {
      LogSlice slice = log.read(next, 1, Isolation.READ_UNCOMMITTED).slice();
      if (slice.sizeBytes() == 0) {
        return Optional.empty();
      } else if (!slice.isEmptyBatch()) {
        ByteBuffer header = ByteBuffer.allocate(BatchFormat.HEADER_BYTES);
        slice.file().read(slice.position(), header);
        long timeMs = BatchFormat.firstTimestamp(header, 0);
        return timeMs < 0 ? Optional.empty() : Optional.of(Math.max(0, wallMs - timeMs));
      }
      next = slice.end();
    }
    return Optional.of(0L);
  }
}
