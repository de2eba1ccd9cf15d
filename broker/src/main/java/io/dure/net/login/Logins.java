package io.dure.net.login;

import io.dure.base.Clock;
import java.security.GeneralSecurityException;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import javax.security.sasl.SaslServer;
import org.apache.kafka.common.security.oauthbearer.internals.OAuthBearerSaslServer;
import org.apache.kafka.common.security.plain.internals.PlainSaslServer;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.scram.internals.ScramSaslServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The users and mechanisms of one listener. Safe for all threads. */
public final class Logins {
  private static final Logger log = LoggerFactory.getLogger(Logins.class);

  /**
   * Threads that check passwords; their queue is bounded by the number of connections. Half of the
   * processors, so that many clients who log in at once leave time for the others.
   */
  private static final Executor CLIENTS =
      workers("login-", Math.max(1, Runtime.getRuntime().availableProcessors() / 2));

  /** Brokers do not wait until all clients have logged in, as clients need them. */
  private static final Executor BROKERS = workers("broker-login-", 1);

  private static Executor workers(String name, int count) {
    return Executors.newFixedThreadPool(
        count, Thread.ofPlatform().daemon().name(name, 0).factory());
  }

  private final LoginSettings settings;
  private final String protocol;
  private final Optional<BrokerAccount> brokers;
  private final UserPasswords passwords;
  private final Optional<BearerTokens> tokens;
  private final Clock clock;

  private Logins(
      LoginSettings settings,
      String protocol,
      Optional<BrokerAccount> brokers,
      UserPasswords passwords,
      Optional<BearerTokens> tokens,
      Clock clock) {
    this.settings = settings;
    this.protocol = protocol;
    this.brokers = brokers;
    this.passwords = passwords;
    this.tokens = tokens;
    this.clock = clock;
  }

  /**
   * @param protocol what clients have to set as {@code security.protocol}
   * @param forBrokers whether other brokers log in here, and not only clients
   * @throws GeneralSecurityException with a text for the operator
   */
  public static Logins of(
      LoginSettings settings,
      String protocol,
      boolean forBrokers,
      StoredPasswords stored,
      Clock clock)
      throws GeneralSecurityException {
    Map<Mechanism, Jaas> jaas = new EnumMap<>(Mechanism.class);
    for (Mechanism mechanism : settings.mechanisms()) {
      String text = settings.jaas().getOrDefault(mechanism, "");
      if (!text.isBlank()) {
        jaas.put(mechanism, Jaas.read(mechanism, text));
      }
    }
    Optional<BrokerAccount> brokers = forBrokers ? account(settings, jaas) : Optional.empty();
    Map<String, String> users =
        Optional.ofNullable(jaas.get(Mechanism.PLAIN)).map(Jaas::users).orElse(Map.of());
    Optional<BearerTokens> tokens =
        settings.mechanisms().contains(Mechanism.OAUTHBEARER)
            ? Optional.of(
                BearerTokens.of(
                    settings.tokens(), Optional.ofNullable(jaas.get(Mechanism.OAUTHBEARER))))
            : Optional.empty();
    return new Logins(
        settings, protocol, brokers, new UserPasswords(users, brokers, stored), tokens, clock);
  }

  private static Optional<BrokerAccount> account(LoginSettings settings, Map<Mechanism, Jaas> jaas)
      throws GeneralSecurityException {
    List<BrokerAccount> accounts = new ArrayList<>();
    for (Mechanism mechanism : settings.mechanisms()) {
      if (mechanism != Mechanism.OAUTHBEARER && jaas.containsKey(mechanism)) {
        jaas.get(mechanism).account(mechanism).ifPresent(accounts::add);
      }
    }
    if (settings.betweenBrokers().isEmpty()) {
      return accounts.stream().findFirst();
    }
    Mechanism wanted = settings.betweenBrokers().get();
    Optional<BrokerAccount> account =
        accounts.stream().filter(each -> each.mechanism() == wanted).findFirst();
    if (account.isEmpty()) {
      throw new GeneralSecurityException(
          "sasl.mechanism.inter.broker.protocol=%s needs that mechanism in sasl.enabled.mechanisms, and a username and password in its sasl.jaas.config"
              .formatted(wanted.saslName()));
    }
    return account;
  }

  public UserPasswords passwords() {
    return passwords;
  }

  public LoginSettings settings() {
    return settings;
  }

  String protocol() {
    return protocol;
  }

  /** As whom the brokers log in at each other; empty if they do not. */
  public Optional<BrokerAccount> brokers() {
    return brokers;
  }

  /** Begins the login of a client. */
  public IncomingLogin begin() {
    return new IncomingLogin(this, Optional.empty());
  }

  /** Begins the login of a client that renews its session. */
  public IncomingLogin renew(Session before) {
    return new IncomingLogin(this, Optional.of(before));
  }

  /**
   * Does what a login has to compute, on another thread.
   *
   * @param then gets the next step, on that thread
   */
  public void compute(LoginStep.Compute computation, Consumer<LoginStep.Outcome> then) {
    (computation.ofBroker() ? BROKERS : CLIENTS)
        .execute(() -> {
          LoginStep.Outcome next;
          try {
            next = computation.work().get();
          } catch (RuntimeException e) {
            log.error("a login failed unexpectedly", e);
            next = new LoginStep.HangUp("its login failed unexpectedly");
          }
          then.accept(next);
        });
  }

  /**
   * Begins the exchange of tokens.
   *
   * @param ofBroker another broker logs in
   * @param before the session that the client renews; empty for its first login
   */
  SaslExchange exchange(Mechanism mechanism, boolean ofBroker, Optional<Session> before) {
    LoginCallbacks callbacks =
        mechanism == Mechanism.OAUTHBEARER
            ? new BearerCallbacks(tokens.orElseThrow())
            : new PasswordCallbacks(passwords, mechanism, ofBroker);
    SaslServer server =
        switch (mechanism) {
          case PLAIN -> new PlainSaslServer(callbacks);
          case OAUTHBEARER -> new OAuthBearerSaslServer(callbacks);
          case SCRAM_SHA_256, SCRAM_SHA_512 -> scram(mechanism, callbacks);
        };
    return new SaslExchange(mechanism, server, callbacks, before, settings.maxSessionMs(), clock);
  }

  private static SaslServer scram(Mechanism mechanism, LoginCallbacks callbacks) {
    try {
      return new ScramSaslServer(
          ScramMechanism.forMechanismName(mechanism.saslName()), Map.of(), callbacks);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java has this hash function", e);
    }
  }
}
