package io.dure.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.base.Endpoint;
import io.dure.base.NodeId;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class SchemaTest {
  record Released(int epoch, String name) {}

  record Extended(int epoch, String name, @Tag(0) long lagMs, @Tag(7) Optional<Released> parent) {}

  record Nested(List<Released> items, int after) {}

  record NestedExtended(List<Extended> items, int after) {}

  sealed interface Shape {}

  @Id(1)
  record Circle(double radius) implements Shape {}

  @Id(300)
  record Dot() implements Shape {}

  record AllTypes(
      boolean flag,
      short small,
      long large,
      UUID id,
      ByteBuffer bytes,
      TimeUnit unit,
      Set<NodeId> nodes,
      Map<String, Optional<Integer>> values,
      List<Shape> shapes) {}

  @Test
  void allTypesAreDecodedAsEncoded() {
    var value =
        new AllTypes(
            true,
            (short) -2,
            Long.MIN_VALUE,
            new UUID(1, 2),
            ByteBuffer.allocate(5_000).put(4_999, (byte) 1),
            TimeUnit.DAYS,
            Set.of(new NodeId(1), new NodeId(900)),
            Map.of("두레", Optional.of(3), "", Optional.empty()),
            List.of(new Circle(1.5), new Dot()));
    assertThat(convert(value, AllTypes.class)).isEqualTo(value);
  }

  @Test
  void layoutIsFieldsInOrderThenTaggedFields() {
    ByteBuffer bytes = Schema.of(Extended.class).encode(new Extended(1, "a", 2, Optional.empty()));
    byte[] content = new byte[bytes.remaining()];
    bytes.get(content);
    assertThat(HexFormat.of().formatHex(content))
        .isEqualTo("00000001" + "0161" + "01" + "00" + "00000008" + "0000000000000002");
  }

  @Test
  void olderReaderSkipsUnknownTaggedFields() {
    var extended = new Extended(1, "a", 5, Optional.of(new Released(2, "b")));
    assertThat(convert(new NestedExtended(List.of(extended, extended), 9), Nested.class))
        .isEqualTo(new Nested(List.of(new Released(1, "a"), new Released(1, "a")), 9));
    assertThat(convert(extended, Extended.class)).isEqualTo(extended);
  }

  @Test
  void newerReaderUsesDefaultsForAbsentTaggedFields() {
    assertThat(convert(new Released(1, "a"), Extended.class))
        .isEqualTo(new Extended(1, "a", 0, Optional.empty()));
  }

  record Required(int epoch, String name, @Tag(value = 7, required = true) Released parent) {}

  @Test
  void requiredFieldIsEncodedAsTheOptionalThatItReplaces() {
    var optional = new Extended(1, "a", 0, Optional.of(new Released(2, "b")));
    var required = new Required(1, "a", new Released(2, "b"));
    assertThat(convert(optional, Required.class)).isEqualTo(required);
    assertThat(convert(required, Extended.class)).isEqualTo(optional);
  }

  @Test
  void recordWithoutARequiredFieldIsMalformed() {
    assertThatThrownBy(() -> convert(new Released(1, "a"), Required.class))
        .isExactlyInstanceOf(MalformedData.class)
        .hasMessageContaining("lacks parent");
  }

  @Test
  void unknownIdIsDistinguishedFromCorruption() {
    assertThatThrownBy(() -> Schema.of(Shape.class).decode(ByteBuffer.wrap(new byte[] {2, 0})))
        .isInstanceOf(MalformedData.UnknownType.class);
    assertThatThrownBy(() -> Schema.of(Shape.class).decode(ByteBuffer.wrap(new byte[] {1, 0})))
        .isExactlyInstanceOf(MalformedData.class);
  }

  @Test
  void constructorThatThrowsRejectsTheInput() {
    record UncheckedEndpoint(String host, int port) {}
    assertThatThrownBy(() -> convert(new UncheckedEndpoint("a", 70_000), Endpoint.class))
        .isInstanceOf(MalformedData.class)
        .hasMessageContaining("70000");
  }

  @Test
  void countExceedingInputSizeIsRejectedBeforeAllocation() {
    ByteBuffer bytes = new FieldWriter().varint(Integer.MAX_VALUE).toBuffer();
    assertThatThrownBy(() -> Schema.of(Nested.class).decode(bytes))
        .isInstanceOf(MalformedData.class);
  }

  sealed interface WithoutId {
    record First() implements WithoutId {}
  }

  sealed interface RepeatedId {
    @Id(1)
    record First() implements RepeatedId {}

    @Id(1)
    record Second() implements RepeatedId {}
  }

  @Test
  void invalidDeclarationsAreRejected() {
    record RepeatedTag(@Tag(1) int first, @Tag(1) int second) {}
    record TagWithoutAbsentValue(@Tag(1) UUID id) {}
    record UnsupportedType(Thread thread) {}
    for (Class<?> type :
        List.of(
            WithoutId.class,
            RepeatedId.class,
            RepeatedTag.class,
            TagWithoutAbsentValue.class,
            UnsupportedType.class)) {
      assertThatThrownBy(() -> Schema.of(type), type.getName())
          .isInstanceOf(IllegalArgumentException.class);
    }
  }

  @SuppressWarnings("unchecked")
  private static <A, B> B convert(A value, Class<B> to) {
    return Schema.of(to).decode(Schema.of((Class<A>) value.getClass()).encode(value));
  }
}
