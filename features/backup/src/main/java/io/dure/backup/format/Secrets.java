package io.dure.backup.format;

import io.dure.backup.store.BackupException;
import io.dure.codec.Schema;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import javax.crypto.Cipher;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Encrypts metadata records with AES-256-GCM, under a key that PBKDF2 derives from {@code
 * backup.secret}. The result is a salt (16), a nonce (12) and the ciphertext. Slow by design.
 */
public final class Secrets {
  private static final int SALT_BYTES = 16;
  private static final int HEAD_BYTES = SALT_BYTES + 12;
  private static final int ITERATIONS = 600_000;

  private record Plaintext(List<ByteBuffer> records) {}

  private Secrets() {}

  public static ByteBuffer encrypt(List<ByteBuffer> records, String secret) {
    byte[] head = new byte[HEAD_BYTES];
    new SecureRandom().nextBytes(head);
    try {
      Cipher cipher = cipher(Cipher.ENCRYPT_MODE, head, secret);
      ByteBuffer plain = Schema.of(Plaintext.class).encode(new Plaintext(records));
      ByteBuffer all = ByteBuffer.allocate(HEAD_BYTES + cipher.getOutputSize(plain.remaining()));
      cipher.doFinal(plain, all.put(head));
      return all.flip();
    } catch (GeneralSecurityException e) {
      throw BackupException.permanent("Cannot encrypt the users: " + e.getMessage() + ".");
    }
  }

  /** Returns empty if the secret is wrong. */
  public static Optional<List<ByteBuffer>> decrypt(ByteBuffer encrypted, String secret) {
    ByteBuffer rest = encrypted.duplicate();
    byte[] head = new byte[HEAD_BYTES];
    rest.get(head, 0, Math.min(HEAD_BYTES, rest.remaining()));
    ByteBuffer plain = ByteBuffer.allocate(rest.remaining());
    try {
      cipher(Cipher.DECRYPT_MODE, head, secret).doFinal(rest, plain);
    } catch (GeneralSecurityException e) {
      return Optional.empty();
    }
    return Optional.of(Schema.of(Plaintext.class).decode(plain.flip()).records());
  }

  /**
   * Returns a number by which the nodes of a cluster compare their secrets. Testing a guess against
   * it takes as long as testing it against the encrypted users.
   */
  public static long digest(String secret, String clusterId) {
    try {
      return ByteBuffer.wrap(
              key(secret, ("digest of " + clusterId).getBytes(StandardCharsets.UTF_8)))
          .getInt();
    } catch (GeneralSecurityException e) {
      throw BackupException.permanent("Cannot use backup.secret: " + e.getMessage() + ".");
    }
  }

  private static byte[] key(String secret, byte[] salt) throws GeneralSecurityException {
    var spec = new PBEKeySpec(secret.toCharArray(), salt, ITERATIONS, 256);
    return SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256").generateSecret(spec).getEncoded();
  }

  private static Cipher cipher(int mode, byte[] head, String secret)
      throws GeneralSecurityException {
    byte[] key = key(secret, Arrays.copyOf(head, SALT_BYTES));
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    cipher.init(
        mode,
        new SecretKeySpec(key, "AES"),
        new GCMParameterSpec(128, head, SALT_BYTES, HEAD_BYTES - SALT_BYTES));
    return cipher;
  }
}
