package io.dure.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.re2j.Pattern;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SchemaRegistryConfig;
import com.networknt.schema.SpecificationVersion;
import com.networknt.schema.dialect.Dialect;
import com.networknt.schema.dialect.Dialects;
import com.networknt.schema.path.PathType;
import com.networknt.schema.regex.RegularExpression;
import io.dure.text.LinearPattern;
import java.util.Locale;
import java.util.Map;

/** Validates JSON against a JSON Schema. A {@code $ref} is never fetched. Thread-safe. */
final class JsonValidation {
  private static final String BASE = "registry://schemas/";
  private static final int MAX_PATTERN_CHARS = 1_000;

  private final Schema schema;

  JsonValidation(SchemaSource source) {
    SchemaRegistryConfig config =
        SchemaRegistryConfig.builder()
            .locale(Locale.ROOT)
            .pathType(PathType.JSON_PATH)
            .formatAssertionsEnabled(false)
            .regularExpressionFactory(JsonValidation::pattern)
            .build();
    schema =
        SchemaRegistry.withDefaultDialect(
                SpecificationVersion.DRAFT_7,
                it ->
                    it.schemaRegistryConfig(config)
                        .dialectRegistry((uri, _) -> dialect(uri))
                        .schemas(uri -> text(source, uri)))
            .getSchema(SchemaLocation.of(BASE));
  }

  private static Dialect dialect(String uri) {
    return switch (JsonDrafts.of(uri).orElse(JsonDrafts.DEFAULT)) {
      case 4 -> Dialects.getDraft4();
      case 6 -> Dialects.getDraft6();
      case 2019 -> Dialects.getDraft201909();
      case 2020 -> Dialects.getDraft202012();
      default -> Dialects.getDraft7();
    };
  }

  private static String text(SchemaSource source, String uri) {
    return uri.equals(BASE)
        ? source.text()
        : source.references().entrySet().stream()
            .filter(it -> ("/" + uri).endsWith("/" + it.getKey().replaceFirst("^[./]+", "")))
            .map(Map.Entry::getValue)
            .findFirst()
            .orElseThrow();
  }

  /** Uses RE2, because a backtracking pattern can take hours for a short string. */
  private static RegularExpression pattern(String regex) {
    LinearPattern.validationError(regex, MAX_PATTERN_CHARS)
        .ifPresent(error -> {
          throw new IllegalArgumentException(
              "the pattern " + regex + " is not supported: " + error);
        });
    Pattern pattern = Pattern.compile(regex);
    return text -> pattern.matcher(text).find();
  }

  void check(JsonNode json) throws DecodingException {
    var errors = schema.validate(json);
    if (!errors.isEmpty()) {
      String path = errors.getFirst().getInstanceLocation().toString().replaceFirst("^\\$\\.?", "");
      throw new JsonInput(json, path, 0).error("is invalid: " + errors.getFirst().getMessage());
    }
  }
}
