package io.dure.net.login;

import io.dure.net.login.ScramCandidates.Candidate;
import io.dure.security.ScramMechanism;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;

/**
 * The users of a listener and their passwords: the users in its settings, the inter-broker account,
 * and the users stored in the metadata. A nonexistent user gets the same responses, after the same
 * amount of work, as an existing user with an incorrect password. Thread-safe.
 */
public final class UserPasswords {
  /** The result of a password check. */
  public enum Verdict {
    RIGHT,
    /** The password from before a rotation, which is still valid. */
    PREVIOUS,
    WRONG,
    /** The metadata has not been loaded yet and may contain this user or this password. */
    UNDECIDED
  }

  /**
   * @param passwordId the {@linkplain io.dure.security.ScramCredential#id ID} of the stored
   *     credential that matches, or 0
   */
  record Result(Verdict verdict, int passwordId) {}

  private final Map<String, String> configured;
  private final Optional<BrokerAccount> brokers;

  /** The most recently computed credentials for the inter-broker account. */
  private final Map<ScramMechanism, ScramCredential> brokerCredentials = new ConcurrentHashMap<>();

  /** The stored credentials that the listener's mechanisms can verify. */
  private final List<ScramMechanism> usable;

  private final StoredPasswords stored;
  private final MockCredentials mocks;

  /**
   * @param configured the PLAIN passwords by user
   * @param brokers the inter-broker account
   * @param mechanisms those that the listener offers
   */
  UserPasswords(
      Map<String, String> configured,
      Optional<BrokerAccount> brokers,
      StoredPasswords stored,
      Collection<Mechanism> mechanisms) {
    this.usable =
        mechanisms.contains(Mechanism.PLAIN)
            ? List.of(ScramMechanism.values())
            : mechanisms.stream().flatMap(it -> it.scram().stream()).toList();
    this.configured = Map.copyOf(configured);
    this.brokers = brokers;
    this.stored = stored;
    this.mocks = new MockCredentials(stored);
  }

  /** Returns the stored users only, for a broker whose listeners do not use SASL. */
  public static UserPasswords of(StoredPasswords stored) {
    return new UserPasswords(Map.of(), Optional.empty(), stored, List.of(Mechanism.PLAIN));
  }

  static ScramFormatter formatter(ScramMechanism mechanism) throws GeneralSecurityException {
    return new ScramFormatter(
        org.apache.kafka.common.security.scram.internals.ScramMechanism.forMechanismName(
            mechanism.saslName()));
  }

  /** Returns whether the user exists in the settings or the metadata. */
  boolean has(String user) {
    return configured.containsKey(user)
        || isBroker(user)
        || stored.of(ScramMechanism.SHA_256, user).isPresent()
        || stored.of(ScramMechanism.SHA_512, user).isPresent();
  }

  /**
   * Returns a string that changes whenever the user's passwords change, or empty if the user does
   * not exist. Passwords in the settings do not change while the process is running.
   */
  public Optional<String> version(String user) {
    if (!has(user)) {
      return Optional.empty();
    }
    var keys = new StringBuilder();
    for (ScramMechanism mechanism : ScramMechanism.values()) {
      stored.of(mechanism, user).ifPresent(each -> keys.append(each.storedKey()).append(' '));
      stored.previous(mechanism, user).ifPresent(each -> keys.append(each.storedKey()).append(' '));
    }
    return Optional.of(keys.toString());
  }

  /** Returns an ID of the user's current or previous stored password, or 0 without one. */
  public int passwordId(String user, boolean isPrevious) {
    return usable.stream()
        .flatMap(it -> (isPrevious ? stored.previous(it, user) : stored.of(it, user)).stream())
        .map(it -> it.id())
        .findFirst()
        .orElse(0);
  }

  /** Returns whether the user has a password that can be used with SCRAM. */
  boolean has(ScramMechanism mechanism, String user) {
    return isBroker(user) || stored.of(mechanism, user).isPresent();
  }

  /**
   * Returns whether a later lookup may reject a user. The metadata can arrive between a lookup and
   * this call, so the call must come first.
   */
  boolean isLoaded() {
    return stored.isLoaded();
  }

  private boolean isBroker(String user) {
    return brokers.filter(account -> account.user().equals(user)).isPresent();
  }

  // ---- PLAIN

  /** See {@link #check(String, char[])}. */
  public Verdict check(String user, String password) {
    try {
      return check(user, password.toCharArray()).verdict();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("the SCRAM hash functions are not available", e);
    }
  }

