package io.dure.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;

/** Fetches one schema and its references, within one timeout and one size limit. */
final class SchemaFetch {
  private static final int MAX_REFERENCES = 100;
  private static final int MAX_TOTAL_BYTES = 2 * RegistryEndpoint.MAX_RESPONSE_BYTES;
  private static final ObjectMapper JSON = new ObjectMapper();

  /** An unusable response. Another URL may have the schema, and this one may have others. */
  private static final class BadResponse extends IOException {
    private static final long serialVersionUID = 1L;

    BadResponse(String reason) {
      super(reason);
    }
  }

  private final RegistryEndpoint endpoint;
  private final long deadlineNs;
  private final Set<String> requested = new HashSet<>();
  private final SequencedMap<String, String> references = new LinkedHashMap<>();
  private long totalBytes;

  private SchemaFetch(RegistryEndpoint endpoint, Duration timeout) {
    this.endpoint = endpoint;
    this.deadlineNs = System.nanoTime() + timeout.toNanos();
  }

  /**
   * Fetches from the first endpoint that is available. Each gets an equal share of the timeout.
   *
   * @throws IOException if no endpoint responds, which also affects other schemas
   * @throws DecodingException if the registry cannot provide this schema
   */
  static SchemaSource fetch(List<RegistryEndpoint> endpoints, int id, Duration timeout)
      throws IOException, DecodingException {
    Optional<String> badResponse = Optional.empty();
    for (int i = 0; ; i++) {
      try {
        return new SchemaFetch(endpoints.get(i), timeout.dividedBy(endpoints.size())).schema(id);
      } catch (IOException unavailable) {
        if (unavailable instanceof BadResponse) {
          badResponse = Optional.ofNullable(unavailable.getMessage());
        }
        if (i == endpoints.size() - 1) {
          if (badResponse.isPresent()) {
            throw new DecodingException(badResponse.get());
          }
          throw unavailable;
        }
      }
    }
  }

  private SchemaSource schema(int id) throws IOException, DecodingException {
    String path = "/schemas/ids/" + id;
    JsonNode schema = get(path, "this schema");
    String format = schema.path("schemaType").asText(SchemaSource.AVRO);
    if (format.equals(SchemaSource.PROTOBUF)) {
      // The Protobuf library reads descriptors, but not the schema language.
      String query = "?format=serialized";
      schema = get(path + query, "this schema");
      addReferences(schema, query);
    } else if (format.equals(SchemaSource.AVRO)) {
      addReferences(schema, "");
    }
    return new SchemaSource(format, schema.path("schema").asText(), references);
  }

  private void addReferences(JsonNode schema, String query) throws IOException, DecodingException {
    for (JsonNode reference : schema.path("references")) {
      String name = reference.path("name").asText();
      String subject = URLEncoder.encode(reference.path("subject").asText(), UTF_8);
      String path =
          "/subjects/%s/versions/%s"
              .formatted(subject.replace("+", "%20"), reference.path("version").asInt(-1));
      // An Avro schema may define several of the referenced names, but can be parsed only once.
      if (!requested.add(query.isEmpty() ? path : name)) {
        continue;
      }
      if (requested.size() > MAX_REFERENCES) {
        throw new DecodingException("the schema has more than " + MAX_REFERENCES + " references");
      }
      // Records remain readable after a referenced version is soft-deleted.
      JsonNode referenced =
          get(path + (query.isEmpty() ? "?" : query + "&") + "deleted=true", "a referenced schema");
      addReferences(referenced, query);
      references.putIfAbsent(name, referenced.path("schema").asText());
    }
  }

  private JsonNode get(String path, String what) throws IOException, DecodingException {
    RegistryEndpoint.Response response =
        endpoint.get(path, Duration.ofNanos(deadlineNs - System.nanoTime()).toMillis());
    int status = response.status();
    if (status == 404) {
      throw new DecodingException("the schema registry does not have " + what);
    }
    if (status == 401 || status == 403) {
      throw new DecodingException(
          "the schema registry denied access (HTTP " + status + "); check the user and password");
    }
    if (status / 100 == 3) {
      throw new BadResponse("the schema registry responded with a redirect; use its final URL");
    }
    if (status != 200) {
      throw new BadResponse("the schema registry responded with HTTP " + status);
    }
    totalBytes += response.body().length;
    if (response.body().length > RegistryEndpoint.MAX_RESPONSE_BYTES
        || totalBytes > MAX_TOTAL_BYTES) {
      throw new DecodingException("the schema exceeds 2 MiB, or 4 MiB with its references");
    }
    return parse(response.body());
  }

  private static JsonNode parse(byte[] body) throws BadResponse {
    try {
      JsonNode schema = JSON.readTree(body);
      if (schema.path("schema").isTextual()) {
        return schema;
      }
    } catch (IOException notJson) {
      // Reported like JSON without a schema.
    }
    throw new BadResponse("the response contains no schema; check the URL of the schema registry");
  }
}
