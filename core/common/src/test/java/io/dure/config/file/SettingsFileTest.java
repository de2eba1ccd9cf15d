package io.dure.config.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.config.ConfigException;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests configuration files in the encodings that editors commonly use. */
class SettingsFileTest {
  @TempDir Path directory;

  @Test
  void byteOrderMarkDoesNotHideFirstSetting() throws Exception {
    Map<String, String> expected = Map.of("num.partitions", "4", "log.dirs", "/데이터");
    String text = "\ufeffnum.partitions=4\r\nlog.dirs=/데이터\r\n";

    assertThat(read(text, StandardCharsets.UTF_8)).isEqualTo(expected);
    assertThat(read(text, StandardCharsets.UTF_16LE)).isEqualTo(expected);
    assertThat(read(text, StandardCharsets.UTF_16BE)).isEqualTo(expected);
  }

  @Test
  void commentsMayBeInAnyEncoding() throws Exception {
    Charset korean = Charset.forName("x-windows-949");

    assertThat(read("# 파티션\nnum.partitions=4\n", korean)).isEqualTo(Map.of("num.partitions", "4"));
    assertThatThrownBy(() -> read("num.partitions=4\nlog.dirs=/데이터\n", korean))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("line 2 is not valid UTF-8");
  }

  @Test
  void undecodableSettingIsRejectedWithItsLine() {
    assertThatThrownBy(() -> read("# é\ra=b\\\r#é\r", StandardCharsets.ISO_8859_1))
        .hasMessageContaining("line 3 is not valid UTF-8");
    assertThatThrownBy(() -> read("a=b\n", StandardCharsets.UTF_16LE))
        .hasMessageContaining("line 1 is not valid UTF-8");
  }

  private Map<String, String> read(String text, Charset charset)
      throws IOException, ConfigException {
    Path file = Files.write(directory.resolve("node.properties"), text.getBytes(charset));
    return SettingsFile.read(file.toString());
  }
}
