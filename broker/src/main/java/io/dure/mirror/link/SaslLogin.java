package io.dure.mirror.link;

import java.nio.charset.StandardCharsets;
import java.security.NoSuchAlgorithmException;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.sasl.SaslClient;
import javax.security.sasl.SaslException;
import org.apache.kafka.common.security.scram.ScramExtensionsCallback;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.scram.internals.ScramSaslClient;

/** The client's side of one SASL exchange with a source. Not thread-safe. */
interface SaslLogin {
  String mechanism();

  /** Returns the first token. */
  byte[] first() throws LinkFailure;

  /** Returns the next token, or empty if the client is authenticated. */
  Optional<byte[]> next(byte[] challenge) throws LinkFailure;

  /** Returns the failure for credentials that the source does not accept. */
  default LinkFailure rejected() {
    return new LinkFailure(
        mechanism().equals("OAUTHBEARER")
            ? "authentication failed: the source rejected the OAuth token; check its scope and audience"
            : "authentication failed: the source rejected the username or password");
  }

  static SaslLogin of(SourceLogin.Password login) throws NoSuchAlgorithmException {
    return login.mechanism().equals("PLAIN")
        ? new SingleToken("PLAIN", "\0" + login.user() + "\0" + login.password())
        : new Scram(login);
  }

  /** Returns the exchange of RFC 7628. */
  static SaslLogin of(SourceLogin.OAuth login, String token) {
    var message = new StringBuilder("n,,\001auth=Bearer ").append(token).append('\001');
    login
        .extensions()
        .forEach((name, value) -> message.append(name).append('=').append(value).append('\001'));
    return new SingleToken(login.mechanism(), message.append('\001').toString());
  }

  /** A mechanism in which the server sends a challenge only to report an error. */
  final class SingleToken implements SaslLogin {
    private final String mechanism;
    private final String token;

    private SingleToken(String mechanism, String token) {
      this.mechanism = mechanism;
      this.token = token;
    }

    @Override
    public String mechanism() {
      return mechanism;
    }

    @Override
    public byte[] first() {
      return token.getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public Optional<byte[]> next(byte[] challenge) throws LinkFailure {
      if (challenge.length > 0) {
        throw rejected();
      }
      return Optional.empty();
    }
  }

  /** SCRAM, which also proves that the server knows the credentials. */
  final class Scram implements SaslLogin {
    /** Kafka allows 16,384 iterations. A far larger number would occupy the link's thread. */
    private static final Pattern EXCESSIVE_ITERATIONS = Pattern.compile(",i=\\d{6}");

    private static final int MAX_CHALLENGE_BYTES = 4_096;

    private final SaslClient client;

    private Scram(SourceLogin.Password login) throws NoSuchAlgorithmException {
      client =
          new ScramSaslClient(
              ScramMechanism.forMechanismName(login.mechanism()),
              callbacks -> {
                for (Callback callback : callbacks) {
                  switch (callback) {
                    case NameCallback name -> name.setName(login.user());
                    case PasswordCallback password ->
                        password.setPassword(login.password().toCharArray());
                    case ScramExtensionsCallback extensions when login.delegationToken() ->
                        extensions.extensions(Map.of("tokenauth", "true"));
                    default -> {}
                  }
                }
              });
    }

    @Override
    public String mechanism() {
      return client.getMechanismName();
    }

    @Override
    public byte[] first() throws LinkFailure {
      return next(new byte[0]).orElseThrow();
    }

    @Override
    @SuppressWarnings("UnusedException") // it may quote the exchange
    public Optional<byte[]> next(byte[] challenge) throws LinkFailure {
      if (challenge.length > MAX_CHALLENGE_BYTES
          || EXCESSIVE_ITERATIONS.matcher(new String(challenge, StandardCharsets.UTF_8)).find()) {
        throw new LinkFailure(
            "authentication failed: the source's SCRAM challenge exceeds the limits");
      }
      try {
        byte[] token = client.evaluateChallenge(challenge);
        return client.isComplete() ? Optional.empty() : Optional.of(token);
      } catch (SaslException | RuntimeException e) {
        throw new LinkFailure("authentication failed: the source's SCRAM response is invalid");
      }
    }
  }
}
