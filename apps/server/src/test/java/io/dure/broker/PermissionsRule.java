package io.dure.broker;

import io.dure.broker.request.ResourcePermission;
import io.dure.wire.Apis;
import io.dure.wire.WireError;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * A request and the permissions that it requires. With exactly these permissions the request
 * succeeds. If any of them is missing, the request is denied or the response omits some
 * information.
 *
 * @param what a description of the request, for the test report
 * @param request creates the request; may first send other requests as a client with all
 *     permissions
 * @param needs the error returned when each permission is missing; NONE means that there is no
 *     error but the response omits {@code secret}
 * @param secret text that the response contains only if the client has all the permissions; empty
 *     if there is no such text
 */
record PermissionsRule(
    ApiKeys api,
    int version,
    String what,
    Function<AuthorizationFixture, ApiMessage> request,
    Map<ResourcePermission, WireError> needs,
    Optional<String> secret) {
  PermissionsRule {
    needs = Map.copyOf(needs);
  }

  static PermissionsRule of(
      ApiKeys api,
      int version,
      String what,
      Function<AuthorizationFixture, ApiMessage> request,
      Map<ResourcePermission, WireError> needs) {
    return new PermissionsRule(api, version, what, request, needs, Optional.empty());
  }

  /** Returns a rule with an empty request for an API that requires no permission. */
  static PermissionsRule unrestricted(ApiKeys api, String reason) {
    int version = Apis.range(api).orElseThrow().max();
    return of(api, version, reason, _ -> api.messageType.newRequest(), Map.of());
  }

  PermissionsRule hiding(String text) {
    return new PermissionsRule(api, version, what, request, needs, Optional.of(text));
  }

  @Override
  public String toString() {
    return api.name + " " + what;
  }
}
