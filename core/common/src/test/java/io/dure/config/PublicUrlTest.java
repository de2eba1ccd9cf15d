package io.dure.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PublicUrlTest {
  @Test
  void urlsAreNormalizedAsBrowsersWriteThem() throws Exception {
    assertThat(
            PublicUrl.readAll(
                "HTTPS://Kafka.Example.com:443/Tools/kafka/, http://dure_1:80,,https://[::1]:80/a"))
        .containsExactly(
            new PublicUrl("https://kafka.example.com", "kafka.example.com", "/Tools/kafka"),
            new PublicUrl("http://dure_1", "dure_1", ""),
            new PublicUrl("https://[::1]:80", "::1", "/a"));
    assertThat(PublicUrl.readAll(" ")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "kafka.example.com, does not begin with https://",
    "/kafka/, does not begin with https://",
    "ftp://kafka.example.com, does not begin with https://",
    "https:///kafka, is not a HOST",
    "https://*.example.com, without a wildcard",
    "https://ann@example.com, or a user",
    "https://두레.example, in ASCII",
    "https://a.example https://b.example, is not a HOST",
    "https://example.com:0, between 1 and 65535",
    "https://example.com:65536, between 1 and 65535",
    "https://example.com?a=b, a query or a fragment",
    "https://example.com/kafka/#/topics, a query or a fragment",
    "https://example.com//, must consist of names",
    "https://example.com/a/../b, must consist of names",
    "https://example.com/a;b, must consist of names",
    "https://example.com/api/kafka, must not begin with /api",
  })
  void invalidUrlIsRejectedWithReason(String url, String reason) {
    assertThatThrownBy(() -> PublicUrl.LIST.read("console.public.urls", url))
        .hasMessageContainingAll("console.public.urls=" + url, reason);
  }
}
