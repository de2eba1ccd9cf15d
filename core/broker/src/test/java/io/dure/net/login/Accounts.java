package io.dure.net.login;

import io.dure.base.Clock;
import io.dure.runtime.loop.SystemClock;
import io.dure.security.ScramCredential;
import io.dure.security.ScramMechanism;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;

/**
 * Users for tests, defined either in settings or as stored credentials from the cluster metadata.
 */
public final class Accounts implements StoredPasswords {
  private static final Clock CLOCK = new SystemClock();

  private final Map<List<Object>, ScramCredential> stored = new HashMap<>();
  private final Map<Mechanism, String> jaas = new HashMap<>();
  private List<Mechanism> mechanisms =
      List.of(Mechanism.PLAIN, Mechanism.SCRAM_SHA_256, Mechanism.SCRAM_SHA_512);
  private Map<String, String> tokens = Map.of();
  private Optional<Mechanism> interBrokerMechanism = Optional.empty();
  private long failureDelayMs = 100;
  private long maxSessionMs;
  private final UUID clusterId = UUID.randomUUID();
  private volatile boolean known = true;
  private volatile boolean isCurrent = true;
  private final AtomicInteger lookupsUntilLoaded = new AtomicInteger();

  /** Adds PLAIN users, given as alternating names and passwords. */
  public Accounts plain(String... users) {
    var options = new ArrayList<String>();
    for (int i = 0; i < users.length; i += 2) {
      options.add("user_%s=\"%s\"".formatted(users[i], users[i + 1]));
    }
    return jaas(Mechanism.PLAIN, String.join(" ", options));
  }

  /** Sets the user that brokers authenticate as. */
  public Accounts brokers(Mechanism mechanism, String user, String password) {
    interBrokerMechanism = Optional.of(mechanism);
    return jaas(mechanism, "username=\"%s\" password=\"%s\"".formatted(user, password));
  }

  private Accounts jaas(Mechanism mechanism, String options) {
    String module = mechanism == Mechanism.PLAIN ? "plain.Plain" : "scram.Scram";
    jaas.merge(
        mechanism,
        "org.apache.kafka.common.security.%sLoginModule required %s;".formatted(module, options),
        (one, other) -> one.replace(";", " " + options + ";"));
    return this;
  }

  public Accounts store(ScramMechanism mechanism, String user, String password, int iterations)
      throws GeneralSecurityException {
    var kafka =
        new ScramFormatter(
                org.apache.kafka.common.security.scram.internals.ScramMechanism.forMechanismName(
                    mechanism.saslName()))
            .generateCredential(password, iterations);
    Base64.Encoder base64 = Base64.getEncoder();
    stored.put(
        List.of(mechanism, user),
        new ScramCredential(
            base64.encodeToString(kafka.salt()),
            base64.encodeToString(kafka.storedKey()),
            base64.encodeToString(kafka.serverKey()),
            iterations));
    return this;
  }

  void store(ScramMechanism mechanism, String user, ScramCredential credential) {
    stored.put(List.of(mechanism, user), credential);
  }

  /** Also lets clients authenticate with bearer tokens. */
  public Accounts tokens(Map<String, String> settings) {
    tokens = settings;
    return only(Mechanism.PLAIN, Mechanism.OAUTHBEARER);
  }

  public Accounts only(Mechanism... allowed) {
    mechanisms = List.of(allowed);
    return this;
  }

  public Accounts withFailureDelay(long delayMs) {
    failureDelayMs = delayMs;
    return this;
  }

  public Accounts withMaxSession(long sessionMs) {
    maxSessionMs = sessionMs;
    return this;
  }

  void setKnown(boolean now) {
    known = now;
  }

  /** Makes the stored users those of a snapshot, whose successors have not been loaded. */
  void setOutdated() {
    isCurrent = false;
  }

  /** Hides the stored users until this many lookups have missed. */
  void loadAfterLookups(int count) {
    known = false;
    lookupsUntilLoaded.set(count);
  }

  public Logins logins() throws GeneralSecurityException {
    var settings =
        new LoginSettings(
            mechanisms,
            jaas,
            tokens,
            interBrokerMechanism,
            maxSessionMs,
            512 << 10,
            failureDelayMs);
    return Logins.of(settings, "SASL_PLAINTEXT", true, this, CLOCK);
  }

  @Override
  public Optional<ScramCredential> of(ScramMechanism mechanism, String user) {
    boolean wasKnown = known;
    known = wasKnown || lookupsUntilLoaded.decrementAndGet() == 0;
    return wasKnown ? Optional.ofNullable(stored.get(List.of(mechanism, user))) : Optional.empty();
  }

  @Override
  public List<String> users() {
    if (!known) {
      return List.of();
    }
    return stored.keySet().stream().map(key -> key.get(1).toString()).distinct().sorted().toList();
  }

  @Override
  public Optional<UUID> clusterId() {
    return known ? Optional.of(clusterId) : Optional.empty();
  }

  @Override
  public boolean isLoaded() {
    return known && isCurrent;
  }
}
