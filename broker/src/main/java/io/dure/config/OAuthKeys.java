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
          .text("Where the issuer's public keys are (JWKS).");
  public static final Setting<String> ISSUER =
      KEYS.node("sasl.oauthbearer.expected.issuer", string("any text"))
          .text("The issuer (iss) that a token has to name.");
  public static final Setting<List<String>> AUDIENCE =
      KEYS.node("sasl.oauthbearer.expected.audience", strings("any texts, with commas"))
          .text("The audiences (aud) of which a token has to name one.");
  public static final Setting<String> USER_CLAIM =
      KEYS.node("sasl.oauthbearer.sub.claim.name", string("a claim"), "sub")
          .text("The part of the token that has the user's name.");
  public static final Setting<String> SCOPE_CLAIM =
      KEYS.node("sasl.oauthbearer.scope.claim.name", string("a claim"), "scope")
          .text("The part of the token that has its scope.");
  public static final Setting<Integer> CLOCK_SKEW_S =
      KEYS.node("sasl.oauthbearer.clock.skew.seconds", int32(0, 3_600).in("s"), 30)
          .text("How much the issuer's clock may differ.");
  public static final Setting<Long> REFRESH_MS =
      KEYS.node(
              "sasl.oauthbearer.jwks.endpoint.refresh.ms",
              int64(1_000, Long.MAX_VALUE / 2).in("ms"),
              3_600_000)
          .text(
              "How often the keys are fetched again; those that a token names and are missing"
                  + " at once.");
  public static final Setting<Long> RETRY_MS =
      KEYS.node(
              "sasl.oauthbearer.jwks.endpoint.retry.backoff.ms",
              int64(1, Long.MAX_VALUE / 2).in("ms"),
              100)
          .text("Pause after the first failure to fetch the keys.");
  public static final Setting<Long> MAX_RETRY_MS =
      KEYS.node(
              "sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms",
              int64(1, Long.MAX_VALUE / 2).in("ms"),
              10_000)
          .text("The longest pause between two tries to fetch the keys.");

  private OAuthKeys() {}
}
