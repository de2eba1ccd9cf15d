package io.dure.net.login;

import java.security.GeneralSecurityException;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.security.JaasContext;

/**
 * The options of a {@code sasl.jaas.config}. Java's JAAS itself is not used, only this notation.
 */
record Jaas(Map<String, String> options) {
  private static final String USERNAME = "username";
  private static final String PASSWORD = "password";

  /** In front of the names of PLAIN's users. */
  private static final String USER = "user_";

  private static final Map<Mechanism, String> MODULES =
      Map.of(
          Mechanism.PLAIN, "org.apache.kafka.common.security.plain.PlainLoginModule",
          Mechanism.SCRAM_SHA_256, "org.apache.kafka.common.security.scram.ScramLoginModule",
          Mechanism.SCRAM_SHA_512, "org.apache.kafka.common.security.scram.ScramLoginModule",
          Mechanism.OAUTHBEARER,
              "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule");

  /** Without options. */
  static final Jaas EMPTY = new Jaas(Map.of());

  Jaas {
    options = Map.copyOf(options);
  }

  /** The options as an entry of Java's JAAS, as the library wants them. */
  AppConfigurationEntry entry() {
    return new AppConfigurationEntry(
        MODULES.getOrDefault(Mechanism.OAUTHBEARER, ""),
        AppConfigurationEntry.LoginModuleControlFlag.REQUIRED,
        options);
  }

  /**
   * @throws GeneralSecurityException with a text for the operator, which shows no password
   */
  @SuppressWarnings("UnusedException") // it may quote a password
  static Jaas read(Mechanism mechanism, String text) throws GeneralSecurityException {
    String key = mechanism.saslName().toLowerCase(Locale.ROOT) + ".sasl.jaas.config";
    AppConfigurationEntry entry;
    try {
      entry =
          JaasContext.loadServerContext(
                  new ListenerName("login"), mechanism.saslName(), Map.of(key, new Password(text)))
              .configurationEntries()
              .getFirst();
    } catch (KafkaException | IllegalArgumentException e) {
      // Neither the parser's message nor the exception is passed on: they quote parts of the text.
      throw new GeneralSecurityException(
          "%s cannot be read; write %s required NAME=\"VALUE\" …; with one login module, double quotes around each value, and a semicolon at the end"
              .formatted(key, MODULES.getOrDefault(mechanism, "")));
    }
    String module = MODULES.getOrDefault(mechanism, "");
    if (!entry.getLoginModuleName().equals(module)) {
      throw new GeneralSecurityException(
          "%s names %s, but classes of one's own are not loaded; write %s required …;"
              .formatted(key, shown(entry.getLoginModuleName()), module));
    }
    var options = new HashMap<String, String>();
    entry.getOptions().forEach((name, value) -> options.put(name, String.valueOf(value)));
    return new Jaas(options);
  }

  /** In a malformed text, the first word may be a password. */
  private static String shown(String module) {
    return module.matches("([a-z]\\w*\\.)+[A-Z]\\w*Module") ? module : "another login module";
  }

  /** PLAIN's users with their passwords: {@code user_NAME="PASSWORD"}. */
  Map<String, String> users() {
    var users = new HashMap<String, String>();
    options.forEach((name, value) -> {
      if (name.startsWith(USER)) {
        users.put(name.substring(USER.length()), value);
      }
    });
    return users;
  }

  /** As whom this broker logs in at the others; empty if that is not given. */
  Optional<BrokerAccount> account(Mechanism mechanism) throws GeneralSecurityException {
    String user = options.getOrDefault(USERNAME, "");
    String password = options.getOrDefault(PASSWORD, "");
    if (user.isEmpty() != password.isEmpty()) {
      throw new GeneralSecurityException(
          "%s.sasl.jaas.config has a username or a password without the other; give both"
              .formatted(mechanism.saslName().toLowerCase(Locale.ROOT)));
    }
    return user.isEmpty()
        ? Optional.empty()
        : Optional.of(new BrokerAccount(mechanism, user, password));
  }

  /** Does not show the options, as there are passwords among them. */
  @Override
  public String toString() {
    return "Jaas(" + options.size() + " options)";
  }
}
