package io.dure.server;

import static io.dure.server.Setting.list;
import static io.dure.server.Setting.number;
import static io.dure.server.Setting.text;

import io.dure.net.login.Mechanism;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The settings of logins with the tokens (JWT) of an issuer, by the mechanism OAUTHBEARER. */
final class TokenServerSettings {
  static final Setting<String> KEYS_URL =
      text(
          "sasl.oauthbearer.jwks.endpoint.url",
          "https://…, http://…, file:///…",
          "",
          "Where the issuer's public keys are (JWKS).");
  static final Setting<String> ISSUER =
      text(
          "sasl.oauthbearer.expected.issuer",
          "any text",
          "",
          "The issuer (iss) that a token has to name.");
  static final Setting<List<String>> AUDIENCE =
      list(
          "sasl.oauthbearer.expected.audience",
          "any texts, with commas",
          "The audiences (aud) of which a token has to name one.");
  static final Setting<String> USER_CLAIM =
      text(
          "sasl.oauthbearer.sub.claim.name",
          "a claim",
          "sub",
          "The part of the token that has the user's name.");
  static final Setting<String> SCOPE_CLAIM =
      text(
          "sasl.oauthbearer.scope.claim.name",
          "a claim",
          "scope",
          "The part of the token that has its scope.");
  static final Setting<Integer> CLOCK_SKEW_S =
      number(
          "sasl.oauthbearer.clock.skew.seconds",
          "s",
          0,
          3_600,
          30,
          "How much the issuer's clock may differ.");
  static final Setting<Long> REFRESH_MS =
      number(
          "sasl.oauthbearer.jwks.endpoint.refresh.ms",
          "ms",
          1_000L,
          Long.MAX_VALUE / 2,
          3_600_000L,
          "How often the keys are fetched again; those that a token names and are missing at"
              + " once.");
  static final Setting<Long> RETRY_MS =
      number(
          "sasl.oauthbearer.jwks.endpoint.retry.backoff.ms",
          "ms",
          1L,
          Long.MAX_VALUE / 2,
          100L,
          "Pause after the first failure to fetch the keys.");
  static final Setting<Long> MAX_RETRY_MS =
      number(
          "sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms",
          "ms",
          1L,
          Long.MAX_VALUE / 2,
          10_000L,
          "The longest pause between two tries to fetch the keys.");

  /** All of them are Kafka's own. */
  static final List<Setting<?>> OF_KAFKA =
      List.of(
          KEYS_URL,
          ISSUER,
          AUDIENCE,
          USER_CLAIM,
          SCOPE_CLAIM,
          CLOCK_SKEW_S,
          REFRESH_MS,
          RETRY_MS,
          MAX_RETRY_MS);

  /** Without them tokens made for others, or by others, would do. */
  private static final List<Setting<?>> NEEDED = List.of(KEYS_URL, ISSUER, AUDIENCE);

  private TokenServerSettings() {}

  static Map<String, String> read(ListenerSettings settings) throws ConfigException {
    var given = new HashMap<String, String>();
    for (Setting<?> setting : OF_KAFKA) {
      String value =
          settings.text(Mechanism.OAUTHBEARER, setting.key()).orElse(setting.defaultValue());
      if (value.isBlank() && NEEDED.contains(setting)) {
        throw new ConfigException(
            "sasl.enabled.mechanisms has OAUTHBEARER, which needs %s: %s"
                .formatted(setting.key(), setting.text()));
      }
      setting.read(value);
      given.put(setting.key(), value);
    }
    return given;
  }
}
