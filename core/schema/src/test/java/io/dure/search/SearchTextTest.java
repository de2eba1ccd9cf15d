package io.dure.search;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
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
  void textInUtf16IsFoundWithAndWithoutAByteOrderMark() {
    for (String charset : List.of("UTF-16LE", "UTF-16BE", "UTF-16", "x-UTF-16LE-BOM")) {
      for (String text : List.of("{\"name\": \"Zoë\"}", "привет", "두레마을", "a😀b")) {
        byte[] data = text.getBytes(Charset.forName(charset));
        String sought = text.substring(1, text.length() - 1).toUpperCase(Locale.ROOT);
        assertThat(new SearchText(sought).in(data, new WorkLimit(0)))
            .as("%s in %s", text, charset)
            .isPositive();
        assertThat(new SearchText("other").in(data, new WorkLimit(0))).isEqualTo(-1);
      }
    }
  }

  @Test
  void utf8IsNotTakenForUtf16() {
    // U+6568 is "he" in UTF-16LE.
    assertThat(in("hello\tworld\r\n", "\u6568")).isEqualTo(-1);
    assertThat(in("x" + "두".repeat(50) + "hello", "\u6568")).isEqualTo(-1);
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
