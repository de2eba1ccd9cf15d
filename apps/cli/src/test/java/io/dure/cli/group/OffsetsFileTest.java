package io.dure.cli.group;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class OffsetsFileTest {
  private static List<OffsetsFile.Row> read(String text, Charset charset) throws IOException {
    return OffsetsFile.read("f", new ByteArrayInputStream(text.getBytes(charset)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "t,0,1234\nt,1,1234567\n",
        "t,0,1234\rt,1,1234567",
        "\r\n\"t\", 0 ,\"1,234\"\r\n,,\r\nt,1,\"1,234,567.00\",\r\n",
        "sep=;\nt;0;1.234\n;;\nt;1;1.234.567,0\n",
        "\tt\t0\t1\u00a0234\n\tt\t1\t1'234'567\n",
        "Offsets of billing,,,\n\nOffset,Note,Topic,Partition\n1234,\"a;b;c\",t,0\n1234567,,t,1"
      })
  void spreadsheetFormsGiveTheSameOffsets(String text) throws IOException {
    for (Charset charset : List.of(UTF_8, UTF_16LE)) {
      assertThat(read("\ufeff" + text, charset))
          .map(OffsetsFile.Row::csv)
          .containsExactly("t,0,1234", "t,1,1234567");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"t,0,\"5,000\"", "t,0,5000.000", "t;0;5 000,000", "t,,0,5000"})
  void roundThousandsAreNotDecimalPlaces(String text) throws IOException {
    assertThat(read(text, UTF_8).getFirst().offset()).isEqualTo(5_000);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '>',
      value = {
        "t,0,1/t,1,1.23E+11 > line 2: the offset 1.23E+11 is in scientific notation",
        "t,0,1.234 > line 1: the offset 1.234 may have decimal places",
        "t;0;1,234 > line 1: the offset 1,234 may have decimal places",
        "t,0,1/t,1,1,234 > line 2: too many columns",
        "g,,0,1/g,t,1,1 > line 2: too many columns",
        "t,0,12.5 > line 1: the offset 12.5 is not",
        "t,0,1/my orders,0,1 > line 2: \"my orders\" is not a topic name",
        "g,..,0,1 > line 1: \"..\" is not a topic name",
        "t,0,-1 > line 1: the offset -1 is not",
        "t,0,1//t,1, > line 3: the offset is missing",
        "t,0,1/t,0,2 > line 2: t-0 has two offsets",
        "t 0 1/t,1,1 > line 1: expected topic,partition,offset",
        "é,t,0,1 > line 1: the text is not UTF-8",
        "topic,partition,offset > has no offsets"
      })
  void damagedOrAmbiguousFileIsRejectedWithItsLine(String text, String message) {
    assertThatThrownBy(() -> read(text.replace('/', '\n'), ISO_8859_1))
        .hasMessageContaining(message);
  }

  @ParameterizedTest
  @ValueSource(strings = {"billing", "a,\"b\";c;d", "=1+1", "'=1", "'a", "그룹"})
  void groupIdIsReadBackAndIsNoFormula(String group) throws IOException {
    var row = new OffsetsFile.Row(Optional.of(group), new TopicPartition("t", 0), 5);

    assertThat(read(row.csv(), UTF_8)).containsExactly(row);
    assertThat(row.csv()).doesNotStartWith("=").doesNotStartWith("\"=");
  }
}
