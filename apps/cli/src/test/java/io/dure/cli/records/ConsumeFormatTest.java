package io.dure.cli.records;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.schema.SchemaDecoder;
import io.dure.search.SearchedRecord.Decoding;
import io.dure.text.DataType;
import java.util.Optional;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.Test;

class ConsumeFormatTest {
  private final ConsumerRecord<byte[], byte[]> tombstone =
      new ConsumerRecord<>("t", 1, 7L, null, null);

  @Test
  void templateShowsAllParts() {
    var record = new ConsumerRecord<>("t", 1, 7L, "k".getBytes(UTF_8), "%k".getBytes(UTF_8));
    record.headers().add("a", "1".getBytes(UTF_8)).add("b", null);

    assertThat(format("%t/%p@%o\\t%k=%v %h %K %V %T %d 100%%\\n", false, record))
        .isEqualTo("t/1@7\tk=%k a=1,b 1 2 -1 1969-12-31T23:59:59.999Z 100%");
  }

  @Test
  void finalLineBreakOfATemplateIsNotDoubled() {
    assertThat(format("%o\n", false, tombstone)).isEqualTo("7");
    assertThat(format("%o\n\n", false, tombstone)).isEqualTo("7\n");
    assertThat(format("%o\\\\n", false, tombstone)).isEqualTo("7\\n");
  }

  @Test
  void exactFormatWritesOnlyTheStoredBytesAndItsOwnText() {
    byte[] value = {0, 0, 0, (byte) 0xff};
    var record =
        ConsumedRecord.decode(
            new ConsumerRecord<>("t", 1, 7L, null, value),
            new Decoding(SchemaDecoder.NONE, Optional.empty(), Optional.of(DataType.INT)));

    assertThat(new ConsumeFormat("%v", false, Optional.empty(), false, true).format(record))
        .isEqualTo(value);
    assertThat(new ConsumeFormat("%s\\n", false, Optional.empty(), false, true).format(record))
        .containsExactly(0, 0, 0, 0xff, '\n');
  }

  @Test
  void nullsAreMarkedOnATerminalOrOnRequest() {
    assertThat(format("%k %v", true, tombstone)).isEqualTo("<null> <tombstone>");
    assertThat(format("%k %v", false, tombstone)).isEqualTo(" ");
    assertThat(
            new ConsumeFormat("%v", false, Optional.of("NULL"), false, false)
                .format(ConsumedRecord.decode(tombstone, Decoding.NONE)))
        .asString(UTF_8)
        .isEqualTo("NULL");
  }

  @Test
  void headersAreEscapedOnATerminal() {
    tombstone.headers().add("a\n", new byte[] {0x1b});

    assertThat(format("%h", true, tombstone)).isEqualTo("a\\n=\\u001b");
  }

  @Test
  void unknownPlaceholderIsRejected() {
    assertThatThrownBy(() -> format("%x", false, tombstone)).hasMessageContaining("no placeholder");
    assertThatThrownBy(() -> format("json", false, tombstone)).hasMessageContaining("-o json");
  }

  private static String format(
      String template, boolean terminal, ConsumerRecord<byte[], byte[]> record) {
    return new String(
        new ConsumeFormat(template, terminal, Optional.empty(), false, false)
            .format(ConsumedRecord.decode(record, Decoding.NONE)),
        UTF_8);
  }
}
