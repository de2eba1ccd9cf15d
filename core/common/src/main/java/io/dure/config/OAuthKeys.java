package io.dure.config;

import static io.dure.config.ValueType.int32;
import static io.dure.config.ValueType.int64;
import static io.dure.config.ValueType.string;
import static io.dure.config.ValueType.strings;

import java.util.List;

/** The settings of a listener that accepts tokens (JWT) with the mechanism OAUTHBEARER. */
public final class OAuthKeys {
  public static final Section KEYS = new Section("OAuth");

  public static final Setting<String> KEYS_URL =
      KEYS.node("sasl.oauthbearer.jwks.endpoint.url", string("https://…, http://…, file:///…"))
          .text("The URL of the issuer's public keys (JWKS).");
  public static final Setting<String> ISSUER =
      KEYS.node("sasl.oauthbearer.expected.issuer", string("any string"))
          .text("The expected issuer (iss claim) of a token.");
  public static final Setting<List<String>> AUDIENCE =
      KEYS.node("sasl.oauthbearer.expected.audience", strings("comma-separated strings"))
          .text("The audiences, one of which a token's aud claim must contain.");
  public static final Setting<String> USER_CLAIM =
      KEYS.node("sasl.oauthbearer.sub.claim.name", string("a claim name"), "sub")
          .text("The claim with the user name.");
  public static final Setting<String> SCOPE_CLAIM =
      KEYS.node("sasl.oauthbearer.scope.claim.name", string("a claim name"), "scope")
          .text("The claim with the scope.");
  public static final Setting<Integer> CLOCK_SKEW_S =
      KEYS.node("sasl.oauthbearer.clock.skew.seconds", int32(0, 3_600).in("s"), 30)
          .text("The allowed clock difference from the issuer.");
  public static final Setting<Long> REFRESH_MS =
      KEYS.node(
              "sasl.oauthbearer.jwks.endpoint.refresh.ms",
              int64(1_000, Long.MAX_VALUE / 2).in("ms"),
              3_600_000)
          .text("The interval between key refreshes. An unknown key causes one immediately.");
  public static final Setting<Long> RETRY_MS =
      KEYS.node(
              "sasl.oauthbearer.jwks.endpoint.retry.backoff.ms",
              int64(1, Long.MAX_VALUE / 2).in("ms"),
              100)
          .text("The initial wait between attempts to retrieve the keys.");
  public static final Setting<Long> MAX_RETRY_MS =
      KEYS.node(
              "sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms",
              int64(1, Long.MAX_VALUE / 2).in("ms"),
              10_000)
          .text("The maximum wait between attempts to retrieve the keys.");

  private OAuthKeys() {}
}
