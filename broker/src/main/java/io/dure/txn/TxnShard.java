package io.dure.txn;

import io.dure.base.MemoryAllowance;
import io.dure.base.Moment;
import io.dure.coordinator.Decision;
import io.dure.wire.WireError;
import java.util.Optional;

/**
 * The transactional ids of one coordinator partition, as a state machine: it takes commands and the
 * time, and returns records, replies and requests for markers. Confined to the event loop of its
 * partition; rebuilt by replaying the partition's log.
 *
 * <pre>
 *   new ── apply(record) … ──▶ resume(now) ── decide(command), tick(now) … ──▶ dropped
 * </pre>
 *
 * <p>A request that finds the previous transaction unfinished waits for it for a short time, so its
 * reply may be in a later decision. The shard reads no clock and draws no random numbers.
 */
public final class TxnShard {
  private final TxnSettings settings;
  private final TxnTable table;
  private final DelayedTxnRequests delayedTxnRequests = new DelayedTxnRequests();
  private final InitProducerIdRules initProducerIdRules;
  private final AddPartitionsRules addPartitionsRules;
  private long nextExpiryMs = Long.MAX_VALUE;

  /** Creates a shard without a limit on its memory. */
  public TxnShard(TxnSettings settings) {
    this(settings, MemoryAllowance.unlimited());
  }

  public TxnShard(TxnSettings settings, MemoryAllowance memory) {
    this.table = new TxnTable(memory);
    this.settings = settings;
    this.initProducerIdRules = new InitProducerIdRules(settings);
    this.addPartitionsRules = new AddPartitionsRules(settings);
  }

  /**
   * Applies a record of the log. To be called only before {@link #resume}: later decisions are
   * applied when they are made.
   */
  public void apply(TxnRecord record) {
    table.apply(record);
  }

  /**
   * Ends the replay. Markers of transactions whose outcome is decided may be missing, so all of
   * them are requested again.
   */
  public Decision<TxnRecord, TxnAnswer, MarkerRequest> resume(Moment now) {
    var turn = new TxnDecisionBuilder(table, now);
    table.memory().markLoaded();
    nextExpiryMs = now.nowMs() + settings.expiryCheckMs();
    table.startTimeouts(now);
    for (TxnAnswer.Entry each : table.all()) {
      if (each.transaction().state().isEnding()) {
        turn.finish(each.transactionalId(), each.transaction());
      }
    }
    return turn.done();
  }

  /** Decides on a command; the reply to {@code ticket} is in this decision or in a later one. */
  public Decision<TxnRecord, TxnAnswer, MarkerRequest> decide(
      long ticket, TxnCommand command, Moment now) {
    var turn = new TxnDecisionBuilder(table, now);
    decide(
        new DelayedTxnRequests.Parked(ticket, command, now.nowMs() + settings.patienceMs()), turn);
    return turn.done();
  }

  private void decide(DelayedTxnRequests.Parked asked, TxnDecisionBuilder turn) {
    switch (asked.command()) {
      case TxnCommand.Init c ->
          settle(c.transactionalId(), asked, initProducerIdRules.decide(c, turn), turn);
      case TxnCommand.Add c ->
          settle(c.transactionalId(), asked, addPartitionsRules.add(c, turn), turn);
      case TxnCommand.Verify c ->
          settle(c.transactionalId(), asked, addPartitionsRules.verify(c, turn), turn);
      case TxnCommand.End c ->
          settle(c.transactionalId(), asked, EndTxnRules.decide(c, turn), turn);
      case TxnCommand.MarkersWritten c -> complete(c, turn);
      case TxnCommand.Describe c ->
          turn.reply(asked.ticket(), new TxnAnswer.Described(table.find(c.transactionalId())));
      case TxnCommand.ListAll _ -> turn.reply(asked.ticket(), new TxnAnswer.Listed(table.all()));
    }
  }

  private void settle(
      String transactionalId,
      DelayedTxnRequests.Parked asked,
      TxnRuleResult txnRuleResult,
      TxnDecisionBuilder turn) {
    switch (txnRuleResult) {
      case TxnRuleResult.Answered(TxnAnswer answer) -> turn.reply(asked.ticket(), answer);
      case TxnRuleResult.Later _ -> {
        boolean unfinished =
            table.find(transactionalId).filter(t -> t.state().isEnding()).isPresent();
        if (!unfinished) {
          // The command has aborted a transaction without partitions, which needs no markers, so it
          // can continue.
          decide(asked, turn);
        } else if (asked.untilMs() <= turn.nowMs()
            || !delayedTxnRequests.add(transactionalId, asked)) {
          turn.reply(asked.ticket(), concurrent(asked.command()));
        }
      }
    }
  }

  /** The error after which clients retry, soon and without a limit. */
  private static TxnAnswer concurrent(TxnCommand command) {
    WireError error = WireError.CONCURRENT_TRANSACTIONS;
    return command instanceof TxnCommand.Add add
        ? TxnAnswer.Partitions.all(add.partitions(), error)
        : TxnAnswer.Given.refused(error);
  }

  /**
   * Completes a transaction whose markers are written. A report about another transaction than the
   * current one is late and is ignored.
   */
  private void complete(TxnCommand.MarkersWritten written, TxnDecisionBuilder turn) {
    String id = written.transactionalId();
    Optional<Transaction> ending =
        table.find(id).filter(t -> t.state().isEnding() && t.producer().equals(written.producer()));
    if (ending.isPresent()) {
      turn.store(id, ending.get().completed(turn.wallMs()));
      delayedTxnRequests.removeAll(id).forEach(parked -> decide(parked, turn));
    }
  }

  /**
   * Aborts transactions that exceeded their timeout, answers requests that waited too long, and
   * removes expired transactional ids.
   */
  public Decision<TxnRecord, TxnAnswer, MarkerRequest> tick(Moment now) {
    var turn = new TxnDecisionBuilder(table, now);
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
      }
    }
    return turn.done();
  }

  private void expire(TxnDecisionBuilder turn) {
    for (TxnAnswer.Entry each : table.all()) {
      boolean atRest =
          switch (each.transaction().state()) {
            case EMPTY, COMPLETE_COMMIT, COMPLETE_ABORT -> true;
            case ONGOING, PREPARE_COMMIT, PREPARE_ABORT -> false;
          };
      if (atRest && each.transaction().updateMs() + settings.expirationMs() <= turn.wallMs()) {
        turn.forget(each.transactionalId());
      }
    }
  }
}
