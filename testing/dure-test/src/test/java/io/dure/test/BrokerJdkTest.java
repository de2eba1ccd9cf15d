package io.dure.test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BrokerJdkTest {
  @TempDir Path directory;

  private Path jdk(String name, String version) throws IOException {
    Path home = directory.toRealPath().resolve(name);
    Files.createDirectories(home.resolve("bin"));
    Files.writeString(home.resolve("release"), "JAVA_VERSION=\"" + version + "\"\n");
    assertTrue(Files.createFile(home.resolve("bin/java")).toFile().setExecutable(true));
    return home;
  }

  @Test
  void olderJdkOfTestsIsSkipped() throws IOException {
    Path old = jdk("installed/17.jdk/Contents/Home", "17.0.9");
    Path current = jdk("installed/25.jdk/Contents/Home", "25");

    assertEquals(
        current.resolve("bin/java"),
        BrokerJdk.find(Map.of(), old, List.of(directory.toRealPath().resolve("installed"))));
  }

  @Test
  void linkOnPathIsFollowed() throws IOException {
    Path java = jdk("25", "25.0.1").resolve("bin/java");
    Files.createSymbolicLink(directory.resolve("java"), java);

    assertEquals(
        java, BrokerJdk.find(Map.of("PATH", directory.toString()), jdk("17", "17"), List.of()));
  }

  @Test
  void unsuitableJdkIsRejectedWithRemedy() throws IOException {
    Path old = jdk("21", "21.0.2");
    Path current = jdk("25", "25");
    Map<String, String> chosen = Map.of("DURE_JAVA_HOME", old.toString());

    assertThrows(IllegalStateException.class, () -> BrokerJdk.find(chosen, current, List.of()));
    var none =
        assertThrows(IllegalStateException.class, () -> BrokerJdk.find(Map.of(), old, List.of()));
    assertTrue(none.getMessage().contains("set DURE_JAVA_HOME"));
  }
}
