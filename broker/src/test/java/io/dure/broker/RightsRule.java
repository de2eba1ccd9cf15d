package io.dure.broker;

import io.dure.broker.request.Right;
import io.dure.wire.Apis;
import io.dure.wire.WireError;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * A request and the rights that it needs. With all of them, and no others, it is served; without
 * any one of them it is refused, or the response lacks something.
 *
 * @param what the request, for the test report
 * @param request creates the request; may first send others, as a client with all rights
 * @param needs the error in the response without this right. NONE: there is none, and the response
 *     lacks {@code secret}
 * @param secret text that the response has only with all rights; empty if there is none
 */
record RightsRule(
    ApiKeys api,
    int version,
    String what,
    Function<RightsScene, ApiMessage> request,
    Map<Right, WireError> needs,
    Optional<String> secret) {
  RightsRule {
    needs = Map.copyOf(needs);
  }

  static RightsRule of(
      ApiKeys api,
      int version,
      String what,
      Function<RightsScene, ApiMessage> request,
      Map<Right, WireError> needs) {
    return new RightsRule(api, version, what, request, needs, Optional.empty());
  }

  /** An API that everybody may use, with an empty request. */
  static RightsRule free(ApiKeys api, String reason) {
    int version = Apis.range(api).orElseThrow().max();
    return of(api, version, reason, _ -> api.messageType.newRequest(), Map.of());
  }

  RightsRule hiding(String text) {
    return new RightsRule(api, version, what, request, needs, Optional.of(text));
  }

  @Override
  public String toString() {
    return api.name + " " + what;
  }
}
