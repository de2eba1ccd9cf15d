package io.dure.txn;

import io.dure.base.Moment;
import io.dure.coordinator.Decision;
import io.dure.memory.MemoryBudget;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Optional;

/**
 * The state machine for the transactional IDs in one coordinator partition. Its inputs are commands
 * and time; its outputs are records, replies and marker requests. Confined to the event loop of its
 * partition, and rebuilt by replaying the partition's log.
 *
 * <pre>
 *   new ── apply(record) … ──▶ resume(now) ── decide(command), tick(now) … ──▶ dropped
 * </pre>
 *
 * <p>A request that arrives while the previous transaction is still completing waits briefly for
 * it, so its reply may be part of a later decision. The shard uses no clock and no random numbers.
 */
public final class TxnShard {
  private final TxnSettings settings;
  private final TxnTable table;
  private final DelayedTxnRequests delayedTxnRequests = new DelayedTxnRequests();
  private final TxnAdmission admission;
  private final InitProducerIdRules initProducerIdRules;
  private final AddPartitionsRules addPartitionsRules;
  private Optional<CommitHold> hold = Optional.empty();
  private long nextExpiryMs = Long.MAX_VALUE;

  public TxnShard(TxnSettings settings, MemoryBudget memory) {
    this.table = new TxnTable(memory, settings.timeoutSlackMs());
    this.admission = new TxnAdmission(settings, table);
    this.settings = settings;
    this.initProducerIdRules = new InitProducerIdRules(settings, admission);
    this.addPartitionsRules = new AddPartitionsRules(settings, admission);
  }

  /**
   * Applies a record during log replay. Must not be called after {@link #resume}, because later
   * decisions are applied as they are made.
   */
  public void apply(TxnRecord record) {
    table.apply(record);
  }

  /**
   * Finishes the replay. Prepared transactions may be missing markers, so all of their markers are
   * requested again.
   */
  public Decision<TxnRecord, TxnResponse, MarkerRequest> resume(Moment now) {
    var turn = new TxnDecisionBuilder(table, now);
    table.memory().markLoaded();
    nextExpiryMs = now.nowMs() + settings.expiryCheckMs();
    table.startTimeouts(now);
    for (TxnResponse.Entry each : table.all()) {
      if (each.transaction().state().isEnding()) {
        turn.finish(each.transactionalId(), each.transaction());
      }
    }
    return turn.done();
  }

  /** Processes a command. The reply for {@code ticket} is part of this decision or a later one. */
  public Decision<TxnRecord, TxnResponse, MarkerRequest> decide(
      long ticket, TxnCommand command, Moment now) {
    var turn = new TxnDecisionBuilder(table, now);
    decide(
        new DelayedTxnRequests.Parked(ticket, command, now.nowMs() + settings.maxWaitMs()), turn);
    return turn.done();
  }

  private void decide(DelayedTxnRequests.Parked request, TxnDecisionBuilder turn) {
    switch (request.command()) {
      case TxnCommand.Init c ->
          settle(c.transactionalId(), request, initProducerIdRules.decide(c, turn), turn);
      case TxnCommand.Add c ->
          settle(c.transactionalId(), request, addPartitionsRules.add(c, turn), turn);
      case TxnCommand.Verify c ->
          settle(c.transactionalId(), request, addPartitionsRules.verify(c, turn), turn);
      case TxnCommand.End c when c.commit() && hold.isPresent() -> hold.get().defer(request);
      case TxnCommand.End c ->
          settle(c.transactionalId(), request, EndTxnRules.decide(c, turn), turn);
      case TxnCommand.MarkersWritten c -> complete(c, turn);
      case TxnCommand.Hold c -> {
        endHold(turn);
        hold = Optional.of(new CommitHold(c.cut(), request.ticket(), table, turn));
      }
      case TxnCommand.Release c -> {
        Optional<CommitHold> own = hold.filter(it -> it.isFor(c.cut()));
        turn.reply(
            request.ticket(),
            own.map(it -> it.outcome(turn)).orElse(new TxnResponse.Held(false, 0)));
        own.ifPresent(_ -> endHold(turn));
      }
      case TxnCommand.Describe c ->
          turn.reply(request.ticket(), new TxnResponse.Described(table.find(c.transactionalId())));
      case TxnCommand.ListAll _ ->
          turn.reply(request.ticket(), new TxnResponse.Listed(table.all()));
    }
  }

