package io.dure.schema.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.LinkedHashMap;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JsonSchemaTest {
  /** Quotes the words of abbreviated JSON. The references are pairs of a name and a text. */
  private static SchemaText text(String text, String... references) {
    var named = new LinkedHashMap<String, String>();
    for (int i = 0; i < references.length; i += 2) {
      named.put(references[i], text(references[i + 1]).text());
    }
    String json =
        text.replace("CLOSED", "additionalProperties:false")
            .replace("V4", "$schema:'http://json-schema.org/draft-04/schema#'")
            .replace("V2020", "$schema:'https://json-schema.org/draft/2020-12/schema'")
            .replaceAll("(?<=^|[{\\[,:])(?!true|false)([$a-zA-Z][\\w]*)(?=[:,}\\]])", "'$1'")
            .replace('\'', '"');
    return new SchemaText(SchemaType.JSON, json, named);
  }

  private static ParsedSchema parse(String text, String... references)
      throws InvalidSchemaException {
    return ParsedSchema.parse(text(text, references), ParseOptions.STRICT);
  }

  /** In each row, the second schema accepts more than the first. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {properties:{a:{}},CLOSED} | {properties:{a:{},b:{type:string}},CLOSED} | b | forbids it
          {properties:{a:{type:string}}} | {properties:{}} | a | allows any value
          {CLOSED} | {} | * | additional properties
          {required:[a,b]} | {required:[a]} | b | requires this property
          {properties:{a:{type:integer}}} | {properties:{a:{type:number}}} | a | a number with a fraction
          {items:{type:string}} | {items:{type:[string,null]}} | [] | allows null
          {type:string} | {oneOf:[{type:null},{type:string}]} | `` | allows null
          {anyOf:[{type:string},{type:null}]} | {type:[null,string,array]} | `` | an array
          {enum:[A,B]} | {enum:[B,C,A]} | `` | allows "C"
          {enum:[A,B]} | {type:string,maxLength:1} | `` | a string
          {oneOf:[{const:1},{const:2}]} | {oneOf:[{const:3},{const:1},{const:2}]} | `` | allows 3
          {type:integer,exclusiveMinimum:0} | {type:number,minimum:1} | `` | a number with a fraction
          {V4,maximum:5,exclusiveMaximum:true} | {maximum:5} | `` | exclusiveMaximum 5
          {V4,type:integer} | {type:integer} | `` | such as 1.0
          {maxLength:10,pattern:'^a'} | {maxLength:20,pattern:'^a'} | `` | maxLength 10
          {multipleOf:0.1} | {multipleOf:0.01} | `` | multipleOf 0.1
          {format:email} | {} | `` | cannot be decided
          {items:[{}],additionalItems:false} | {V2020,prefixItems:[{},{type:string}],items:false} | [1] | a string
          {V2020,unevaluatedProperties:false} | {V2020,properties:{a:{type:string}},unevaluatedProperties:false} | a | forbids it
          {patternProperties:{'^x':{type:string}},CLOSED} | {patternProperties:{'^x':{type:string}},properties:{a:{type:null}},CLOSED} | a | forbids it
          {patternProperties:{'(?!a)':{maximum:1}},properties:{b:{}}} | {patternProperties:{'(?!a)':{maximum:2}},properties:{b:{}}} | /(?!a)/ | maximum 1
          {additionalProperties:{type:integer}} | {additionalProperties:{type:number}} | * | a number
          {if:{required:[a]},then:{required:[b]},maxProperties:3} | {if:{title:t,required:[a]},then:{required:[b]}} | `` | maxProperties
          {allOf:[{required:[a]},{required:[b]}]} | {required:[b]} | a | requires
          {not:{type:[null,string]}} | {not:{type:null}} | `` | cannot be decided
          {properties:{n:{$ref:'#'}},CLOSED} | {properties:{n:{$ref:'#'},v:{type:string}},CLOSED} | v | forbids it
          {properties:{a:{maximum:1}}} | {properties:{a:{$ref:'#/$defs/a~1b%20c'}},$defs:{'a/b c':{maximum:2}}} | a | maximum 1
          {items:{$ref:'#x'},definitions:{d:{$id:'#x',maximum:1}}} | {items:{$ref:'#x',maximum:0},definitions:{d:{$id:'#x'}}} | [] | maximum 1
          {V2020,$ref:'#/$defs/d',maximum:1,$defs:{d:{minimum:0}}} | {minimum:0} | `` | maximum 1
          {properties:{type:{const:{$ref:x}},required:{maximum:1}}} | {properties:{type:{const:{$ref:x}}},default:{type:1}} | required | any value
          {oneOf:[{required:[a]},{required:[b]}],type:object} | {oneOf:[{required:[b]},{required:[a]}]} | `` | ``
          """)
  void wideningIsAcceptedAndItsReverseIsExplained(
      String narrow, String wide, String field, String problem) throws Exception {
    assertThat(parse(wide).problemsReading(parse(narrow))).isEmpty();
    if (!problem.isEmpty()) {
      assertThat(parse(narrow).problemsReading(parse(wide)))
          .anySatisfy(it ->
              assertThat(it.field() + "|" + it.problem())
                  .startsWith(field + "|")
                  .contains(problem));
    }
  }

  private static String event(String kind, String more) {
    return "{type:object,properties:{kind:{const:%s}%s},required:[kind],CLOSED}"
        .formatted(kind, more);
  }

  @Test
  void unionOfEventsGainsBranchesAndProperties() throws Exception {
    ParsedSchema before =
        parse("{oneOf:[%s,%s]}".formatted(event("A", ""), event("B", ",n:{type:integer}")));
    ParsedSchema after =
        parse(
            "{oneOf:[%s,%s,%s]}"
                .formatted(
                    event("C", ""),
                    event("A", ",m:{type:string}"),
                    event("B", ",n:{type:number}")));
    ParsedSchema broken =
        parse(
            "{oneOf:[%s,%s]}".formatted(event("A", ""), event("B", ",n:{type:integer,minimum:0}")));

    assertThat(after.problemsReading(before)).isEmpty();
    assertThat(broken.problemsReading(before))
        .extracting(Incompatibility::field)
        .containsExactly("n");
  }

  @Test
  void overlappingBranchOfOneOfIsRejected() throws Exception {
    assertThat(
            parse("{oneOf:[{type:integer},{type:number}]}")
                .problemsReading(parse("{type:integer}")))
        .extracting(Incompatibility::readerRemedy)
        .containsExactly("use anyOf, or give each branch a required property with its own const");
  }

  @Test
  void failedAssumptionDoesNotDecideAnotherBranch() throws Exception {
    String definitions =
        "definitions:{a:{properties:{b:{$ref:'#/definitions/b'},v:{maximum:%d}}},b:{properties:{a:{$ref:'#/definitions/a'}}}}}";
    String a = "{$ref:'#/definitions/a'}";
    String b = "{$ref:'#/definitions/b'}";
    ParsedSchema writer =
        parse("{properties:{x:" + a + ",y:" + b + "}," + definitions.formatted(2));
    ParsedSchema reader =
        parse(
            "{anyOf:[{properties:{x:"
                + a
                + "}},{properties:{y:"
                + b
                + "}}],"
                + definitions.formatted(1));

    assertThat(reader.problemsReading(writer)).isNotEmpty();
  }

  @Test
  void eachVersionIsComparedWithItsOwnReferences() throws Exception {
    String order =
        "{$id:'https://shop.example/v1/order.json',properties:{a:{$ref:'types/money.json#/definitions/m'}}}";
    String money = "{definitions:{m:{$ref:'unit.json'}}}";
    for (String name :
        List.of("unit.json", "types/unit.json", "https://shop.example/v1/types/unit.json")) {
      ParsedSchema before = parse(order, name, "{enum:[EUR]}", "types/money.json", money);
      ParsedSchema after = parse(order, name, "{enum:[EUR,KRW]}", "types/money.json", money);

      assertThat(after.problemsReading(before)).isEmpty();
      assertThat(before.problemsReading(after))
          .extracting(Incompatibility::field)
          .containsExactly("a");
    }
  }

  @Test
  void undecidedKeywordChangesWithItsReferences() throws Exception {
    for (String keyword : List.of("contains:{$ref:'r'}", "items:{$dynamicRef:'#a'}")) {
      String schema = "{V2020," + keyword + "}";
      ParsedSchema before = parse(schema, "r", "{maximum:2}");

      assertThat(parse(schema, "r", "{maximum:2.0}").problemsReading(before)).isEmpty();
      assertThat(parse(schema, "r", "{maximum:1}").problemsReading(before)).isNotEmpty();
    }
  }

  @Test
  void storedTextIsCompactAndNormalizedTextIsSorted() throws Exception {
    var text = new SchemaText(SchemaType.JSON, "\uFEFF{ \"title\": \"é\",\r\n \"minimum\": 1.50 }");
    ParsedSchema schema = ParsedSchema.parse(text, ParseOptions.STRICT);

    assertThat(schema.storedText()).isEqualTo("{\"title\":\"é\",\"minimum\":1.50}");
    assertThat(schema.normalizedText())
        .isEqualTo(parse("{minimum:1.5,title:'é'}").normalizedText())
        .isNotEqualTo(parse("{minimum:1.5}").normalizedText());
  }

  @Test
  void usualSpellingsOfDraftsAreAccepted() throws Exception {
    for (String uri :
        List.of(
            "https://json-schema.org/draft-07/schema",
            "http://json-schema.org/schema#",
            "http://json-schema.org/draft/2019-09/schema#",
            "http://json-schema.org/draft-06/schema#")) {
      assertThat(parse("{$schema:'" + uri + "',const:1}").problemsReading(parse("{}")))
          .isNotEmpty();
    }
    assertThat(parse("{V4,const:1}").problemsReading(parse("{}"))).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {type:record} | #/type has an invalid value: "record"
          {properties:{a:{required:true}}} | #/properties/a/required has an invalid value
          {properties:{a:string}} | #/properties/a must be an object
          {minimum:1e999999999} | #/minimum has an invalid value
          {enum:[1e-999999999]} | #/enum has an invalid value
          {$ref:'http://127.0.0.1:1/a.json'} | never fetched
          {$ref:'#/definitions/a'} | does not exist: "#/definitions/a"
          {$schema:'http://json-schema.org/draft-03/schema#'} | $schema must be
          """)
  void malformedSchemaIsRejectedUnlessItIsImported(String schema, String reason) throws Exception {
    assertThatThrownBy(() -> parse(schema)).hasMessageContaining(reason);

    ParsedSchema imported = ParsedSchema.parse(text(schema), ParseOptions.LENIENT);
    assertThat(imported.problemsReading(imported)).isEmpty();
    assertThat(imported.problemsReading(parse("{}")).isEmpty())
        .isEqualTo(schema.contains("$schema"));
  }
}
