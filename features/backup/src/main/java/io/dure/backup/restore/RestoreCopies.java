package io.dure.backup.restore;

import io.dure.backup.host.BackupServices;
import io.dure.backup.host.Failures;
import io.dure.backup.store.BackupException;
import io.dure.backup.store.Workers;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.backup.RestoreImage;
import io.dure.metadata.backup.RestoredTopic;
import io.dure.model.BackupStatus.Problem;
import io.dure.model.PartitionBackup;
import io.dure.rpc.BackupRequest.DescribeCopies;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;

/** Fills the partitions of one restore that this broker leads. Confined to the home event loop. */
public final class RestoreCopies {
  private static final int CONCURRENT_COPIES = 4;
  private static final long MAX_BACKOFF_MS = 5_000;

  private final BackupServices services;
  private final RestoreImage restore;
  private final Set<PartitionId> complete = new LinkedHashSet<>();
  private final Map<PartitionId, PartitionRestore> copies = new HashMap<>();
  private final Set<PartitionId> running = new HashSet<>();
  private final Map<PartitionId, Long> retryMs = new HashMap<>();
  private final Map<PartitionId, BackupException> problems = new LinkedHashMap<>();
  private final Queue<PartitionId> waiting = new ArrayDeque<>();
  private final Failures failures = new Failures("read the restore point", MAX_BACKOFF_MS);
  private Optional<Source> source = Optional.empty();
  private long openMs = Long.MIN_VALUE;

  private record Source(Map<PartitionId, List<PartitionBackup.Part>> partitions) {}

  public RestoreCopies(BackupServices services, RestoreImage restore) {
    this.services = services;
    this.restore = restore;
  }

  public UUID id() {
    return restore.id();
  }

  public void onTick() {
    long nowMs = services.nowMs();
    if (source.isEmpty() && nowMs >= openMs) {
      open();
    }
    problems.keySet().removeIf(id -> led(id).isEmpty());
    if (source.isPresent() && waiting.isEmpty()) {
      ClusterImage image = services.image();
      image.backup().restoringTopics().stream()
          .flatMap(it -> image.topic(it.id()).orElseThrow().partitions().stream())
          .map(PartitionImage::id)
          .filter(id -> !complete.contains(id) && !running.contains(id) && led(id).isPresent())
          .filter(id -> retryMs.getOrDefault(id, nowMs) <= nowMs)
          .forEach(waiting::add);
    }
    startCopies();
  }

  private void open() {
    openMs = Long.MAX_VALUE;
    services
        .work(
            Workers.Lane.CONTROL,
            () ->
                new Source(OpenedPoint.open(services, restore.from()).parts(restore.from().url())))
        .run(
            it -> {
              source = Optional.of(it);
              failures.clear();
              onTick();
            },
            e -> openMs = services.nowMs() + failures.add(e, services.wallMs()));
  }

  private Optional<RestoredTopic> topicOf(PartitionId id) {
    return services.image().backup().restoring(id.topic()).filter(it -> it.restore().equals(id()));
  }

  private Optional<PartitionImage> led(PartitionId id) {
    Optional<NodeId> self = Optional.of(services.self());
    return services.image().partition(id).filter(it -> it.leader().equals(self));
  }

  private void startCopies() {
    while (running.size() < CONCURRENT_COPIES && !waiting.isEmpty()) {
      PartitionId id = waiting.remove();
      topicOf(id).ifPresent(topic -> led(id).ifPresent(partition -> start(topic, partition)));
    }
  }

  private void start(RestoredTopic topic, PartitionImage partition) {
    PartitionId id = partition.id();
    Source from = source.orElseThrow();
    var backup = from.partitions().get(new PartitionId(topic.sourceId(), id.index()));
    if (backup == null) {
      String problem = "The restore point has been replaced by another with the same name.";
      problems.put(id, BackupException.permanent(problem));
      return;
    }
    var copy = new PartitionRestore(services, partition, topic.sourceId(), backup);
    running.add(id);
    copies.put(id, copy);
    copy.run()
        .always(() -> running.remove(id))
        .run(
            _ -> {
              complete.add(id);
              copies.remove(id);
              problems.remove(id);
              startCopies();
            },
            e -> {
              // The first attempt often precedes the opening of the log.
              boolean isRepeated = retryMs.containsKey(id);
              BackupException failure = BackupException.of(e);
              if (isRepeated || failure.isPermanent()) {
                problems.put(id, failure.in(services.nameOf(id)));
              }
              retryMs.put(id, services.nowMs() + (isRepeated ? MAX_BACKOFF_MS / 5 : 0));
              startCopies();
            });
  }

  public DescribeCopies.Response progress() {
    Map<PartitionId, Long> copied = new LinkedHashMap<>();
    copies.forEach((id, copy) -> copied.put(id, copy.copiedOffsets()));
    Optional<BackupException> worst =
        problems.values().stream().max(Comparator.comparing(BackupException::isPermanent));
    return new DescribeCopies.Response(
        new LinkedHashSet<>(complete),
        copied,
        worst.map(BackupException::text).or(() -> failures.problem().map(Problem::text)),
        worst.filter(BackupException::isPermanent).isPresent()
            || failures.problem().filter(Problem::isPermanent).isPresent());
  }
}
