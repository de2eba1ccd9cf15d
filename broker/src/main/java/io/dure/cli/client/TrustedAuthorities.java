package io.dure.cli.client;

import io.dure.cli.terminal.CommandException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The certificates that a client trusts, as PEM whatever kind of store its settings name. */
public final class TrustedAuthorities {
  private static final int LINE_LENGTH = 64;

  private TrustedAuthorities() {}

  /**
   * @param client settings of a Kafka client
   * @return empty if they name no trust store: then the client trusts what its system trusts
   */
  public static Optional<String> pem(Map<String, String> client) {
    return ClientSockets.withCertificates(
        client, (factory, _) -> Optional.ofNullable(factory.truststore()).map(store -> pem(store)));
  }

  private static String pem(KeyStore store) {
    try {
      List<String> certificates = new ArrayList<>();
      for (String alias : Collections.list(store.aliases())) {
        Certificate certificate = store.getCertificate(alias);
        if (store.isCertificateEntry(alias) && certificate != null) {
          certificates.add(pem(certificate.getEncoded()));
        }
      }
      return String.join("", certificates);
    } catch (GeneralSecurityException e) {
      throw new CommandException("the trust store of --command-config cannot be read: " + e);
    }
  }

  private static String pem(byte[] certificate) {
    return "-----BEGIN CERTIFICATE-----\n"
        + Base64.getMimeEncoder(LINE_LENGTH, new byte[] {'\n'}).encodeToString(certificate)
        + "\n-----END CERTIFICATE-----\n";
  }
}
