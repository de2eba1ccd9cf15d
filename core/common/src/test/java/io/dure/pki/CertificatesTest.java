package io.dure.pki;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertPath;
import java.security.cert.CertPathValidator;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Validates the certificates that a cluster generates with both Java and OpenSSL. */
class CertificatesTest {
  private static final Instant NOW = Instant.parse("2026-12-24T00:00:00Z");
  private static final List<String> HOSTS =
      List.of("10.0.0.1", "::1", "broker-1.example", "localhost");

  private static List<X509Certificate> chain(String pem) throws GeneralSecurityException {
    List<X509Certificate> chain = new ArrayList<>();
    var in =
        new ByteArrayInputStream(
            pem.substring(pem.indexOf("-----BEGIN CERT")).getBytes(StandardCharsets.US_ASCII));
    for (Certificate each : CertificateFactory.getInstance("X.509").generateCertificates(in)) {
      chain.add((X509Certificate) each);
    }
    return chain;
  }

  private static void validate(X509Certificate certificate, X509Certificate ca, Instant when)
      throws GeneralSecurityException {
    CertPath path = CertificateFactory.getInstance("X.509").generateCertPath(List.of(certificate));
    var parameters = new PKIXParameters(Set.of(new TrustAnchor(ca, null)));
    parameters.setRevocationEnabled(false);
    parameters.setDate(Date.from(when));
    CertPathValidator.getInstance("PKIX").validate(path, parameters);
  }

  @Test
  void javaTrustsBrokerCertificateUntilItExpires() throws Exception {
    List<X509Certificate> chain = chain(ClusterCa.create(NOW).issue(HOSTS, NOW));
    X509Certificate node = chain.getFirst();

    validate(node, chain.get(1), NOW);
    validate(node, chain.get(1), NOW.plus(Duration.ofDays(364)));
    assertThatThrownBy(() -> validate(node, chain.get(1), NOW.plus(Duration.ofDays(366))))
        .isInstanceOf(GeneralSecurityException.class);
    X509Certificate stranger = chain(ClusterCa.create(NOW).certificatePem()).getFirst();
    assertThatThrownBy(() -> validate(node, stranger, NOW))
        .isInstanceOf(GeneralSecurityException.class);

    assertThat(node.getSubjectX500Principal().getName()).isEqualTo(ClusterCa.NODE_NAME);
    assertThat(node.getBasicConstraints()).isEqualTo(-1);
    assertThat(node.getSubjectAlternativeNames())
        .extracting(name -> name.get(1).toString())
        .containsExactly("10.0.0.1", "0:0:0:0:0:0:0:1", "broker-1.example", "localhost");
    assertThat(chain.get(1).getBasicConstraints())
        .as("the CA cannot sign intermediate CAs")
        .isZero();
  }

  @Test
  void datesFrom2050UseGeneralizedTime() throws Exception {
    Instant late = Instant.parse("2049-06-01T12:30:15Z");

    X509Certificate node = chain(ClusterCa.create(late).issue(HOSTS, late)).getFirst();

    assertThat(node.getNotBefore().toInstant()).isEqualTo(late.minus(ClusterCa.BACKDATE));
    assertThat(node.getNotAfter().toInstant()).isEqualTo(late.plus(ClusterCa.NODE_VALIDITY));
  }

  @Test
  void certificatePassesStrictOpenSslVerification(@TempDir Path directory) throws Exception {
    Assumptions.assumeTrue(isInstalled("openssl"), "openssl is not installed");
    ClusterCa ca = ClusterCa.create(Instant.now());
    Path trusted = Files.writeString(directory.resolve("ca.pem"), ca.certificatePem());
    String node = ca.issue(HOSTS, Instant.now());
    Path issued =
        Files.writeString(
            directory.resolve("node.pem"), node.substring(node.indexOf("-----BEGIN CERT")));

    for (String purpose : List.of("sslserver", "sslclient")) {
      assertThat(
              run(
                  "openssl",
                  "verify",
                  "-x509_strict",
                  "-purpose",
                  purpose,
                  "-verify_ip",
                  "10.0.0.1",
                  "-CAfile",
                  trusted.toString(),
                  issued.toString()))
          .isEqualTo(issued + ": OK\n");
    }
  }

  @Test
  void caCreatedByOpenSslCanSignBrokerCertificates(@TempDir Path directory) throws Exception {
    Assumptions.assumeTrue(isInstalled("openssl"), "openssl is not installed");
    String key = directory.resolve("ca.key").toString();
    String certificate = directory.resolve("ca.pem").toString();
    run(
        ("openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 7300 -subj"
                + " /CN=Ours -keyout %s -out %s")
            .formatted(key, certificate)
            .split(" "));
    String ca = Files.readString(Path.of(key)) + Files.readString(Path.of(certificate));

    String node = ClusterCa.readAll(ca).getFirst().issue(HOSTS, Instant.now());

    List<X509Certificate> chain = chain(node);
    validate(chain.getFirst(), chain.get(1), Instant.now());
    Path issued =
        Files.writeString(
            directory.resolve("node.pem"), node.substring(node.indexOf("-----BEGIN CERT")));
    assertThat(run("openssl", "verify", "-CAfile", certificate, issued.toString()))
        .isEqualTo(issued + ": OK\n");
  }

  private static boolean isInstalled(String program) {
    return List.of(System.getenv().getOrDefault("PATH", "").split(":")).stream()
        .anyMatch(directory -> Files.isExecutable(Path.of(directory, program)));
  }

  private static String run(String... command) throws IOException, InterruptedException {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    process.waitFor();
    return output;
  }
}
