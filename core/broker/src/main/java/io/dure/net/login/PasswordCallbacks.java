package io.dure.net.login;

import io.dure.net.login.UserPasswords.Verdict;
import io.dure.security.ScramMechanism;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;
import org.apache.kafka.common.security.plain.PlainAuthenticateCallback;
import org.apache.kafka.common.security.scram.ScramCredentialCallback;
import org.apache.kafka.common.security.token.delegation.internals.DelegationTokenCredentialCallback;
import org.jspecify.annotations.Nullable;

/** The callback handler for a password authentication. */
final class PasswordCallbacks implements LoginCallbacks {
  private final UserPasswords passwords;
  private final Mechanism mechanism;
  private final boolean fromBroker;
  private String user = "";
  private boolean undecided;
  private int plainPasswordId;

  // Known after the first round of SCRAM.
  private Optional<ScramCandidates> candidates = Optional.empty();
  private byte[] clientFirst = {};
  private byte[] serverFirst = {};

  /**
   * @param fromBroker whether the peer is a broker
   */
  PasswordCallbacks(UserPasswords passwords, Mechanism mechanism, boolean fromBroker) {
    this.passwords = passwords;
    this.mechanism = mechanism;
    this.fromBroker = fromBroker;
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
        UserPasswords.Result result = passwords.check(user, plain.password());
        undecided = result.verdict() == Verdict.UNDECIDED;
        plainPasswordId = result.passwordId();
        plain.authenticated(
            result.verdict() == Verdict.RIGHT || result.verdict() == Verdict.PREVIOUS);
      }
      case DelegationTokenCredentialCallback
              _ -> {} // leave the owner unset: delegation tokens are not supported
      case ScramCredentialCallback scram -> {
        ScramMechanism hash = mechanism.scram().orElseThrow();
        // The last snapshot may have a password that has been replaced since.
        undecided = !fromBroker && !passwords.isLoaded();
        candidates = passwords.credential(hash, user, fromBroker);
        candidates.ifPresentOrElse(scram::scramCredential, () -> undecided = true);
      }
      default -> throw new UnsupportedCallbackException(callback);
    }
  }

  @Override
  public byte @Nullable [] evaluate(SaslServer server, byte[] token) throws SaslException {
    if (candidates.isPresent()) {
      candidates.get().choose(clientFirst, serverFirst, token);
      return server.evaluateResponse(token);
    }
    byte[] challenge = server.evaluateResponse(token);
    if (candidates.isPresent()) {
      clientFirst = token;
      serverFirst = challenge;
    }
    return challenge;
  }

  @Override
  public int passwordId() {
    return candidates.map(ScramCandidates::chosenId).orElse(plainPasswordId);
  }

  @Override
  public Optional<String> existingUser() {
    return Optional.of(user).filter(passwords::has);
  }

  @Override
  public boolean isUndecided() {
    return undecided;
  }

  /**
   * Includes the user name only if the user exists, because a client may have sent a password as
   * the name.
   */
  @Override
  public String failure() {
    if (!passwords.has(user)) {
      return "unknown user";
    }
    return mechanism.scram().filter(hash -> !passwords.has(hash, user)).isPresent()
        ? "user %s has no password for this mechanism; set one, or use a different sasl.mechanism"
            .formatted(user)
        : "incorrect password for user " + user;
  }
}
