package io.dure.server.config;

import io.dure.client.JaasEntry;
import io.dure.config.ConfigException;
import io.dure.net.login.Mechanism;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.NoSuchAlgorithmException;
import java.security.URIParameter;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.Configuration;

/** Reads a listener's users from the {@code KafkaServer} section of a JAAS file. */
final class JaasFile {
  /** The setting that specifies the file. It has the same name as the Java system property. */
  static final String KEY = JaasEntry.FILE_PROPERTY;

  private static final String SECTION = "KafkaServer";

  /** The JDK's parser opens the file itself. */
  private static final String ENCODING = ". The file must be UTF-8 without a byte order mark";

  private JaasFile() {}

  /**
   * Returns the login module of each mechanism, in the syntax of {@code sasl.jaas.config}. The
   * section {@code LISTENER.KafkaServer} takes precedence over {@code KafkaServer}.
   */
  static Map<Mechanism, String> read(String file, String listener) throws ConfigException {
    Configuration sections = load(file);
    String own = listener.toLowerCase(Locale.ROOT) + "." + SECTION;
    AppConfigurationEntry[] modules = sections.getAppConfigurationEntry(own);
    if (modules == null) {
      modules = sections.getAppConfigurationEntry(SECTION);
    }
    if (modules == null) {
      throw rejected(file, "it has no section named %s or %s".formatted(SECTION, own) + ENCODING);
    }
    var texts = new EnumMap<Mechanism, String>(Mechanism.class);
    for (AppConfigurationEntry module : modules) {
      for (Mechanism mechanism : Mechanism.values()) {
        if (module.getLoginModuleName().equals(JaasEntry.moduleOf(mechanism.saslName()))) {
          texts.putIfAbsent(mechanism, JaasEntry.of(module).text());
        }
      }
    }
    if (texts.toString().indexOf('\ufffd') >= 0) {
      throw rejected(file, "an option cannot be decoded" + ENCODING);
    }
    if (texts.isEmpty()) {
      throw rejected(
          file,
          ("it specifies %s, but only Kafka's PlainLoginModule, ScramLoginModule and"
                  + " OAuthBearerLoginModule are supported")
              .formatted(modules[0].getLoginModuleName()));
    }
    return texts;
  }

  private static Configuration load(String file) throws ConfigException {
    try {
      Path path = file.startsWith("file:") ? Path.of(URI.create(file)) : Path.of(file);
      if (!Files.isRegularFile(path) || !Files.isReadable(path)) {
        throw rejected(file, "it does not exist or is not readable by this user");
      }
      return Configuration.getInstance("JavaLoginConfig", new URIParameter(path.toUri()));
    } catch (NoSuchAlgorithmException | IllegalArgumentException e) {
      // The parser's message may contain a password.
      throw rejected(
          file,
          "invalid syntax; values must be quoted, and modules and sections must end with ';'"
              + ENCODING);
    }
  }

  private static ConfigException rejected(String file, String reason) {
    return new ConfigException("cannot use the JAAS file %s (%s): %s".formatted(file, KEY, reason));
  }
}
