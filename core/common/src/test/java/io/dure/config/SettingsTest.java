package io.dure.config;

import static io.dure.config.ValueType.int32;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SettingsTest {
  private final Section section = new Section("Example");
  private final Setting<Integer> example =
      section.topic("example.ms", int32(1, 9), 5).text("An example.");

  @Test
  void topicDeclarationAlsoDeclaresItsBrokerSynonym() {
    Setting<Integer> synonym = example.synonym().orElseThrow();

    assertThat(section.settings()).containsExactly(synonym, example);
    assertThat(synonym.key()).isEqualTo("log.example.ms");
    assertThat(synonym.scope()).isEqualTo(Scope.BROKER);
    assertThat(synonym.parsedDefault()).isEqualTo(5);
    assertThat(synonym.rejection("10"))
        .contains(
            "Invalid value 10 for configuration log.example.ms: Value must be no more than 9");
  }

  @Test
  void startupAndRuntimeRejectSameValueWithDifferentMessages() {
    assertThat(example.rejection("0"))
        .contains("Invalid value 0 for configuration example.ms: Value must be at least 1");
    assertThatThrownBy(() -> example.read("0"))
        .hasMessage("example.ms=0 is invalid: out of range; allowed: 1 to 9");
  }

  @Test
  void storedValueIsReadEvenIfItIsOutOfRange() {
    assertThat(example.get(Map.of("example.ms", " 12 "))).isEqualTo(12);
    assertThat(example.get(Map.of())).isEqualTo(5);
  }

  /** Earlier releases accepted these values at runtime only. */
  @ParameterizedTest
  @CsvSource({
    "message.max.bytes, 0",
    "message.max.bytes, 2147483647",
    "log.segment.bytes, 2147483647",
    "min.insync.replicas, 101",
    "max.connections, 0",
    "log.cleaner.backoff.ms, 0"
  })
  void brokerSettingHasSameRangeAtStartupAndRuntime(String key, String value)
      throws ConfigException {
    Setting<?> setting = Settings.find(Scope.BROKER, key).orElseThrow();

    assertThat(setting.rejection(value)).isEmpty();
    assertThat(setting.read(value)).hasToString(value);
  }

  @Test
  void everyDefaultIsValid() {
    assertThat(Settings.ALL)
        .filteredOn(setting -> !setting.defaultValue().isEmpty())
        .allSatisfy(setting -> assertThat(setting.rejection(setting.defaultValue())).isEmpty());
  }

  @Test
  void noKeyIsBothStaticAndDynamic() {
    assertThat(Settings.of(Scope.NODE))
        .noneMatch(setting -> Settings.find(Scope.BROKER, setting.key()).isPresent());
  }
}
