package io.dure.net.login;

import io.dure.security.ScramMechanism;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;

/**
 * The users of one listener and their passwords: those in its settings, the brokers' own account,
 * and those stored in the metadata. A user who does not exist gets the same answers, after the same
 * work, as one with another password. Safe for all threads.
 */
public final class UserPasswords {
  /** What the check of a password has led to. */
  public enum Verdict {
    RIGHT,
    WRONG,
    /** The metadata are not known yet, and they may have this user. */
    UNDECIDED
  }

  private final Map<String, String> configured;
  private final Optional<BrokerAccount> brokers;

  /** The last credentials computed for the brokers' account. */
  private final Map<ScramMechanism, ScramCredential> ofBrokers = new ConcurrentHashMap<>();

  private final StoredPasswords stored;
  private final MockCredentials mocks;

  /**
   * @param configured passwords by user, for PLAIN
   * @param brokers the user as which brokers log in
   */
  UserPasswords(
      Map<String, String> configured, Optional<BrokerAccount> brokers, StoredPasswords stored) {
    this.configured = Map.copyOf(configured);
    this.brokers = brokers;
    this.stored = stored;
    this.mocks = new MockCredentials(stored);
  }

  /** The users whose passwords are stored, for a node whose listeners ask for no logins. */
  public static UserPasswords of(StoredPasswords stored) {
    return new UserPasswords(Map.of(), Optional.empty(), stored);
  }

  private static ScramFormatter formatter(ScramMechanism mechanism)
      throws GeneralSecurityException {
    return new ScramFormatter(
        org.apache.kafka.common.security.scram.internals.ScramMechanism.forMechanismName(
            mechanism.saslName()));
  }

  /** Whether the settings or the metadata have this user. */
  boolean has(String user) {
    return configured.containsKey(user)
        || isBroker(user)
        || stored.of(ScramMechanism.SHA_256, user).isPresent()
        || stored.of(ScramMechanism.SHA_512, user).isPresent();
  }

  /**
   * A text that changes with the passwords of the user; empty if there is no such user. Those in
   * the settings stay as they are while the process runs.
   */
  public Optional<String> version(String user) {
    if (!has(user)) {
      return Optional.empty();
    }
    var keys = new StringBuilder();
    for (ScramMechanism mechanism : ScramMechanism.values()) {
      stored.of(mechanism, user).ifPresent(each -> keys.append(each.storedKey()).append(' '));
    }
    return Optional.of(keys.toString());
  }

  /** Whether the user has a password that a login by SCRAM can use. */
  boolean has(ScramMechanism mechanism, String user) {
    return isBroker(user) || stored.of(mechanism, user).isPresent();
  }

  private boolean isBroker(String user) {
    return brokers.filter(account -> account.user().equals(user)).isPresent();
  }

  // ---- PLAIN

  /** As {@link #check(String, char[])}. */
  public Verdict check(String user, String password) {
    try {
      return check(user, password.toCharArray());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every Java has the hash functions of SCRAM", e);
    }
  }

  /** Compares a password with all that the user may have. Computes for some milliseconds. */
  Verdict check(String user, char[] password) throws GeneralSecurityException {
    String given = new String(password);
    boolean right =
        Optional.ofNullable(configured.get(user)).filter(own -> same(own, given)).isPresent()
            || brokers
                .filter(account -> account.user().equals(user) && same(account.password(), given))
                .isPresent();
    if (right) {
      return Verdict.RIGHT;
    }
    boolean hashed = false;
    for (ScramMechanism mechanism : ScramMechanism.values()) {
      Optional<ScramCredential> credential = stored.of(mechanism, user).map(UserPasswords::decode);
      if (credential.isPresent()) {
        hashed = true;
        if (matches(mechanism, credential.get(), given)) {
          return Verdict.RIGHT;
        }
      }
    }
    if (!hashed) {
      for (ScramMechanism mechanism : mocks.mechanisms(user)) {
        matches(mechanism, mocks.of(mechanism, user), given);
      }
    }
    return hashed || configured.containsKey(user) || stored.areKnown()
        ? Verdict.WRONG
        : Verdict.UNDECIDED;
  }

  private static boolean same(String one, String other) {
    return MessageDigest.isEqual(
        one.getBytes(StandardCharsets.UTF_8), other.getBytes(StandardCharsets.UTF_8));
  }

  private static boolean matches(
      ScramMechanism mechanism, ScramCredential credential, String password)
      throws GeneralSecurityException {
    ScramFormatter formatter = formatter(mechanism);
    byte[] salted = formatter.saltedPassword(password, credential.salt(), credential.iterations());
    byte[] storedKey = formatter.storedKey(formatter.clientKey(salted));
    return MessageDigest.isEqual(storedKey, credential.storedKey());
  }

  // ---- SCRAM

  /**
   * Returns the credential that a login by SCRAM is checked with.
   *
   * @param ofBroker another broker logs in. Brokers use the password in their settings, which may
   *     differ from a stored one of the same user.
   * @return empty if that is not known yet
   */
  Optional<ScramCredential> credential(ScramMechanism mechanism, String user, boolean ofBroker)
      throws GeneralSecurityException {
    // Computed for every user, so that the response time does not reveal which ones exist.
    ScramCredential mock = mocks.of(mechanism, user);
    Optional<ScramCredential> found = stored.of(mechanism, user).map(UserPasswords::decode);
    if (isBroker(user) && (ofBroker || found.isEmpty())) {
      return Optional.of(ofBrokers(mechanism, mock));
    }
    return found.isPresent() || !stored.areKnown() ? found : Optional.of(mock);
  }

  /** The brokers' password, with the salt and iterations that its name would get if unknown. */
  private ScramCredential ofBrokers(ScramMechanism mechanism, ScramCredential mock)
      throws GeneralSecurityException {
    ScramCredential last = ofBrokers.get(mechanism);
    if (last == null
        || last.iterations() != mock.iterations()
        || !Arrays.equals(last.salt(), mock.salt())) {
      ScramFormatter formatter = formatter(mechanism);
      byte[] salted =
          formatter.saltedPassword(
              brokers.orElseThrow().password(), mock.salt(), mock.iterations());
      last = formatter.generateCredential(mock.salt(), salted, mock.iterations());
      ofBrokers.put(mechanism, last);
    }
    return last;
  }

  private static ScramCredential decode(io.dure.security.ScramCredential stored) {
    Base64.Decoder base64 = Base64.getDecoder();
    return new ScramCredential(
        base64.decode(stored.salt()),
        base64.decode(stored.storedKey()),
        base64.decode(stored.serverKey()),
        stored.iterations());
  }
}
