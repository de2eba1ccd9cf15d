package io.dure.net.tls;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** Explains why certificates cannot be used and how to fix the problem. */
final class CredentialsError {
  /** Matches private keys in the legacy {@code openssl} formats, which Kafka cannot read. */
  private static final Pattern OLD_KEY = Pattern.compile("BEGIN (RSA|EC|DSA) PRIVATE KEY");

  private CredentialsError() {}

  static String explain(Map<String, String> settings, Throwable error) {
    if (OLD_KEY.matcher(keyText(settings)).find()) {
      return "the private key is not in PKCS#8 format; convert it with: openssl pkcs8 -topk8"
          + " -nocrypt -in KEY -out NEW-KEY";
    }
    var text = new StringBuilder(String.valueOf(error.getMessage()));
    String last = text.toString();
    for (Throwable cause = error.getCause(); cause != null; cause = cause.getCause()) {
      String message = cause.getMessage();
      if (message != null && !last.contains(message)) {
        text.append(": ").append(message);
        last = message;
      }
    }
    return text.toString();
  }

  private static String keyText(Map<String, String> settings) {
    String inline = settings.getOrDefault("ssl.keystore.key", "");
    Optional<String> file =
        Optional.ofNullable(settings.get("ssl.keystore.location"))
            .filter(_ -> "PEM".equals(settings.get("ssl.keystore.type")));
    if (file.isEmpty()) {
      return inline;
    }
    try {
      return new String(Files.readAllBytes(Path.of(file.get())), StandardCharsets.ISO_8859_1);
    } catch (IOException e) {
      return inline;
    }
  }
}
