package io.dure.registry.core;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import io.dure.codec.MalformedData;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * JSON as maps, lists and scalars. It avoids Jackson's object mapper, whose initialization would
 * stall the event loop that loads the registry.
 */
final class JsonTree {
  /** The deepest nesting that is read, and therefore also the deepest that may be written. */
  private static final int MAX_DEPTH = 100;

  private static final JsonFactory FACTORY = factory(MAX_DEPTH);

  /** For a member of a record's value, which is nested one level deeper there. */
  private static final JsonFactory MEMBERS = factory(MAX_DEPTH - 1);

  private JsonTree() {}

  private static JsonFactory factory(int depth) {
    return JsonFactory.builder()
        .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
        .streamReadConstraints(StreamReadConstraints.builder().maxNestingDepth(depth).build())
        .build();
  }

  /** Returns the members of an object, sorted by name. Throws {@link MalformedData}. */
  static Map<?, ?> object(String text) {
    return object(FACTORY, text);
  }

  /** Returns an object in the one form that all equal objects have. */
  static String sorted(String text) {
    return write(object(MEMBERS, text));
  }

  private static Map<?, ?> object(JsonFactory factory, String text) {
    try (JsonParser in = factory.createParser(text)) {
      if (in.nextToken() != null && read(in) instanceof Map<?, ?> map && in.nextToken() == null) {
        return map;
      }
    } catch (IOException | NumberFormatException _) {
      // The message below does not repeat the input.
    }
    throw new MalformedData("it is not a JSON object");
  }

  private static @Nullable Object read(JsonParser in) throws IOException {
    return switch (in.currentToken()) {
      case START_OBJECT -> {
        Map<String, @Nullable Object> members = new TreeMap<>();
        for (String name = in.nextFieldName(); name != null; name = in.nextFieldName()) {
          in.nextToken();
          members.put(name, read(in));
        }
        yield members;
      }
      case START_ARRAY -> {
        List<@Nullable Object> items = new ArrayList<>();
        while (in.nextToken() != JsonToken.END_ARRAY) {
          items.add(read(in));
        }
        yield items;
      }
      case VALUE_STRING -> in.getText();
      case VALUE_NUMBER_INT -> in.getNumberValue();
      case VALUE_NUMBER_FLOAT -> in.getDecimalValue();
      case VALUE_TRUE, VALUE_FALSE -> in.getBooleanValue();
      default -> null;
    };
  }

  static String write(Object value) {
    var text = new StringWriter();
    try (JsonGenerator out = FACTORY.createGenerator(text)) {
      write(value, out);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return text.toString();
  }

  private static void write(@Nullable Object value, JsonGenerator out) throws IOException {
    switch (value) {
      case Map<?, ?> members -> {
        out.writeStartObject();
        for (Map.Entry<?, ?> member : members.entrySet()) {
          out.writeFieldName((String) member.getKey());
          write(member.getValue(), out);
        }
        out.writeEndObject();
      }
      case List<?> items -> {
        out.writeStartArray();
        for (Object item : items) {
          write(item, out);
        }
        out.writeEndArray();
      }
      case null, default -> out.writeObject(value);
    }
  }
}
