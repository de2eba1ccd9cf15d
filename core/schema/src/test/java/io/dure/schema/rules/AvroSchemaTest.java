package io.dure.schema.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.LinkedHashMap;
import java.util.List;
import org.junit.jupiter.api.Test;

class AvroSchemaTest {
  private static SchemaText text(String text, String... references) {
    var named = new LinkedHashMap<String, String>();
    for (String reference : references) {
      named.put("r" + named.size(), reference.replace('\'', '"'));
    }
    return new SchemaText(SchemaType.AVRO, text.replace('\'', '"'), named);
  }

  private static ParsedSchema parse(String text, String... references)
      throws InvalidSchemaException {
    return ParsedSchema.parse(text(text, references), ParseOptions.STRICT);
  }

  private static String order(String fields) {
    return "{'type':'record','name':'Order','namespace':'shop','fields':[" + fields + "]}";
  }

  @Test
  void storedTextIsPrintedByTheLibrary() throws Exception {
    ParsedSchema schema =
        parse(
            "\uFEFF{ 'fields': [{'type': {'type':'long'}, 'name': 'id'}],\r\n// note\r\n"
                + " 'name': 'shop.Order', 'type': 'record' }");

    assertThat(schema.storedText()).isEqualTo(text(order("{'name':'id','type':'long'}")).text());
  }

  @Test
  void referencedTypesAreStoredAsNamesAndParseAgain() throws Exception {
    String inner = "{'type':'enum','name':'x.Unit','symbols':['A']}";
    String money =
        "{'type':'record','name':'x.Money','fields':[{'name':'u','type':%s}]}".formatted(inner);
    String order = order("{'name':'a','type':'x.Unit'},{'name':'b','type':'x.Money'}");

    assertThat(parse(order, money, money).storedText()).isEqualTo(text(order).text());
    assertThat(parse("['x.Money','x.Unit']", money).storedText())
        .isEqualTo("[\"x.Money\",\"x.Unit\"]");
    assertThatThrownBy(() -> parse(order)).hasMessageContaining("x.Unit");
  }

  @Test
  void normalizationIgnoresOrderOfKeysAndAliasesOnly() throws Exception {
    String field = "{'name':'a','type':'int','aliases':['x','y'],'p':1,'q':{'aliases':[2,1]}}";
    String normal = parse(order(field)).normalizedText();

    assertThat(
            parse(
                    order(
                        "{'q':{'aliases':[2,1]},'aliases':['y','x'],'p':1,'type':'int','name':'a'}"))
                .normalizedText())
        .isEqualTo(normal);
    for (String other : List.of("'doc':'d','p':1", "'default':0,'p':1", "'p':2")) {
      assertThat(parse(order(field.replace("'p':1", other))).normalizedText()).isNotEqualTo(normal);
    }
    assertThat(parse(order(field.replace("2,1", "1,2"))).normalizedText()).isNotEqualTo(normal);
  }

  @Test
  void namesAndDefaultsAreCheckedOnlyInNewSchemas() throws Exception {
    for (String field :
        List.of(
            "{'name':'a-b','type':'int'}",
            "{'name':'a','type':'int','default':null}",
            "{'name':'a','type':{'type':'enum','name':'E','symbols':['1']}}",
            "{'name':'a','type':{'type':'fixed','name':'my-co.F','size':1}}")) {
      assertThatThrownBy(() -> parse(order(field)))
          .hasMessageMatching(".*(is invalid|not a valid).*");
      ParsedSchema.parse(text(order(field)), ParseOptions.LENIENT);
      parse("['null','shop.Order']", order(field));
    }
  }
}
