package io.dure.sim.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.config.GroupKeys;
import io.dure.config.Scope;
import io.dure.config.Setting;
import io.dure.config.Settings;
import io.dure.config.TopicKeys;
import io.dure.sim.SimRng;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** No declared setting escapes the simulations unnoticed. */
class SettingDrawsTest {
  private final SimRng rng = new SimRng(0);

  @Test
  void everySettingIsEitherDrawnOrListedWithAReason() {
    var drawn = DrawnSettings.ALL.stream().<Setting<?>>map(Domain::setting).toList();

    assertThat(
            Settings.ALL.stream()
                .filter(it -> drawn.contains(it) == UndrawnSettings.isListed(it))
                .map(Setting::key))
        .as("settings that must be in exactly one of DrawnSettings and UndrawnSettings")
        .isEmpty();
  }

  @Test
  void everyListedKeyIsDeclared() {
    assertThat(UndrawnSettings.ALL.stream().flatMap(it -> it.keys().stream()))
        .allMatch(key -> Settings.ALL.stream().anyMatch(it -> UndrawnSettings.matches(key, it)));
  }

  @Test
  void drawnValuesAreValid() {
    for (Domain domain : DrawnSettings.ALL) {
      assertThat(valuesOf(domain))
          .as(domain.setting().key())
          .allMatch(it -> domain.setting().rejection(it).isEmpty());
    }
  }

  @Test
  void drawnValuesIncludeTheDeclaredExtremesAndChoices() {
    assertThat(valuesOf(Domain.of(TopicKeys.LOCAL_RETENTION_MS)))
        .contains("-2", "-1", "0", Long.toString(Long.MAX_VALUE));
    assertThat(valuesOf(Domain.of(TopicKeys.CLEANUP_POLICY)))
        .containsOnly("", "compact", "delete", "compact,delete");
  }

  @Test
  void invisibleGroupSettingsAreValidTogether() {
    for (int i = 0; i < 200; i++) {
      Map<String, String> drawn = SettingDraws.invisible(rng).subset(Scope.GROUP);

      assertThat(GroupKeys.rejection(drawn, GroupKeys.Brokers.DEFAULTS)).isEmpty();
    }
  }

  private List<String> valuesOf(Domain domain) {
    return Stream.generate(() -> domain.draw(rng)).limit(200).toList();
  }
}
