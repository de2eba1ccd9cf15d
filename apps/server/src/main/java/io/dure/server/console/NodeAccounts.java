package io.dure.server.console;

import io.dure.broker.ApiHandlers;
import io.dure.http.login.Accounts;
import io.dure.metadata.Access;
import io.dure.net.login.Logins;
import io.dure.net.login.UserPasswords;
import io.dure.net.login.UserPasswords.Verdict;
import io.dure.net.tls.Tls;
import io.dure.security.TokenCheck;
import io.dure.wire.ClientActivity;
import io.dure.wire.ClientSoftware;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The cluster's users as seen by the console. They log in with their SASL passwords or tokens, and
 * have the same permissions as their Kafka clients. Thread-safe.
 *
 * @param passwords those of each listener
 * @param certificates the TLS settings if client certificates authenticate users on the broker's
 *     port, otherwise empty
 * @param handlers empty until the node accepts requests
 */
public record NodeAccounts(
    List<UserPasswords> passwords,
    List<Logins> listeners,
    Optional<Tls> certificates,
    boolean hasAuthorizer,
    Supplier<Optional<ApiHandlers>> handlers)
    implements Accounts {

  @Override
  public Check check(String user, String password) {
    List<Verdict> verdicts = passwords.stream().map(it -> it.check(user, password)).toList();
    if (verdicts.contains(Verdict.RIGHT)) {
      return Check.RIGHT;
    } else if (verdicts.contains(Verdict.PREVIOUS)) {
      return Check.PREVIOUS;
    }
    return verdicts.contains(Verdict.UNDECIDED) ? Check.UNDECIDED : Check.WRONG;
  }

  /** Enters the client in the table of clients, so that a rotation knows which password it has. */
  @Override
  public void onLogin(String user, Check check, String service, String host) {
    // Programs on one host share a row, so those with the new password must not hide the others.
    String clientId = check == Check.PREVIOUS ? service + "-previous-password" : service;
    var source =
        new ClientActivity.Source(
            "User:" + user, clientId, new ClientSoftware("HTTP", "client"), host, 0);
    passwords.stream()
        .map(it -> it.passwordId(user, check == Check.PREVIOUS))
        .filter(id -> id != 0)
        .findFirst()
        .ifPresent(id ->
            handlers
                .get()
                .ifPresent(it ->
                    it.clientRequests().clients().table().withoutConnection(source).onLogin(id)));
  }

  @Override
  public List<TokenCheck> checkToken(String token) {
    return listeners.stream().flatMap(it -> it.checkToken(token).stream()).toList();
  }

  @Override
  public Optional<String> passwordVersion(String user) {
    return passwords.stream().flatMap(it -> it.version(user).stream()).findFirst();
  }

  @Override
  public Optional<String> principal(List<X509Certificate> chain) {
    return certificates.flatMap(tls -> tls.trusted(chain));
  }

  @Override
  public Optional<Access> access(String principal, String host) {
    return hasAuthorizer
        ? handlers.get().flatMap(apis -> apis.authorization().ofAdmin(principal, host))
        : Optional.of(Access.ALL);
  }
}
