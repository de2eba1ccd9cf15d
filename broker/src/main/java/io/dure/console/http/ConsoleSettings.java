package io.dure.console.http;

import io.dure.base.Endpoint;
import io.dure.console.login.Accounts;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;

/**
 * How the pages are served.
 *
 * @param elsewhere how many of the following ports may be tried if the address's port is in use; 0
 *     if the user chose the address
 * @param write who may make changes through the pages
 * @param hosts names under which browsers may reach this console, in addition to IP addresses,
 *     {@code localhost} and the host on which it listens; the advertised host first
 * @param tls how pages are encrypted that other machines can reach; empty if they are not
 * @param login who may use them; empty if everybody may who reaches them
 */
public record ConsoleSettings(
    Endpoint address,
    int elsewhere,
    Write write,
    List<String> hosts,
    Optional<Tls> tls,
    Optional<Login> login) {
  /**
   * The TLS settings of the broker's port.
   *
   * @param context returns the certificates in use
   * @param parameters returns a new copy of the enabled protocols and cipher suites
   * @param trusts whether a client's certificate chain is trusted now; false for an empty one
   * @param wantsCertificate whether browsers may show a certificate
   * @param needsCertificate whether they have to
   */
  public record Tls(
      Supplier<SSLContext> context,
      Supplier<SSLParameters> parameters,
      Predicate<List<X509Certificate>> trusts,
      boolean wantsCertificate,
      boolean needsCertificate) {}

  /**
   * @param forMetrics whether {@code /metrics} asks for a login, too
   */
  public record Login(Accounts accounts, boolean forMetrics) {}

  /** Who may make changes. */
  public enum Write {
    /**
     * Everybody, if the console listens on the loopback interface only. Otherwise those who have
     * logged in, if it uses TLS, and nobody if not.
     */
    LOCAL,
    ALWAYS,
    NEVER
  }

  public ConsoleSettings {
    hosts = List.copyOf(hosts);
  }

  /** Settings of pages that are not encrypted. */
  public ConsoleSettings(Endpoint address, int elsewhere, Write write, List<String> hosts) {
    this(address, elsewhere, write, hosts, Optional.empty(), Optional.empty());
  }
}
