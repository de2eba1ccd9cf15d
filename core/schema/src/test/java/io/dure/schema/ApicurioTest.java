package io.dure.schema;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.dure.schema.SchemaDecoder.Decoded;
import io.dure.schema.SchemaId.HeaderLookup;
import io.dure.schema.SchemaId.RecordPart;
import java.io.IOException;
import java.io.InputStream;
import java.util.Base64;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests with the records of Apicurio's serializers and the recorded responses of its registry. */
class ApicurioTest {
  private final FakeRegistry registry;
  private final JsonNode records;

  ApicurioTest() throws IOException {
    registry = new FakeRegistry();
    JsonNode recorded;
    try (InputStream input = getClass().getResourceAsStream("/schema/apicurio.json")) {
      recorded = ExactJson.MAPPER.readTree(input);
    }
    records = recorded.path("records");
    JsonNode responses = recorded.path("responses");
    responses
        .fieldNames()
        .forEachRemaining(uri ->
            registry.handlers.put(
                uri.replaceFirst("\\?.*", ""),
                it ->
                    FakeRegistry.respond(
                        it, 200, responses.path(it.getRequestURI().toString()).asText())));
  }

  @AfterEach
  void stopRegistry() {
    registry.close();
  }

  @Test
  void everyFormIsDecodedAndCorrectedInItsOwnWireFormat() {
    assertThat(records).hasSize(7);
    for (String path : new String[] {"/apis/registry/v2", "/apis/ccompat/v6"}) {
      RegistryDecoder decoder = decoder(path);
      for (JsonNode record : records) {
        byte[] data = bytes(record.path("value"));
        HeaderLookup headers = name -> bytes(record.path("headers").path(name));
        String json = ((Decoded) decoder.decode(RecordPart.VALUE, data, headers)).json();
        assertThat(json).contains("\"customer\":{\"name\":\"김하나\"}", "\"amount\":42");

        byte[] corrected =
            SchemaEncoder.like(decoder, RecordPart.VALUE, data, headers)
                .orElseThrow()
                .encode(json.replace("김하나", "김두나"));

        assertThat(new String(corrected, UTF_8))
            .isEqualTo(new String(data, UTF_8).replace("하나", "두나"));
      }
    }
  }

  @Test
  void headerOfTheValueDoesNotApplyToTheKey() {
    HeaderLookup headers = name -> bytes(records.at("/avro-header/headers").path(name));

    assertThat(SchemaId.of(RecordPart.VALUE, new byte[0], headers)).isPresent();
    assertThat(SchemaId.of(RecordPart.KEY, new byte[0], headers)).isEmpty();
  }

  @Test
  void urlWithoutItsPathIsNamed() {
    registry.handlers.put(
        "/schemas/ids/1",
        it -> FakeRegistry.respond(it, 404, "{\"error_code\":404,\"name\":\"NotFoundException\"}"));

    assertThat(decoder("").decode(new byte[] {0, 0, 0, 0, 1}).toString())
        .contains("no schema registry at this URL");
    assertThat(decoder("").decode(bytes(records.at("/avro-prefix/value"))).toString())
        .contains("ends with /apis/registry/v2");
  }

  private RegistryDecoder decoder(String path) {
    return new RegistryDecoder(
        RegistrySettings.of(Map.of(RegistrySettings.URL, registry.url() + path)));
  }

  private static byte[] bytes(JsonNode base64) {
    return base64.isMissingNode() ? null : Base64.getDecoder().decode(base64.asText());
  }
}
