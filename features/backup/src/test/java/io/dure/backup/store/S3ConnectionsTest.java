package io.dure.backup.store;

import static io.dure.backup.store.BucketContract.failureOf;
import static io.dure.backup.store.BucketContract.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.pki.TestCertificates;
import io.dure.s3.S3Model;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.KeyStore.PrivateKeyEntry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests the connections to an S3 store with a private CA. */
@Tag("slow")
class S3ConnectionsTest {
  private static final String TRUST = "backup.s3.ssl.truststore.location";
  private static final Duration DAY = Duration.ofDays(1);

  @RegisterExtension final ModelStore store = new ModelStore();
  @TempDir Path directory;

  private PrivateKeyEntry ca;

  @BeforeEach
  void createCa() throws Exception {
    ca = TestCertificates.newCa("CN=company");
  }

  private S3Model start(Duration lifetime, String host) throws Exception {
    char[] password = "password".toCharArray();
    var own = KeyStore.getInstance("JKS");
    own.load(null, null);
    own.setEntry(
        "s3",
        TestCertificates.issue(ca, "CN=s3", lifetime, List.of(host)),
        new KeyStore.PasswordProtection(password));
    var keys = KeyManagerFactory.getInstance("SunX509");
    keys.init(own, password);
    var tls = SSLContext.getInstance("TLS");
    tls.init(keys.getKeyManagers(), null, null);
    return S3Model.start(directory, tls);
  }

  private String trusting(PrivateKeyEntry authority) throws Exception {
    Path file = Files.createTempFile(directory, "ca", ".crt");
    return TRUST + "=" + Files.write(file, authority.getCertificate().getEncoded());
  }

  private static String permanentFailure(Bucket bucket) {
    BackupException failure = failureOf(() -> bucket.listAll(""));
    assertThat(failure.isPermanent() && !failure.isDamage()).as(failure.text()).isTrue();
    return failure.text();
  }

  @Test
  void privateCaIsTrustedOnlyWithTheSetting() throws Exception {
    try (S3Model model = start(DAY, "127.0.0.1")) {
      Bucket bucket = ModelStore.open(model, trusting(ca));
      bucket.put("a", text("x"));
      assertThat(bucket.get("a", 0, 1)).isEqualTo(text("x").tail());
      assertThat(model.connections()).isOne();

      assertThat(permanentFailure(ModelStore.open(model))).contains("not trusted", TRUST);
      for (String subject : List.of("CN=other", "CN=company")) {
        String other = trusting(TestCertificates.newCa(subject));
        assertThat(permanentFailure(ModelStore.open(model, other))).contains("not trusted", TRUST);
      }
    }
  }

  @Test
  void unusableFileIsNamedAndReadAgain() throws Exception {
    try (S3Model model = start(DAY, "127.0.0.1")) {
      Path file = directory.resolve("later.crt");
      Bucket bucket = ModelStore.open(model, TRUST + "=" + file);

      assertThat(permanentFailure(bucket)).contains(TRUST, file.toString(), "no such file");

      Files.write(file, ca.getCertificate().getEncoded());
      assertThat(bucket.listAll("")).isEmpty();
    }
  }

  @Test
  void expiredCertificateIsNamed() throws Exception {
    try (S3Model model = start(Duration.ofMinutes(-1), "127.0.0.1")) {
      assertThat(permanentFailure(ModelStore.open(model, trusting(ca)))).contains("has expired");
    }
  }

  @Test
  void certificateOfAnotherHostIsNamed() throws Exception {
    try (S3Model model = start(DAY, "s3.example")) {
      assertThat(permanentFailure(ModelStore.open(model, trusting(ca))))
          .contains("another host", "127.0.0.1", "backup.s3.endpoint.url");
    }
  }

  @Test
  void plainRequestToATlsPortSuggestsHttps() throws Exception {
    try (S3Model model = start(DAY, "127.0.0.1")) {
      Bucket bucket =
          ModelStore.stores(model.endpoint().replace("https:", "http:")).open("s3://backups");

      assertThat(failureOf(() -> bucket.listAll(""))).hasMessageContaining("https://");
    }
  }

  /** Servers that detect the mistake respond with a text that has no error code. */
  @Test
  void badRequestWithoutACodeSuggestsHttps() throws IOException {
    try (S3Model model = S3Model.start(directory)) {
      model.reject("LIST", 400, "", "Client sent an HTTP request to an HTTPS server.");

      assertThat(permanentFailure(ModelStore.open(model))).contains("https://");
    }
  }

  @Test
  void tlsToAPlainPortSuggestsHttp() throws IOException {
    try (S3Model model = S3Model.start(directory)) {
      Bucket bucket =
          ModelStore.stores(model.endpoint().replace("http:", "https:")).open("s3://backups");

      assertThat(failureOf(() -> bucket.listAll(""))).hasMessageContaining("http://");
    }
  }

  /** All connections are idle between the rounds, and the JDK would keep only five. */
  @Test
  void concurrentRequestsReuseTheirConnections() throws Exception {
    try (S3Model model = start(DAY, "127.0.0.1")) {
      Bucket bucket = ModelStore.open(model, trusting(ca));
      bucket.put("a", text("x"));
      model.setLatency(Duration.ofMillis(200));
      var threads = new StoreThreads();

      for (int round = 0; round < 4; round++) {
        List<CompletableFuture<ByteBuffer>> reads = new ArrayList<>();
        for (int i = 0; i < 32; i++) {
          reads.add(
              CompletableFuture.supplyAsync(
                  () -> bucket.get("a", 0, 1), task -> threads.submit(Workers.Lane.READ, task)));
        }
        assertThat(reads).map(CompletableFuture::join).containsOnly(text("x").tail());
      }

      // A connection also ends after five idle seconds, which a busy machine can cause.
      assertThat(model.connections()).isLessThanOrEqualTo(2 * 32);
    }
  }
}
