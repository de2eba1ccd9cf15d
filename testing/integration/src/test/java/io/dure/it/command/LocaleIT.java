package io.dure.it.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.it.fixture.BrokerFork;
import io.dure.it.fixture.DureProcess;
import io.dure.test.FreePorts;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that output for programs and other brokers does not depend on a broker's locale. */
@Tag("soak")
class LocaleIT {
  /** Locales with a decimal comma, a dotless i, and non-ASCII digits. */
  private static final List<String> LANGUAGES = List.of("de-DE", "tr-TR", "ar-EG");

  @Test
  void brokersWithDifferentLocalesInteroperate(@TempDir Path directory) throws Exception {
    List<Integer> ports = FreePorts.next(LANGUAGES.size());
    List<String> addresses = ports.stream().map(port -> "127.0.0.1:" + port).toList();
    List<BrokerFork> brokers = new ArrayList<>();
    try {
      for (int i = 0; i < LANGUAGES.size(); i++) {
        Locale locale = Locale.forLanguageTag(LANGUAGES.get(i));
        brokers.add(
            BrokerFork.start(
                List.of(
                    "-Duser.language=" + locale.getLanguage(),
                    "-Duser.country=" + locale.getCountry()),
                "node" + (i + 1),
                ports.get(i),
                directory,
                List.of(
                    "--node",
                    Integer.toString(i + 1),
                    "--cluster",
                    String.join(",", addresses),
                    "--console",
                    "127.0.0.1:0")));
      }
      brokers.forEach(BrokerFork::awaitReady);
      String bootstrap = String.join(",", addresses);
      assertThat(DureProcess.run(bootstrap, "a\n", "produce", "orders").status()).isZero();

      for (BrokerFork broker : brokers) {
        HttpResponse<String> findings =
            HttpClient.newHttpClient()
                .send(
                    HttpRequest.newBuilder(URI.create(broker.console() + "/api/findings")).build(),
                    BodyHandlers.ofString());
        assertThat(findings.statusCode()).as(findings.body()).isEqualTo(200);
      }
    } finally {
      for (BrokerFork broker : brokers) {
        broker.kill();
      }
    }
    try (Stream<Path> files = Files.walk(directory)) {
      assertThat(files.map(file -> file.getFileName().toString()))
          .contains("00000000000000000000.log")
          .allMatch(name -> name.chars().allMatch(letter -> letter < 0x80));
    }
  }
}
