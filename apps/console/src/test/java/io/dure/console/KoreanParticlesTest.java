package io.dure.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * The form of some Korean particles depends on the sound before them, which is unknown after a
 * placeholder. A text must attach them to a noun instead, as in "{broker}번 브로커가".
 */
class KoreanParticlesTest {
  private static final Pattern UNDECIDED =
      Pattern.compile("\\((가|를|는|과|와|으)\\)|}(이|가|을|를|은|는|와|과|로|으로)[ ,.]");

  @Test
  void noParticleDependsOnPlaceholder() throws IOException {
    List<String> found = new ArrayList<>();
    List<Path> texts =
        Repository.productFiles().stream()
            .filter(file -> file.toString().matches(".*/(resources/console|io/dure/doctor)/.*"))
            .toList();
    for (Path file : texts) {
      Files.readAllLines(file).stream().filter(UNDECIDED.asPredicate()).forEach(found::add);
    }
    assertThat(texts).isNotEmpty();
    assertThat(found).isEmpty();
  }
}
