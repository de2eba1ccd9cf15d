package io.dure.net.login;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.interfaces.RSAPublicKey;
import java.util.Base64;
import java.util.Map;

/** A JWT issuer for tests that stores its keys (JWKS) in a file. */
public final class TokenIssuer {
  private static final String NAME = "https://issuer.example";
  private static final String AUDIENCE = "dure";
  private static final long HOUR_S = 3_600;

  private final KeyPair key;
  private final Path file;

  private TokenIssuer(KeyPair key, Path file) {
    this.key = key;
    this.file = file;
  }

  public static TokenIssuer create(Path directory) throws Exception {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
    generator.initialize(2_048);
    KeyPair key = generator.generateKeyPair();
    var publicKey = (RSAPublicKey) key.getPublic();
    return new TokenIssuer(
        key,
        Files.writeString(
            directory.resolve("keys.json"),
            """
            {"keys": [{"kty": "RSA", "kid": "one", "use": "sig", "alg": "RS256", "n": "%s", "e": "%s"}]}
            """
                .formatted(
                    base64(publicKey.getModulus().toByteArray()),
                    base64(publicKey.getPublicExponent().toByteArray()))));
  }

  private static String base64(byte[] bytes) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }

  private static String base64(String text) {
    return base64(text.getBytes(StandardCharsets.UTF_8));
  }

  /** Returns the Kafka settings for a broker that accepts this issuer's tokens. */
  public Map<String, String> settings() {
    return Map.of(
        "sasl.oauthbearer.jwks.endpoint.url",
        file.toUri().toString(),
        "sasl.oauthbearer.expected.issuer",
        NAME,
        "sasl.oauthbearer.expected.audience",
        AUDIENCE);
  }

  /** Returns a token for a user that is valid for one hour. */
  public String token(String user) throws Exception {
    return token(user, NAME, AUDIENCE, HOUR_S);
  }

  String token(String user, String issuer, String audience, long lifetimeS) throws Exception {
    return signed(content("RS256", user, issuer, audience, lifetimeS));
  }

  /**
   * Returns a token with the correct issuer and audience and the given additional claims, as JSON
   * members.
   */
  String withClaims(String claims) throws Exception {
    return signed(
        base64("{\"alg\":\"RS256\",\"kid\":\"one\"}")
            + "."
            + base64("{\"iss\":\"%s\",\"aud\":\"%s\",%s}".formatted(NAME, AUDIENCE, claims)));
  }

  private String signed(String content) throws Exception {
    Signature signature = Signature.getInstance("SHA256withRSA");
    signature.initSign(key.getPrivate());
    signature.update(content.getBytes(StandardCharsets.US_ASCII));
    return content + "." + base64(signature.sign());
  }

  /** Returns a token without a signature. */
  String unsigned(String user) {
    return content("none", user, NAME, AUDIENCE, HOUR_S) + ".";
  }

  private static String content(
      String algorithm, String user, String issuer, String audience, long lifetimeS) {
    long nowS = System.currentTimeMillis() / 1_000;
    return base64("{\"alg\":\"%s\",\"kid\":\"one\"}".formatted(algorithm))
        + "."
        + base64(
            "{\"sub\":\"%s\",\"iss\":\"%s\",\"aud\":\"%s\",\"iat\":%d,\"exp\":%d,\"scope\":\"all\"}"
                .formatted(user, issuer, audience, nowS - 7_200, nowS + lifetimeS));
  }
}
