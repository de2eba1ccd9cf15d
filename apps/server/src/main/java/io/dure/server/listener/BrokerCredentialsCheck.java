package io.dure.server.listener;

import io.dure.config.ConfigException;
import io.dure.net.BrokerAuthorizer;
import io.dure.net.BrokerSecurity;
import io.dure.net.tls.Tls;
import io.dure.wire.Request;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Fails startup if no other node would accept this node's credentials. */
public final class BrokerCredentialsCheck {
  private static final String CLIENT_AUTH = "1.3.6.1.5.5.7.3.2";
  private static final String ANY_USAGE = "2.5.29.37.0";

  private BrokerCredentialsCheck() {}

  /** Throws if this node cannot authenticate to other nodes on the listener. */
  public static void checkUsable(String listener, BrokerSecurity security) throws ConfigException {
    if (!security.canAuthenticate()) {
      throw new ConfigException(
          ("the inter-broker listener %s requires SASL authentication, but this broker has no"
                  + " credentials for connecting to other brokers; set the same username and password"
                  + " on every broker with listener.name.NAME.MECHANISM.sasl.jaas.config")
              .formatted(listener));
    }
    List<List<X509Certificate>> chains = security.tls().map(Tls::ownChains).orElse(List.of());
    if (security.account().isEmpty()
        && !chains.isEmpty()
        && chains.stream().noneMatch(chain -> allowsClientAuth(chain.getFirst()))) {
      throw new ConfigException(
          ("the certificate %s of listener %s lacks the extended key usage clientAuth. Brokers"
                  + " authenticate to each other with their certificates, even with"
                  + " ssl.client.auth=none; issue the certificate with"
                  + " extendedKeyUsage=serverAuth,clientAuth, or use SASL_SSL between brokers")
              .formatted(chains.getFirst().getFirst().getSubjectX500Principal(), listener));
    }
  }

  private static boolean allowsClientAuth(X509Certificate certificate) {
    try {
      List<String> usages = certificate.getExtendedKeyUsage();
      return usages == null || usages.contains(CLIENT_AUTH) || usages.contains(ANY_USAGE);
    } catch (CertificateParsingException e) {
      return false;
    }
  }

  /**
   * Throws if the authorizer does not allow this node to act as a broker. For founders only: a new
   * cluster has no ACLs, so {@code super.users} decides.
   */
  public static void checkAuthorized(BrokerSecurity security) throws ConfigException {
    Optional<BrokerAuthorizer> permissions = security.permissions();
    List<String> principals = principals(security);
    if (permissions.isPresent()
        && !principals.isEmpty()
        && principals.stream()
            .allMatch(each ->
                permissions.get().mayBeBroker(each, "") == BrokerAuthorizer.Decision.DENIED)) {
      throw new ConfigException(
          ("this broker connects to other brokers as %s, which is not authorized to act as a"
                  + " broker; add the principal of each broker to super.users on every broker")
              .formatted(principals.getFirst()));
    }
  }

  private static List<String> principals(BrokerSecurity security) {
    List<String> principals = new ArrayList<>();
    security.account().ifPresent(account -> principals.add("User:" + account.user()));
    Optional<Tls> tls = security.tls();
    if (tls.isPresent()) {
      tls.get().ownChains().forEach(chain -> tls.get().trusted(chain).ifPresent(principals::add));
    } else if (principals.isEmpty()) {
      principals.add(Request.ANONYMOUS);
    }
    return principals;
  }
}
