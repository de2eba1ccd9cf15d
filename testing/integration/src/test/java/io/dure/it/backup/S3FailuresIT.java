package io.dure.it.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import com.sun.management.HotSpotDiagnosticMXBean;
import io.dure.backup.store.BackupException;
import io.dure.backup.store.Bucket;
import io.dure.backup.store.Content;
import io.dure.backup.store.Stores;
import io.dure.backup.store.TestSettings;
import io.dure.base.DiskFile;
import io.dure.it.backup.S3Proxy.Fault;
import io.dure.it.backup.S3Proxy.Rejection;
import io.dure.runtime.storage.FileDisk;
import io.dure.s3.S3Server;
import io.dure.test.FreePorts;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests single requests to an S3 store that fails, stalls or is misconfigured. */
@Tag("soak")
class S3FailuresIT {
  private static final ByteBuffer BYTES = UTF_8.encode("0123456789".repeat(1_000));
  private static final int PATIENT_MS = 60_000;

  private static S3Server server;

  private final S3Proxy proxy = new S3Proxy(server);

  @BeforeAll
  static void startServer(@TempDir Path directory) throws Exception {
    server = S3Backups.start(directory);
    S3Backups.open(server, "p").put("a", Content.of(BYTES));
  }

  @AfterAll
  static void stopServer() {
    if (server != null) {
      server.close();
    }
  }

  @AfterEach
  void reset() {
    proxy.close();
    S3Server.PROPERTIES.forEach(System::setProperty);
  }

  private static Bucket open(String endpoint, String url, int timeoutMs) {
    var settings =
        Map.of("backup.s3.endpoint.url", endpoint, "backup.request.timeout.ms", "" + timeoutMs);
    return new Stores(TestSettings.of(settings)).open(url);
  }

  private Bucket proxied(int timeoutMs) {
    return open(proxy.endpoint(), S3Backups.url("p"), timeoutMs);
  }

  private static BackupException failureOf(Runnable request) {
    BackupException failure = catchThrowableOfType(BackupException.class, request::run);
    assertThat(failure).isNotNull().hasNoCause();
    assertThat(failure.text())
        .doesNotContain(S3Server.ACCESS_KEY, S3Server.SECRET_KEY, "Signature=");
    assertThat(failure.isDamage()).as(failure.text()).isFalse();
    return failure;
  }

  private static void assertAllFail(Bucket bucket, boolean isPermanent, String text) {
    for (Runnable request :
        List.<Runnable>of(
            () -> bucket.put("b", Content.of(BYTES)),
            () -> bucket.get("a", 0, 10_000),
            () -> bucket.listAll(""),
            () -> bucket.delete("b"))) {
      BackupException failure = failureOf(request);
      assertThat(failure.text()).containsPattern(text);
      assertThat(failure.isPermanent()).as(failure.text()).isEqualTo(isPermanent);
    }
  }

  @ParameterizedTest
  @EnumSource(
      mode = EnumSource.Mode.EXCLUDE,
      names = {"NONE", "CORRUPT_REQUEST"})
  void singleFaultIsRetried(Fault fault) {
    boolean stalls = fault == Fault.STALL || fault == Fault.STALLED_RESPONSE;
    Bucket bucket =
        open(proxy.endpoint(), S3Backups.url(fault.name()), stalls ? 6_000 : PATIENT_MS);

    proxy.once(fault);
    bucket.put("a", Content.of(BYTES));
    proxy.once(fault);
    assertThat(bucket.get("a", 0, 10_000)).isEqualTo(BYTES);
    proxy.once(fault);
    bucket.delete("a");

    assertThat(bucket.listAll("")).isEmpty();
    assertThat(proxy.count(fault)).isEqualTo(3);
  }

  @ParameterizedTest
  @EnumSource(names = {"CUT_RESPONSE", "MISSING_BODY"})
  void cutResponseIsNeitherDamageNorAShortList(Fault fault) {
    Bucket bucket = proxied(PATIENT_MS);
    proxy.always(fault);

    assertThat(failureOf(() -> bucket.get("a", 0, 10_000)))
        .hasMessageContaining("the response is incomplete")
        .matches(it -> !it.isPermanent());
    assertThat(failureOf(() -> bucket.listAll("")).isPermanent()).isFalse();
    // A short listing has a length, whereas the server sends a long one in chunks.
    assertThat(failureOf(() -> bucket.listAll("absent/")).isPermanent()).isFalse();
  }

  @Test
  void corruptedUploadIsNotStored() {
    proxy.always(Fault.CORRUPT_REQUEST);

    assertThat(failureOf(() -> proxied(PATIENT_MS).put("corrupt/a", Content.of(BYTES))))
        .hasMessageContaining("BadDigest")
        .matches(it -> !it.isPermanent());

    assertThat(S3Backups.open(server, "p").listAll("corrupt/")).isEmpty();
  }

  @Test
  void stalledRequestEndsAtItsDeadline() {
    proxy.always(Fault.STALL);
    assertAllFail(proxied(500), false, "s3://backups/p/.*within 500 ms.*backup.request.timeout.ms");

    // The first bytes of each response are progress, so the limit of responses can apply first.
    proxy.always(Fault.STALLED_RESPONSE);
    assertThat(failureOf(() -> proxied(500).get("a", 0, 10_000)))
        .hasMessageFindingMatch("within 500 ms|the response is incomplete");
  }

