package io.dure.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.SequenceInputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.commons.io.input.BrokenInputStream;
import org.junit.jupiter.api.Test;

/** Tests that the bytes of input lines are preserved. */
class InputLinesTest {
  @Test
  void nonUtf8BytesArePreserved() throws IOException {
    byte[] latin = "caf\u00e9".getBytes(StandardCharsets.ISO_8859_1);
    byte[] binary = {0, (byte) 0xff, '\r', (byte) 0x80};

    assertThat(lines(joined(latin, new byte[] {'\n'}, binary))).containsExactly(latin, binary);
  }

  @Test
  void lineTerminatorsAreStripped() throws IOException {
    assertThat(text("a\r\n\n b \nc")).containsExactly("a", "", " b ", "c");
    assertThat(text("")).isEmpty();
    assertThat(text("\n")).containsExactly("");
  }

  @Test
  void firstLineDecidesWhetherACarriageReturnEndsLines() throws IOException {
    assertThat(text("a\r\rb\r\nc\nd")).containsExactly("a", "", "b", "c", "d");
    assertThat(text("a\r\nb\rc\r\n")).containsExactly("a", "b\rc");
    assertThat(text("\0a\rb\r\n\nc")).containsExactly("\0a\rb", "", "c");
    byte[] binary = {(byte) 0x80, '\r', 'a'};
    assertThat(lines(binary)).containsExactly(binary);
  }

  @Test
  void typedLineIsReturnedWithoutWaitingForMore() throws IOException {
    for (String line : List.of("\n", "a\n", "a\r", "ab\n", "é\n", "\ufeffa\n")) {
      var typed = new ByteArrayInputStream(line.getBytes(StandardCharsets.UTF_8));
      var input = new SequenceInputStream(typed, new BrokenInputStream());

      assertThat(new InputLines(input).next()).as(line).isPresent();
    }
  }

  @Test
  void lineThatContradictsTheByteOrderMarkIsRejected() {
    byte[] truncated = joined("\ufeffa\n".getBytes(StandardCharsets.UTF_16LE), new byte[] {'b'});

    assertThatThrownBy(() -> lines(truncated)).hasMessageStartingWith("line 2 ");
  }

  @Test
  void byteOrderMarkIsStripped() throws IOException {
    String text = "\ufeffa:1\r\n안녕 🎉\r\n";
    for (var charset :
        List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE)) {
      assertThat(lines(text.getBytes(charset)))
          .as(charset.name())
          .extracting(line -> new String(line, StandardCharsets.UTF_8))
          .containsExactly("a:1", "안녕 🎉");
    }
  }

  @Test
  void partialByteOrderMarkIsPreserved() throws IOException {
    for (byte[] line :
        List.of(
            new byte[] {(byte) 0xef},
            new byte[] {(byte) 0xef, (byte) 0xbb, 'x'},
            new byte[] {(byte) 0xff, 'x', 'y'},
            new byte[] {(byte) 0xfe})) {
      assertThat(lines(line)).containsExactly(line);
    }
  }

  private static List<String> text(String input) throws IOException {
    return lines(input.getBytes(StandardCharsets.UTF_8)).stream()
        .map(line -> new String(line, StandardCharsets.UTF_8))
        .toList();
  }

  private static List<byte[]> lines(byte[] input) throws IOException {
    var lines = new InputLines(new ByteArrayInputStream(input));
    List<byte[]> all = new ArrayList<>();
    for (Optional<byte[]> line = lines.next(); line.isPresent(); line = lines.next()) {
      all.add(line.get());
    }
    return all;
  }

  private static byte[] joined(byte[]... parts) {
    var all = new java.io.ByteArrayOutputStream();
    for (byte[] part : parts) {
      all.writeBytes(part);
    }
    return all.toByteArray();
  }
}