  private void endHold(TxnDecisionBuilder turn) {
    List<DelayedTxnRequests.Parked> deferred = hold.map(it -> it.end(turn)).orElse(List.of());
    hold = Optional.empty();
    deferred.forEach(commit -> decide(commit, turn));
  }

  private void settle(
      String transactionalId,
      DelayedTxnRequests.Parked request,
      TxnRuleResult txnRuleResult,
      TxnDecisionBuilder turn) {
    switch (txnRuleResult) {
      case TxnRuleResult.Answered(TxnResponse response) -> turn.reply(request.ticket(), response);
      case TxnRuleResult.Deferred _ -> {
        boolean unfinished =
            table.find(transactionalId).filter(t -> t.state().isEnding()).isPresent();
        if (!unfinished) {
          // The command aborted a transaction without partitions, which needs no markers, so the
          // command can proceed.
          decide(request, turn);
        } else if (request.untilMs() <= turn.nowMs()
            || !delayedTxnRequests.add(transactionalId, request)) {
          turn.reply(request.ticket(), concurrent(request.command()));
        }
      }
    }
  }

  /** Returns the error that causes clients to retry promptly and indefinitely. */
  private static TxnResponse concurrent(TxnCommand command) {
    WireError error = WireError.CONCURRENT_TRANSACTIONS;
    return switch (command) {
      case TxnCommand.Add add -> TxnResponse.Partitions.all(add.partitions(), error);
      case TxnCommand.Verify verify -> TxnResponse.Partitions.all(verify.partitions(), error);
      default -> TxnResponse.ProducerResult.rejected(error);
    };
  }

  /**
   * Completes a transaction whose markers are written. A report for any transaction other than the
   * current one is stale and is ignored.
   */
  private void complete(TxnCommand.MarkersWritten written, TxnDecisionBuilder turn) {
    String id = written.transactionalId();
    Optional<Transaction> ending =
        table.find(id).filter(t -> t.state().isEnding() && t.producer().equals(written.producer()));
    if (ending.isPresent()) {
      turn.store(id, ending.get().completed(turn.wallMs()));
      hold.ifPresent(it -> it.onCompleted(id, turn));
      delayedTxnRequests.removeAll(id).forEach(parked -> decide(parked, turn));
    }
  }

  /**
   * Aborts timed-out transactions, responds to requests that have waited too long, and removes
   * expired transactional IDs.
   */
  public Decision<TxnRecord, TxnResponse, MarkerRequest> tick(Moment now) {
    var turn = new TxnDecisionBuilder(table, now);
    if (hold.filter(it -> it.isExpired(now.nowMs())).isPresent()) {
      endHold(turn);
    }
    for (String id : table.overdue(now.nowMs())) {
      Transaction ongoing = table.find(id).orElseThrow();
      turn.conclude(id, ongoing.timedOut(now.wallMs()));
    }
    delayedTxnRequests
        .removeExpired(now.nowMs())
        .forEach(parked -> turn.reply(parked.ticket(), concurrent(parked.command())));
    if (now.nowMs() >= nextExpiryMs) {
      nextExpiryMs = now.nowMs() + settings.expiryCheckMs();
      if (now.wallIsPlausible()) {
        expire(turn);
        admission.onExpiry();
      }
    }
    return turn.done();
  }

  private void expire(TxnDecisionBuilder turn) {
    for (TxnResponse.Entry each : table.all()) {
      if (each.transaction().isIdle()
          && each.transaction().updateMs() + settings.expirationMs() <= turn.wallMs()) {
        turn.forget(each.transactionalId());
      }
    }
  }
}
