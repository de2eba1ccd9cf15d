package io.dure.net.login;

import io.dure.security.ScramMechanism;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Map;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.security.plain.PlainAuthenticateCallback;
import org.apache.kafka.common.security.scram.ScramCredentialCallback;
import org.apache.kafka.common.security.token.delegation.internals.DelegationTokenCredentialCallback;

/** The callbacks of one login with a password. */
final class PasswordCallbacks implements LoginCallbacks {
  private final UserPasswords passwords;
  private final Mechanism mechanism;
  private final boolean ofBroker;
  private String user = "";
  private boolean undecided;

  /**
   * @param ofBroker another broker logs in
   */
  PasswordCallbacks(UserPasswords passwords, Mechanism mechanism, boolean ofBroker) {
    this.passwords = passwords;
    this.mechanism = mechanism;
    this.ofBroker = ofBroker;
  }

  @Override
  public void configure(Map<String, ?> settings, String name, List<AppConfigurationEntry> jaas) {}

  @Override
  public void close() {}

  @Override
  public void handle(Callback[] callbacks) throws IOException, UnsupportedCallbackException {
    try {
      for (Callback callback : callbacks) {
        handle(callback);
      }
    } catch (GeneralSecurityException e) {
      throw new IOException(e);
    }
  }

  private void handle(Callback callback)
      throws GeneralSecurityException, UnsupportedCallbackException {
    switch (callback) {
      case NameCallback name -> user = String.valueOf(name.getDefaultName());
      case PlainAuthenticateCallback plain -> {
        UserPasswords.Verdict verdict = passwords.check(user, plain.password());
        undecided = verdict == UserPasswords.Verdict.UNDECIDED;
        plain.authenticated(verdict == UserPasswords.Verdict.RIGHT);
      }
      case DelegationTokenCredentialCallback _ -> {} // without an owner: there are no tokens
      case ScramCredentialCallback scram -> {
        ScramMechanism hash = mechanism.scram().orElseThrow();
        passwords
            .credential(hash, user, ofBroker)
            .ifPresentOrElse(scram::scramCredential, () -> undecided = true);
      }
      default -> throw new UnsupportedCallbackException(callback);
    }
  }

  @Override
  public boolean isUndecided() {
    return undecided;
  }

  /** Names only users who exist: a client may have sent a password in place of the name. */
  @Override
  public String failure() {
    if (!passwords.has(user)) {
      return "there is no such user";
    }
    return mechanism.scram().filter(hash -> !passwords.has(hash, user)).isPresent()
        ? "user %s has no password for this mechanism; set one, or use another sasl.mechanism"
            .formatted(user)
        : "the password of user " + user + " is wrong";
  }
}
