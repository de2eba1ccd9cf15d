package io.dure.broker.fetch;

import io.dure.wire.WireError;
import java.util.List;

/** How to answer a fetch request, given the state of its fetch session (KIP-227). */
sealed interface FetchPlan {
  /** The request does not match its session: the response has only an error. */
  record Refused(WireError error) implements FetchPlan {}

  /**
   * A request outside of any session: it names all its partitions, and the response has all of
   * them.
   */
  record Sessionless(List<FetchItem> items) implements FetchPlan {}

  /** The first request of a session: the response has all partitions. */
  record Full(FetchSession session) implements FetchPlan {}

  /** A later request of a session: the response has only partitions that changed. */
  record Incremental(FetchSession session, int epoch) implements FetchPlan {}
}
