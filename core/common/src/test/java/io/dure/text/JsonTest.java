package io.dure.text;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class JsonTest {
  @Test
  void nestedValuesKeepTheirTypes() {
    assertThat(
            Json.write(Map.of("list", List.of(1, 2L, true, "a", Optional.empty(), Optional.of(7)))))
        .isEqualTo("{\"list\":[1,2,true,\"a\",null,7]}");
  }

  private record Totals(long lag, Optional<Long> ageMs, OptionalLong end) {}

  private record Row(
      NodeId leader, @JsonWriter.Inline Totals totals, List<Totals> parts, double rate) {}

  private static final Row ROW =
      new Row(
          new NodeId(1),
          new Totals(2, Optional.empty(), OptionalLong.empty()),
          List.of(new Totals(3, Optional.of(4L), OptionalLong.of(5))),
          0.12345);

  @Test
  void commandWritesEveryComponentOfARecord() {
    assertThat(Json.write(ROW).replace('"', '\''))
        .isEqualTo(
            "{'leader':'%s','lag':2,'ageMs':null,'end':null,'parts':[{'lag':3,'ageMs':4,'end':5}],'rate':0.12345}",
            ROW.leader());
  }

  @Test
  void displayOmitsUnknownComponentsAndRoundsDoubles() {
    assertThat(new JsonWriter().value(ROW).toString().replace('"', '\''))
        .endsWith("'lag':2,'parts':[{'lag':3,'ageMs':4,'end':5}],'rate':0.123}");
  }

  @Test
  void recordThatHidesASecretIsWrittenAsItsText() {
    record Login(String password) {
      @Override
      public String toString() {
        return "hidden";
      }
    }
    assertThat(Json.write(List.of(new Login("secret"), Path.of("a/b"))))
        .isEqualTo("[\"hidden\",\"a/b\"]");
  }

  @Test
  void specialCharactersAreEscaped() {
    assertThat(Json.write("a\"b\\c\nd\te\u0001한")).isEqualTo("\"a\\\"b\\\\c\\nd\\te\\u0001한\"");
  }

  @Test
  void backspaceAndFormFeedAreWrittenAsNumbers() {
    assertThat(Json.write(Map.of("\b", "\f\\b"))).isEqualTo("{\"\\u0008\":\"\\u000c\\\\b\"}");
  }

  @Test
  void commandsAndPagesEscapeTheSameCharacters() {
    String text = "\u0085\u2028\u2066\ud800😀";
    String escaped = "\"\\u0085\\u2028\\u2066\\ud800😀\"";

    assertThat(Json.write(text)).isEqualTo(escaped);
    assertThat(new JsonWriter().value(text)).hasToString(escaped);
  }

  @Test
  void emptyCollectionsAreWellFormed() {
    assertThat(Json.write(List.of())).isEqualTo("[]");
    assertThat(Json.write(Map.of())).isEqualTo("{}");
  }
}
