package io.dure.txn;

/** The result of applying a rule to a command. */
sealed interface TxnRuleResult {
  record Answered(TxnResponse response) implements TxnRuleResult {}

  /**
   * The previous transaction is still completing; the command must be processed again afterwards.
   */
  record Deferred() implements TxnRuleResult {}
}
