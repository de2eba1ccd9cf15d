package io.dure.pki;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Optional;
import java.util.OptionalInt;
import javax.crypto.Mac;

/**
 * A bearer token for adding nodes to a cluster for a limited time. It contains the fingerprint of
 * the cluster's CA, by which the new node recognizes the cluster, an expiry time, and a MAC that
 * only nodes of this cluster can compute. Any node can therefore verify it without storing it.
 *
 * <p>Version 2 adds a use limit and a random number. It is used only for tokens with a limit, so
 * that earlier releases reject those and accept all others.
 */
public final class JoinToken {
  public static final Duration DEFAULT_LIFETIME = Duration.ofMinutes(30);

  public static final int MAX_MINUTES = 60 * 24 * 30;
  public static final int MAX_USES = 100_000;

  private static final String PREFIX = "dure-join-";
  private static final byte UNLIMITED = 1;
  private static final byte LIMITED = 2;
  private static final int LIMIT_BYTES = Integer.BYTES + Long.BYTES;
  private static final int FINGERPRINT_BYTES = 32;
  private static final int MAC_BYTES = 16;
  private static final int COMMON_BYTES = 1 + Integer.BYTES + FINGERPRINT_BYTES;

  private final byte[] bytes;

  private JoinToken(byte[] bytes) {
    this.bytes = bytes;
  }

  /** Creates a token that at most {@code maxUses} nodes may use, if a limit is specified. */
  public static JoinToken create(ClusterCa ca, Instant now, Duration lifetime, OptionalInt maxUses)
      throws GeneralSecurityException {
    byte version = maxUses.isPresent() ? LIMITED : UNLIMITED;
    ByteBuffer token = ByteBuffer.allocate(length(version));
    token
        .put(version)
        .putInt((int) now.plus(lifetime).getEpochSecond()); // unsigned, valid until 2106
    token.put(ca.fingerprint());
    maxUses.ifPresent(uses -> token.putInt(uses).putLong(new SecureRandom().nextLong()));
    token.put(mac(ca, token.array()));
    return new JoinToken(token.array());
  }

  private static int length(byte version) {
    return COMMON_BYTES + (version == LIMITED ? LIMIT_BYTES : 0) + MAC_BYTES;
  }

  /** Parses a token. Returns empty if the text is not a complete token. */
  public static Optional<JoinToken> read(String text) {
    String token = text.strip();
    if (!token.startsWith(PREFIX)) {
      return Optional.empty();
    }
    try {
      byte[] bytes = Base64.getUrlDecoder().decode(token.substring(PREFIX.length()));
      return bytes.length > 0
              && (bytes[0] == UNLIMITED || bytes[0] == LIMITED)
              && bytes.length == length(bytes[0])
          ? Optional.of(new JoinToken(bytes))
          : Optional.empty();
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  /**
   * Returns the reason why this token is invalid, for the verifying node's log, or empty if it is
   * valid.
   */
  public Optional<String> rejection(ClusterCa ca, Instant now) throws GeneralSecurityException {
    byte[] given = Arrays.copyOfRange(bytes, bytes.length - MAC_BYTES, bytes.length);
    if (!MessageDigest.isEqual(given, mac(ca, bytes))) {
      return Optional.of("its token was not created by a broker of this cluster");
    }
    return now.isBefore(expiry())
        ? Optional.empty()
        : Optional.of("its token expired at " + expiry() + "; create a new one with dure token");
  }

  private static byte[] mac(ClusterCa ca, byte[] token) throws GeneralSecurityException {
    Mac mac = Mac.getInstance("HmacSHA256");
    mac.init(ca.secretFor("join token"));
    mac.update(token, 0, token.length - MAC_BYTES);
    return Arrays.copyOf(mac.doFinal(), MAC_BYTES);
  }

  public Instant expiry() {
    return Instant.ofEpochSecond(Integer.toUnsignedLong(ByteBuffer.wrap(bytes).getInt(1)));
  }

  /** Returns the use limit, or empty if any number of nodes may use the token. */
  public OptionalInt maxUses() {
    return bytes[0] == LIMITED
        ? OptionalInt.of(ByteBuffer.wrap(bytes).getInt(COMMON_BYTES))
        : OptionalInt.empty();
  }

  /**
   * Returns an ID that identifies the token in lists and logs without revealing it: 4 hexadecimal
   * digits of the CA's fingerprint and 12 of the token's hash.
   */
  public String id() {
    try {
      return HexFormat.of().formatHex(fingerprint(), 0, 2)
          + HexFormat.of().formatHex(Certificates.sha256(bytes), 0, 6);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("the JDK does not provide SHA-256", e);
    }
  }

  /** Returns the ID prefix of this CA's tokens. */
  public static String idPrefix(ClusterCa ca) throws GeneralSecurityException {
    return HexFormat.of().formatHex(ca.fingerprint(), 0, 2);
  }

  /** Returns the fingerprint of the CA whose nodes accept this token. */
  byte[] fingerprint() {
    return Arrays.copyOfRange(bytes, 1 + Integer.BYTES, COMMON_BYTES);
  }

  /**
   * Returns the token's text, for the operator who starts the new node. It must not be shown
   * anywhere else.
   */
  public String text() {
    return PREFIX + Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }

  @Override
  public String toString() {
    return "JoinToken(until " + expiry() + ")";
  }
}
