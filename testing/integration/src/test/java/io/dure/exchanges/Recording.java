package io.dure.exchanges;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Responses stored in a human-readable file. Requests that differ only in version are grouped, as
 * are versions with the same response:
 *
 * <pre>
 * # a comment
 * HEARTBEAT no such group
 *   v0-2: {error_code: UNKNOWN_MEMBER_ID}
 *   v3,4: {…}
 * METADATA the topic t
 *   v0-12 as ann, bob: {…}
 * </pre>
 *
 * @param because the reasons by request; each reason is on the line above its responses
 */
record Recording(Map<RequestKey, String> responses, Map<RequestKey, String> because) {
  private static final Pattern RESPONSE = Pattern.compile("  v([0-9,-]+)(?: as ([^:]+))?: (.*)");
  private static final String BECAUSE = "  because ";

  Recording(Map<RequestKey, String> responses) {
    this(responses, Map.of());
  }

  static Recording read(Path file) throws IOException {
    var responses = new LinkedHashMap<RequestKey, String>();
    var because = new LinkedHashMap<RequestKey, String>();
    ApiKeys api = null;
    String what = "";
    String reason = "";
    for (String line : Files.readAllLines(file)) {
      Matcher response = RESPONSE.matcher(line);
      if (line.isBlank() || line.startsWith("#")) {
        continue;
      } else if (line.startsWith(BECAUSE)) {
        reason = line.substring(BECAUSE.length());
      } else if (response.matches()) {
        for (String user : Optional.ofNullable(response.group(2)).orElse("").split(", ")) {
          for (int version : versions(response.group(1))) {
            var request = new RequestKey(api, version, what, user);
            responses.put(request, response.group(3));
            because.put(request, reason);
          }
        }
      } else {
        String[] words = line.split(" ", 2);
        api = ApiKeys.valueOf(words[0]);
        what = words.length == 1 ? "" : words[1];
        reason = "";
      }
    }
    return new Recording(responses, because);
  }

  void write(Path file, String head) throws IOException {
    List<String> lines = new ArrayList<>(List.of("# " + head, ""));
    var titles = new LinkedHashMap<String, Map<String, Map<String, TreeSet<Integer>>>>();
    SharedResponses.fold(responses)
        .forEach((request, response) ->
            titles
                .computeIfAbsent(request.title(), _ -> new LinkedHashMap<>())
                .computeIfAbsent(response, _ -> new LinkedHashMap<>())
                .computeIfAbsent(request.user(), _ -> new TreeSet<>())
                .add(request.version()));
    titles.forEach((title, byResponse) -> {
      lines.add(title);
      byResponse.forEach((response, byUser) ->
          formatSenders(byUser).forEach(asker -> lines.add("  " + asker + ": " + response)));
    });
    Files.createDirectories(file.getParent());
    Files.write(file, lines);
  }

  /**
   * Formats the users that received the same response, with one string for each set of versions.
   */
  private static List<String> formatSenders(Map<String, TreeSet<Integer>> versionsByUser) {
    var users = new LinkedHashMap<String, List<String>>();
    versionsByUser.forEach((user, versions) ->
        users.computeIfAbsent("v" + ranges(versions), _ -> new ArrayList<>()).add(user));
    return users.entrySet().stream()
        .map(each -> each.getKey() + named(String.join(", ", each.getValue())))
        .toList();
  }

  private static String named(String users) {
    return users.isEmpty() ? "" : " as " + users;
  }

  /** Parses a list of versions such as 0-3,5. */
  static List<Integer> versions(String ranges) {
    List<Integer> versions = new ArrayList<>();
    for (String range : ranges.split(",")) {
      String[] ends = range.split("-");
      for (int v = Integer.parseInt(ends[0]); v <= Integer.parseInt(ends[ends.length - 1]); v++) {
        versions.add(v);
      }
    }
    return versions;
  }

  private static String ranges(TreeSet<Integer> versions) {
    List<String> ranges = new ArrayList<>();
    for (int first : versions) {
      if (versions.contains(first - 1)) {
        continue;
      }
      int last = first;
      while (versions.contains(last + 1)) {
        last++;
      }
      ranges.add(first == last ? "" + first : first + "-" + last);
    }
    return String.join(",", ranges);
  }
}
