package io.dure.mirror.link;

import io.dure.base.Endpoint;
import io.dure.model.MirrorSource;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Validates and reads the address and the settings of a mirror's source. The settings come from a
 * client, so none of them can name a file or a class. No message contains a setting's value.
 */
public final class SourceSettings {
  public static final String TRUSTED_CERTIFICATES = "ssl.truststore.certificates";
  public static final String KEY = "ssl.keystore.key";
  public static final String TRUSTSTORE_TYPE = "ssl.truststore.type";
  public static final String KEYSTORE_TYPE = "ssl.keystore.type";

  private static final String PROTOCOL = "security.protocol";
  private static final String CHAIN = "ssl.keystore.certificate.chain";
  private static final String IDENTIFICATION = "ssl.endpoint.identification.algorithm";
  private static final Set<String> TLS_KEYS =
      Set.of(
          TRUSTED_CERTIFICATES,
          TRUSTSTORE_TYPE,
          KEY,
          CHAIN,
          KEYSTORE_TYPE,
          IDENTIFICATION,
          "ssl.key.password",
          "ssl.protocol",
          "ssl.enabled.protocols",
          "ssl.cipher.suites");

  private static final int MAX_ADDRESSES = 32;
  private static final int MAX_BOOTSTRAP_CHARS = 10_000;
  private static final int MAX_SETTINGS_CHARS = 256 << 10;
  private static final Pattern HOST = Pattern.compile("[\\w.:%-]{1,255}");
  private static final Pattern ADDRESS = Pattern.compile("(?:\\[(.+)]|([^:]+)):(\\d{1,5})");

  /** A malformed line of a properties file can turn a password into a key. */
  private static final Pattern SETTING_NAME = Pattern.compile("[a-z]{2,20}(\\.[a-z]{1,20}){1,8}");

  private SourceSettings() {}

  /** Returns the reason for which a mirror cannot use this source, if there is one. */
  public static Optional<String> rejection(MirrorSource source) {
    if (bootstrap(source).isEmpty()) {
      return Optional.of(
          "The source's address must be a comma-separated list of 1 to %d HOST:PORT pairs."
              .formatted(MAX_ADDRESSES));
    }
    Map<String, String> settings = source.settings();
    if (settings.values().stream().mapToLong(String::length).sum() > MAX_SETTINGS_CHARS) {
      return Optional.of(
          "The source's settings exceed %d KiB. Remove the certificates that the source does not need."
              .formatted(MAX_SETTINGS_CHARS >> 10));
    }
    for (String key : settings.keySet()) {
      if (!key.equals(PROTOCOL) && !TLS_KEYS.contains(key) && !SourceLogins.KEYS.contains(key)) {
        return Optional.of(
            ("%s is not supported for a mirror's source. Only TLS and SASL settings that name no"
                    + " file or class are accepted, with keys and certificates in PEM format.")
                .formatted(SETTING_NAME.matcher(key).matches() ? key : "One of the settings"));
      }
    }
    if (!Set.of("PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL").contains(protocol(source))) {
      return Optional.of(PROTOCOL + " must be PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL.");
    }
    return tlsRejection(settings)
        .or(() -> usesSasl(source) ? SourceLogins.rejection(settings) : Optional.empty());
  }

  private static Optional<String> tlsRejection(Map<String, String> settings) {
    for (String key : List.of(TRUSTSTORE_TYPE, KEYSTORE_TYPE)) {
      if (!settings.getOrDefault(key, "PEM").strip().equalsIgnoreCase("PEM")) {
        return Optional.of(key + " must be PEM.");
      }
    }
    for (String key : List.of(TRUSTED_CERTIFICATES, KEY, CHAIN)) {
      if (settings.containsKey(key) && !settings.getOrDefault(key, "").contains("-----BEGIN ")) {
        return Optional.of(key + " must be in PEM format.");
      }
    }
    if (settings.containsKey(KEY) != settings.containsKey(CHAIN)) {
      return Optional.of("Specify both %s and %s, or neither.".formatted(KEY, CHAIN));
    }
    return settings.getOrDefault(IDENTIFICATION, "").strip().matches("(?i)(https)?")
        ? Optional.empty()
        : Optional.of(IDENTIFICATION + " must be https or empty.");
  }

  /** Returns the bootstrap addresses, or an empty list if any of them is invalid. */
  public static List<Endpoint> bootstrap(MirrorSource source) {
    if (source.bootstrap().length() > MAX_BOOTSTRAP_CHARS) {
      return List.of();
    }
    List<Optional<Endpoint>> addresses =
        Arrays.stream(source.bootstrap().split(",", -1)).map(SourceSettings::address).toList();
    return addresses.size() <= MAX_ADDRESSES && addresses.stream().allMatch(Optional::isPresent)
        ? addresses.stream().flatMap(Optional::stream).distinct().toList()
        : List.of();
  }

  private static Optional<Endpoint> address(String text) {
    Matcher parts = ADDRESS.matcher(text.strip());
    return parts.matches()
        ? endpoint(
            parts.group(1) != null ? parts.group(1) : parts.group(2),
            Integer.parseInt(parts.group(3)))
        : Optional.empty();
  }

  /** Returns the address of a source's broker, or empty if the host or the port is invalid. */
  public static Optional<Endpoint> endpoint(String host, int port) {
    String bare =
        host.startsWith("[") && host.endsWith("]") ? host.substring(1, host.length() - 1) : host;
    return HOST.matcher(bare).matches() && port >= 1 && port <= 65_535
        ? Optional.of(new Endpoint(bare, port))
        : Optional.empty();
  }

  public static boolean usesTls(MirrorSource source) {
    return protocol(source).endsWith("SSL");
  }

  /** Returns the SASL credentials of a valid source, or empty if it does not use SASL. */
  public static Optional<SourceLogin> login(MirrorSource source) {
    return usesSasl(source) ? Optional.of(SourceLogins.read(source.settings())) : Optional.empty();
  }

  private static boolean usesSasl(MirrorSource source) {
    return protocol(source).startsWith("SASL_");
  }

  private static String protocol(MirrorSource source) {
    return source.settings().getOrDefault(PROTOCOL, "PLAINTEXT").strip().toUpperCase(Locale.ROOT);
  }
}
