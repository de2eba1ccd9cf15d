package io.dure.cli.client;

import io.dure.cli.terminal.CommandException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Exports the CA certificates that a client trusts as PEM, regardless of the trust store type. */
public final class TrustedCertificates {
  private TrustedCertificates() {}

  /**
   * @param client the Kafka client settings
   * @return empty if no trust store is configured, in which case the client uses the system trust
   *     store
   */
  public static Optional<String> pem(Map<String, String> client) {
    KeyStore store = ClientSockets.loadTls(client, "--command-config").factory().truststore();
    return Optional.ofNullable(store).map(TrustedCertificates::pem);
  }

  private static String pem(KeyStore store) {
    try {
      List<Certificate> certificates = new ArrayList<>();
      for (String alias : Collections.list(store.aliases())) {
        Certificate certificate = store.getCertificate(alias);
        if (store.isCertificateEntry(alias) && certificate != null) {
          certificates.add(certificate);
        }
      }
      return PemStores.certificates(certificates);
    } catch (GeneralSecurityException e) {
      throw new CommandException(
          "cannot read the trust store specified in --command-config: " + e.getMessage());
    }
  }
}
