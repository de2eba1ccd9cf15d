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
 * A text that lets its bearer add nodes to a cluster for a while. It holds the fingerprint of the
 * cluster's authority, by which the new node recognizes the cluster; when it ends; and a code (MAC)
 * that only nodes of this cluster can compute. So each node can check it, and none stores it.
 *
 * <p>Version 2 also has a limit of uses and a random number. Only tokens with a limit have it, so
 * that earlier releases accept all others and reject these.
 */
public final class JoinToken {
  public static final Duration LIFE = Duration.ofMinutes(30);

  public static final int MAX_MINUTES = 60 * 24 * 30;
  public static final int MAX_USES = 100_000;

  private static final String PREFIX = "dure-join-";
  private static final byte UNLIMITED = 1;
  private static final byte LIMITED = 2;
  private static final int LIMIT_BYTES = Integer.BYTES + Long.BYTES;
  private static final int FINGERPRINT_BYTES = 32;
  private static final int CODE_BYTES = 16;
  private static final int COMMON_BYTES = 1 + Integer.BYTES + FINGERPRINT_BYTES;

  private final byte[] bytes;

  private JoinToken(byte[] bytes) {
    this.bytes = bytes;
  }

  /** Makes a token that ends {@code life} from now. */
  public static JoinToken create(ClusterAuthority authority, Instant now, Duration life)
      throws GeneralSecurityException {
    return create(authority, now, life, OptionalInt.empty());
  }

  /** Creates a token that at most {@code maxUses} nodes may use, if that is given. */
  public static JoinToken create(
      ClusterAuthority authority, Instant now, Duration life, OptionalInt maxUses)
      throws GeneralSecurityException {
    byte version = maxUses.isPresent() ? LIMITED : UNLIMITED;
    ByteBuffer token = ByteBuffer.allocate(length(version));
    token.put(version).putInt((int) now.plus(life).getEpochSecond()); // unsigned, up to 2106
    token.put(authority.fingerprint());
    maxUses.ifPresent(uses -> token.putInt(uses).putLong(new SecureRandom().nextLong()));
    token.put(code(authority, token.array()));
    return new JoinToken(token.array());
  }

  private static int length(byte version) {
    return COMMON_BYTES + (version == LIMITED ? LIMIT_BYTES : 0) + CODE_BYTES;
  }

  /** Reads the text of a token; empty if it is none, or not whole. */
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

  /** Returns why this token lets nobody in; empty if it does. For the log of the node asked. */
  public Optional<String> objection(ClusterAuthority authority, Instant now)
      throws GeneralSecurityException {
    byte[] given = Arrays.copyOfRange(bytes, bytes.length - CODE_BYTES, bytes.length);
    if (!MessageDigest.isEqual(given, code(authority, bytes))) {
      return Optional.of("its token was not made by a node of this cluster");
    }
    return now.isBefore(end())
        ? Optional.empty()
        : Optional.of("its token has ended at " + end() + "; dure token makes another");
  }

  private static byte[] code(ClusterAuthority authority, byte[] token)
      throws GeneralSecurityException {
    Mac mac = Mac.getInstance("HmacSHA256");
    mac.init(authority.secretFor("join token"));
    mac.update(token, 0, token.length - CODE_BYTES);
    return Arrays.copyOf(mac.doFinal(), CODE_BYTES);
  }

  public Instant end() {
    return Instant.ofEpochSecond(Integer.toUnsignedLong(ByteBuffer.wrap(bytes).getInt(1)));
  }

  /** Empty if any number of nodes may use it. */
  public OptionalInt maxUses() {
    return bytes[0] == LIMITED
        ? OptionalInt.of(ByteBuffer.wrap(bytes).getInt(COMMON_BYTES))
        : OptionalInt.empty();
  }

  /**
   * Names the token in lists and logs without revealing it: 4 hexadecimal digits of the CA's
   * fingerprint, and 12 of the token's hash.
   */
  public String id() {
    try {
      return HexFormat.of().formatHex(fingerprint(), 0, 2)
          + HexFormat.of().formatHex(Certificates.sha256(bytes), 0, 6);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }

  /** How the ids of this CA's tokens begin. */
  public static String idPrefix(ClusterAuthority authority) throws GeneralSecurityException {
    return HexFormat.of().formatHex(authority.fingerprint(), 0, 2);
  }

  /** The fingerprint of the authority whose nodes take this token. */
  byte[] fingerprint() {
    return Arrays.copyOfRange(bytes, 1 + Integer.BYTES, COMMON_BYTES);
  }

  /** The token's text, for the one who starts the new node. Everything else must not show it. */
  public String text() {
    return PREFIX + Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }

  @Override
  public String toString() {
    return "JoinToken(until " + end() + ")";
  }
}
