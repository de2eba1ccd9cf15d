package io.dure.schema;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.schema.SchemaId.HeaderLookup;
import io.dure.schema.SchemaId.RecordPart;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class SchemaIdTest {
  @Test
  void bigEndianTextIsNotTakenForASchemaId() {
    byte[] text = "{\"city\":\"Busan\"}".getBytes(UTF_16BE);
    byte[] framed = ByteBuffer.allocate(9).put((byte) 0).putInt(0x0100).array();

    assertThat(SchemaId.of(RecordPart.VALUE, text, HeaderLookup.NONE)).isEmpty();
    assertThat(SchemaId.of(RecordPart.VALUE, framed, HeaderLookup.NONE).map(SchemaId::number))
        .hasValue(256);
  }
}
