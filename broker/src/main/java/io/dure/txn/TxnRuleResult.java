package io.dure.txn;

/** The result of a rule for a command. */
sealed interface TxnRuleResult {
  record Answered(TxnAnswer answer) implements TxnRuleResult {}

  /**
   * The previous transaction is still being finished; the command has to be decided again after
   * that.
   */
  record Later() implements TxnRuleResult {}
}
