package io.dure.sim.mirror;

import io.dure.broker.request.Cluster;
import io.dure.metadata.MirrorImage;
import io.dure.model.MirrorFinding;
import io.dure.rpc.CopyProgress;
import io.dure.rpc.MirrorRequest;
import io.dure.rpc.SyncStatus;
import io.dure.rpc.Verification;
import io.dure.sim.SimRng;
import io.dure.sim.node.FaultyCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Checks what the mirror reports: lag, verification, and writes to the source after a switch. */
final class ReportRules {
  /** The time without any response from the source after which the lag must be unknown. */
  static final long SILENCE_MS = 2_500;

  private static final long REQUEST_TIMEOUT_MS = 5_000;

  private final FaultyCluster cluster;
  private final Brokers brokers;
  private final Copies copies;
  private final Coverage coverage;
  private final SimRng rng;
  private boolean hasHung;

  ReportRules(
      FaultyCluster cluster, Brokers brokers, Copies copies, Coverage coverage, SimRng rng) {
    this.cluster = cluster;
    this.brokers = brokers;
    this.copies = copies;
    this.coverage = coverage;
    this.rng = rng;
  }

  /** Checks the lag on all nodes, and sometimes verifies a partition. */
  void act() {
    copies
        .mirror()
        .ifPresent(mirror ->
            brokers.running().forEach(it -> it.sim.loop().execute(() -> checkLag(it, mirror))));
    checkNoneHangs();
    if (rng.below(8) == 0 && !copies.readOnly().isEmpty()) {
      CopiedLog log = rng.pick(rng.pick(copies.readOnly()).logs);
      verify(
          log,
          newRun(),
          0,
          result ->
              log.require(
                  result.state() != Verification.State.DIFFERENT || mayDiffer(log),
                  "a correct copy is not reported as different",
                  result::toString));
    }
  }

  /** A truncation can remove a marker, and so leave a transaction that no coordinator had. */
  private void checkNoneHangs() {
    for (MirrorFinding found : hanging()) {
      boolean isIntact =
          copies.logs().stream()
              .anyMatch(it ->
                  concerns(found, it)
                      && it.original.truncatedUs <= 0
                      && !it.topic.original.deleted);
      Rules.require(
          hasHung || !found.blocking() || !isIntact,
          "a transaction that its coordinator has does not hang",
          found::message);
    }
  }

  private static boolean concerns(MirrorFinding finding, CopiedLog log) {
    return finding.name().equals(log.topic.state.name() + "-" + log.id.index());
  }

  private List<MirrorFinding> hanging() {
    return brokers.status().stream()
        .flatMap(it -> it.problemCodes().stream())
        .filter(it -> it.message().contains("a hanging transaction"))
        .toList();
  }

  /** Waits until the status names the hanging transaction of a log, without any promotion. */
  void awaitHanging(CopiedLog log) {
    hasHung = true;
    long offset = log.original.lastStable();
    cluster.await(
        () -> "the hanging transaction of %s is reported: %s".formatted(log, brokers.status()),
        MirrorWorld.TIMEOUT_MS,
        () -> hanging().stream().anyMatch(it -> concerns(it, log) && it.amount() == offset));
    coverage.count(Coverage.Case.HANGING_TRANSACTIONS);
  }

  static boolean mayDiffer(CopiedLog log) {
    SourceTopic topic = log.topic.original;
    return log.topic.isWritable()
        || topic.deleted
        || topic.expiresTombstones()
        || topic.hasChangedPolicy()
        || log.original.servedCorrupt
        || log.original.servedTruncatedUs >= log.topic.createdUs;
  }

  private void checkLag(Brokers.Broker broker, MirrorImage mirror) {
    long silentMs = broker.contacts.silenceMs();
    broker
        .mirrors
        .copiers()
        .progress(mirror.id())
        .forEach((id, progress) -> {
          copies.log(id).ifPresent(log -> checkContact(broker, log, progress));
          if (silentMs > SILENCE_MS) {
            Rules.require(
                progress.lag().isEmpty() && !progress.behindMs().equals(Optional.of(0L)),
                "the lag of an unreachable source is unknown",
                () ->
                    "%s reports %s after %d ms of silence"
                        .formatted(broker.sim.id(), progress, silentMs));
            coverage.count(Coverage.Case.UNKNOWN_LAGS);
          }
        });
  }

