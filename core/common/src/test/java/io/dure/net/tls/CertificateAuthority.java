package io.dure.net.tls;

import io.dure.pki.TestCertificates;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.KeyStore.PrivateKeyEntry;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A CA for tests. It writes PEM files with certificates for 127.0.0.1 and localhost. */
public final class CertificateAuthority {
  private interface Issuer {
    PrivateKeyEntry issue(String subject, int days) throws Exception;
  }

  private final Path directory;
  private final PrivateKeyEntry ca;
  private final Issuer issuer;

  private CertificateAuthority(Path directory, PrivateKeyEntry ca, Issuer issuer) throws Exception {
    this.directory = directory;
    this.ca = ca;
    this.issuer = issuer;
    Files.writeString(certificate(), pem("CERTIFICATE", ca.getCertificate().getEncoded()));
  }

  /**
   * Creates a CA that signs in this process, within milliseconds.
   *
   * @param name the name of the CA's directory; CAs with different names do not trust each other
   */
  public static CertificateAuthority create(Path directory, String name) throws Exception {
    PrivateKeyEntry ca = TestCertificates.newCa("CN=" + name);
    return new CertificateAuthority(
        Files.createDirectories(directory.resolve(name)),
        ca,
        (subject, days) -> TestCertificates.issue(ca, subject, Duration.ofDays(days)));
  }

  /**
   * Creates a CA that signs with {@code keytool}, as an operator does, so that its certificates do
   * not depend on the product's code. Each certificate takes about a second.
   */
  public static CertificateAuthority createWithKeytool(Path directory, String name)
      throws Exception {
    Path own = Files.createDirectories(directory.resolve(name));
    var keytool = new Keytool(own.resolve("all.p12"));
    return new CertificateAuthority(own, keytool.newCa("CN=" + name), keytool::issue);
  }

  /** Returns the file with the CA certificate, for use as a trust store. */
  public Path certificate() {
    return directory.resolve("ca.pem");
  }

  /** Returns the file with the key and certificate of {@code name}, for use as a key store. */
  public Path file(String name) {
    return directory.resolve(name + ".pem");
  }

  /**
   * Issues a certificate and writes it to {@link #file}, replacing any earlier certificate with
   * that name.
   */
  public PrivateKeyEntry issue(String name, int days) throws Exception {
    return store(name, issuer.issue("CN=" + name, days));
  }

  /** Issues a broker's certificate that is valid only for this host, and is named after it. */
  public void issueForHost(String host) throws Exception {
    store(host, TestCertificates.issue(ca, "CN=broker", Duration.ofDays(30), List.of(host)));
  }

  private PrivateKeyEntry store(String name, PrivateKeyEntry entry) throws Exception {
    Path fresh = directory.resolve(name + ".new");
    Files.writeString(
        fresh,
        pem("PRIVATE KEY", entry.getPrivateKey().getEncoded())
            + pem("CERTIFICATE", entry.getCertificate().getEncoded()));
    Files.move(fresh, file(name), StandardCopyOption.REPLACE_EXISTING);
    return entry;
  }

  /** Returns the Kafka settings for a client that trusts this CA and has no certificate. */
  public Map<String, String> trusting() {
    return Map.of(
        "ssl.truststore.type", "PEM", "ssl.truststore.location", certificate().toString());
  }

  /**
   * Returns the Kafka settings for a client or broker that has the certificate {@code name} and
   * trusts this CA.
   */
  public Map<String, String> settings(String name) {
    var settings = new TreeMap<>(trusting());
    settings.put("ssl.keystore.type", "PEM");
    settings.put("ssl.keystore.location", file(name).toString());
    return settings;
  }

  private static String pem(String label, byte[] content) {
    String text = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content);
    return "-----BEGIN %s-----%n%s%n-----END %s-----%n".formatted(label, text, label);
  }
}