  @ParameterizedTest
  @CsvSource({
    "301, PermanentRedirect, true, Set backup.s3.region",
    "400, AuthorizationHeaderMalformed, true, Set backup.s3.region",
    "400, ExpiredToken, true, renew the broker's credentials",
    "403, AccessDenied, true, the permission s3:",
    "403, RequestTimeTooSkewed, true, clock",
    "404, NoSuchBucket, true, bucket exists",
    "400, RequestTimeout, false, check the store",
    "503, SlowDown, false, 503 SlowDown"
  })
  void rejectionNamesItsRemedy(int status, String code, boolean isPermanent, String text) {
    proxy.always(new Rejection(status, code));

    assertAllFail(proxied(PATIENT_MS), isPermanent, text);
  }

  @Test
  void deleteAcceptsAStoreThatReportsAMissingObject() {
    proxy.always(new Rejection(404, "NoSuchKey"));

    proxied(PATIENT_MS).delete("absent");
  }

  @Test
  void wrongKeysAreNamed() {
    System.setProperty("aws.secretAccessKey", "wrong");
    assertAllFail(S3Backups.open(server, "p"), true, "403.*credentials");

    System.setProperty("aws.accessKeyId", "wrong");
    assertAllFail(S3Backups.open(server, "p"), true, "403.*credentials");
  }

  @Test
  void missingBucketIsNotAMissingObject() {
    Bucket bucket = open(server.endpoint(), "s3://absent/p", PATIENT_MS);

    assertThat(failureOf(() -> bucket.get("a", 0, 1))).hasMessageContaining("bucket exists");
    assertThat(failureOf(() -> bucket.listAll(""))).hasMessageContaining("bucket exists");
  }

  @Test
  void unreachableEndpointIsNamed() {
    Bucket bucket = open("http://127.0.0.1:" + FreePorts.next(), S3Backups.url("p"), PATIENT_MS);

    assertAllFail(bucket, false, "Connection refused. Check backup.s3.endpoint.url");
  }

  /** The read outlasts the deadline, so an interrupt of its thread would close the file. */
  @Test
  void uploadThatTimesOutDuringAReadLeavesTheFileOpen(@TempDir Path directory) throws Exception {
    try (FileDisk disk = FileDisk.open(directory);
        DiskFile file = disk.open("segment")) {
      file.write(0, BYTES.duplicate());
      var timedOut = new CompletableFuture<Void>();
      var read = new CompletableFuture<Integer>();
      var slow =
          (DiskFile)
              Proxy.newProxyInstance(
                  DiskFile.class.getClassLoader(),
                  new Class<?>[] {DiskFile.class},
                  (_, _, arguments) -> {
                    timedOut.join();
                    return read.completeAsync(
                            () -> file.read((long) arguments[0], (ByteBuffer) arguments[1]),
                            Runnable::run)
                        .join();
                  });
      var content = new Content(List.of(new Content.Part(slow, 0, 10_000)), ByteBuffer.allocate(0));

      assertThat(failureOf(() -> proxied(500).put("slow", content)))
          .hasMessageContaining("within 500 ms");
      timedOut.complete(null);

      assertThat(read.get(1, TimeUnit.MINUTES)).isEqualTo(10_000);
      assertThat(file.size()).isEqualTo(10_000);
      assertThat(Thread.currentThread().isInterrupted()).isFalse();
    }
  }

  /** Closing a TLS socket waits for a blocked write, so that alone would not end the request. */
  @Test
  void uploadToATlsServerThatStopsReadingReleasesItsThread(@TempDir Path directory)
      throws Exception {
    SSLContext tls = selfSigned(directory.resolve("keys.p12"));
    System.setProperty("javax.net.ssl.trustStore", directory.resolve("keys.p12").toString());
    System.setProperty("javax.net.ssl.trustStorePassword", "password");
    try (ServerSocket listener =
        tls.getServerSocketFactory().createServerSocket(0, 9, InetAddress.getLoopbackAddress())) {
      var accepted =
          new FutureTask<>(() -> {
            Socket socket = listener.accept();
            assertThat(socket.getInputStream().read()).isEqualTo('P');
            socket.getOutputStream().write("HTTP/1.1 100 Continue\r\n\r\n".getBytes(UTF_8));
            return socket;
          });
      Thread.startVirtualThread(accepted);
      Bucket bucket =
          open("https://127.0.0.1:" + listener.getLocalPort(), S3Backups.url("p"), 15_000);

      assertThat(failureOf(() -> bucket.put("large", Content.of(ByteBuffer.allocate(32 << 20)))))
          .hasMessageContaining("within 15000 ms");

      try (Socket _ = accepted.get(1, TimeUnit.MINUTES)) {
        await()
            .atMost(Duration.ofSeconds(30))
            .until(() -> !allStacks(directory).contains("S3Bucket"));
      }
    } finally {
      System.clearProperty("javax.net.ssl.trustStore");
      System.clearProperty("javax.net.ssl.trustStorePassword");
    }
  }

  private static String allStacks(Path directory) throws Exception {
    Path dump = directory.resolve("threads");
    Files.deleteIfExists(dump);
    ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
        .dumpThreads(dump.toString(), HotSpotDiagnosticMXBean.ThreadDumpFormat.TEXT_PLAIN);
    return Files.readString(dump);
  }

  private static SSLContext selfSigned(Path store) throws Exception {
    String keytool = Path.of(System.getProperty("java.home"), "bin", "keytool").toString();
    Process process =
        new ProcessBuilder(
                keytool,
                "-genkeypair",
                "-keyalg",
                "EC",
                "-dname",
                "CN=s3",
                "-ext",
                "san=ip:127.0.0.1",
                "-storepass",
                "password",
                "-keystore",
                store.toString())
            .start();
    assertThat(process.waitFor()).isZero();
    char[] password = "password".toCharArray();
    var keys = KeyManagerFactory.getInstance("PKIX");
    keys.init(KeyStore.getInstance(store.toFile(), password), password);
    var context = SSLContext.getInstance("TLS");
    context.init(keys.getKeyManagers(), new TrustManager[0], null);
    return context;
  }
}
