package io.dure.console.records;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class SearchTextTest {
  private static int in(String text, String sought) {
    return new SearchText(sought).in(StandardCharsets.UTF_8.encode(text));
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
  void searchRespectsBufferBounds() {
    ByteBuffer part = StandardCharsets.UTF_8.encode("needle").position(1).limit(4);

    assertThat(new SearchText("eed").in(part)).isZero();
    assertThat(new SearchText("need").in(part)).isEqualTo(-1);
    assertThat(new SearchText("eedl").in(part)).isEqualTo(-1);
  }
}
