package io.dure.sim.combined;

import static io.dure.sim.Violation.require;

import io.dure.backup.format.RestorePoint;
import io.dure.model.PointRef;
import io.dure.model.RestoreOptions;
import io.dure.rpc.BackupAdminRequest;
import io.dure.runtime.loop.Async;
import io.dure.sim.queue.History;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Destroys a cluster, and restores one of its points into a new one.
 *
 * @param sinceMs the wall-clock time from which the applications have used the old cluster
 */
record Restore(Run run, Workload workload, long sinceMs) {
  Cut into(Site target) {
    Site source = workload.site;
    run.await("a restore point has all topics", () -> !candidates().isEmpty());
    workload.destroy();
    RestorePoint point = run.rng().pick(candidates());
    target.start();
    if (run.rng().chance(500)) {
      new Operator(run, target).createInternalTopics();
    }
    Optional<ExistingTopic> existing =
        run.rng().chance(400) ? Optional.of(new ExistingTopic(run, target)) : Optional.empty();
    target.mayFailWithin(200);
    target.log(() -> "is restored from " + point);
    var request =
        new BackupAdminRequest.RestoreBackup(
            new PointRef(source.url(), point.name()),
            existing.isPresent() ? ExistingTopic.EXCLUDED : RestoreOptions.CLUSTER,
            false);
    run.retry(
        "the restore begins",
        () ->
            target.clientImage().backup().restore().isPresent()
                ? Async.DONE
                : target.brokers.call(request).accept(_ -> {}));
    run.poll(
        "the restore finishes",
        () -> target.brokers.call(new BackupAdminRequest.DescribeBackup()),
        _ -> target.clientImage().backup().restore().filter(it -> !it.isRunning()).isPresent());
    require(target.hasAllTopics(), "all topics are restored", point::name);
    if (existing.isPresent()) {
      existing.get().finish();
      new Operator(run, target).setQuotas();
    }
    require(
        target.clientImage().quotas().isEmpty() == source.clientImage().quotas().isEmpty(),
        "the quotas are restored",
        point::name);
    Map<Partition, Long> ends = new LinkedHashMap<>();
    for (Partition partition : run.profile().partitions()) {
      ends.put(
          partition, Objects.requireNonNull(point.partitions().get(source.idOf(partition))).end());
    }
    long startNs = (point.timeMs() - History.WALL_ORIGIN_MS) * History.NS_PER_MS;
    return new Cut(ends, startNs, source.storedNs(point), true);
  }

  /** Returns the points in which no topic is deleted or omitted. */
  private List<RestorePoint> candidates() {
    return workload.site.points().stream()
        .filter(it -> it.timeMs() > sinceMs && it.omissions().isEmpty())
        .filter(
            point -> point.topics().stream().noneMatch(it -> it.kind() == RestorePoint.Kind.HIDDEN))
        .toList();
  }
}
