package io.dure.broker.audit;

import io.dure.broker.request.RequestContext;

/**
 * Describes the changes that a request of one Kafka API has made, one sentence for each resource.
 * Passwords and the values of broker settings, which may be secrets, never appear. Called on any
 * thread, and must not block.
 */
@FunctionalInterface
public interface Changes<Q, R> {
  void describe(Entries entries, Q request, R response);

  /** Like {@link #describe}, for an API whose entries also depend on the client. */
  default void describeFor(RequestContext client, Entries entries, Q request, R response) {
    describe(entries, request, response);
  }
}
