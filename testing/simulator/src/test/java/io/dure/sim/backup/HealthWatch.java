package io.dure.sim.backup;

import static io.dure.sim.Violation.require;

import io.dure.base.PartitionId;
import io.dure.broker.request.Cluster;
import io.dure.model.BackupHealth;
import io.dure.model.BackupHealth.Damage;
import io.dure.model.BackupStatus;
import io.dure.rpc.BackupAdminRequest;
import io.dure.rpc.BackupRequest;
import io.dure.sim.broker.CompleteBrokers;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/** Polls the status of a cluster's backup, and checks that all damage in it has a cause. */
final class HealthWatch {
  private static final long POLL_MS = 120;
  private static final long ACCEPT_TIMEOUT_MS = 1_000;

  private final Deployment site;
  private final List<BiPredicate<PartitionId, Long>> causes = new ArrayList<>();
  private final Set<Damage> accepted = new LinkedHashSet<>();
  private Optional<BackupStatus> status = Optional.empty();
  private boolean hasSeenDamage;

  HealthWatch(Deployment site) {
    this.site = site;
    causes.add(this::hasFlawedChunk);
  }

  void start() {
    site.brokers.call(new BackupAdminRequest.DescribeBackup()).run(this::onStatus, _ -> {});
    site.scheduler.afterMs(POLL_MS, this::start);
  }

  /** Adds a further reason for which an offset of a partition may be reported. */
  void permit(BiPredicate<PartitionId, Long> cause) {
    causes.add(cause);
  }

  Optional<BackupStatus> status() {
    return status;
  }

  Optional<BackupHealth> health() {
    return status.flatMap(BackupStatus::health);
  }

  List<Damage> damage() {
    return health().map(BackupHealth::damage).orElse(List.of());
  }

  boolean hasSeenDamage() {
    return hasSeenDamage;
  }

  /** Returns whether a check that began at this time or later has left no damage. */
  boolean isIntactSince(long wallMs) {
    return health()
        .filter(it -> it.damagedRanges() == 0)
        .flatMap(BackupHealth::checkedMs)
        .filter(it -> it >= wallMs)
        .isPresent();
  }

  private void onStatus(BackupStatus next) {
    status = Optional.of(next);
    require(
        site.store.contents().hasHidden()
            || health().filter(it -> it.missingPoints() > 0).isEmpty(),
        "only points that have disappeared are reported as missing",
        next::toString);
    for (Damage damage : damage()) {
      hasSeenDamage = true;
      site.log(() -> "the status has " + damage);
      require(
          LongStream.range(damage.from(), damage.end())
              .allMatch(offset -> causes.stream().anyMatch(it -> it.test(idOf(damage), offset))),
          "only the offsets of lost objects are reported as damage",
          () -> damage + " after the loss of " + site.store.contents().everFlawed());
    }
  }

  private static PartitionId idOf(Damage damage) {
    return new PartitionId(damage.topicId(), damage.partition());
  }

  /** A lost chunk also costs the earlier records whose transactions had not ended before it. */
  private boolean hasFlawedChunk(PartitionId id, long offset) {
    return site.store.contents().everFlawed().stream()
        .flatMap(it -> Deployment.chunkAt(it).stream())
        .filter(it -> it.partition().equals(id) && offset < it.chunk().end())
        .anyMatch(it -> offset >= site.committed(id).lastStableAt(it.chunk().from()));
  }

  /** Requests that the controller give up the ranges that consumers cannot read. */
  void acceptUnreadable() {
    for (Damage damage : damage().stream().filter(Damage::isUnreadable).toList()) {
      accepted.add(damage);
      var request = new BackupRequest.Accept(idOf(damage), damage.from(), damage.end());
      site.log(request::toString);
      site.brokers.any().ifPresent(it -> it.sim().loop().execute(() -> send(it, request)));
    }
  }

  private void send(CompleteBrokers.Broker broker, BackupRequest.Accept request) {
    Cluster view = broker.view();
    Consumer<Optional<BackupRequest.Accept.Response>> done =
        response -> {
          site.log(response::toString);
          response.filter(it -> it.offsets() > 0).ifPresent(_ -> site.count("gaps accepted"));
        };
    long deadlineMs = view.nowMs() + ACCEPT_TIMEOUT_MS;
    view.controller()
        .ifPresent(
            it -> view.requests().request(it, request, deadlineMs, broker.sim().loop(), done));
  }

  /** Returns whether the operator has agreed to lose an offset. */
  boolean isAccepted(PartitionId id, long offset) {
    return accepted.stream()
        .anyMatch(it -> idOf(it).equals(id) && it.from() <= offset && offset < it.end());
  }
}
