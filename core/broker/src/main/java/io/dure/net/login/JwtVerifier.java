package io.dure.net.login;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerToken;
import org.apache.kafka.common.security.oauthbearer.internals.secured.BasicOAuthBearerToken;
import org.apache.kafka.common.security.oauthbearer.internals.secured.ConfigurationUtils;
import org.apache.kafka.common.security.oauthbearer.internals.secured.VerificationKeyResolverFactory;
import org.jose4j.jwa.AlgorithmConstraints;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.jwt.MalformedClaimException;
import org.jose4j.jwt.consumer.ErrorCodes;
import org.jose4j.jwt.consumer.InvalidJwtException;
import org.jose4j.jwt.consumer.JwtConsumer;
import org.jose4j.jwt.consumer.JwtConsumerBuilder;
import org.jose4j.lang.InvalidAlgorithmException;
import org.jose4j.lang.UnresolvableKeyException;

/**
 * Verifies the signature and claims of a JWT. Unlike Kafka, it does not require {@code iat}, which
 * is optional in RFC 7519. Thread-safe.
 */
final class JwtVerifier {
  /** The result of verifying a token. */
  sealed interface Result {
    record Valid(OAuthBearerToken token) implements Result {}

    /** An invalid token. The reason is logged and contains no part of the token. */
    record Invalid(String reason) implements Result {}
  }

  private static final String AUDIENCE = SaslConfigs.SASL_OAUTHBEARER_EXPECTED_AUDIENCE;
  private static final String ISSUER = SaslConfigs.SASL_OAUTHBEARER_EXPECTED_ISSUER;
  private static final String USER_CLAIM = SaslConfigs.SASL_OAUTHBEARER_SUB_CLAIM_NAME;
  private static final String SKEW = SaslConfigs.SASL_OAUTHBEARER_CLOCK_SKEW_SECONDS;
  private static final String MALFORMED_CLAIM = "a claim has the wrong type";

  private static final List<Map.Entry<Integer, String>> REASONS =
      List.of(
          Map.entry(ErrorCodes.SIGNATURE_INVALID, "the signature is invalid"),
          Map.entry(ErrorCodes.SIGNATURE_MISSING, "the signature is missing"),
          Map.entry(ErrorCodes.EXPIRED, "the token has expired"),
          Map.entry(ErrorCodes.EXPIRATION_MISSING, "the expiration time (exp) is missing"),
          Map.entry(
              ErrorCodes.NOT_YET_VALID,
              "the token is not valid yet (nbf); check the clocks, or increase " + SKEW),
          Map.entry(ErrorCodes.AUDIENCE_MISSING, "the audience (aud) is missing"),
          Map.entry(ErrorCodes.AUDIENCE_INVALID, "the audience does not match " + AUDIENCE),
          Map.entry(ErrorCodes.ISSUER_MISSING, "the issuer (iss) is missing"),
          Map.entry(ErrorCodes.ISSUER_INVALID, "the issuer does not match " + ISSUER),
          Map.entry(ErrorCodes.MALFORMED_CLAIM, MALFORMED_CLAIM));

  private final JwtConsumer consumer;
  private final String userClaim;

  /**
   * Fetches the issuer's keys, which may block. Throws if the fetch fails.
   *
   * @param settings Kafka's parsed {@code sasl.oauthbearer.…} settings
   */
  JwtVerifier(Map<String, Object> settings, List<AppConfigurationEntry> jaas) {
    String mechanism = Mechanism.OAUTHBEARER.saslName();
    var values = new ConfigurationUtils(settings, mechanism);
    List<String> audiences = values.get(AUDIENCE);
    userClaim = values.validateString(USER_CLAIM);
    consumer =
        new JwtConsumerBuilder()
            .setExpectedIssuer(values.validateString(ISSUER))
            .setExpectedAudience(audiences.toArray(String[]::new))
            .setRequireExpirationTime()
            .setAllowedClockSkewInSeconds(values.validateInteger(SKEW, true))
            .setJwsAlgorithmConstraints(AlgorithmConstraints.DISALLOW_NONE)
            .setVerificationKeyResolver(
                VerificationKeyResolverFactory.get(settings, mechanism, jaas))
            .build();
  }

  Result verify(String token) {
    try {
      JwtClaims claims = consumer.processToClaims(token);
      String user = Optional.ofNullable(claims.getStringClaimValue(userClaim)).orElse("").trim();
      if (user.isEmpty()) {
        return new Result.Invalid(
            "the claim %s contains no user name (%s)".formatted(userClaim, USER_CLAIM));
      }
      // Authorization uses neither the scope nor the issue time.
      long endMs = claims.getExpirationTime().getValueInMillis();
      return new Result.Valid(new BasicOAuthBearerToken(token, Set.of(), endMs, user, null));
    } catch (InvalidJwtException e) {
      return new Result.Invalid(reason(e));
    } catch (MalformedClaimException e) {
      return new Result.Invalid(MALFORMED_CLAIM);
    }
  }

  private static String reason(InvalidJwtException failure) {
    if (failure.getCause() instanceof UnresolvableKeyException) {
      return "the token is not signed with any of the issuer's keys";
    }
    if (failure.getCause() instanceof InvalidAlgorithmException) {
      return "the signature is missing or uses an unsupported algorithm";
    }
    return REASONS.stream()
        .filter(each -> failure.hasErrorCode(each.getKey()))
        .map(Map.Entry::getValue)
        .findFirst()
        .orElse("the token is malformed");
  }
}
