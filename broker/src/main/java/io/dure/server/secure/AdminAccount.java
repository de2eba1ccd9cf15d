package io.dure.server.secure;

import io.dure.base.NodeId;
import io.dure.broker.NodeClient;
import io.dure.broker.request.Cluster;
import io.dure.broker.security.ScramKeys;
import io.dure.pki.AdminFiles;
import io.dure.security.ScramCredential;
import io.dure.security.ScramMechanism;
import io.dure.wire.WireError;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialUpsertion;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

/** The user {@code admin} in the cluster, changed by the requests that clients make. */
public final class AdminAccount {
  private static final int ITERATIONS = 8_192;
  private static final int SALT_BITS = 130;
  private static final long ANSWER_MS = 5_000;

  private final NodeClient client;
  private final Cluster cluster;
  private final String bootstrap;

  /**
   * @param bootstrap where clients connect first: HOST:PORT, with commas
   */
  public AdminAccount(NodeClient client, Cluster cluster, String bootstrap) {
    this.client = client;
    this.cluster = cluster;
    this.bootstrap = bootstrap;
  }

  String bootstrap() {
    return bootstrap;
  }

  /**
   * Whether the password of a new cluster may be set: {@code admin} has none yet, or has this one
   * already, perhaps for one mechanism only. The node must have caught up with the metadata.
   */
  boolean acceptsInitial(String password) {
    return cluster.image().credentials().of(AdminFiles.ADMIN).entrySet().stream()
        .allMatch(each -> matches(each.getKey(), each.getValue(), password));
  }

  private static boolean matches(
      ScramMechanism mechanism, ScramCredential stored, String password) {
    byte[] salt = Base64.getDecoder().decode(stored.salt());
    byte[] salted = salted(mechanism, password, salt, stored.iterations());
    return stored.equals(ScramKeys.credential(mechanism, salt, salted, stored.iterations()));
  }

  /** Returns why the cluster did not take the password; empty if it did. Blocks. */
  Optional<String> setPassword(String password) {
    return setPassword(client, cluster.self(), AdminFiles.ADMIN, password);
  }

  /** Like {@link #setPassword(String)}, for any user. */
  public static Optional<String> setPassword(
      NodeClient client, NodeId self, String user, String password) {
    for (ScramMechanism mechanism : ScramMechanism.values()) {
      // One request for each: Kafka refuses two credentials of one user in the same request.
      Optional<String> refusal = store(client, self, credential(user, mechanism, password));
      if (refusal.isPresent()) {
        return refusal;
      }
    }
    return Optional.empty();
  }

  private static Optional<String> store(
      NodeClient client, NodeId self, ScramCredentialUpsertion credential) {
    var request = new AlterUserScramCredentialsRequestData().setUpsertions(List.of(credential));
    Optional<AlterUserScramCredentialsResponseData> answer =
        client.ask(self, ApiKeys.ALTER_USER_SCRAM_CREDENTIALS, 0, request, ANSWER_MS);
    if (answer.isEmpty()) {
      return Optional.of("no answer in time");
    }
    var result = answer.get().results().getFirst();
    return result.errorCode() == WireError.NONE.code()
        ? Optional.empty()
        : Optional.of(WireError.of(result.errorCode()) + ", " + result.errorMessage());
  }

  private static ScramCredentialUpsertion credential(
      String user, ScramMechanism mechanism, String password) {
    // Text, like the salts of all other users.
    byte[] salt =
        new BigInteger(SALT_BITS, new SecureRandom())
            .toString(Character.MAX_RADIX)
            .getBytes(StandardCharsets.UTF_8);
    return new ScramCredentialUpsertion()
        .setName(user)
        .setMechanism((byte) mechanism.code())
        .setIterations(ITERATIONS)
        .setSalt(salt)
        .setSaltedPassword(salted(mechanism, password, salt, ITERATIONS));
  }

  private static byte[] salted(
      ScramMechanism mechanism, String password, byte[] salt, int iterations) {
    String hash =
        switch (mechanism) {
          case SHA_256 -> "SHA256";
          case SHA_512 -> "SHA512";
        };
    int bits =
        switch (mechanism) {
          case SHA_256 -> 256;
          case SHA_512 -> 512;
        };
    try {
      return SecretKeyFactory.getInstance("PBKDF2WithHmac" + hash)
          .generateSecret(new PBEKeySpec(password.toCharArray(), salt, iterations, bits))
          .getEncoded();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK has the hash functions of SCRAM", e);
    }
  }
}
