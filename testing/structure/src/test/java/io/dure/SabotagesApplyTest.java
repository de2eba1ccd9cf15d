package io.dure;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Repository;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks the mutation patches without running them, which takes about an hour. */
class SabotagesApplyTest {
  private static final List<Path> TEST_SOURCES = Repository.testSources();

  static List<Path> patches() {
    return Repository.filesBelow("testing/simulator/src/test/sabotage");
  }

  @ParameterizedTest
  @MethodSource("patches")
  void patchAppliesToCurrentSources(Path patch) throws Exception {
    var builder =
        new ProcessBuilder("git", "apply", "--check", "--ignore-whitespace", patch.toString())
            .directory(Repository.ROOT.toFile())
            .redirectErrorStream(true);
    Process git = builder.start();
    String said = new String(git.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(git.waitFor()).as("%s: %s", patch, said).isZero();
  }

  /** Without either, every run of the patch searches through the seeds. */
  @ParameterizedTest
  @MethodSource("patches")
  void patchNamesSeedOrExistingTest(Path patch) throws IOException {
    List<String> lines = Files.readAllLines(patch);
    assertThat(lines)
        .as("the header of %s", patch)
        .anyMatch(line -> line.startsWith("Seed: ") || line.startsWith("Test: "));
    for (String line : lines) {
      if (line.startsWith("Test: ")) {
        String[] words = line.split("[# ]");
        assertThat(sourceOf(words[1])).as("%s: %s", patch, line).contains(" " + words[2] + "(");
      }
    }
  }

  private static String sourceOf(String className) throws IOException {
    String name = className.replaceFirst("\\$.*", "").replace('.', '/') + ".java";
    for (Path file : TEST_SOURCES) {
      if (file.endsWith(name)) {
        return Files.readString(file);
      }
    }
    return "";
  }
}
