package io.dure.conformance;

import java.util.EnumSet;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.IntFunction;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/**
 * A test request of one API, for any announced version.
 *
 * @param name description for the test report
 * @param body creates the request for a version; may send other requests first (to get a member, a
 *     transaction)
 * @param refusals by version: the exact set of error codes in the response, besides NONE
 * @param needs APIs that the broker must serve for this request
 * @param check further checks of the response; throws if one fails
 */
record Specimen(
    String name,
    Body body,
    Set<ApiKeys> needs,
    IntFunction<Set<Errors>> refusals,
    BiConsumer<Short, ? super ApiMessage> check) {

  interface Body {
    ApiMessage of(short version, Scene scene);
  }

  static Specimen of(String name, Body body) {
    return new Specimen(
        name, body, Set.of(), version -> EnumSet.noneOf(Errors.class), (version, answer) -> {});
  }

  Specimen needing(ApiKeys api) {
    return new Specimen(name, body, Set.of(api), refusals, check);
  }

  Specimen refusedWith(Errors error) {
    return refusedWith(version -> Set.of(error));
  }

  Specimen refusedWith(IntFunction<Set<Errors>> byVersion) {
    return new Specimen(name, body, needs, byVersion, check);
  }

  /** Adds checks of the response; {@code type} must be the response class of the API. */
  <R extends ApiMessage> Specimen answering(Class<R> type, BiConsumer<Short, R> expected) {
    return new Specimen(
        name,
        body,
        needs,
        refusals,
        (version, answer) -> expected.accept(version, type.cast(answer)));
  }
}
