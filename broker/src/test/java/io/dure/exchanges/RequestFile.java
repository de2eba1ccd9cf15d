package io.dure.exchanges;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * A file of requests. A request begins at the start of a line; further lines of it are indented.
 * Fields have the names in Kafka's messages; those left out have their default values:
 *
 * <pre>
 * # a comment
 * CREATE_TOPICS {"topics": [{"name": "t", "numPartitions": 1, "replicationFactor": 1}]}
 * HEARTBEAT v0-4 no such group {"groupId": "g"}
 * </pre>
 *
 * <p>If the file has {@link AccessRules}, the broker has an authorizer. A line "as ann bob" says
 * who sends the requests after it, each in turn; before it the super user does. A star stands for
 * any letters in the names of users with a rule so far. "set KEY=VALUE" is a setting of the broker,
 * and "include FILE" stands for the lines of another file in the same folder.
 *
 * @param settings of the broker
 */
record RequestFile(List<Step> steps, List<String> settings) {
  /** Settings that give Dure Kafka's defaults, where responses show them. */
  private static final List<String> AS_KAFKA =
      List.of(
          "group.consumer.heartbeat.interval.ms=5000",
          "group.consumer.min.heartbeat.interval.ms=5000",
          "group.consumer.assignment.interval.ms=1000");

  private static final Pattern START =
      Pattern.compile("(\\w+)(?:\\s+v([0-9][0-9,-]*))?(?:\\s+([^{]*))?(\\{.*)?", Pattern.DOTALL);

  /** A further line of the same request: it is indented or begins with a bracket. */
  private static final Pattern CONTINUATION = Pattern.compile("\\s+\\S|[\\[\\]{}]");

  private static final Pattern DIRECTIVE = Pattern.compile("(as|set|include)\\s+(.+)");

  private static final JsonMapper JSON =
      JsonMapper.builder()
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .build();

  /** What is done with the broker, in this order. */
  sealed interface Step permits Written, AccessRules {}

  /**
   * One request.
   *
   * @param line the number of its first line, from 1
   * @param users who send it, one after the other; only the super user if there are none
   * @param versions in which the request is sent, one after the other; empty for the newest
   * @param what its description; the body if there is none
   */
  record Written(
      int line,
      List<String> users,
      ApiKeys api,
      List<Integer> versions,
      String what,
      ObjectNode body)
      implements Step {}

  /**
   * @throws IllegalArgumentException if the file has an error; the message has its line
   */
  static RequestFile read(Path file) throws IOException {
    var read = new RequestFile(new ArrayList<>(), new ArrayList<>());
    read.add(file);
    return read;
  }

  /** The requests without the rules. */
  List<Written> requests() {
    return steps.stream().filter(Written.class::isInstance).map(Written.class::cast).toList();
  }

  /** Everybody who has rules or sends a request. */
  Users users() {
    return new Users(
        Stream.concat(ruled(), requests().stream().flatMap(each -> each.users().stream()))
            .distinct()
            .toList());
  }

  /** The settings with which a broker of ours can be asked. */
  String[] settingsOfDure() {
    Users users = users();
    var all = new ArrayList<>(AS_KAFKA);
    if (!users.equals(Users.NONE)) {
      all.add("listeners=" + users.protocol() + "://127.0.0.1:{port}");
      all.addAll(users.settings());
    }
    all.addAll(settings);
    return all.toArray(String[]::new);
  }

  private Stream<String> ruled() {
    return steps.stream()
        .filter(AccessRules.class::isInstance)
        .flatMap(rules -> ((AccessRules) rules).users().stream())
        .distinct();
  }

  private void add(Path file) throws IOException {
    List<String> lines = Files.readAllLines(file);
    List<String> users = List.of();
    int next = 0;
    while (next < lines.size()) {
      int first = next++;
      if (lines.get(first).isBlank() || lines.get(first).startsWith("#")) {
        continue;
      }
      while (next < lines.size() && CONTINUATION.matcher(lines.get(next)).lookingAt()) {
        next++;
      }
      String text = String.join("\n", lines.subList(first, next)).strip();
      Matcher directive = DIRECTIVE.matcher(text);
      try {
        if (!directive.matches()) {
          add(AccessRules.begin(text) ? AccessRules.parse(text) : written(first + 1, users, text));
        } else if (directive.group(1).equals("as")) {
          users = named(directive.group(2));
        } else if (directive.group(1).equals("set")) {
          settings.add(directive.group(2));
        } else {
          add(file.resolveSibling(directive.group(2)));
        }
      } catch (IllegalArgumentException e) {
        throw new IllegalArgumentException(file + ":" + (first + 1) + ": " + e.getMessage(), e);
      }
    }
  }

  /** Adds a step. Rules that follow each other are set together. */
  private void add(Step step) {
    if (step instanceof AccessRules rules
        && !steps.isEmpty()
        && steps.getLast() instanceof AccessRules before) {
      steps.set(steps.size() - 1, before.and(rules));
    } else {
      steps.add(step);
    }
  }

  /** The users of a line "as ann may-*". */
  private List<String> named(String words) {
    return Arrays.stream(words.split("[\\s,]+"))
        .flatMap(word ->
            word.contains("*")
                ? ruled().filter(user -> user.matches(word.replace("*", ".*")))
                : Stream.of(word))
        .distinct()
        .toList();
  }

  private static Written written(int line, List<String> users, String text) {
    Matcher start = START.matcher(text);
    if (!start.matches()) {
      throw new IllegalArgumentException("a request begins with the name of its API: " + text);
    }
    ApiKeys api = api(start.group(1));
    List<Integer> versions =
        Optional.ofNullable(start.group(2)).map(Recording::versions).orElse(List.of());
    ObjectNode body = body(Optional.ofNullable(start.group(4)).orElse("{}"));
    String words = Optional.ofNullable(start.group(3)).map(String::strip).orElse("");
    String what = words.isEmpty() ? body.toString() : words;
    var written = new Written(line, users, api, versions, what, body);
    check(written);
    return written;
  }

  /** Accepts CREATE_TOPICS, and CreateTopics as in Kafka's documentation. */
  private static ApiKeys api(String name) {
    String letters = name.replace("_", "");
    return Arrays.stream(ApiKeys.values())
        .filter(api -> api.name().replace("_", "").equalsIgnoreCase(letters))
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("there is no API " + name));
  }

  private static ObjectNode body(String text) {
    try {
      return JSON.readValue(text, ObjectNode.class);
    } catch (JacksonException e) {
      throw new IllegalArgumentException(e.getOriginalMessage(), e);
    }
  }

  /** Checks a request before any broker is started. */
  private static void check(Written request) {
    List<Integer> versions = request.versions();
    if (versions.isEmpty()) {
      versions = List.of((int) request.api().latestVersion());
    }
    try {
      for (int version : versions) {
        RequestBody.of(request, version, EarlierAnswers.unknown());
      }
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(request.api() + ": " + e.getMessage(), e);
    }
  }
}
