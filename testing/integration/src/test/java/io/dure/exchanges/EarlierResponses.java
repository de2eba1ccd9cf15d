package io.dure.exchanges;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * The previous responses of one broker, for requests that refer to their values. "$memberId"
 * resolves to the memberId of the most recent response that has one, and "$orders.topicId" to the
 * topicId of the entry named "orders". Sentinel values, as returned for rejected requests, are
 * ignored. Not thread-safe.
 */
final class EarlierResponses {
  private static final Pattern REFERENCE = Pattern.compile("\\$(?:([\\w-]+)\\.)?(\\w+)");

  private static final Set<String> SENTINELS = Set.of("", "-1", Uuid.ZERO_UUID.toString(), "null");

  private final boolean areKnown;
  private final List<JsonNode> responses = new ArrayList<>();

  private EarlierResponses(boolean areKnown) {
    this.areKnown = areKnown;
  }

  static EarlierResponses none() {
    return new EarlierResponses(true);
  }

  /**
   * Returns an instance for validating requests before they are sent. Every reference resolves to a
   * missing value without an error.
   */
  static EarlierResponses unknown() {
    return new EarlierResponses(false);
  }

  void add(ApiMessage response, int version) {
    responses.add(MessageJson.write(response, version));
  }

  static boolean isReference(JsonNode value) {
    return value.isTextual() && REFERENCE.matcher(value.textValue()).matches();
  }

  /**
   * Returns the value that {@code text} refers to, or a missing node during validation.
   *
   * @throws IllegalArgumentException if no response contains the value
   */
  JsonNode get(JsonNode text) {
    Matcher reference = REFERENCE.matcher(text.textValue());
    if (!reference.matches()) {
      throw new AssertionError("not a reference: " + text);
    }
    String field = reference.group(2);
    Optional<String> name = Optional.ofNullable(reference.group(1));
    for (JsonNode response : responses.reversed()) {
      JsonNode found =
          name.map(it -> findInNamedEntry(it, field, response)).orElse(response.findValue(field));
      if (found != null && found.isValueNode() && !SENTINELS.contains(found.asText())) {
        return found;
      }
    }
    if (areKnown) {
      throw new IllegalArgumentException(
          "no previous response contains a value for " + text.textValue());
    }
    return MissingNode.getInstance();
  }

  private static JsonNode findInNamedEntry(String name, String field, JsonNode response) {
    return response.findParents(field).stream()
        .filter(
            part -> part.valueStream().anyMatch(it -> it.isTextual() && it.asText().equals(name)))
        .map(part -> part.get(field))
        .findFirst()
        .orElse(MissingNode.getInstance());
  }
}
