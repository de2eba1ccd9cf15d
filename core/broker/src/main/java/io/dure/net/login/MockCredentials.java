package io.dure.net.login;

import io.dure.security.ScramMechanism;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.crypto.KDF;
import javax.crypto.spec.HKDFParameterSpec;
import org.apache.kafka.common.security.scram.ScramCredential;

/**
 * SCRAM credentials for nonexistent users, so that an authentication attempt does not reveal which
 * users exist. Each name imitates the mechanisms, iteration count and salt type of one stored user.
 * The salt is derived from the cluster ID, so it is the same on all brokers and across restarts. No
 * password matches. Thread-safe.
 */
final class MockCredentials {
  /** The iteration count used if no user is stored; the same as in {@code dure user create}. */
  static final int ITERATIONS = 8_192;

  /** The salt format of Kafka's and Dure's tools: 130 random bits in base 36. */
  private static final Pattern TEXT_SALT = Pattern.compile("[0-9a-z]{20,26}");

  private static final int TEXT_SALT_BYTES = 17;
  private static final int MAX_SALT_BYTES = 4_096;

  private final StoredPasswords stored;
  private final SecureRandom random = new SecureRandom();
  private final UUID beforeCluster = new UUID(random.nextLong(), random.nextLong());

  MockCredentials(StoredPasswords stored) {
    this.stored = stored;
  }

  /** Returns the mechanisms for which the name appears to have a credential. */
  List<ScramMechanism> mechanisms(String user) throws GeneralSecurityException {
    Optional<String> model = model(user);
    return Stream.of(ScramMechanism.values())
        .filter(each -> model.isEmpty() || stored.of(each, model.get()).isPresent())
        .toList();
  }

  ScramCredential of(ScramMechanism mechanism, String user) throws GeneralSecurityException {
    Optional<io.dure.security.ScramCredential> model =
        model(user)
            .flatMap(name ->
                Stream.concat(Stream.of(mechanism), Stream.of(ScramMechanism.values()))
                    .flatMap(each -> stored.of(each, name).stream())
                    .findFirst());
    Optional<byte[]> binarySalt =
        model
            .map(each -> Base64.getDecoder().decode(each.salt()))
            .filter(salt ->
                !TEXT_SALT.matcher(new String(salt, StandardCharsets.ISO_8859_1)).matches());
    byte[] salt =
        binarySalt.isPresent()
            ? derive(
                mechanism.saslName(), user, Math.clamp(binarySalt.get().length, 1, MAX_SALT_BYTES))
            : asText(derive(mechanism.saslName(), user, TEXT_SALT_BYTES));
    var key = new byte[mechanism == ScramMechanism.SHA_256 ? 32 : 64];
    random.nextBytes(key);
    return new ScramCredential(
        salt,
        key,
        Arrays.copyOf(key, key.length),
        model.map(io.dure.security.ScramCredential::iterations).orElse(ITERATIONS));
  }

  private static byte[] asText(byte[] bits) {
    return new BigInteger(1, bits)
        .shiftRight(6)
        .toString(Character.MAX_RADIX)
        .getBytes(StandardCharsets.UTF_8);
  }

  /** Returns the stored user that a name imitates, or empty if no user is stored. */
  private Optional<String> model(String user) throws GeneralSecurityException {
    List<String> users = stored.users();
    int choice = ByteBuffer.wrap(derive("model", user, Integer.BYTES)).getInt();
    return users.isEmpty()
        ? Optional.empty()
        : Optional.of(users.get(Math.floorMod(choice, users.size())));
  }

  private byte[] derive(String purpose, String user, int length) throws GeneralSecurityException {
    String secret = stored.clusterId().orElse(beforeCluster).toString();
    return KDF.getInstance("HKDF-SHA256")
        .deriveData(
            HKDFParameterSpec.ofExtract()
                .addIKM(secret.getBytes(StandardCharsets.UTF_8))
                .thenExpand((purpose + " " + user).getBytes(StandardCharsets.UTF_8), length));
  }
}
