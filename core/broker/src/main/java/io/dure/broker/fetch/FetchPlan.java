package io.dure.broker.fetch;

import io.dure.wire.WireError;
import java.util.List;

/** Describes how to serve a fetch request, given the state of its fetch session (KIP-227). */
sealed interface FetchPlan {
  /** The request does not match its session. The response contains only an error. */
  record Rejected(WireError error) implements FetchPlan {}

  /** A request without a session. Both the request and the response contain all partitions. */
  record Sessionless(List<FetchItem> items) implements FetchPlan {}

  /** The first request of a session. The response contains all partitions. */
  record Full(FetchSession session) implements FetchPlan {}

  /** A subsequent request of a session. The response contains only the partitions that changed. */
  record Incremental(FetchSession session, int epoch) implements FetchPlan {}
}