  /** Checks a password against the user's usable credentials. Takes several milliseconds. */
  Result check(String user, char[] password) throws GeneralSecurityException {
    String given = new String(password);
    boolean right =
        Optional.ofNullable(configured.get(user)).filter(own -> same(own, given)).isPresent()
            || brokers
                .filter(account -> account.user().equals(user) && same(account.password(), given))
                .isPresent();
    if (right) {
      return new Result(Verdict.RIGHT, 0);
    }
    boolean isDecided = configured.containsKey(user) || isLoaded();
    boolean hashed = false;
    for (ScramMechanism mechanism : usable) {
      List<Candidate> candidates = candidates(mechanism, user);
      if (!candidates.isEmpty()) {
        hashed = true;
        byte[] key = storedKey(mechanism, candidates.getFirst().keys(), given);
        for (int i = 0; i < candidates.size(); i++) {
          if (MessageDigest.isEqual(key, candidates.get(i).keys().storedKey())) {
            return new Result(i == 0 ? Verdict.RIGHT : Verdict.PREVIOUS, candidates.get(i).id());
          }
        }
      }
    }
    if (!hashed) {
      for (ScramMechanism mechanism : mocks.mechanisms(user)) {
        if (usable.contains(mechanism)) {
          storedKey(mechanism, mocks.of(mechanism, user), given);
        }
      }
    }
    return new Result(isDecided ? Verdict.WRONG : Verdict.UNDECIDED, 0);
  }

  /**
   * Returns the user's current credential and then any previous one, or nothing. The current one is
   * read first, so that a concurrent rotation cannot hide the password that it replaces.
   */
  private List<Candidate> candidates(ScramMechanism mechanism, String user) {
    return stored.of(mechanism, user).stream()
        .flatMap(it -> Stream.concat(Stream.of(it), stored.previous(mechanism, user).stream()))
        .map(it -> new Candidate(decode(it), it.id()))
        .toList();
  }

  private static boolean same(String one, String other) {
    return MessageDigest.isEqual(
        one.getBytes(StandardCharsets.UTF_8), other.getBytes(StandardCharsets.UTF_8));
  }

  /** Derives the stored key of a password with the salt of a credential. */
  private static byte[] storedKey(
      ScramMechanism mechanism, ScramCredential credential, String password)
      throws GeneralSecurityException {
    if (password.isEmpty()) {
      return new byte[0]; // HMAC has no empty key, so no credential has an empty password
    }
    ScramFormatter formatter = formatter(mechanism);
    byte[] salted = formatter.saltedPassword(password, credential.salt(), credential.iterations());
    return formatter.storedKey(formatter.clientKey(salted));
  }

  // ---- SCRAM

  /**
   * Returns the credential used to verify a SCRAM authentication.
   *
   * @param fromBroker whether the peer is a broker. Brokers use the password in their settings,
   *     which may differ from the stored password of the same user.
   * @return empty if the credential is not known yet
   */
  Optional<ScramCandidates> credential(ScramMechanism mechanism, String user, boolean fromBroker)
      throws GeneralSecurityException {
    boolean isLoaded = isLoaded();
    // Computed for every user, so that the response time does not reveal which users exist.
    ScramCredential mock = mocks.of(mechanism, user);
    List<Candidate> found = candidates(mechanism, user);
    if (isBroker(user) && (fromBroker || found.isEmpty())) {
      found = List.of(new Candidate(brokerCredentials(mechanism, mock), 0));
    } else if (found.isEmpty() && isLoaded) {
      found = List.of(new Candidate(mock, 0));
    }
    return found.isEmpty()
        ? Optional.empty()
        : Optional.of(new ScramCandidates(mechanism, found.getFirst(), found.getLast()));
  }

  /**
   * Returns the inter-broker credential, using the salt and iteration count that an unknown user
   * with this name would get.
   */
  private ScramCredential brokerCredentials(ScramMechanism mechanism, ScramCredential mock)
      throws GeneralSecurityException {
    ScramCredential last = brokerCredentials.get(mechanism);
    if (last == null
        || last.iterations() != mock.iterations()
        || !Arrays.equals(last.salt(), mock.salt())) {
      ScramFormatter formatter = formatter(mechanism);
      byte[] salted =
          formatter.saltedPassword(
              brokers.orElseThrow().password(), mock.salt(), mock.iterations());
      last = formatter.generateCredential(mock.salt(), salted, mock.iterations());
      brokerCredentials.put(mechanism, last);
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
