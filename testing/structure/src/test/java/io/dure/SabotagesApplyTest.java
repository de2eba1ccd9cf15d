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

/** Checks the mutation patches without running them. */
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

  /** Every refactoring must repair the patches, so a rule with only a unit test has none. */
  @ParameterizedTest
  @MethodSource("patches")
  void namedTestExistsAndIsASimulationUnlessItGuardsAnInvariant(Path patch) throws IOException {
    List<String> lines = Files.readAllLines(patch);
    boolean mayNameAnyTest =
        lines.stream()
            .anyMatch(line -> line.startsWith("Seed: ") || line.startsWith("Invariant: "));
    for (String line : lines) {
      if (line.startsWith("Test: ")) {
        String[] words = line.split("[# ]");
        Path source = sourceOf(words[1]);
        assertThat(source).content().as("%s: %s", patch, line).contains(" " + words[2] + "(");
        assertThat(mayNameAnyTest || source.startsWith(Repository.file("testing")))
            .as("%s names a test of a product module, but no invariant", patch)
            .isTrue();
      }
    }
  }

  private static Path sourceOf(String className) {
    String name = className.replaceFirst("\\$.*", "").replace('.', '/') + ".java";
    for (Path file : TEST_SOURCES) {
      if (file.endsWith(name)) {
        return file;
      }
    }
    throw new AssertionError("no test class " + className);
  }
}
