package io.dure.broker.txn;

import io.dure.broker.coordinator.CoordinatorReply;
import io.dure.coordinator.ProducerRef;
import io.dure.txn.TxnAnswer;
import io.dure.wire.WireError;

/** Code shared by the handlers of transaction APIs. */
final class TxnResponses {
  private static final short FIRST_THAT_KNOWS_FENCED = 2;

  private TxnResponses() {}

  /** Maps PRODUCER_FENCED for APIs that have it from version 2 on. */
  static WireError fencing(WireError error, short version) {
    return fencing(error, version, FIRST_THAT_KNOWS_FENCED);
  }

  static WireError fencing(WireError error, short version, short firstThatKnowsFenced) {
    return error == WireError.PRODUCER_FENCED && version < firstThatKnowsFenced
        ? WireError.INVALID_PRODUCER_EPOCH
        : error;
  }

  /** The producer's new id and epoch, or the error. */
  static TxnAnswer.Given given(CoordinatorReply<TxnAnswer> coordinatorReply) {
    return switch (coordinatorReply) {
      case CoordinatorReply.Answered<TxnAnswer>(TxnAnswer.Given given) -> given;
      case CoordinatorReply.Answered<TxnAnswer> _ ->
          new TxnAnswer.Given(WireError.UNKNOWN_SERVER_ERROR, ProducerRef.NONE);
      case CoordinatorReply.Unavailable<TxnAnswer>(WireError error) ->
          new TxnAnswer.Given(error, ProducerRef.NONE);
    };
  }
}
