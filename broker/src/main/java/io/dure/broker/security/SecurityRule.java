package io.dure.broker.security;

import io.dure.broker.forward.AccessRule;
import io.dure.broker.forward.ForwardedApi;
import io.dure.metadata.FeatureLevel;
import io.dure.security.AclOperation;
import io.dure.wire.WireError;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.common.protocol.ApiMessage;

/** The access rule for requests that store ACLs, credentials or quotas. */
final class SecurityRule {
  private SecurityRule() {}

  /**
   * Returns a rule that requires one operation on the cluster. It also rejects the request
   * immediately if any broker runs a release that cannot read the resulting records, because that
   * broker would not respond at all if it were the controller.
   */
  static <Q extends ApiMessage, R extends ApiMessage> AccessRule<Q, R> of(
      AclOperation operation, ForwardedApi<Q, R> api) {
    return of(operation, api, _ -> FeatureLevel.SECURITY);
  }

  /** Returns the same rule for an API whose required feature level depends on the request. */
  static <Q extends ApiMessage, R extends ApiMessage> AccessRule<Q, R> of(
      AclOperation operation, ForwardedApi<Q, R> api, Function<Q, FeatureLevel> level) {
    AccessRule<Q, R> permission = AccessRule.onCluster(operation, api);
    return (request, access, image) -> {
      AccessRule.Permitted<Q, R> permitted = permission.check(request, access, image);
      Optional<String> rejection =
          permitted.request().isEmpty() ? Optional.empty() : level.apply(request).rejection(image);
      return rejection
          .map(text ->
              new AccessRule.Permitted<Q, R>(
                  Optional.empty(),
                  _ -> api.rejected(request, WireError.UNSUPPORTED_VERSION, text)))
          .orElse(permitted);
    };
  }
}
