package io.dure.schema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import io.dure.schema.SchemaDecoder.Decoded;
import io.dure.schema.SchemaDecoder.Undecodable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests how schemas are fetched and cached. */
class RegistryDecoderTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final FakeRegistry registry;
  private final SchemaDecoder decoder;
  private long nowNs;

  RegistryDecoderTest() throws IOException {
    registry = new FakeRegistry();
    decoder = decoder(registry.url() + "/", Optional.empty());
  }

  @AfterEach
  void stopRegistry() {
    registry.close();
  }

  @Test
  void schemaIsFetchedOnce() {
    registry.register(100, "AVRO", "\"int\"");

    assertThat(decoder.decode(one(100))).isEqualTo(new Decoded(100, "AVRO", "1"));
    assertThat(decoder.decode(one(100))).isInstanceOf(Decoded.class);
    assertThat(registry.requests).hasSize(1);
  }

  @Test
  void missingSchemaIsRequestedAgainOnlyAfterTheFailureExpires() {
    var missing = new Undecodable(100, "the schema registry does not have this schema");
    assertThat(decoder.decode(one(100))).isEqualTo(missing);
    registry.register(100, "AVRO", "\"int\"");
    assertThat(decoder.decode(one(100))).isEqualTo(missing);

    nowNs += SchemaCache.FAILURE_LIFETIME.toNanos();

    assertThat(decoder.decode(one(100))).isInstanceOf(Decoded.class);
  }

  @Test
  void cacheLimitsFailuresAndEvictsTheLeastRecentlyUsedSchema() throws DecodingException {
    var json = new SchemaSource("JSON", "{}", new TreeMap<>());
    var cache = new SchemaCache(() -> nowNs);
    for (int id = 0; id <= SchemaCache.MAX_SCHEMAS; id++) {
      cache.put(id(id), SchemaCache.Entry.of(id, json));
      assertThat(cache.get(id(0), true)).isPresent();
    }
    assertThat(cache.get(id(1), true)).isEmpty();

    for (int i = 0; i < SchemaCache.MAX_FAILURES; i++) {
      cache.putFailure(id(1_000 + i), new DecodingException("missing"));
    }
    assertThatThrownBy(() -> cache.get(id(1), true))
        .hasMessageContaining("too many lookups failed");
    assertThat(cache.get(id(0), true)).isPresent();
  }

  @Test
  void basicAuthenticationUsesTheUrlOrTheSetting() {
    registry.requireLogin("ann:p@ss");
    registry.register(100, "AVRO", "\"int\"");

    assertThat(decoder.decode(one(100)).toString()).contains("HTTP 401");
    assertThat(decoder(registry.url(), Optional.of("ann:p@ss")).decode(one(100)))
        .isInstanceOf(Decoded.class);
    String withLogin = registry.url().replace("//", "//ann:p%40ss@");
    assertThat(decoder(withLogin, Optional.empty()).decode(one(100))).isInstanceOf(Decoded.class);
  }

  @Test
  void redirectIsNotFollowed() {
    registry.register(101, "AVRO", "\"int\"");
    registry.handlers.put(
        "/schemas/ids/100",
        exchange -> {
          exchange.getResponseHeaders().add("Location", registry.url() + "/schemas/ids/101");
          FakeRegistry.respond(exchange, 302, "moved");
        });

    assertThat(decoder.decode(one(100)).toString()).contains("redirect");
    assertThat(registry.requests).hasSize(1);
  }

  @Test
  void unfinishedResponseTimesOutOnceForAllSchemasAndHidesThePassword() {
    registry.handlers.put("/schemas/ids/100", exchange -> exchange.sendResponseHeaders(200, 10));
    String url = registry.url().replace("//", "//ann:secret@");
    var impatient =
        new RegistryDecoder(settings(url, Optional.empty()), Duration.ofMillis(200), () -> 0);
    String reason = "the schema registry at " + registry.url() + " did not respond in time";

    assertThat(impatient.decode(one(100))).isEqualTo(new Undecodable(100, reason));
    assertThat(impatient.decode(one(101))).isEqualTo(new Undecodable(101, reason));
    assertThat(registry.requests).doesNotContain("/schemas/ids/101");
  }

  @Test
  void guidInHeaderIsLookedUp() {
    registry.serve("/schemas/guids/" + new UUID(0, 7), "{\"id\":5,\"schema\":\"\\\"int\\\"\"}");
    byte[] header = ByteBuffer.allocate(17).put((byte) 1).putLong(0).putLong(7).array();

    assertThat(
            decoder.decode(
                SchemaId.RecordPart.KEY, new byte[] {2}, Map.of("__key_schema_id", header)::get))
        .isEqualTo(new Decoded(5, "AVRO", "1"));
  }

  @Test
  void nextUrlIsUsedIfTheFirstFails() {
    registry.handlers.put("/a/schemas/ids/100", each -> FakeRegistry.respond(each, 503, "busy"));
    registry.register(100, "AVRO", "\"int\"");

    assertThat(decoder(registry.url() + "/a, " + registry.url(), Optional.empty()).decode(one(100)))
        .isInstanceOf(Decoded.class);
  }

  @Test
  void errorResponseAffectsOnlyItsSchema() {
    registry.handlers.put("/schemas/ids/100", each -> FakeRegistry.respond(each, 500, "bug"));
    registry.serve("/schemas/ids/101", "<html>");
    registry.register(102, "AVRO", "\"int\"");
    registry.handlers.put("/down/schemas/ids/100", HttpExchange::close);
    registry.handlers.put("/down/schemas/ids/101", HttpExchange::close);
    SchemaDecoder twoUrls =
        decoder(registry.url() + "," + registry.url() + "/down", Optional.empty());

    assertThat(twoUrls.decode(one(100)).toString()).contains("HTTP 500");
    assertThat(twoUrls.decode(one(100)).toString()).contains("HTTP 500");
    assertThat(twoUrls.decode(one(101)).toString()).contains("contains no schema");
    assertThat(twoUrls.decode(one(102))).isInstanceOf(Decoded.class);
    assertThat(registry.requests).containsOnlyOnce("/schemas/ids/100");
  }

  @Test
  void oversizedSchemaIsRejected() {
    registry.register(100, "AVRO", " ".repeat(RegistryEndpoint.MAX_RESPONSE_BYTES) + "\"int\"");

    assertThat(decoder.decode(one(100)).toString()).contains("exceeds 2 MiB");
  }

  @Test
  void cyclicReferenceIsFetchedOnce() {
    String cyclic =
        """
        {"schema":"\\"A\\"","references":[{"name":"A","subject":"a","version":1}]}
        """;
    registry.serve("/schemas/ids/100", cyclic);
    registry.serve("/subjects/a/versions/1", cyclic);

    assertThat(decoder.decode(one(100)).toString()).contains("the schema is invalid");
    assertThat(registry.requests).hasSize(2);
  }

  @Test
  void malformedUrlIsRejectedWithoutRepeatingIt() {
    for (String url : List.of("", "registry:8081", "file:///secret", "http://a:secret b@c")) {
      assertThatThrownBy(() -> decoder(url, Optional.empty()))
          .hasMessageContaining("must have the form")
          .hasMessageNotContaining("secret");
    }
  }

  private SchemaDecoder decoder(String urls, Optional<String> userInfo) {
    return new RegistryDecoder(settings(urls, userInfo), TIMEOUT, () -> nowNs);
  }

  private static RegistrySettings settings(String urls, Optional<String> userInfo) {
    return new RegistrySettings(urls, userInfo, Optional.empty(), List.of());
  }

  private static SchemaId id(int number) {
    return new SchemaId(SchemaId.Kind.CONTENT, number, SchemaId.SHORT_PREFIX);
  }

  /** Returns the Avro integer 1 with the given schema ID. */
  private static byte[] one(int id) {
    return ByteBuffer.allocate(6).putInt(1, id).put(5, (byte) 2).array();
  }
}
