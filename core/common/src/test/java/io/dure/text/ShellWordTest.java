package io.dure.text;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class ShellWordTest {
  @Test
  void plainWordsHaveNoQuotes() {
    assertThat(ShellWord.quote("shop.orders-1")).isEqualTo("shop.orders-1");
    assertThat(ShellWord.quote("CN=billing,O=Example")).isEqualTo("CN=billing,O=Example");
  }

  @Test
  void bashReadsBackEachWordUnchanged() throws Exception {
    List<String> texts =
        List.of(
            "",
            "two words",
            "it's",
            "$(echo a) `echo b` $HOME; echo c",
            "*",
            "~",
            "=a",
            "주문",
            "a\nb\u001b[2J'\\n1",
            Character.toString(0x202e) + "abc" + Character.toString(0x9b));
    String words = ShellWord.join(texts);

    Process bash = new ProcessBuilder("bash").redirectErrorStream(true).start();
    try (var script = bash.getOutputStream()) {
      script.write(("printf '%s|' " + words).getBytes(UTF_8));
    }

    assertThat(PrintableText.isPrintable(words)).isTrue();
    assertThat(new String(bash.getInputStream().readAllBytes(), UTF_8))
        .isEqualTo(String.join("|", texts) + "|");
  }
}
