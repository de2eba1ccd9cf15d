package io.dure.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Repository;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests {@code scripts/collector.sh}, with which the launchers select the garbage collector. */
class CollectorScriptTest {
  @TempDir Path cgroup;

  @ParameterizedTest
  @CsvSource({
    // program, processors, cpu.max, cpu.cfs_quota_us, DURE_JVM_OPTS, result
    "broker, 1, , , '', -XX:+UseSerialGC",
    "broker, 2, max 100000, , -Xmx8g, -XX:+UseSerialGC",
    "broker, 8, max 100000, , '', -XX:MaxGCPauseMillis=50",
    "broker, 64, , -1, '', -XX:MaxGCPauseMillis=50",
    "broker, 64, 200000 100000, , '', -XX:+UseSerialGC",
    "broker, 64, 350000 100000, , '', -XX:MaxGCPauseMillis=50",
    "broker, 64, , 150000, '', -XX:+UseSerialGC",
    "broker, 2, 800000 100000, , '', -XX:+UseSerialGC",
    "broker, 2, , , -XX:ActiveProcessorCount=64 -ea, -XX:MaxGCPauseMillis=50",
    "broker, 2, , , -Xmx1g -XX:+UseZGC, ''",
    "broker, 2, , , -ea @DIRECTORY/zgc, ''",
    "broker, 2, , , -XX:VMOptionsFile=DIRECTORY/zgc, ''",
    "broker, 2, , , @DIRECTORY/missing, -XX:+UseSerialGC",
    "command, 64, , , '', -XX:+UseSerialGC",
    "command, 64, , , -XX:+UseG1GC, ''"
  })
  void collectorFitsProcessorsUnlessOneIsGiven(
      String program, int processors, String cpuMax, String quota, String options, String expected)
      throws Exception {
    if (cpuMax != null) {
      Files.writeString(cgroup.resolve("cpu.max"), cpuMax + "\n");
    }
    if (quota != null) {
      Path cpu = Files.createDirectory(cgroup.resolve("cpu"));
      Files.writeString(cpu.resolve("cpu.cfs_quota_us"), quota + "\n");
      Files.writeString(cpu.resolve("cpu.cfs_period_us"), "100000\n");
    }
    String script =
        """
        nproc() { echo %d; }
        . scripts/collector.sh
        select_collector "$0" "$1"
        echo "$COLLECTOR"
        """
            .formatted(processors);
    var shell = new ProcessBuilder("/bin/sh", "-euc", script, program, cgroup.toString());
    shell.directory(Repository.ROOT.toFile());
    shell.environment().clear();
    Files.writeString(cgroup.resolve("zgc"), "-Xmx1g\n-XX:+UseZGC\n");
    shell.environment().put("DURE_JVM_OPTS", options.replace("DIRECTORY", cgroup.toString()));

    Process process = shell.redirectErrorStream(true).start();

    assertThat(new String(process.getInputStream().readAllBytes(), UTF_8))
        .isEqualTo(expected + "\n");
  }
}
