package io.dure.search;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.schema.SchemaDecoder;
import io.dure.search.RecordFilter.Criteria;
import io.dure.search.SearchedRecord.Decoding;
import io.dure.search.SearchedRecord.RecordHeader;
import io.dure.text.DataType;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RecordFilterTest {
  private static final String ORDER =
      """
      {"note": "a \\"b\\" }", "currency":"KRW", "total": 12.50, "paid": false, "coupon": null,
       "customer": {"name": "\\uae40", "id": 42}, "items": [{"sku": "aaab"}, {"sku": "milk"}], "e": []}
      """;
  private static final String ENVELOPE =
      """
      {"schema":{"type":"struct"},"payload":{"before":null,"after":{"id":7},"op":"c"}}\
      """;
  private static final byte[] FRAMED = {0, 0, 0, 0, 1, 8, 'P', 'A', 'I', 'D'};
  private static final List<RecordHeader> HEADERS =
      List.of(
          new RecordHeader("trace", utf8("a=1")),
          new RecordHeader("seen", null),
          new RecordHeader("dlt-offset", DataType.LONG.parse("65")));

  @Test
  void keyMustBeEqual() {
    assertThat(key("cust-100", null, utf8("cust-100"))).isEqualTo("MATCH");
    assertThat(key("cust-100", null, utf8("cust-1000"))).isEqualTo("NO_MATCH");
    assertThat(key("cust-100", null, null)).isEqualTo("NO_MATCH");
    assertThat(key("a", null, utf8("{\"schema\":null,\"payload\":\"a\"}"))).isEqualTo("MATCH");
  }

  @Test
  void fieldBeforeASyntaxErrorDoesNotMatch() {
    for (String text :
        List.of(
            "{\"id\":2,\"x\":",
            "{\"id\":2}{\"id\":3}",
            "[{\"id\":2},",
            "{\"id\":2,\"cut\":\"of",
            "{\"id\":2")) {
      for (String condition : List.of("id>=1", "id=2", "id!=2", "id~2")) {
        assertThat(examine(fields(condition), utf8(text))).as(text).isEqualTo("NOT_JSON");
      }
    }
  }

  @Test
  void booleanMatchesInAnyCaseButTextDoesNot() {
    assertThat(field("ok=True", "{\"ok\":true}")).isTrue();
    assertThat(field("ok!=FALSE", "{\"ok\":false}")).isFalse();
    assertThat(field("ok=True", "{\"ok\":\"True\"}")).isTrue();
    assertThat(field("ok=True", "{\"ok\":\"true\"}")).isFalse();
    assertThat(field("ok=\"True\"", "{\"ok\":true}")).isFalse();
  }

  @Test
  void arithmeticOnMixedNumbersSuggestsAConversion() {
    var record = Decoding.NONE.decode(0, 0, 0, null, utf8(ORDER), List.of());

    assertThat(where("value.total*2>15").examine(record).toString())
        .contains("double(value.total)*2.0");
    for (String order : List.of(ORDER, "{\"total\":8}")) {
      assertThat(examine(where("double(value.total)*2.0>15"), utf8(order))).isEqualTo("MATCH");
    }
  }

  @Test
  void expressionDistinguishesTextFromNumbersAndReadsNamesWithDots() {
    assertThat(examine(where("value.total==\"10\""), utf8("{\"total\":10}"))).isEqualTo("NO_MATCH");
    assertThat(examine(where("value==42"), utf8("42"))).isEqualTo("NO_MATCH");
    assertThat(examine(where("value==\"42\""), utf8("42"))).isEqualTo("MATCH");
    assertThat(examine(where("value[\"a.b\"]==3"), utf8("{\"a.b\":3}"))).isEqualTo("MATCH");
  }

  @Test
  void binaryKeyNeedsItsType() {
    byte[] key = DataType.LONG.parse("20000000");

    assertThat(key("+20000000", DataType.LONG, key)).isEqualTo("MATCH");
    assertThat(key("20000001", DataType.LONG, key)).isEqualTo("NO_MATCH");
    assertThat(key("20000000", DataType.INT, key)).isEqualTo("WRONG_TYPE");
    assertThat(key("20000000", null, key)).isEqualTo("NO_REGISTRY");
    assertThat(key("2", null, DataType.LONG.parse("2"))).isEqualTo("BINARY");
  }

  @Test
  void headerMatchesByNameOrByNameAndValue() {
    assertThat(List.of("trace", "trace=a=1", "seen", "dlt-offset=65"))
        .allMatch(RecordFilterTest::header);
    assertThat(List.of("trac", "trace=a", "seen=")).noneMatch(RecordFilterTest::header);
  }

  @Test
  void allWordsMustOccurInAnyCase() {
    assertThat(List.of("\"currency\": \"KRW\"", "krw MILK ", "aab", "cust trace", " "))
        .allMatch(RecordFilterTest::words);
    assertThat(List.of("krw tea", "aaaab")).noneMatch(RecordFilterTest::words);
  }

  @Test
  void fieldMatchesOnlyAtItsPath() {
    assertThat(
            List.of(
                "currency=KRW",
                "note=a \"b\" }",
                "total=12.5",
                "paid=false",
                "coupon=null",
                "$.customer.id=42",
                "customer.name=김",
                "items.sku=milk",
                "items[1].sku=milk"))
        .allMatch(condition -> field(condition, ORDER));
    assertThat(List.of("id=42", "customer=42", "currency=KR", "items.0.sku=milk", "total.x=12.5"))
        .noneMatch(condition -> field(condition, ORDER));
  }

  @Test
  void fieldsAreCompared() {
    assertThat(
            List.of(
                "customer.id==42",
                "customer.id != 41",
                "total>=12.5",
                "total<13",
                "currency=\"KRW\"",
                "currency='KRW'",
                "note=\"a \\\"b\\\" }\"",
                "currency>JPY",
                "currency~^K.W$",
                "currency=~(?i)kr",
                "currency!~^R",
                "items.sku!=tea",
                "coupon!=1",
                "e!=1"))
        .allMatch(condition -> field(condition, ORDER));
    assertThat(
            List.of(
                "customer.id!=42",
                "total>12.5",
                "total<=12",
                "items.sku!=milk",
                "absent!=1",
                "coupon>1",
                "currency~^R",
                "total='12.5'"))
        .allMatch(condition -> examine(fields(condition), utf8(ORDER)).equals("NO_MATCH"));
    assertThat(field("id>9007199254740992", "{\"id\":\"9007199254740993\"}")).isTrue();
    assertThat(examine(fields("currency>5"), utf8(ORDER))).isEqualTo("NOT_COMPARABLE");
  }

  @Test
  void envelopeIsAddressedWithAndWithoutItsPayload() {
    assertThat(List.of("after.id=7", "payload.after.id=7", "schema.type=struct"))
        .allMatch(condition -> field(condition, ENVELOPE));
    assertThat(field("id=7", "{\"schema\":\"v1\",\"payload\":{\"id\":7}}")).isFalse();
    assertThat(examine(where("value.op == 'c' && value.after.id == 7"), utf8(ENVELOPE)))
        .isEqualTo("MATCH");
  }

  @Test
  void malformedDocumentsAreNotExamined() {
    for (String text :
        List.of(
            "", "a=1", "{\"a\"", "{\"a\":\"1", "{\"a\":\"\\", "{\"b\":1}{\"a\":1}", "{'a':1}")) {
      assertThat(examine(fields("a=1"), utf8(text))).as(text).isEqualTo("NOT_JSON");
      assertThat(examine(where("value.a == 1"), utf8(text))).as(text).isEqualTo("NOT_JSON");
    }
    assertThat(examine(fields("a=1"), utf8("[".repeat(100_000)))).isEqualTo("TOO_COSTLY");
    assertThat(examine(fields("a=1"), null)).isEqualTo("NO_MATCH");
  }

  @Test
  void recordWithASchemaIdIsNotExaminedWithoutARegistry() {
    assertThat(examine(fields("status=PAID"), FRAMED)).isEqualTo("NO_REGISTRY");
    assertThat(examine(where("value.status == 'PAID'"), FRAMED)).isEqualTo("NO_REGISTRY");
    assertThat(examine(texts("status"), FRAMED)).isEqualTo("NO_REGISTRY");
    assertThat(examine(texts("paid"), FRAMED)).isEqualTo("MATCH");
    assertThat(examine(where("offset == 1 && value.status == 'PAID'"), FRAMED))
        .isEqualTo("NO_MATCH");
  }

  @Test
  void fieldThatNoRecordHasIsReported() {
    for (RecordFilter filter :
        List.of(fields("totl=1"), where("value.total < 1 || value.totl == 1"))) {
      examine(filter, utf8(ORDER));
      assertThat(new SearchReport().notices(filter.fieldPresence()))
          .singleElement()
          .matches(notice -> notice.text().matches("no record .* field (value.)?totl;.*"));
      examine(filter, utf8("{\"totl\":2}"));
      assertThat(new SearchReport().notices(filter.fieldPresence())).isEmpty();
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '`',
      textBlock =
          """
          value.total > 12 && value.customer.id == 42.0 && !value.paid; MATCH
          value.absent == 1 || value.currency in ['KRW', 'JPY']; MATCH
          value.items.exists(i, i.sku.matches('^m')) && size(value.items) == 2; MATCH
          matches(key, '0$') && value.note.contains('"b"') && value.coupon == null; MATCH
          partition == 1 && offset + 1 == 8 && timestamp == 1000; MATCH
          headers['dlt-offset'] == '65' && 'seen' in headers && !has(value.absent); MATCH
          value.customer.all(name, name in ['id', 'name']); MATCH
          value['currency'] == 'KRW' && value['customer']['id'] == 42; MATCH
          value['customer']['id'] == 42 && 'total' in value && !('absent' in value); MATCH
          value.items.exists(i, i.absent == 1 || i.sku == 'milk'); MATCH
          has(value.customer.id) && value.items[0] != value.items[1]; MATCH
          value.absent == 1; NO_MATCH
          value.absent != 1; NO_MATCH
          !(value.absent.id > 1); NO_MATCH
          value['absent'].id != 1; NO_MATCH
          has(value.absent.id); NO_MATCH
          value.absent.all(a, a == 1); NO_MATCH
          value.items.all(i, i.absent != 1); NO_MATCH
          value.coupon.code == 1; NO_MATCH
          value.items.sku == 'milk'; NOT_COMPARABLE
          value.items[5].sku == 'a'; NO_MATCH
          headers.absent == 'a'; NO_MATCH
          value.currency > 1; NOT_COMPARABLE
          value.currency; NOT_COMPARABLE
          value.note + value.note == ''; NOT_COMPARABLE
          """)
  void expressionIsEvaluated(String expression, String verdict) {
    assertThat(examine(where(expression), utf8(ORDER))).isEqualTo(verdict);
  }

  @Test
  void expressionSeesExactIntegersTextAndTombstones() {
    byte[] ids = utf8("{\"a\":9007199254740993,\"b\":18446744073709551615}");

    assertThat(examine(where("value.a == 9007199254740992"), ids)).isEqualTo("NO_MATCH");
    assertThat(
            examine(where("value.a == 9007199254740993 && value.b == 18446744073709551615u"), ids))
        .isEqualTo("MATCH");
    assertThat(examine(where("value.startsWith('[WARN]')"), utf8("[WARN] disk")))
        .isEqualTo("MATCH");
    assertThat(examine(where("value == null"), null)).isEqualTo("MATCH");
    assertThat(examine(where("value.a == 1"), null)).isEqualTo("NO_MATCH");
  }

  @Test
  @Tag("slow")
  void workForOneRecordIsBounded() {
    byte[] large =
        utf8("{\"s\":\"" + "a".repeat(200_000) + "\",\"l\":[" + "1,".repeat(200) + "1]}");
    for (RecordFilter filter :
        List.of(
            where("value.l.all(a, value.l.all(b, a == b))"),
            where("value.l.all(a, size(value.s) > 0)"),
            where("value.s.contains(value.s)"),
            where("value.s.matches('a{900}b')"),
            fields("s~a{900}b"),
            texts("a".repeat(900) + "b"))) {
      assertThat(examine(filter, large)).isEqualTo("TOO_COSTLY");
    }
  }

  @Test
  @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void patternThatTheLibraryCannotCompileIsRejected() {
    for (String regex :
        List.of("(?i)\\x{1c80}", "(?si:\u1c88)", "(?i)[a-힣]", "(?i)[\\\\-\\x{02000}]")) {
      assertThatThrownBy(() -> fields("a~" + regex), "%s", regex).hasMessageContaining("U+1C80");
    }
    assertThat(field("customer.name~(?i)^[a-zа-я가-힣]+$", ORDER)).isTrue();
  }

  @Test
  @Tag("slow")
  void malformedAndUnboundedExpressionsAreRejected() {
    for (String expression :
        List.of(
            "",
            "value.a = 1",
            "id == 1",
            "offset",
            "[key].all(a, a == a)",
            "{'a': 1} == value",
            "value.l.map(a, a) == []",
            "key.matches(value)",
            "now()",
            "key.matches('(abcd){999}')",
            "1" + "+1".repeat(490) + "==1",
            "value" + ".a".repeat(490),
            "key.matches('(')",
            "key.matches('((a{99}){99}){99}')",
            "(".repeat(99) + "true" + ")".repeat(99),
            "true || ".repeat(200) + "true")) {
      assertThatThrownBy(() -> where(expression), "%s", expression)
          .isInstanceOf(IllegalArgumentException.class);
    }
  }

  @Test
  void fieldIsFoundBesideUnusualContent() {
    assertThat(
            List.of(
                "{\"x\":\"tab\there\",\"a\":1}",
                "{\"x\":\"\\q\",\"a\":1}",
                "{\"x\":NaN,\"y\":007,\"a\":1}",
                "{\"x\":" + "9".repeat(5_000) + ",\"a\":1.0e0}",
                "{\"" + "n".repeat(100_000) + "\":0,\"a\":1}",
                "{\"a\":2,\"\\u0061\":\"1\"}",
                "[[{\"a\":[0,1]}]]"))
        .allMatch(document -> field("a=1", document));
    byte[] latin1 = "{\"x\":\"é\",\"é\":0,\"a\":1}".getBytes(ISO_8859_1);
    assertThat(examine(fields("a=1"), latin1)).isEqualTo("MATCH");
  }

  @Test
  void malformedAndExcessiveConditionsAreRejected() {
    for (String condition :
        List.of(
            "customer",
            "=1",
            "a===1",
            "a=>1",
            "a<>1",
            "a!==1",
            "a>",
            "a!1",
            "a=\"b",
            "a[*]=1",
            "a=1 || b=2",
            "a=1 AND b=2")) {
      assertThatThrownBy(() -> fields(condition), "%s", condition)
          .hasMessageContaining("PATH=VALUE");
    }
    assertThatThrownBy(() -> filter(List.of(), Collections.nCopies(33, "h"), List.of(), null))
        .hasMessageContaining("at most 32");
  }

  private static RecordFilter filter(
      List<String> texts, List<String> headers, List<String> fields, @Nullable String where) {
    return new RecordFilter(
        new Criteria(
            texts,
            Optional.empty(),
            Optional.empty(),
            headers,
            fields,
            Optional.ofNullable(where),
            Optional.empty(),
            Optional.empty()));
  }

  private static RecordFilter texts(String text) {
    return filter(RecordFilter.words(text), List.of(), List.of(), null);
  }

  private static RecordFilter fields(String condition) {
    return filter(List.of(), List.of(), List.of(condition), null);
  }

  private static RecordFilter where(String expression) {
    return filter(List.of(), List.of(), List.of(), expression);
  }

  private static String examine(RecordFilter filter, byte @Nullable [] value) {
    return name(
        filter.examine(Decoding.NONE.decode(1, 7, 1_000, utf8("cust-100"), value, HEADERS)));
  }

  private static String name(Verdict verdict) {
    return (verdict instanceof Verdict.Unexamined it ? it.reason() : verdict).toString();
  }

  private static String key(String wanted, @Nullable DataType given, byte @Nullable [] key) {
    Optional<DataType> type = Optional.ofNullable(given);
    var filter =
        new RecordFilter(
            new Criteria(
                List.of(),
                Optional.of(wanted),
                type,
                List.of(),
                List.of(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty()));
    var decoding = new Decoding(SchemaDecoder.NONE, type, Optional.empty());
    return name(filter.examine(decoding.decode(0, 0, 0, key, null, List.of())));
  }

  private static boolean header(String condition) {
    return examine(filter(List.of(), List.of(condition), List.of(), null), null).equals("MATCH");
  }

  private static boolean words(String text) {
    return examine(texts(text), utf8(ORDER)).equals("MATCH");
  }

  private static boolean field(String condition, String document) {
    return examine(fields(condition), utf8(document)).equals("MATCH");
  }

  private static byte[] utf8(String text) {
    return text.getBytes(UTF_8);
  }
}
