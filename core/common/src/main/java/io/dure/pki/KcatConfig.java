package io.dure.pki;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;

/** Formats a login as a librdkafka configuration file, which {@code kcat -F} reads. */
public final class KcatConfig {
  public static final String SUFFIX = ".kcat";

  /** kcat reads lines into a buffer of 512 bytes, which also holds the line break and a zero. */
  private static final int MAX_LINE_BYTES = 510;

  private KcatConfig() {}

  /**
   * Returns the text of the file. It selects PLAIN if the listener supports it over TLS, because
   * librdkafka before 2.6.1 cannot authenticate with SCRAM.
   *
   * @param certificates the file with the trusted certificates
   */
  public static String of(ClientLogin login, Path certificates) {
    Map<String, String> settings = new LinkedHashMap<>();
    settings.put("bootstrap.servers", login.bootstrap());
    settings.put("security.protocol", login.protocol());
    settings.put(
        "sasl.mechanism", login.isTls() && login.supportsPlain() ? "PLAIN" : login.mechanism());
    settings.put("sasl.username", login.user());
    settings.put("sasl.password", login.password());
    if (login.trusted().isPresent()) {
      settings.put("ssl.ca.location", certificates.toAbsolutePath().normalize().toString());
    }
    if (login.isTls()) {
      // Before librdkafka 2.0, the default is not to verify the host name.
      settings.put("ssl.endpoint.identification.algorithm", login.checksHost() ? "https" : "none");
    }
    var text = new StringBuilder("# Anyone who can read this file can authenticate as its user.\n");
    settings.forEach((key, value) -> text.append(line(key, value)).append('\n'));
    // A build of kcat without Avro rejects a file that has a setting of the registry.
    login
        .registry()
        .ifPresent(urls ->
            text.append("# To decode Avro, add -s value=avro -r ")
                .append(urls.replaceFirst(",.*", "").replace("://", "://USER:PASSWORD@"))
                .append('\n'));
    return text.toString();
  }

  /** The format has no quoting, so a value that kcat would misread is replaced with a comment. */
  private static String line(String key, String value) {
    String line = key + "=" + value;
    boolean isReadable =
        value.equals(value.strip())
            && value.chars().noneMatch(Character::isISOControl)
            && line.getBytes(StandardCharsets.UTF_8).length <= MAX_LINE_BYTES;
    return isReadable
        ? line
        : "# This file cannot represent the value of %1$s; pass it with -X %1$s=VALUE."
            .formatted(key);
  }
}
