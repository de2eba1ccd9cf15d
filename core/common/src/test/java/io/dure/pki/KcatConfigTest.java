package io.dure.pki;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class KcatConfigTest {
  private static String text(String protocol, String password, boolean supportsPlain) {
    var login =
        new ClientLogin(
            "a:1",
            protocol,
            "SCRAM-SHA-512",
            "app",
            password,
            Optional.of(""),
            true,
            supportsPlain);
    return KcatConfig.of(login, Path.of("/files/ca.pem"));
  }

  @Test
  void valuesAreNotEscaped() {
    assertThat(text("SASL_SSL", "a=\"b\" \\#안", true).lines())
        .contains(
            "sasl.password=a=\"b\" \\#안",
            "ssl.ca.location=/files/ca.pem",
            "ssl.endpoint.identification.algorithm=https");
  }

  @Test
  void plainIsSelectedOnlyIfSupportedOverTls() {
    assertThat(text("SASL_SSL", "secret", true)).contains("sasl.mechanism=PLAIN\n");
    assertThat(text("SASL_SSL", "secret", false)).contains("sasl.mechanism=SCRAM-SHA-512\n");
    assertThat(text("SASL_PLAINTEXT", "secret", true)).contains("sasl.mechanism=SCRAM-SHA-512\n");
  }

  @Test
  void valueThatKcatWouldMisreadIsOmitted() {
    for (String password : List.of("secret ", "secret\ndebug=all", "secret".repeat(100))) {
      assertThat(text("SASL_SSL", password, true))
          .doesNotContain("secret", "debug")
          .contains("-X sasl.password=VALUE");
    }
  }
}
