package io.dure.pki;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.security.JaasContext;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Verifies that Kafka's client library can read the client files that a secure cluster writes. */
class AdminFilesTest {
  @TempDir private Path data;

  @Test
  void kafkaClientReadsPasswordAndCertificateFromOneFile() throws Exception {
    ClusterCa ca = ClusterCa.create(Instant.now());
    new AdminFiles("10.0.0.1:9092", "s3cret", ca.certificatePem(), Optional.empty())
        .write(data, data);

    var properties = new Properties();
    try (InputStream in = Files.newInputStream(data.resolve("client/admin.properties"))) {
      properties.load(in);
    }
    Map<String, Object> read = new HashMap<>(new AdminClientConfig(properties).values());
    assertThat(read).containsEntry("security.protocol", "SASL_SSL");
    JaasContext login = JaasContext.loadClientContext(read);
    assertThat(login.configurationEntries().getFirst().getOptions().toString())
        .contains("username=admin", "password=s3cret");
    assertThat(login.dynamicJaasConfig()).isInstanceOf(Password.class);
    try (var tls = new DefaultSslEngineFactory()) {
      read.put("ssl.client.auth", "none");
      tls.configure(read);
      var trusted = tls.truststore();
      assertThat(trusted.size()).isEqualTo(1);
      assertThat(trusted.getCertificate(trusted.aliases().nextElement()).getEncoded())
          .isEqualTo(Pem.read(ca.certificatePem(), Pem.CERTIFICATE).orElseThrow());
    }
  }

  @Test
  void passwordIsReadBackUnchanged() throws Exception {
    String password = "a\"; password=\"b\\c 안";
    assertThat(AdminFiles.password(data)).isEmpty();

    new AdminFiles("10.0.0.1:9092", password, "PEM", Optional.empty()).write(data, data);

    assertThat(AdminFiles.password(data)).contains(password);
  }

  @Test
  void filesTrustBothCasDuringRotation() throws Exception {
    ClusterCa first = ClusterCa.create(Instant.now());
    var both = new TrustedCas(first, Optional.of(ClusterCa.create(Instant.now())));
    new AdminFiles("10.0.0.1:9092", "s3cret", first.certificatePem(), Optional.empty())
        .write(data, data);

    AdminFiles.trust(data, both.certificatePem());

    assertThat(Files.readString(data.resolve("client/ca.pem"))).isEqualTo(both.certificatePem());
    var properties = new Properties();
    try (InputStream in = Files.newInputStream(data.resolve("client/admin.properties"))) {
      properties.load(in);
    }
    Map<String, Object> read = new HashMap<>(new AdminClientConfig(properties).values());
    try (var tls = new DefaultSslEngineFactory()) {
      read.put("ssl.client.auth", "none");
      tls.configure(read);
      assertThat(tls.truststore().size()).isEqualTo(2);
    }
  }

  @Test
  void envFileCanBeSourcedByShell() throws Exception {
    Path directory = Files.createDirectory(data.resolve("my data's"));
    new AdminFiles("10.0.0.1:9092", "s3cret", "the certificate", Optional.empty())
        .write(directory, directory);

    Process shell =
        new ProcessBuilder(
                "bash",
                "-c",
                "set -a; . \"$1\"; printf '%s %s ' $KAFKA_SASL_USERNAME $KAFKA_SASL_PASSWORD; cat"
                    + " \"$KAFKA_SSL_CA_LOCATION\"",
                "bash",
                directory.resolve("client/admin.env").toString())
            .redirectErrorStream(true)
            .start();

    assertThat(new String(shell.getInputStream().readAllBytes()))
        .isEqualTo("admin s3cret the certificate");
  }
}
