package io.dure.it.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.dure.it.fixture.DureProcess;
import io.dure.net.tls.CertificateAuthority;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Starts every case in {@code src/test/resources/operator-corpus} through the image's entry point,
 * and verifies the case's expectations. {@code -Dcorpus=REGEX} selects cases by name.
 */
@Timeout(300)
@Tag("soak")
class OperatorCorpusIT {
  private static final Path CORPUS = Path.of("src/test/resources/operator-corpus");
  private static final Pattern CONNECT =
      Pattern.compile("(\\S+):(\\d+)(?: (m?tls))?(?: (\\S+) (\\S+) (\\S+))? => (.*)");

  @TempDir static Path secrets;
  private static CertificateAuthority ca;

  @TempDir Path home;

  /**
   * Creates the key stores. The certificate is valid only for localhost, so it does not match any
   * container's host name.
   */
  @BeforeAll
  static void createStores() throws Exception {
    ca = CertificateAuthority.createWithKeytool(secrets, "ca");
    KeyStore.PrivateKeyEntry broker = ca.issue("broker", 30);
    String pem = Files.readString(ca.file("broker"));
    int certificate = pem.indexOf("-----BEGIN CERTIFICATE");
    Files.writeString(secrets.resolve("keystore.key"), pem.substring(0, certificate));
    Files.writeString(secrets.resolve("keystore.pem"), pem.substring(certificate));
    Files.copy(ca.certificate(), secrets.resolve("truststore.pem"));

    char[] password = "store-secret".toCharArray();
    KeyStore keys = KeyStore.getInstance("JKS");
    keys.load(null, null);
    keys.setKeyEntry("broker", broker.getPrivateKey(), password, broker.getCertificateChain());
    KeyStore trust = KeyStore.getInstance("JKS");
    trust.load(null, null);
    trust.setCertificateEntry("ca", broker.getCertificateChain()[1]);
    try (OutputStream keyFile = Files.newOutputStream(secrets.resolve("keystore.jks"));
        OutputStream trustFile = Files.newOutputStream(secrets.resolve("truststore.jks"))) {
      keys.store(keyFile, password);
      trust.store(trustFile, password);
    }
  }

  static List<String> cases() throws IOException {
    try (Stream<Path> files = Files.list(CORPUS)) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(name -> name.matches("(" + System.getProperty("corpus", ".*") + ")\\.case"))
          .sorted()
          .toList();
    }
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("cases")
  void brokerStartsOrFailsAsExpected(String name) throws Exception {
    var corpusCase = new CorpusCase(CORPUS.resolve(name));
    List<CorpusContainer> containers = new ArrayList<>();
    try {
      for (CorpusCase.Service service : corpusCase.services()) {
        containers.add(
            new CorpusContainer(corpusCase, service, home.resolve(service.name()), secrets));
      }
      assertThat(containers).anyMatch(container -> !container.expectations().isEmpty());
      for (CorpusContainer container : containers) {
        if (container.expectations().stream().noneMatch(each -> each.startsWith("rejected "))) {
          assertThat(container.awaitStart()).as("the broker is ready").isTrue();
        }
      }
      for (CorpusContainer container : containers) {
        check(corpusCase, container);
      }
    } catch (AssertionError | Exception e) {
      String output =
          containers.stream().map(CorpusContainer::output).collect(Collectors.joining());
      throw new AssertionError(
          "-Dcorpus=%s: %s%n%s".formatted(name.replace(".case", ""), e, output), e);
    } finally {
      for (CorpusContainer container : containers) {
        container.kill();
      }
    }
  }

  private static void check(CorpusCase corpusCase, CorpusContainer container) throws Exception {
    String listener = "";
    for (String expectation : container.expectations()) {
      String[] words = expectation.split(" ", 2);
      String expected = words[1];
      switch (words[0]) {
        case "rejected" -> container.assertRejected(expected);
        case "output" -> assertThat(container.output()).contains(expected);
        case "no-output" -> assertThat(container.output()).doesNotContain(expected);
        case "data" -> assertThat(container.path(expected + "/meta.properties")).exists();
        case "exec" -> checkCommand(container, expected);
        case "connect" -> {
          listener = expected;
          checkBrokers(corpusCase, expected);
        }
        case "topics" -> {
          try (CorpusClient client = connect(corpusCase, listener)) {
            eventually(() -> assertThat(client.topics()).isEqualTo(expected));
          }
        }
        case "setting" -> {
          String[] setting = expected.split(" ", 2);
          try (CorpusClient client = connect(corpusCase, listener)) {
            assertThat(client.settings(setting[0])).contains(setting[1]);
          }
        }
        default -> throw new IllegalArgumentException("unknown expectation: " + expectation);
      }
    }
  }

  private static void checkCommand(CorpusContainer container, String expectation) throws Exception {
    String[] parts = expectation.split(" => ", 2);
    String[] result = parts[1].split(" ", 2);
    DureProcess.Result said = container.exec(parts[0] + " 1>&2");
    assertThat(said.status())
        .as("%s: %s", parts[0], said.errors())
        .isEqualTo(Integer.parseInt(result[0]));
    if (result.length > 1) {
      assertThat(said.errors()).contains(result[1]);
    }
  }

  private static void checkBrokers(CorpusCase corpusCase, String expectation) throws Exception {
    String expected = expectation.split(" => ", 2)[1];
    if (expected.equals("denied")) {
      assertThatIOException()
          .as(expectation)
          .isThrownBy(() -> {
            try (CorpusClient client = connect(corpusCase, expectation)) {
              client.brokers();
            }
          });
      return;
    }
    try (CorpusClient client = connect(corpusCase, expectation)) {
      eventually(() -> assertThat(client.brokers()).as(expectation).isEqualTo(expected));
    }
  }

  private static CorpusClient connect(CorpusCase corpusCase, String listener) throws Exception {
    Matcher parts = CONNECT.matcher(listener);
    assertThat(parts.matches()).as(listener).isTrue();
    var client =
        new CorpusClient(
            corpusCase.address(parts.group(1)),
            Integer.parseInt(parts.group(2)),
            parts.group(3) == null ? "" : parts.group(3),
            ca);
    try {
      if (parts.group(4) != null) {
        client.authenticateAs(parts.group(4), parts.group(5), parts.group(6));
      }
      return client;
    } catch (IOException e) {
      client.close();
      throw e;
    }
  }

  /**
   * Retries the assertion, because a broker becomes ready before it has discovered all other
   * brokers.
   */
  private static void eventually(ThrowingRunnable assertion) {
    Awaitility.await()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(50))
        .atMost(Duration.ofSeconds(30))
        .untilAsserted(assertion);
  }
}
