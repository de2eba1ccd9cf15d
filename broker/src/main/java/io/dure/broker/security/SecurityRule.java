package io.dure.broker.security;

import io.dure.broker.forward.AccessRule;
import io.dure.broker.forward.ForwardedApi;
import io.dure.metadata.FeatureLevel;
import io.dure.security.AclOperation;
import io.dure.wire.WireError;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.common.protocol.ApiMessage;

/** The rule for requests that store ACLs, credentials or quotas. */
final class SecurityRule {
  private SecurityRule() {}

  /**
   * Needs one operation on the cluster. Refuses the request at once if some broker runs a release
   * that cannot read what it stores: if that broker is the controller, it would not even answer.
   */
  static <Q extends ApiMessage, R extends ApiMessage> AccessRule<Q, R> of(
      AclOperation operation, ForwardedApi<Q, R> api) {
    return of(operation, api, _ -> FeatureLevel.SECURITY);
  }

  /** The same rule for an API whose requests need different levels. */
  static <Q extends ApiMessage, R extends ApiMessage> AccessRule<Q, R> of(
      AclOperation operation, ForwardedApi<Q, R> api, Function<Q, FeatureLevel> level) {
    AccessRule<Q, R> right = AccessRule.onCluster(operation, api);
    return (request, access, image) -> {
      AccessRule.Permitted<Q, R> permitted = right.check(request, access, image);
      Optional<String> rejection =
          permitted.request().isEmpty() ? Optional.empty() : level.apply(request).rejection(image);
      return rejection
          .map(text ->
              new AccessRule.Permitted<Q, R>(
                  Optional.empty(), _ -> api.refused(request, WireError.UNSUPPORTED_VERSION, text)))
          .orElse(permitted);
    };
  }
}