  /** The status and a failover describe the source as it was at the last contact. */
  private void checkContact(Brokers.Broker broker, CopiedLog log, CopyProgress progress) {
    if (progress.contactAgeMs().isEmpty() || progress.sourceEnd().isEmpty()) {
      return;
    }
    SourceLog original = log.original;
    long contactUs = broker.contacts.earliestUs(progress.contactAgeMs().get());
    long committed = original.committedSince(contactUs);
    Supplier<String> details =
        () ->
            "%s reports %s, but the source had reached offset %d"
                .formatted(broker.sim.id(), progress, committed);
    log.require(
        progress.sourceEnd().get() >= committed,
        "the source's end is that of the last contact",
        details);
    if (progress.lag().equals(Optional.of(0L)) && progress.problem().isEmpty()) {
      boolean isComparable =
          original.truncatedUs < contactUs && progress.end() == log.committedEnd();
      log.require(
          progress.end() >= committed
              && (!isComparable || log.isPrefixOf(original.lineage(), original.start())),
          "a copy that is in sync has the source's records",
          details);
      coverage.count(Coverage.Case.REPORTS_IN_SYNC);
    }
  }

  private UUID newRun() {
    return new UUID(rng.nextLong(), rng.nextLong());
  }

  private void verify(CopiedLog log, UUID run, int part, Consumer<Verification> done) {
    Optional<Brokers.Broker> leader = brokers.leaderOf(log.id);
    if (leader.isEmpty()) {
      done.accept(Verification.failed("no leader"));
      return;
    }
    Cluster view = leader.get().view;
    view.requests()
        .request(
            view.self(),
            new MirrorRequest.Verify(log.id, run, part, false),
            view.nowMs() + REQUEST_TIMEOUT_MS,
            leader.get().sim.loop(),
            response -> {
              Verification result = response.orElseGet(() -> Verification.failed("no response"));
              if (result.state() == Verification.State.RUNNING) {
                verify(log, run, part + 1, done);
              } else {
                done.accept(result);
              }
            });
  }

  /**
   * Waits until a verification finds that a complete and correct copy is equal, or reports the
   * transaction that prevents the comparison.
   */
  void awaitEqual(CopiedLog log) {
    var results = new ArrayList<Verification>();
    verifyUntilDecided(log, results);
    cluster.await(
        () -> "%s is verified: %s".formatted(log, results.stream().distinct().toList()),
        MirrorWorld.TIMEOUT_MS,
        () -> results.stream().anyMatch(it -> isDecided(log, it)));
    if (isBlocked(log, results.getLast()) || log.topic.original.hasChangedPolicy()) {
      return;
    }
    log.require(
        results.getLast().state() == Verification.State.EQUAL,
        "a correct copy is verified as equal",
        results.getLast()::toString);
    coverage.count(Coverage.Case.EQUAL_VERIFICATIONS);
  }

  private static boolean isDecided(CopiedLog log, Verification result) {
    return result.state() != Verification.State.FAILED || isBlocked(log, result);
  }

  /**
   * An open transaction whose first record is deleted blocks all committed reads on the source. The
   * copy may never have had that record, so its last stable offset can be higher.
   */
  private static boolean isBlocked(CopiedLog log, Verification result) {
    return isBeforeGap(log, result)
        || startsWithOpenTransaction(log, result)
        || (result.state() == Verification.State.FAILED
            && result.detail().contains("open transaction")
            && log.topic.original.mayBeCompacted()
            && log.original.transactions().open().values().stream()
                .anyMatch(it -> it.getFirst().base() < log.original.start()));
  }

  /** A compacted copy is read up to its last stable offset, so nothing may be compared. */
  private static boolean startsWithOpenTransaction(CopiedLog log, Verification result) {
    return result.detail().contains("no records to compare")
        && log.topic.original.mayBeCompacted()
        && log.original.transactions().open().values().stream()
            .anyMatch(it -> it.getFirst().base() <= result.from());
  }

  /** A committed read cannot cross a gap that ends at the first record of an open transaction. */
  private static boolean isBeforeGap(CopiedLog log, Verification result) {
    SourceLog original = log.original;
    return result.state() == Verification.State.FAILED
        && result.detail().contains("returned no records")
        && original.lastStable() < original.end()
        && Optional.ofNullable(original.stored().higherEntry(result.position()))
            .filter(it -> it.getValue().batch().base() >= original.lastStable())
            .isPresent();
  }

  private void verifyUntilDecided(CopiedLog log, List<Verification> results) {
    verify(
        log,
        newRun(),
        0,
        result -> {
          results.add(result);
          if (!isDecided(log, result)) {
            cluster.scheduler().afterMs(50, () -> verifyUntilDecided(log, results));
          }
        });
  }

  /** Waits until the coordinator reports that the source has grown beyond a writable partition. */
  void awaitGrowth(CopiedLog log) {
    var growth =
        new SyncStatus.Growth(
            log.topic.state.name(),
            log.id.index(),
            log.seal().orElseThrow().end(),
            log.original.end());
    cluster.await(
        () -> "%s is reported: %s".formatted(growth, brokers.status()),
        MirrorWorld.TIMEOUT_MS,
        () -> brokers.status().filter(it -> it.grown().contains(growth)).isPresent());
  }
}
