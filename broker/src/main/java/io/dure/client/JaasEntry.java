package io.dure.client;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The single login module of a {@code sasl.jaas.config}. The module is never loaded. */
public record JaasEntry(String module, Map<String, String> options) {
  /** The system property that specifies a JAAS file. */
  public static final String FILE_PROPERTY = "java.security.auth.login.config";

  private static final Pattern HEAD =
      Pattern.compile("\\s*+([\\w.$]++)\\s++(?i:required|requisite|sufficient|optional)\\b");
  private static final Pattern OPTION =
      Pattern.compile(
          "\\s*+([\\w.$-]++)\\s*+=\\s*+"
              + "(?:\"((?:[^\"\\\\\\n]|\\\\.)*+)\"|'((?:[^'\\\\\\n]|\\\\.)*+)'|([\\w.$-]++))");
  private static final Pattern ESCAPE = Pattern.compile("\\\\([0-3][0-7]{2}|[0-7]{1,2}|.)");

  /** Returns the entry, or empty if the text is malformed. */
  public static Optional<JaasEntry> parse(String text) {
    Matcher head = HEAD.matcher(text);
    if (!head.lookingAt()) {
      return Optional.empty();
    }
    var options = new TreeMap<String, String>();
    Matcher option = OPTION.matcher(text);
    int position = head.end();
    while (option.region(position, text.length()).lookingAt()) {
      String quoted = option.group(2) != null ? option.group(2) : option.group(3);
      options.put(option.group(1), quoted != null ? unescape(quoted) : option.group(4));
      position = option.end();
    }
    return text.substring(position).strip().equals(";")
        ? Optional.of(new JaasEntry(head.group(1), options))
        : Optional.empty();
  }

  /** Replaces the escape sequences that Kafka's parser replaces. */
  private static String unescape(String quoted) {
    return ESCAPE
        .matcher(quoted)
        .replaceAll(it -> Matcher.quoteReplacement(character(it.group(1))));
  }

  private static String character(String escape) {
    return switch (escape.charAt(0)) {
      case '0', '1', '2', '3', '4', '5', '6', '7' ->
          Character.toString(Integer.parseInt(escape, 8));
      case 'a' -> "\007";
      case 'b' -> "\b";
      case 'f' -> "\f";
      case 'n' -> "\n";
      case 'r' -> "\r";
      case 't' -> "\t";
      case 'v' -> "\013";
      default -> escape;
    };
  }

  /** Omits the options, because they include passwords. */
  @Override
  public String toString() {
    return "JaasEntry";
  }
}
