package io.dure.conformance;

import java.util.EnumSet;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.IntFunction;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/**
 * A test request for one API that can be built in any advertised version.
 *
 * @param name a description for the test report
 * @param body creates the request for a version; may first send other requests, for example to
 *     create a member or a transaction
 * @param expectedErrors the exact set of error codes other than NONE that the response must
 *     contain, by version
 * @param needs the APIs that the broker must support for this request
 * @param check additional checks of the response; throws if a check fails
 */
record RequestCase(
    String name,
    Body body,
    Set<ApiKeys> needs,
    IntFunction<Set<Errors>> expectedErrors,
    BiConsumer<Short, ? super ApiMessage> check) {

  interface Body {
    ApiMessage of(short version, ConformanceFixture fixture);
  }

  static RequestCase of(String name, Body body) {
    return new RequestCase(
        name, body, Set.of(), version -> EnumSet.noneOf(Errors.class), (version, response) -> {});
  }

  RequestCase requiring(ApiKeys api) {
    return new RequestCase(name, body, Set.of(api), expectedErrors, check);
  }

  RequestCase expectError(Errors error) {
    return expectError(version -> Set.of(error));
  }

  RequestCase expectError(IntFunction<Set<Errors>> byVersion) {
    return new RequestCase(name, body, needs, byVersion, check);
  }

  /** Adds checks of the response. {@code type} must be the API's response class. */
  <R extends ApiMessage> RequestCase checkResponse(Class<R> type, BiConsumer<Short, R> expected) {
    return new RequestCase(
        name,
        body,
        needs,
        expectedErrors,
        (version, response) -> expected.accept(version, type.cast(response)));
  }
}
