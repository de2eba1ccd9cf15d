package io.dure.config.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.config.ConfigException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests config providers and the normalization of values. */
class SettingValuesTest {
  private static final String PACKAGE = "org.apache.kafka.common.config.provider.";

  @TempDir Path directory;

  private static Map<String, String> resolve(String... pairs) throws ConfigException {
    var written = new HashMap<String, String>();
    written.put("config.providers", "env, vault,dir");
    written.put("config.providers.env.class", PACKAGE + "EnvVarConfigProvider ");
    written.put("config.providers.vault.class", PACKAGE + "FileConfigProvider");
    written.put("config.providers.dir.class", PACKAGE + "DirectoryConfigProvider");
    for (int i = 0; i < pairs.length; i += 2) {
      written.put(pairs[i], pairs[i + 1]);
    }
    return SettingValues.resolve(written, Map.of("A", "$1\\${env:B}", "B", "two"));
  }

  @Test
  void referencesAreSubstitutedOnce() throws Exception {
    Path file = Files.writeString(directory.resolve("secrets"), "key=three\n");
    assertThat(
            resolve(
                "a", "${env:A} and ${env:B}",
                "b", "${vault:" + file + ":key}",
                "c", "${dir:" + directory + ":secrets}"))
        .isEqualTo(Map.of("a", "$1\\${env:B} and two", "b", "three", "c", "key=three"));
  }

  @Test
  void providedFileIsDecodedLikeASettingsFile() throws Exception {
    Path file = Files.writeString(directory.resolve("secrets"), "key=é", StandardCharsets.UTF_16);
    String reference = "${vault:" + file + ":key}";
    assertThat(resolve("a", reference)).containsEntry("a", "é");

    Files.writeString(file, "key=é", StandardCharsets.ISO_8859_1);
    assertThatThrownBy(() -> resolve("a", reference)).hasMessageContaining("line 1 is not valid");
  }

  @Test
  void referenceWithoutValueIsRejected() {
    assertThatThrownBy(() -> resolve("a", "${env:C}")).hasMessageContaining("a refers to ${env:C}");
    assertThatThrownBy(() -> resolve("a", "${vault:" + directory + "/none:key}"))
        .hasMessageContaining("cannot be read");
    assertThatThrownBy(() -> resolve("a", "${file:/x:y}")).hasMessageContaining("not declared");
  }

  @Test
  void parametersRestrictProvider() {
    assertThatThrownBy(
            () -> resolve("config.providers.env.param.allowlist.pattern", "A", "a", "${env:B}"))
        .hasMessageContaining("has no value");
  }

  @Test
  void otherProviderClassesAreRejected() {
    assertThatThrownBy(() -> resolve("config.providers.vault.class", "com.example.Vault"))
        .hasMessageContaining("config.providers.vault.class must be");
  }

  @Test
  void passwordThatOnlyResemblesAReferenceIsKept() throws Exception {
    assertThat(resolve("a", "x${y:z}${w}")).containsEntry("a", "x${y:z}${w}");
  }

  @Test
  void valuesAreTrimmedAndCaseNormalizedAsInKafka() throws Exception {
    assertThat(
            resolve(
                "security.protocol", "sasl_ssl\t",
                "listener.name.a.ssl.client.auth", "Required ",
                "ssl.key.password", " Secret "))
        .containsValues("SASL_SSL", "required", "Secret");
  }
}
