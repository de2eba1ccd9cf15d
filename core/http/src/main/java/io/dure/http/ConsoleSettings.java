package io.dure.http;

import io.dure.base.Endpoint;
import io.dure.config.PublicUrl;
import io.dure.http.login.Accounts;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;

/**
 * The settings of the console's HTTP server.
 *
 * @param fallbackPorts the number of following ports to try if the configured port is in use; 0 if
 *     the user chose the address
 * @param write the policy for changes through the console
 * @param hosts the host names by which browsers may reach this console, in addition to IP
 *     addresses, {@code localhost} and the host on which it listens; the advertised host comes
 *     first
 * @param publicUrls the URLs of the proxies in front of this console
 * @param tls empty if TLS is disabled
 * @param login the login settings; empty if no login is required
 */
public record ConsoleSettings(
    Endpoint address,
    int fallbackPorts,
    Write write,
    List<String> hosts,
    List<PublicUrl> publicUrls,
    Optional<Tls> tls,
    Optional<Login> login) {
  /**
   * The TLS settings of the broker's port.
   *
   * @param context returns the context with the current certificates
   * @param parameters returns a new copy of the enabled protocols and cipher suites
   * @param trusts tests whether a client's certificate chain is currently trusted; false for an
   *     empty chain
   */
  public record Tls(
      Supplier<SSLContext> context,
      Supplier<SSLParameters> parameters,
      Predicate<List<X509Certificate>> trusts,
      ClientCertificate clientCertificate) {}

  /** The use of a client's certificate. A console on loopback uses TLS only if it requires one. */
  public enum ClientCertificate {
    IGNORED,
    OPTIONAL,
    REQUIRED_UNLESS_LOOPBACK,
    REQUIRED;

    boolean isRequiredWithTls() {
      return this == REQUIRED || this == REQUIRED_UNLESS_LOOPBACK;
    }
  }

  /**
   * @param forMetrics whether {@code /metrics} also requires a login
   */
  public record Login(Accounts accounts, boolean forMetrics) {}

  /** The policy for changes through the console. */
  public enum Write {
    /**
     * Changes are allowed if the console listens on loopback only, or if it uses TLS and the user
     * has logged in.
     */
    LOCAL,
    ALWAYS,
    NEVER
  }

  public ConsoleSettings {
    hosts = List.copyOf(hosts);
    publicUrls = List.copyOf(publicUrls);
  }
}
