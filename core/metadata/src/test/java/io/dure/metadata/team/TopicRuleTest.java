package io.dure.metadata.team;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.dure.config.Scope;
import io.dure.config.Setting;
import io.dure.config.Settings;
import io.dure.metadata.TopicSettings;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TopicRuleTest {
  private static TopicShape topic(String settings) {
    Map<String, String> overrides = new HashMap<>();
    Stream.of(settings.split(" "))
        .filter(it -> !it.isEmpty())
        .map(it -> it.split("="))
        .forEach(it -> overrides.put(it[0], it[1]));
    return new TopicShape(6, 3, TopicSettings.of(overrides));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          replicas>=3                   | ''                                       | true
          replicas>=4                   | ''                                       | false
          partitions<=5                 | ''                                       | false
          retention.ms<=7d              | ''                                       | true
          retention.ms<=1d              | ''                                       | false
          retention.ms<=30d             | retention.ms=-1                          | false
          retention.ms>=30d             | retention.ms=-1                          | true
          retention.ms=-1               | retention.ms=-1                          | true
          retention.bytes<=1GiB         | ''                                       | false
          retention.bytes<=1GiB         | retention.bytes=-7                       | false
          local.retention.ms<=7d        | ''                                       | true
          local.retention.ms<=7d        | retention.ms=-1                          | false
          min.insync.replicas>=2        | ''                                       | true
          min.insync.replicas>=3        | ''                                       | false
          segment.bytes>=1MiB           | internal.segment.bytes=100               | false
          min.cleanable.dirty.ratio>=.5 | ''                                       | true
          Backup.Enable = TRUE          | ''                                       | true
          backup.enable=true            | backup.enable=FALSE                      | false
          durability=flushed            | durability=replicated                    | false
          cleanup.policy=delete,compact | cleanup.policy=compact,delete            | true
          cleanup.policy=delete         | cleanup.policy=compact,delete            | false
          """)
  void ruleJudgesTheValueInEffect(String text, String settings, boolean isAllowed) {
    TopicRule rule = TopicRule.parse(text);

    assertThat(rule.allows(topic(settings))).isEqualTo(isAllowed);
    assertThat(TopicRule.parse(rule.text())).isEqualTo(rule);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "replicas",
        "replicas>3",
        "replicas>=x",
        "replicas>=0",
        "nope=1",
        "retention.ms<=1x",
        "retention.ms<=",
        "durability>=flushed",
        "backup.enable=yes"
      })
  void invalidRuleIsRejected(String text) {
    assertThatIllegalArgumentException().isThrownBy(() -> TopicRule.parse(text));
  }

  @Test
  void ruleOnAnySettingCanBeEvaluated() {
    for (Setting<?> setting : Settings.of(Scope.TOPIC)) {
      var rule = new TopicRule(setting.key(), TopicRule.Operator.EQUAL, setting.defaultValue());
      TopicShape topic =
          topic(
              setting.key()
                  + "="
                  + setting.defaultValue()
                  + ",".repeat(setting.defaultValue().isEmpty() ? 1 : 0));
      assertThat(rule.actual(topic)).startsWith(setting.key() + "=");
      assertThat(rule.worsens(topic, topic)).isFalse();
    }
  }
}
