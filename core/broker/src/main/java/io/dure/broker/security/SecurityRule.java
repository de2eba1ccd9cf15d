package io.dure.broker.security;

import io.dure.broker.forward.AccessRule;
import io.dure.broker.forward.ForwardedApi;
import io.dure.metadata.FeatureLevel;
import io.dure.wire.WireError;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.common.protocol.ApiMessage;

/** The access rule for requests that store ACLs, credentials or quotas. */
final class SecurityRule {
  private SecurityRule() {}

  /**
   * Returns a rule that rejects the request immediately if any broker runs a release that cannot
   * read the resulting records, because that broker would not respond at all if it were the
   * controller.
   */
  static <Q extends ApiMessage, R extends ApiMessage> AccessRule<Q, R> of(
      ForwardedApi<Q, R> api, Function<Q, FeatureLevel> level) {
    return (request, _, image) ->
        level
            .apply(request)
            .rejection(image)
            .map(text ->
                new AccessRule.Permitted<Q, R>(
                    Optional.empty(),
                    _ -> api.rejected(request, WireError.UNSUPPORTED_VERSION, text)))
            .orElseGet(() -> AccessRule.Permitted.whole(request));
  }
}
