package io.dure.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Repository;
import io.dure.config.Setting;
import io.dure.config.Settings;
import io.dure.config.ValueType;
import java.io.IOException;
import java.nio.file.Files;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class ChartSecretsTest {
  @Test
  void chartKeepsEveryDeclaredPasswordOutOfTheCommandLine() throws IOException {
    String helpers =
        Files.readString(Repository.file("packaging/chart/dure/templates/_helpers.tpl"));
    String names =
        Pattern.compile("\\$secretNames := `(.*)`")
            .matcher(helpers)
            .results()
            .findFirst()
            .orElseThrow()
            .group(1);

    assertThat(Settings.STARTUP)
        .filteredOn(it -> it.type().code() == ValueType.Code.PASSWORD)
        .extracting(Setting::key)
        .isNotEmpty()
        .allMatch(Pattern.compile(names).asPredicate());
  }
}
