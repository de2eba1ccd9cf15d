package io.dure.exchanges;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dure.it.fixture.ClusterFork;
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
 * A file of requests. Each request starts at the beginning of a line, and its continuation lines
 * are indented. Field names are those of Kafka's messages; omitted fields have their default
 * values:
 *
 * <pre>
 * # a comment
 * CREATE_TOPICS {"topics": [{"name": "t", "numPartitions": 1, "replicationFactor": 1}]}
 * HEARTBEAT v0-4 no such group {"groupId": "g"}
 * </pre>
 *
 * <p>If the file contains {@link AccessRules}, the broker runs with an authorizer. After a line "as
 * ann bob", each of these users sends the requests in turn; before it, the super user sends them.
 * An asterisk is a wildcard that matches the users of the preceding rules. "set KEY=VALUE"
 * specifies a broker setting, and "include FILE" includes another file from the same directory.
 * "await TOPIC…" waits until the topics exist.
 *
 * <p>The lines between "for v0-4" and "end" are repeated for each of these versions, with its
 * number in place of "%v". Each version of a request can thereby have its own topic, group or
 * producer.
 *
 * @param settings the broker settings
 */
record RequestFile(List<Step> steps, List<String> settings) {
  /** Settings that make Dure use Kafka's defaults where these are visible in responses. */
  private static final List<String> AS_KAFKA =
      List.of(
          "group.consumer.heartbeat.interval.ms=5000",
          "group.consumer.min.heartbeat.interval.ms=5000",
          "group.consumer.assignment.interval.ms=1000",
          "group.streams.heartbeat.interval.ms=5000",
          "group.streams.min.heartbeat.interval.ms=5000",
          "group.streams.assignment.interval.ms=1000");

  private static final Pattern START =
      Pattern.compile("(\\w+)(?:\\s+v([0-9][0-9,-]*))?(?:\\s+([^{]*))?(\\{.*)?", Pattern.DOTALL);

  /** Matches a continuation line, which is indented or starts with a bracket. */
  private static final Pattern CONTINUATION = Pattern.compile("\\s+\\S|[\\[\\]{}]");

  private static final Pattern DIRECTIVE = Pattern.compile("(as|set|include|await)\\s+(.+)");

  private static final Pattern LOOP = Pattern.compile("for\\s+v([0-9][0-9,-]*)");

  private static final JsonMapper JSON =
      JsonMapper.builder()
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .build();

  /** An action to run against the broker. Steps run in file order. */
  sealed interface Step permits Written, AccessRules, Awaited {}

  /** Topics that the broker creates in the background, and that later requests need. */
  record Awaited(List<String> topics) implements Step {}

  /**
   * A single request.
   *
   * @param line the number of its first line, starting at 1
   * @param users the users that send it in turn; if empty, only the super user sends it
   * @param versions the versions to send in turn; if empty, the latest version is sent
   * @param what its description, which defaults to the body
   * @param isInLoop whether it is repeated by a "for" directive
   */
  record Written(
      int line,
      List<String> users,
      ApiKeys api,
      List<Integer> versions,
      String what,
      ObjectNode body,
      boolean isInLoop)
      implements Step {}

  /**
   * @throws IllegalArgumentException if the file is invalid; the message includes the line number
   */
  static RequestFile read(Path file) throws IOException {
    var read = new RequestFile(new ArrayList<>(), new ArrayList<>());
    read.add(file);
    return read;
  }

  /** Returns the requests, excluding the ACL rules. */
  List<Written> requests() {
    return steps.stream().filter(Written.class::isInstance).map(Written.class::cast).toList();
  }

  /** Returns all users that have ACLs or send requests. */
  Users users() {
    return new Users(
        Stream.concat(usersWithAcls(), requests().stream().flatMap(each -> each.users().stream()))
            .distinct()
            .toList());
  }

  /** Returns the settings that a Dure broker needs to run this file. */
  String[] dureSettings() {
    Users users = users();
    var all = new ArrayList<>(AS_KAFKA);
    all.add(ClusterFork.NO_RETENTION_CHECKS);
    if (!users.equals(Users.NONE)) {
      all.add("listeners=" + users.protocol() + "://127.0.0.1:{port}");
      all.addAll(users.settings());
    }
    all.addAll(settings);
    return all.toArray(String[]::new);
  }

  private Stream<String> usersWithAcls() {
    return steps.stream()
        .filter(AccessRules.class::isInstance)
        .flatMap(rules -> ((AccessRules) rules).users().stream())
        .distinct();
  }

