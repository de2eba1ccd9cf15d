package io.dure.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PrintableTextTest {
  @Test
  void controlCharactersBecomeEscapeSequences() {
    assertThat(PrintableText.escape("a\u001b[2J\r\n\tb\u0000\u007f"))
        .isEqualTo("a\\u001b[2J\\r\\n\\tb\\u0000\\u007f");
  }

  @Test
  void c1ControlsSeparatorsAndBidirectionalControlsAreEscaped() {
    for (int c : new int[] {0x80, 0x9b, 0x9f, 0x61c, 0x200f, 0x2028, 0x202e, 0x2066, 0x2069}) {
      assertThat(PrintableText.escape(Character.toString(c))).isEqualTo("\\u%04x".formatted(c));
    }
  }

  @Test
  void ordinaryTextIsUnchanged() {
    String text = "주문 größe שלום C:\\data 👩" + Character.toString(0x200d) + "💻";

    assertThat(PrintableText.escape(text)).isEqualTo(text);
  }

  @Test
  void escapingIsIdempotent() {
    assertThat(PrintableText.escape(PrintableText.escape("a\nb"))).isEqualTo("a\\nb");
  }
}
