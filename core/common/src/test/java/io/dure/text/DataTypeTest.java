package io.dure.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.apache.kafka.common.serialization.DoubleSerializer;
import org.apache.kafka.common.serialization.IntegerSerializer;
import org.apache.kafka.common.serialization.LongSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DataTypeTest {
  @Test
  void numbersAreEncodedAsByKafkasSerializers() {
    assertThat(DataType.LONG.parse("-2")).isEqualTo(new LongSerializer().serialize("t", -2L));
    assertThat(DataType.INT.parse(" 7 ")).isEqualTo(new IntegerSerializer().serialize("t", 7));
    assertThat(DataType.DOUBLE.parse("1e3")).isEqualTo(new DoubleSerializer().serialize("t", 1e3));
  }

  @ParameterizedTest
  @CsvSource({
    "string,Zoë",
    "LONG,9007199254740993",
    "int,-2147483648",
    "double,0.1",
    "double,NaN",
    "uuid,123e4567-e89b-12d3-a456-426614174000",
    "hex,00ff"
  })
  void parsedTextIsFormattedAsItWas(String name, String text) {
    DataType type = DataType.named(name);
    assertThat(type.format(type.parse(text))).contains(text);
  }

  @ParameterizedTest
  @CsvSource({"long,1.5", "int,2147483648", "double,1d", "uuid,1-1-1-1-1", "hex,abc", "long,''"})
  void textOfAnotherTypeIsRejected(String name, String text) {
    assertThatThrownBy(() -> DataType.named(name).parse(text))
        .hasMessageStartingWith("the type " + name + " requires")
        .hasMessageEndingWith("but got '" + text + "'");
  }

  @Test
  void dataOfAnotherLengthHasNoText() {
    assertThat(DataType.LONG.format(new byte[4])).isEmpty();
    assertThat(DataType.INT.format(new byte[8])).isEmpty();
  }
}
