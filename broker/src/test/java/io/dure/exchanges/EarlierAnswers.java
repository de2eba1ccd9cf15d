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
 * The earlier responses of one broker, for requests that need a value of them: "$memberId" stands
 * for the memberId in the latest response that has one, "$orders.topicId" for the topicId beside
 * the name "orders". Values that mean none, as refused requests get them, do not count. Used by one
 * thread.
 */
final class EarlierAnswers {
  private static final Pattern REFERENCE = Pattern.compile("\\$(?:([\\w-]+)\\.)?(\\w+)");

  private static final Set<String> NOTHING = Set.of("", "-1", Uuid.ZERO_UUID.toString(), "null");

  private final boolean areKnown;
  private final List<JsonNode> answers = new ArrayList<>();

  private EarlierAnswers(boolean areKnown) {
    this.areKnown = areKnown;
  }

  static EarlierAnswers none() {
    return new EarlierAnswers(true);
  }

  /** For checking requests before they are sent: every value is missing, and that is no error. */
  static EarlierAnswers unknown() {
    return new EarlierAnswers(false);
  }

  void add(ApiMessage answer, int version) {
    answers.add(MessageJson.write(answer, version));
  }

  static boolean isReference(JsonNode value) {
    return value.isTextual() && REFERENCE.matcher(value.textValue()).matches();
  }

  /**
   * Returns the value that {@code text} stands for; missing if there are no responses yet.
   *
   * @throws IllegalArgumentException if no response has it
   */
  JsonNode get(JsonNode text) {
    Matcher reference = REFERENCE.matcher(text.textValue());
    if (!reference.matches()) {
      throw new AssertionError("no reference: " + text);
    }
    String field = reference.group(2);
    Optional<String> name = Optional.ofNullable(reference.group(1));
    for (JsonNode answer : answers.reversed()) {
      JsonNode found = name.map(it -> beside(it, field, answer)).orElse(answer.findValue(field));
      if (found != null && found.isValueNode() && !NOTHING.contains(found.asText())) {
        return found;
      }
    }
    if (areKnown) {
      throw new IllegalArgumentException("no answer before had a " + text.textValue());
    }
    return MissingNode.getInstance();
  }

  private static JsonNode beside(String name, String field, JsonNode answer) {
    return answer.findParents(field).stream()
        .filter(
            part -> part.valueStream().anyMatch(it -> it.isTextual() && it.asText().equals(name)))
        .map(part -> part.get(field))
        .findFirst()
        .orElse(MissingNode.getInstance());
  }
}
