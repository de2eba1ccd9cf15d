package io.dure.net.login;

import io.dure.client.JaasEntry;
import java.security.GeneralSecurityException;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import javax.security.auth.login.AppConfigurationEntry;

/** The options of a {@code sasl.jaas.config}. Only the JAAS syntax is used, not JAAS itself. */
record Jaas(Map<String, String> options) {
  private static final String USERNAME = "username";
  private static final String PASSWORD = "password";

  /** The prefix of PLAIN user names. */
  private static final String USER = "user_";

  /** An instance without options. */
  static final Jaas EMPTY = new Jaas(Map.of());

  Jaas {
    options = Map.copyOf(options);
  }

  /** Returns the options as a JAAS configuration entry, as required by the library. */
  AppConfigurationEntry entry() {
    return new AppConfigurationEntry(
        JaasEntry.moduleOf(Mechanism.OAUTHBEARER.saslName()),
        AppConfigurationEntry.LoginModuleControlFlag.REQUIRED,
        options);
  }

  /**
   * @throws GeneralSecurityException with a message for the operator that contains no password
   */
  static Jaas read(Mechanism mechanism, String text) throws GeneralSecurityException {
    String key = mechanism.saslName().toLowerCase(Locale.ROOT) + ".sasl.jaas.config";
    JaasEntry entry =
        JaasEntry.parse(text)
            .orElseThrow(
                () -> new GeneralSecurityException(JaasEntry.advice(key, mechanism.saslName())));
    String module = JaasEntry.moduleOf(mechanism.saslName());
    if (!entry.module().equals(module)) {
      throw new GeneralSecurityException(
          "%s specifies %s, but custom login modules are not supported; use %s required …;"
              .formatted(key, sanitize(entry.module()), module));
    }
    return new Jaas(entry.options());
  }

  /**
   * Sanitizes the module name, because the first word of a malformed configuration may be a
   * password.
   */
  private static String sanitize(String module) {
    return module.matches("([a-z]\\w*\\.)++[A-Z]\\w*Module") ? module : "another login module";
  }

  /** Returns the PLAIN users and their passwords, from {@code user_NAME="PASSWORD"}. */
  Map<String, String> users() {
    var users = new HashMap<String, String>();
    options.forEach((name, value) -> {
      if (name.startsWith(USER)) {
        users.put(name.substring(USER.length()), value);
      }
    });
    return users;
  }

  /**
   * Returns the account that this broker uses to authenticate with other brokers, or empty if none
   * is configured.
   */
  Optional<BrokerAccount> account(Mechanism mechanism) throws GeneralSecurityException {
    String user = options.getOrDefault(USERNAME, "");
    String password = options.getOrDefault(PASSWORD, "");
    if (user.isEmpty() != password.isEmpty()) {
      throw new GeneralSecurityException(
          "%s.sasl.jaas.config must specify both a username and a password, or neither"
              .formatted(mechanism.saslName().toLowerCase(Locale.ROOT)));
    }
    return user.isEmpty()
        ? Optional.empty()
        : Optional.of(new BrokerAccount(mechanism, user, password));
  }

  /** Omits the options, because they include passwords. */
  @Override
  public String toString() {
    return "Jaas(" + options.size() + " options)";
  }
}
