package io.dure.text;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RecordFilterTest {
  private static final String ORDER =
      """
      {"note": "a \\"b\\" }", "currency":"KRW", "total": 12.50, "paid": false, "coupon": null,
       "customer": {"name": "\\uae40", "id": 42}, "items": [{"sku": "aaab"}, {"sku": "milk"}], "e": []}
      """;
  private static final List<RecordFilter.Header> HEADERS =
      List.of(new RecordFilter.Header("trace", utf8("a=1")), new RecordFilter.Header("seen", null));

  @Test
  void keyMustBeEqual() {
    var filter = new RecordFilter(Optional.of("cust-100"), List.of(), List.of(), "");

    assertThat(filter.matches(utf8("cust-100"), null, List.of())).isTrue();
    assertThat(filter.matches(utf8("cust-1000"), null, List.of())).isFalse();
    assertThat(filter.matches(null, utf8("cust-100"), List.of())).isFalse();
  }

  @Test
  void headerMatchesByNameOrByNameAndValue() {
    assertThat(List.of("trace", "trace=a=1", "seen")).allMatch(RecordFilterTest::header);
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
  void malformedAndDeepDocumentsDoNotMatch() {
    assertThat(List.of("", "a=1", "{\"a\"", "{\"a\":\"1", "{\"a\":\"\\", "[".repeat(100_000)))
        .noneMatch(document -> field("a=1", document));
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
                "[[{\"a\":[0,1]}]]",
                "{\"a\":1,\"cut\":\"of",
                "{\"a\":1"))
        .allMatch(document -> field("a=1", document));
    byte[] latin1 = "{\"x\":\"é\",\"é\":0,\"a\":1}".getBytes(ISO_8859_1);
    assertThat(
            new RecordFilter(Optional.empty(), List.of(), List.of("a=1"), "")
                .matches(null, latin1, List.of()))
        .isTrue();
  }

  @Test
  void malformedAndExcessiveConditionsAreRejected() {
    assertThatThrownBy(() -> field("customer", ORDER)).hasMessageContaining("PATH=VALUE");
    assertThatThrownBy(
            () -> new RecordFilter(Optional.empty(), Collections.nCopies(33, "h"), List.of(), ""))
        .hasMessageContaining("at most 32");
  }

  private static boolean header(String condition) {
    return new RecordFilter(Optional.empty(), List.of(condition), List.of(), "")
        .matches(null, null, HEADERS);
  }

  private static boolean words(String text) {
    return new RecordFilter(Optional.empty(), List.of(), List.of(), text)
        .matches(utf8("cust-100"), utf8(ORDER), HEADERS);
  }

  private static boolean field(String condition, String document) {
    return new RecordFilter(Optional.empty(), List.of(), List.of(condition), "")
        .matches(null, utf8(document), List.of());
  }

  private static byte[] utf8(String text) {
    return text.getBytes(UTF_8);
  }
}