  private void add(Path file) throws IOException {
    add(file, Files.readAllLines(file), 0, List.of(), false);
  }

  /** Adds the steps of the lines from the index {@code start}, at first sent by {@code senders}. */
  private void add(Path file, List<String> lines, int start, List<String> senders, boolean isInLoop)
      throws IOException {
    List<String> users = senders;
    int next = start;
    while (next < lines.size()) {
      int first = next++;
      if (lines.get(first).isBlank() || lines.get(first).startsWith("#")) {
        continue;
      }
      while (next < lines.size() && CONTINUATION.matcher(lines.get(next)).lookingAt()) {
        next++;
      }
      String text = String.join("\n", lines.subList(first, next)).strip();
      Matcher loop = LOOP.matcher(text);
      if (loop.matches()) {
        int end = next + lines.subList(next, lines.size()).indexOf("end");
        if (end < next) {
          throw new IllegalArgumentException(file + ":" + (first + 1) + ": \"for\" has no \"end\"");
        }
        for (int version : Recording.versions(loop.group(1))) {
          List<String> repeated =
              lines.stream().limit(end).map(line -> line.replace("%v", "" + version)).toList();
          add(file, repeated, next, users, true);
        }
        next = end + 1;
        continue;
      }
      Matcher directive = DIRECTIVE.matcher(text);
      try {
        if (!directive.matches()) {
          add(
              AccessRules.isRule(text)
                  ? AccessRules.parse(text)
                  : written(first + 1, users, text, isInLoop));
        } else if (directive.group(1).equals("as")) {
          users = named(directive.group(2));
        } else if (directive.group(1).equals("set")) {
          settings.add(directive.group(2));
        } else if (directive.group(1).equals("await")) {
          add(new Awaited(List.of(directive.group(2).split("\\s+", -1))));
        } else {
          add(file.resolveSibling(directive.group(2)));
        }
      } catch (IllegalArgumentException e) {
        throw new IllegalArgumentException(file + ":" + (first + 1) + ": " + e.getMessage(), e);
      }
    }
  }

  /** Adds a step. Consecutive rules are merged into one step. */
  private void add(Step step) {
    if (step instanceof AccessRules rules
        && !steps.isEmpty()
        && steps.getLast() instanceof AccessRules before) {
      steps.set(steps.size() - 1, before.and(rules));
    } else {
      steps.add(step);
    }
  }

  /** Returns the users that a line such as "as ann may-*" selects. */
  private List<String> named(String words) {
    return Arrays.stream(words.split("[\\s,]+"))
        .flatMap(word ->
            word.contains("*")
                ? usersWithAcls().filter(user -> user.matches(word.replace("*", ".*")))
                : Stream.of(word))
        .distinct()
        .toList();
  }

  private static Written written(int line, List<String> users, String text, boolean isInLoop) {
    Matcher start = START.matcher(text);
    if (!start.matches()) {
      throw new IllegalArgumentException("a request must start with an API name: " + text);
    }
    ApiKeys api = api(start.group(1));
    List<Integer> versions =
        Optional.ofNullable(start.group(2)).map(Recording::versions).orElse(List.of());
    ObjectNode body = body(Optional.ofNullable(start.group(4)).orElse("{}"));
    String words = Optional.ofNullable(start.group(3)).map(String::strip).orElse("");
    String what = words.isEmpty() ? body.toString() : words;
    var written = new Written(line, users, api, versions, what, body, isInLoop);
    check(written);
    return written;
  }

  /**
   * Resolves an API name. Accepts both CREATE_TOPICS and CreateTopics, as in Kafka's documentation.
   */
  private static ApiKeys api(String name) {
    String letters = name.replace("_", "");
    return Arrays.stream(ApiKeys.values())
        .filter(api -> api.name().replace("_", "").equalsIgnoreCase(letters))
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("unknown API " + name));
  }

  private static ObjectNode body(String text) {
    try {
      return JSON.readValue(text, ObjectNode.class);
    } catch (JacksonException e) {
      throw new IllegalArgumentException(e.getOriginalMessage(), e);
    }
  }

  /** Validates a request before any broker is started. */
  private static void check(Written request) {
    List<Integer> versions = request.versions();
    if (versions.isEmpty()) {
      versions = List.of((int) request.api().latestVersion());
    }
    try {
      for (int version : versions) {
        RequestBody.of(request, version, EarlierResponses.unknown());
      }
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(request.api() + ": " + e.getMessage(), e);
    }
  }
}
