package io.dure.table;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.TextNode;
import io.dure.schema.BuiltInRegistry;
import io.dure.schema.DeclaredType;
import io.dure.schema.ExactJson;
import io.dure.schema.RegisteredSchema;
import io.dure.search.SearchedRecord;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CsvTest {
  private static final String SCHEMA =
      """
      {"type": "record", "name": "Sale", "fields": [
        {"name": "sale_id", "type": "long"},
        {"name": "customer", "type": ["null", "string"]},
        {"name": "total", "type": "double"},
        {"name": "day", "type": {"type": "int", "logicalType": "date"}}]}\
      """;
  private static final String HEADER = "sale_id,customer,total,day\n";
  private static final String CLEAN =
      "{\"sale_id\":7,\"customer\":\"Zoë\",\"total\":1250.5,\"day\":\"2026-01-31\"}";

  private static List<String> read(byte[] file, CsvOptions options) throws IOException {
    return read(file, options, Optional.of(typeOf(SCHEMA)));
  }

  private static DeclaredType typeOf(String schema) {
    return RegisteredSchema.parse(
            new BuiltInRegistry.Found(1, "AVRO", schema, new LinkedHashMap<>()))
        .types()
        .getFirst();
  }

  private static List<String> read(byte[] file, CsvOptions options, Optional<DeclaredType> type)
      throws IOException {
    var csv = new CsvImport(type, options);
    List<String> rows = new ArrayList<>();
    try {
      csv.open(new ByteArrayInputStream(file), _ -> {});
      for (var row = csv.next(); row.isPresent(); row = csv.next()) {
        rows.add(ExactJson.write(row.get().fields()));
      }
    } catch (IllegalArgumentException e) {
      rows.add("line " + csv.line() + ": " + e.getMessage());
    }
    return rows;
  }

  private static List<String> read(String file) throws IOException {
    return read(file.getBytes(UTF_8), CsvOptions.NONE);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        HEADER + "7,Zoë,1250.5,2026-01-31",
        "\ufeffSale ID;Customer;TOTAL;Day\r\n7;Zoë;1.250,5;31.01.2026\r\n;;;\r\n",
        "sep=;\nsale_id;customer;total;day\n7;Zoë;1 250,5;2026/1/31\n",
        "Sales of January,,,\n\n" + HEADER + "\n7,\"Zoë\",\"1,250.5\",1/31/2026\n" + HEADER,
        "sale_id\tcustomer\ttotal\tday\t\r7\tZoë\t1250.5\t31 Jan 2026\t\r",
        "sale_id, customer, total, day\n7, Zoë, 1250.5, 2026-01-31 00:00:00\n",
      })
  void fileAsPeopleSaveItGivesTheCleanResult(String file) throws IOException {
    assertThat(read(file)).containsExactly(CLEAN);
  }

  @Test
  void encodingIsUtf8OrHasAMark() throws IOException {
    String file = HEADER + "7,Zoë,1250.5,2026-01-31";

    assertThat(read(file.getBytes(UTF_16), CsvOptions.NONE)).containsExactly(CLEAN);
    assertThat(read(file.getBytes(ISO_8859_1), CsvOptions.NONE).getLast())
        .startsWith("line 2")
        .contains("UTF-8");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "8,Bo,\"1,250\",2026-01-31|--decimal-mark",
        "8,Bo,1,01/02/2026|--date-order",
        "8,Bo,1,2026-02-30|in column day is not a valid date",
        "1.2E+15,Bo,1,2026-01-31|may have rounded it",
        "8,Bo,free,2026-01-31|\"free\" in column total is not a number",
        "8,Bo,12|the row has only 3",
        "8,Bo,Jr,1,2026-01-31|the row has 5 cells",
        "8,\"Bo,1,2026-01-31|quote",
      })
  void badOrAmbiguousRowIsNamedByItsLine(String row, String reason) throws IOException {
    assertThat(read(HEADER + "7,\"two\nlines\",1,2026-01-31\n" + row).getLast())
        .startsWith("line 4: ")
        .contains(reason);
  }

  @Test
  void optionsDecideAmbiguousCells() throws IOException {
    var options =
        new CsvOptions(
            Optional.empty(),
            Optional.of(','),
            Optional.of(CsvOptions.DateOrder.MDY),
            Optional.empty());

    assertThat(read((HEADER + "7,,1.250,01/02/2026").getBytes(UTF_8), options))
        .containsExactly("{\"sale_id\":7,\"customer\":null,\"total\":1250,\"day\":\"2026-01-02\"}");
  }

  @Test
  void withoutASchemaOnlyATitleCanPrecedeTheHeader() throws IOException {
    assertThat(
            read(
                "Report,\nname,city\nAnn,Seoul".getBytes(UTF_8), CsvOptions.NONE, Optional.empty()))
        .containsExactly("{\"name\":\"Ann\",\"city\":\"Seoul\"}");
    assertThat(
            read(
                "name,city\nAnn,Seoul,x\nBo,Busan,y".getBytes(UTF_8),
                CsvOptions.NONE,
                Optional.empty()))
        .singleElement()
        .asString()
        .startsWith("line 2: the row has 3 cells");
  }

  @Test
  void quotesSelectTheTextOfAUnion() throws IOException {
    var type = Optional.of(typeOf(SCHEMA.replace("\"null\"", "\"long\"")));

    assertThat(read("customer\n-5\n\"-5\"".getBytes(UTF_8), CsvOptions.NONE, type))
        .containsExactly("{\"customer\":-5}", "{\"customer\":\"-5\"}");
  }

  @Test
  void misspelledColumnIsAnError() throws IOException {
    assertThat(read("sale_id,custmer\n1,a").getLast()).contains("did you mean customer?");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", " a ", "=1+1", "'=1", "-", "a,\"b\"\r\nc", "007", "\t@x", "null"})
  void exportedTextIsImportedUnchanged(String text) throws IOException {
    String json =
        "{\"sale_id\":9007199254740993,\"customer\":%s,\"total\":0.125,\"day\":\"2026-01-31\"}"
            .formatted(ExactJson.write(TextNode.valueOf(text)));
    byte[] value = json.getBytes(UTF_8);
    var record =
        new ExportedRecord(
            "t", null, value, SearchedRecord.Decoding.NONE.decode(0, 0, 0, null, value, List.of()));
    Map<String, String> cells = new CsvExport(List.of(), true).cells(record);

    assertThat(cells.get("customer")).doesNotMatch("\"\\s*[=@-].*");
    assertThat(read(String.join(",", cells.keySet()) + "\r\n" + String.join(",", cells.values())))
        .containsExactly(json);
  }
}
