package io.dure.broker.txn;

import io.dure.broker.coordinator.CoordinatorReply;
import io.dure.coordinator.ProducerRef;
import io.dure.txn.TxnResponse;
import io.dure.wire.WireError;

/** Helpers shared by the transaction API handlers. */
final class TxnResponses {
  private static final short FIRST_WITH_PRODUCER_FENCED = 2;

  private TxnResponses() {}

  /** Maps PRODUCER_FENCED for the APIs that support it starting with version 2. */
  static WireError fencing(WireError error, short version) {
    return fencing(error, version, FIRST_WITH_PRODUCER_FENCED);
  }

  static WireError fencing(WireError error, short version, short firstWithProducerFenced) {
    return error == WireError.PRODUCER_FENCED && version < firstWithProducerFenced
        ? WireError.INVALID_PRODUCER_EPOCH
        : error;
  }

  /** Returns the producer's new ID and epoch, or the error. */
  static TxnResponse.ProducerResult given(CoordinatorReply<TxnResponse> coordinatorReply) {
    return switch (coordinatorReply) {
      case CoordinatorReply.Answered<TxnResponse>(TxnResponse.ProducerResult given) -> given;
      case CoordinatorReply.Answered<TxnResponse> _ ->
          new TxnResponse.ProducerResult(WireError.UNKNOWN_SERVER_ERROR, ProducerRef.NONE);
      case CoordinatorReply.Unavailable<TxnResponse>(WireError error) ->
          new TxnResponse.ProducerResult(error, ProducerRef.NONE);
    };
  }
}
