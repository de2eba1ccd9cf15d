package io.dure.pki;

import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyStore.PrivateKeyEntry;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** Creates keys and certificates with any subject and lifetime, for tests in other packages. */
public final class TestCertificates {
  private TestCertificates() {}

  /** Returns the key and the self-signed certificate of a new CA. */
  public static PrivateKeyEntry newCa(String subject) throws GeneralSecurityException {
    KeyPair keys = Certificates.newKeys();
    Instant now = Instant.now();
    X509Certificate certificate =
        Certificates.ofCa(keys, subject, now, now.plus(Duration.ofDays(365)));
    return new PrivateKeyEntry(keys.getPrivate(), new Certificate[] {certificate});
  }

  /** Returns a new key and its certificate chain, valid for 127.0.0.1 and localhost. */
  public static PrivateKeyEntry issue(PrivateKeyEntry ca, String subject, Duration lifetime)
      throws GeneralSecurityException {
    return issue(ca, subject, lifetime, List.of("127.0.0.1", "localhost"));
  }

  public static PrivateKeyEntry issue(
      PrivateKeyEntry ca, String subject, Duration lifetime, List<String> hosts)
      throws GeneralSecurityException {
    KeyPair keys = Certificates.newKeys();
    Instant now = Instant.now();
    X509Certificate certificate =
        Certificates.ofNode(
            ca.getPrivateKey(),
            (X509Certificate) ca.getCertificate(),
            keys.getPublic(),
            subject,
            hosts,
            now,
            now.plus(lifetime));
    return new PrivateKeyEntry(
        keys.getPrivate(), new Certificate[] {certificate, ca.getCertificate()});
  }
}
