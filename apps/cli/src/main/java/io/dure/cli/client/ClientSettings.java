package io.dure.cli.client;

import io.dure.client.ClientTls;
import io.dure.client.JaasEntry;
import io.dure.config.ConfigException;
import io.dure.config.file.SettingValues;
import io.dure.config.file.SettingsFile;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Reads the client files of all commands, and checks the settings whose errors a Kafka client
 * reports only as a timeout or without naming the setting. No message contains a value, because a
 * misplaced backslash can make a password part of any value.
 */
public final class ClientSettings {
  private static final String PROTOCOL = "security.protocol";
  private static final String MECHANISM = "sasl.mechanism";
  private static final String TOKEN_URL = "sasl.oauthbearer.token.endpoint.url";
  private static final String JAAS = JaasEntry.KEY;

  private static final List<String> PROTOCOLS =
      List.of("PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL");
  private static final List<String> MECHANISMS =
      List.of("PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", "OAUTHBEARER", "GSSAPI");

  private static final String JAAS_FORM =
      "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"NAME\""
          + " password=\"PASSWORD\";";

  private ClientSettings() {}

  /** Returns the settings of the file, with config providers applied, as Kafka requires them. */
  public static Map<String, String> read(String file, Map<String, String> variables)
      throws ConfigException {
    return resolve(ClientKeys.translate(SettingsFile.read(file)), variables);
  }

  /** Like {@link #read}, for settings that have Kafka's names. */
  public static Map<String, String> resolve(
      Map<String, String> written, Map<String, String> variables) throws ConfigException {
    Map<String, String> settings = ClientTls.normalize(SettingValues.resolve(written, variables));
    ClientKeys.translateLibrdkafka(settings);
    ClientKeys.requireKnown(settings.keySet());
    String protocol = settings.getOrDefault(PROTOCOL, "PLAINTEXT");
    requireOneOf(PROTOCOL, protocol, PROTOCOLS);
    if (protocol.startsWith("SASL_")) {
      checkLogin(protocol, settings);
    }
    return settings;
  }

  private static void requireOneOf(String key, String value, List<String> allowed)
      throws ConfigException {
    if (!allowed.contains(value)) {
      throw new ConfigException(
          "%s must be one of %s, without quotation marks"
              .formatted(key, String.join(", ", allowed)));
    }
  }

  private static void checkLogin(String protocol, Map<String, String> settings)
      throws ConfigException {
    String mechanism = settings.getOrDefault(MECHANISM, "").toUpperCase(Locale.ROOT);
    String jaas = settings.getOrDefault(JAAS, "");
    if (!jaas.isEmpty()) {
      settings.put(JAAS, parseJaas(jaas).text());
    } else if (settings.containsKey(JAAS) || System.getProperty(JaasEntry.FILE_PROPERTY) == null) {
      if (!mechanism.equals("OAUTHBEARER") || !settings.containsKey(TOKEN_URL)) {
        throw new ConfigException(
            "%s=%s requires %s, such as: %s".formatted(PROTOCOL, protocol, JAAS, JAAS_FORM));
      }
      settings.put(JAAS, new JaasEntry(JaasEntry.moduleOf(mechanism), Map.of()).text());
    }
    if (settings.containsKey(MECHANISM)) {
      requireOneOf(MECHANISM, mechanism, MECHANISMS);
      settings.put(MECHANISM, mechanism);
    } else if (!jaas.isEmpty() && !jaas.contains("Krb5")) {
      throw new ConfigException(
          "%s is missing, and its default is Kerberos; set it to PLAIN, SCRAM-SHA-256, SCRAM-SHA-512 or OAUTHBEARER"
              .formatted(MECHANISM));
    }
  }

  private static JaasEntry parseJaas(String jaas) throws ConfigException {
    String outsideQuotes = jaas.replaceAll("\"(?:[^\"\\\\]|\\\\.)*+\"|'(?:[^'\\\\]|\\\\.)*+'", "");
    for (int i = 0; i < outsideQuotes.length(); i++) {
      char each = outsideQuotes.charAt(i);
      if (each > 0x7f && !Character.isLetterOrDigit(each)) {
        throw new ConfigException(
            "%s contains the character U+%04X outside a quoted value; use plain spaces and quotation marks"
                .formatted(JAAS, (int) each));
      }
    }
    return JaasEntry.parse(jaas)
        .orElseThrow(() ->
            new ConfigException(
                ("%s cannot be parsed; it must contain one login module with quoted values and a"
                        + " final semicolon, and a continued line must end with a backslash. For"
                        + " example: %s")
                    .formatted(JAAS, JAAS_FORM)));
  }
}
