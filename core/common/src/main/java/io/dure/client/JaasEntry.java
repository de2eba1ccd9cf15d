package io.dure.client;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.security.JaasContext;

/** The single login module of a {@code sasl.jaas.config}. The module is never loaded. */
public record JaasEntry(String module, Map<String, String> options) {
  public static final String KEY = "sasl.jaas.config";

  /** The system property that specifies a JAAS file. */
  public static final String FILE_PROPERTY = "java.security.auth.login.config";

  /** A quoted value, or in group 1 an unquoted value that starts like a number. */
  private static final Pattern VALUE =
      Pattern.compile("\"(?:[^\"\\\\]|\\\\.)*+\"|'(?:[^'\\\\]|\\\\.)*+'|=\\s*+([\\d.-][\\w.$-]*+)");

  /** Returns Kafka's login module for PLAIN, OAUTHBEARER or a SCRAM mechanism. */
  public static String moduleOf(String mechanism) {
    return "org.apache.kafka.common.security."
        + switch (mechanism) {
          case "PLAIN" -> "plain.PlainLoginModule";
          case "OAUTHBEARER" -> "oauthbearer.OAuthBearerLoginModule";
          default -> "scram.ScramLoginModule";
        };
  }

  public static JaasEntry of(AppConfigurationEntry entry) {
    var options = new TreeMap<String, String>();
    entry.getOptions().forEach((name, value) -> options.put(name, String.valueOf(value)));
    return new JaasEntry(entry.getLoginModuleName(), options);
  }

  /**
   * Returns the entry, or empty if the text is malformed. The syntax is Kafka's, except that a
   * value which starts like a number needs no quotes, because stored mirrors may rely on that.
   */
  public static Optional<JaasEntry> parse(String text) {
    return parseAsKafka(text)
        .or(() ->
            parseAsKafka(
                VALUE.matcher(text).replaceAll(it -> it.group(1) == null ? "$0" : "=\"$1\"")));
  }

  private static Optional<JaasEntry> parseAsKafka(String text) {
    try {
      JaasContext context = JaasContext.loadClientContext(Map.of(KEY, new Password(text)));
      return Optional.of(of(context.configurationEntries().getFirst()));
    } catch (KafkaException | IllegalArgumentException e) {
      return Optional.empty(); // the message may quote a password
    }
  }

  /** Returns whether a client can use this module. The modules for passwords are equivalent. */
  public boolean isFor(String mechanism) {
    return mechanism.equals("OAUTHBEARER")
        ? module.equals(moduleOf(mechanism))
        : module.equals(moduleOf("PLAIN")) || module.equals(moduleOf("SCRAM"));
  }

  /** Returns the message for a setting that cannot be parsed, or that names the wrong module. */
  public static String advice(String key, String mechanism) {
    return ("%s is invalid; use the format %s required NAME=\"VALUE\" ...; with one login module,"
            + " double quotes around each value, and a trailing semicolon. A backslash continues"
            + " a line only in a properties file or a KAFKA_ variable")
        .formatted(key, moduleOf(mechanism));
  }

  /** Returns the entry as a value of {@code sasl.jaas.config}. */
  public String text() {
    var text = new StringBuilder(module).append(" required");
    options.forEach((name, value) ->
        text.append(' ')
            .append(name.matches("[A-Za-z][\\w.-]*") ? name : quoted(name))
            .append('=')
            .append(quoted(value)));
    return text.append(';').toString();
  }

  private static String quoted(String text) {
    return '"'
        + text.replaceAll("[\\\\\"]", "\\\\$0").replace("\n", "\\n").replace("\r", "\\r")
        + '"';
  }

  /** Omits the options, because they include passwords. */
  @Override
  public String toString() {
    return "JaasEntry";
  }
}
