package io.dure.broker.coordinator;

import io.dure.log.producer.VerificationGuard;
import io.dure.runtime.loop.Loop;
import io.dure.runtime.partition.api.Partitions.Preparation;
import io.dure.txn.NamedPartition;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Obtains the permission to write records or offsets in a transaction (KIP-890). Unless the
 * transaction is open on a partition, its coordinator is asked, with one request for all such
 * partitions. Confined to the connection's event loop.
 *
 * <pre>
 * prepare ── transaction open ─────────────────────────────────────────▶ write
 *         ├─ needs verification ── coordinator ────────────────────────▶ write with the guard
 *         ├─ previous marker missing ── coordinator, which waits for it ▶ prepare again
 *         └─ stale epoch ── coordinator, which knows the cause ────────▶ reject
 * </pre>
 *
 * <p>A partition cannot tell a timeout from a takeover, so its leader asks the coordinator about a
 * stale epoch. A batch that the marker overtakes after this check receives INVALID_PRODUCER_EPOCH,
 * after which the Java producer can also abort.
 */
public final class TransactionalWrite {
  /** A partition to write to. It receives exactly one call after those of {@link #prepare}. */
  public interface Target {
    NamedPartition name();

    void prepare(Consumer<Preparation> done);

    void write(VerificationGuard guard);

    void rejectedByPartition(Preparation.Rejected rejection);

    void rejectedByCoordinator(WireError error);
  }

  private record Prepared(Target target, Preparation preparation) {}

  private final TransactionVerifier verifier;
  private final TransactionalClient client;
  private final long deadlineMs;
  private final Loop loop;
  private final Runnable done;
  private final List<Prepared> toConfirm = new ArrayList<>();
  private int preparing;
  private boolean hasWaited;

  /**
   * @param done runs once, when every target has been told to write or has been rejected
   */
  public TransactionalWrite(
      TransactionVerifier verifier,
      TransactionalClient client,
      long deadlineMs,
      Loop loop,
      Runnable done) {
    this.verifier = verifier;
    this.client = client;
    this.deadlineMs = deadlineMs;
    this.loop = loop;
    this.done = done;
  }

  public void start(List<Target> targets) {
    preparing = targets.size();
    if (targets.isEmpty()) {
      done.run();
    }
    targets.forEach(target -> target.prepare(preparation -> onPrepared(target, preparation)));
  }

  private void onPrepared(Target target, Preparation preparation) {
    switch (preparation) {
      case Preparation.Open _ -> target.write(VerificationGuard.NONE);
      case Preparation.Rejected it when !needsCoordinator(it.error()) ->
          target.rejectedByPartition(it);
      case Preparation.Rejected _, Preparation.NeedsVerification _ ->
          toConfirm.add(new Prepared(target, preparation));
    }
    preparing--;
    if (preparing > 0) {
      return;
    }
    if (toConfirm.isEmpty()) {
      done.run();
    } else {
      verifier.confirm(
          client.transactionalId(),
          client.producer().id(),
          client.producer().epoch(),
          toConfirm.stream().map(it -> it.target().name()).toList(),
          client.isVersion2(),
          deadlineMs,
          loop,
          this::onConfirmed);
    }
  }

  private boolean needsCoordinator(WireError error) {
    return !hasWaited
        && (error == WireError.CONCURRENT_TRANSACTIONS
            || (error == WireError.INVALID_PRODUCER_EPOCH && client.isVersion2()));
  }

  private void onConfirmed(Map<NamedPartition, WireError> errors) {
    List<Target> again = new ArrayList<>();
    for (Prepared each : toConfirm) {
      Target target = each.target();
      WireError error =
          TransactionalClient.translate(
              errors.getOrDefault(target.name(), WireError.COORDINATOR_NOT_AVAILABLE),
              client.clientId());
      if (each.preparation() instanceof Preparation.Rejected it && isFenced(it, error)) {
        target.rejectedByPartition(it);
      } else if (error != WireError.NONE) {
        target.rejectedByCoordinator(error);
      } else if (each.preparation() instanceof Preparation.NeedsVerification(var guard)) {
        target.write(guard);
      } else {
        // A guard must follow the previous marker and precede the verification.
        again.add(target);
      }
    }
    toConfirm.clear();
    hasWaited = true;
    start(again);
  }

  private static boolean isFenced(Preparation.Rejected rejection, WireError ofCoordinator) {
    return rejection.error() == WireError.INVALID_PRODUCER_EPOCH
        && (ofCoordinator == WireError.PRODUCER_FENCED
            || ofCoordinator == WireError.INVALID_PRODUCER_ID_MAPPING);
  }
}
