package io.dure.cli.records;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.schema.SchemaDecoder;
import io.dure.table.JsonLine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Tests {@code consume} and {@code produce} with a {@code .proto} file. */
@SuppressWarnings("NullAway.Init")
class ProtoOptionsTest {
  private static final String ORDER =
      """
      // An order of the shop.
      syntax = "proto3";
      package shop;
      import "shop/customer.proto";
      import "validate/validate.proto";
      message Refund { string reason = 7; }
      message Order {
        int64 id = 1 [(validate.rules).int64.gt = 0];
        Customer customer = 2;
      }
      """;
  private static final String JSON = "{\"id\":42,\"customer\":{\"name\":\"Ann\"}}";
  private static final String MESSAGE = "082a12050a03416e6e";

  /** Confluent's prefix for schema 9 and the second message of its file. */
  private static final String PREFIX = "00000000090202";

  @TempDir Path directory;
  private Path file;
  private String option;

  @BeforeEach
  void writeFiles() throws IOException {
    Path shop = Files.createDirectory(directory.resolve("shop"));
    file = Files.writeString(shop.resolve("order.proto"), ORDER);
    Files.writeString(
        shop.resolve("customer.proto"),
        "syntax = \"proto3\"; package shop; message Customer { string name = 1; }");
    option = "--value-proto=" + file + "#Order";
  }

  @Test
  void messageIsReadWithAndWithoutASchemaIdAndWrittenWithoutOne() throws Exception {
    assertThat(text(MESSAGE, option)).isEqualTo(JSON);
    assertThat(text(PREFIX + MESSAGE, option)).isEqualTo(JSON);
    assertThat(produce(JSON, option)).isEqualTo(MESSAGE);
    assertThatThrownBy(() -> produce("{\"di\":1}", option)).hasMessageContainingAll("line 1", "di");
  }

  @Test
  void fileMayBeSavedOnWindows() throws Exception {
    Files.writeString(file, "\ufeff" + ORDER.replace("\n", "\r\n"));
    assertThat(text(MESSAGE, option)).isEqualTo(JSON);
    Files.writeString(file, ORDER, UTF_16);
    assertThat(text(MESSAGE, option)).isEqualTo(JSON);
  }

  @Test
  void onlyCommentsMayBeInAnotherEncoding() throws Exception {
    Files.writeString(file, "/* für\n */ // é\n" + ORDER, ISO_8859_1);
    assertThat(text(MESSAGE, option)).isEqualTo(JSON);
    Files.writeString(file, "/* für\n */ option java_package = \"é\";", ISO_8859_1);
    assertThatThrownBy(() -> consume("", option)).hasMessageContaining("line 2 is not valid UTF-8");
  }

  @Test
  void dataOfAnotherTypeIsNotShownAsDefaultValues() {
    assertThat(text("3a0178", option)).contains("has none of its fields", "Base64: OgF4");
    assertThat(text("1205", option)).contains("cannot decode as Order", "truncated");
  }

  @Test
  void correctionKeepsThePrefixAndLosesNoField() throws Exception {
    String printed = JsonLine.of(consume(PREFIX + MESSAGE, option).exported(), false);
    String changed = printed.replace("\"id\":42", "\"id\":43");

    assertThat(produce(printed, "--input=JSON")).isEqualTo(PREFIX + MESSAGE);
    assertThat(produce(changed, "--input=JSON", option))
        .isEqualTo(PREFIX + MESSAGE.replace("082a", "082b"));
    assertThatThrownBy(() -> produce(changed, "--input=JSON"))
        .hasMessageContaining("add --value-proto");

    String newer = JsonLine.of(consume(MESSAGE + "1801", option).exported(), false);
    assertThat(produce(newer, "--input=JSON", option)).isEqualTo(MESSAGE + "1801");
    assertThatThrownBy(
            () -> produce(newer.replace("\"id\":42", "\"id\":43"), "--input=JSON", option))
        .hasMessageContaining("would be lost");
  }

  @Test
  void unusableFileIsRejectedWithTheRemedy() throws Exception {
    assertThatThrownBy(() -> consume("", "--value-proto=" + file))
        .hasMessageContaining("it has Refund, Order");
    assertThatThrownBy(() -> consume("", option, "--raw")).hasMessageContaining("combined");

    Path other = Files.createDirectories(directory.resolve("other/shop"));
    Files.move(file.resolveSibling("customer.proto"), other.resolve("customer.proto"));
    assertThatThrownBy(() -> consume("", option))
        .hasMessageContainingAll("--proto-path", "shop/customer.proto");
    assertThat(text(MESSAGE, option, "--proto-path=" + other.getParent())).isEqualTo(JSON);

    Files.writeString(file, "import \"shop/order.proto\";");
    assertThatThrownBy(() -> consume("", option)).hasMessageContaining("imports itself");
    Files.writeString(file, "message Order {\n  int64 id 1;\n}");
    assertThatThrownBy(() -> consume("", option)).hasMessageContaining("order.proto:2:");
  }

  private static ConsumedRecord consume(String hex, String... args) {
    return ConsumedRecord.decode(
        new ConsumerRecord<>("t", 0, 0, null, HexFormat.of().parseHex(hex)),
        CommandLine.populateCommand(new ConsumeFilterOptions(), args)
            .decoding(Map.of(), ConsumeOptionsTest.UNUSED));
  }

  private static String text(String hex, String... args) {
    var format = new ConsumeFormat("%v", false, Optional.empty(), false, false);
    return new String(format.format(consume(hex, args)), UTF_8);
  }

  private static String produce(String input, String... args) throws Exception {
    var records =
        ProduceInputTest.records(input.getBytes(UTF_8), SchemaDecoder.NONE, _ -> {}, args);
    return HexFormat.of().formatHex(Objects.requireNonNull(records.getFirst().value()));
  }
}
