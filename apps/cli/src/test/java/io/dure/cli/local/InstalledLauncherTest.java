package io.dure.cli.local;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests the launcher of the Linux packages, with a script in place of the JVM. */
@EnabledOnOs(OS.LINUX)
class InstalledLauncherTest {
  @TempDir Path home;

  /** Returns the value of LC_ALL that the JVM receives. */
  private String localeOverride(Map<String, String> variables) throws IOException {
    Path java = Files.createDirectories(home.resolve("runtime/bin")).resolve("java");
    Files.writeString(java, "#!/bin/sh\nprintf %s \"$LC_ALL\"\n");
    assertThat(java.toFile().setExecutable(true)).isTrue();
    Path launcher = Files.createDirectories(home.resolve("bin")).resolve("dure");
    Files.writeString(
        launcher,
        Files.readString(Repository.file("packaging/dure.sh"))
            .replace("# @COLLECTOR@", Files.readString(Repository.file("scripts/collector.sh"))));
    var builder = new ProcessBuilder("/bin/sh", launcher.toString(), "status");
    builder.environment().keySet().retainAll(Set.of("PATH"));
    builder.environment().putAll(variables);
    return new String(builder.start().getInputStream().readAllBytes(), UTF_8);
  }

  @Test
  void missingUtf8LocaleIsReplaced() throws IOException {
    assertThat(localeOverride(Map.of())).isEqualTo("C.UTF-8");
    assertThat(localeOverride(Map.of("LANG", "xx_XX.UTF-8"))).isEqualTo("C.UTF-8");
    assertThat(localeOverride(Map.of("LANG", "C.UTF-8", "LC_TIME", "xx_XX"))).isEqualTo("C.UTF-8");
  }

  @Test
  void localeWithAnotherCharacterSetIsKept() throws IOException {
    assertThat(localeOverride(Map.of("LC_ALL", "ko_KR.EUC-KR"))).isEqualTo("ko_KR.EUC-KR");
  }
}
