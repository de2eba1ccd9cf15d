package io.dure.search;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Random;
import org.junit.jupiter.api.Test;

class SearchTextTest {
  private static int in(String text, String sought) {
    return new SearchText(sought).in(text.getBytes(StandardCharsets.UTF_8), new WorkLimit(0));
  }

  @Test
  void searchIsCaseInsensitive() {
    assertThat(in("the Needle in it", "needle")).isEqualTo(4);
    assertThat(in("the needle in it", "NEEDLE")).isEqualTo(4);
    assertThat(in("ÉDITH", "édith")).isZero();
    assertThat(in("nneedle", "needle")).isEqualTo(1);
  }

  @Test
  void partialMatchIsNotFound() {
    assertThat(in("a need", "needle")).isEqualTo(-1);
    assertThat(in("", "a")).isEqualTo(-1);
  }

  @Test
  void searchMatchesJsonUnicodeEscapes() {
    assertThat(in("{\"name\": \"\\ub450\\ub808\"}", "두레")).isEqualTo(10);
    assertThat(in("{\"name\": \"\\uB450레\"}", "두레")).isEqualTo(10);
    assertThat(in("\\ud83d\\ude00!", "😀!")).isZero();
    assertThat(in("두레", "두레")).isZero();
  }

  @Test
  void everyCaseOfALetterFindsEveryOther() {
    assertThat(in("Zoë", "ZOË")).isZero();
    assertThat(in("οδος", "ΟΔΟΣ")).isZero();
    assertThat(in("ΟΔΟΣ", "οδος")).isZero();
    assertThat(in("ISPARTA", "ısparta")).isZero();
  }

  @Test
  void skippingFindsTheSamePositionAsAPlainSearch() {
    var random = new Random(1);
    for (int i = 0; i < 3_000; i++) {
      String text = letters(random, 100);
      int from = random.nextInt(50);
      String sought =
          i % 2 == 0
              ? letters(random, 1 + i % 5)
              : text.substring(from, from + 1 + random.nextInt(50));
      int at = text.toLowerCase(Locale.ROOT).indexOf(sought.toLowerCase(Locale.ROOT));

      assertThat(in(text, sought.toUpperCase(Locale.ROOT)))
          .as("%s in %s", sought, text)
          .isEqualTo(at < 0 ? -1 : text.substring(0, at).getBytes(StandardCharsets.UTF_8).length);
    }
  }

  private static String letters(Random random, int count) {
    var text = new StringBuilder();
    random.ints(count, 0, 6).forEach(i -> text.append("aAké두x".charAt(i)));
    return text.toString();
  }
}
