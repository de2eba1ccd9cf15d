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
import java.util.regex.Pattern;

/** Fetches one schema and its references, within one timeout and one size limit. */
final class SchemaFetch {
  private static final String NO_SCHEMA =
      "the response contains no schema; check the URL of the schema registry";
  private static final int MAX_REFERENCES = 100;
  private static final int MAX_TOTAL_BYTES = 2 * RegistryEndpoint.MAX_RESPONSE_BYTES;

  /** Confluent's and Apicurio's errors for a missing schema, as opposed to an unknown path. */
  private static final Pattern NOT_REGISTERED =
      Pattern.compile("\"error_code\"\\s*:\\s*404\\d\\d|\\wNotFoundException");

  private static final ObjectMapper JSON = new ObjectMapper();

  /** An unusable response. Another URL may have the schema, and this one may have others. */
  private static final class BadResponse extends IOException {
    private static final long serialVersionUID = 1L;

    BadResponse(String reason) {
      super(reason);
    }
  }

  /** What is asked of a registry. */
  interface Lookup<T> {
    T from(SchemaFetch fetch) throws IOException, DecodingException;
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
  static <T> T fetch(List<RegistryEndpoint> endpoints, Duration timeout, Lookup<T> lookup)
      throws IOException, DecodingException {
    Optional<String> badResponse = Optional.empty();
    for (int i = 0; ; i++) {
      try {
        return lookup.from(new SchemaFetch(endpoints.get(i), timeout.dividedBy(endpoints.size())));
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

  int latest(String subject) throws IOException, DecodingException {
    String path = "/subjects/" + encoded(subject) + "/versions/latest";
    return get(path, "this subject").path("id").asInt();
  }

  SchemaCache.Entry schema(SchemaId id) throws IOException, DecodingException {
    if (id.kind() == SchemaId.Kind.GLOBAL) {
      return SchemaCache.Entry.of(id.number(), artifact(id.number()));
    }
    String path = "/schemas/" + id.guid().map(guid -> "guids/" + guid).orElse("ids/" + id.number());
    JsonNode schema = get(path, "this schema");
    String format = schema.path("schemaType").asText(SchemaSource.AVRO);
    if (format.equals(SchemaSource.PROTOBUF)) {
      // A descriptor can express more than the text parser accepts, such as editions.
      schema = get(path + "?format=serialized", "this schema");
    }
    try {
      addReferences(schema, format);
    } catch (DecodingException e) {
      // JSON is decoded without its schema, and validation names a missing reference.
      if (!format.equals(SchemaSource.JSON)) {
        throw e;
      }
    }
    return SchemaCache.Entry.of(
        id.guid().isPresent() ? schema.path("id").asInt() : id.number(),
        new SchemaSource(format, schema.path("schema").asText(), references));
  }

  private void addReferences(JsonNode schema, String format) throws IOException, DecodingException {
    for (JsonNode reference : schema.path("references")) {
      String name = reference.path("name").asText();
      String path =
          "/subjects/%s/versions/%s"
              .formatted(
                  encoded(reference.path("subject").asText()), reference.path("version").asInt(-1));
      if (isNew(format, name, path)) {
        // Records remain readable after a referenced version is soft-deleted.
        String query = format.equals(SchemaSource.PROTOBUF) ? "?format=serialized&" : "?";
        JsonNode referenced = get(path + query + "deleted=true", "a referenced schema");
        addReferences(referenced, format);
        references.putIfAbsent(name, referenced.path("schema").asText());
      }
    }
  }

  private boolean isNew(String format, String name, String path) throws DecodingException {
    // An Avro schema may define several of the referenced names, but can be parsed only once.
    boolean added = requested.add(format.equals(SchemaSource.AVRO) ? path : name);
    if (requested.size() > MAX_REFERENCES) {
      throw new DecodingException("the schema has more than " + MAX_REFERENCES + " references");
    }
    return added;
  }

  /** Fetches a schema with Apicurio's own API, because Confluent's has no global IDs. */
  private SchemaSource artifact(int globalId) throws IOException, DecodingException {
    String api =
        endpoint.apicurioApi.orElseThrow(() ->
            new BadResponse(
                "an Apicurio ID requires a registry URL that ends with /apis/registry/v2"));
    String url = api + "/ids/globalIds/" + globalId;
    String text = body(url, "this schema");
    JsonNode found = json(body(api + "/search/artifacts?globalId=" + globalId, "this schema"));
    String format = found.at("/artifacts/0/type").asText();
    addArtifacts(api, url, format);
    return new SchemaSource(format, text, references);
  }

  private void addArtifacts(String api, String referrer, String format)
      throws IOException, DecodingException {
    for (JsonNode reference : json(body(referrer + "/references", "a referenced schema"))) {
      String name = reference.path("name").asText();
      String url =
          "%s/groups/%s/artifacts/%s/versions/%s"
              .formatted(
                  api,
                  encoded(reference.path("groupId").asText("default")),
                  encoded(reference.path("artifactId").asText()),
                  encoded(reference.path("version").asText()));
      if (isNew(format, name, url)) {
        addArtifacts(api, url, format);
        references.putIfAbsent(name, body(url, "a referenced schema"));
      }
    }
  }

  private static String encoded(String name) {
    return URLEncoder.encode(name, UTF_8).replace("+", "%20");
  }

  private JsonNode get(String path, String what) throws IOException, DecodingException {
    JsonNode schema = json(body(endpoint.confluentApi + path, what));
    if (!schema.path("schema").isTextual()) {
      throw new BadResponse(NO_SCHEMA);
    }
    return schema;
  }

  private String body(String url, String what) throws IOException, DecodingException {
    RegistryEndpoint.Response response =
        endpoint.get(url, Duration.ofNanos(deadlineNs - System.nanoTime()).toMillis());
    int status = response.status();
    String body = new String(response.body(), UTF_8);
    if (status == 404 && NOT_REGISTERED.matcher(body).find()) {
      throw new DecodingException.NotRegistered("the schema registry does not have " + what);
    }
    if (status == 404) {
      throw new BadResponse(
          "there is no schema registry at this URL (HTTP 404); check its path, which is"
              + " /apis/registry/v2 for Apicurio");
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
    return body;
  }

  private static JsonNode json(String body) throws BadResponse {
    try {
      return JSON.readTree(body);
    } catch (IOException notJson) {
      throw new BadResponse(NO_SCHEMA);
    }
  }
}
