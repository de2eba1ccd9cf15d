package io.dure.pki;

import java.io.IOException;
import java.io.StringReader;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Updates the trusted certificates in a client's file. */
public final class ClientTrust {
  /** The Kafka client setting that contains certificates inline. */
  static final String KEY = "ssl.truststore.certificates";

  private ClientTrust() {}

  /**
   * Returns the file's text with the CA certificates created by {@code --secure} replaced by the
   * given ones. Other certificates are kept. Returns empty if the text contains no certificates.
   *
   * @param text a properties file for Kafka's clients, or PEM text
   * @param certificates the certificates of the cluster's CAs, as PEM text
   */
  public static Optional<String> renew(String text, String certificates) {
    Optional<String> renewed = renew(text, KEY, certificates);
    if (renewed.isPresent()) {
      return renew(renewed.get(), ClientLogin.REGISTRY + KEY, certificates).or(() -> renewed);
    }
    return text.stripLeading().startsWith("-----BEGIN CERTIFICATE-----")
        ? Optional.of(certificates + others(text))
        : Optional.empty();
  }

  private static Optional<String> renew(String text, String key, String certificates) {
    Matcher setting =
        Pattern.compile("(?m)^[ \\t]*" + Pattern.quote(key) + "[ \\t]*[=:]").matcher(text);
    if (!setting.find()) {
      return Optional.empty();
    }
    int end = endOfSetting(text, setting.start());
    String old = valueOf(text.substring(setting.start(), end), key);
    String others = others(old);
    if (!key.equals(KEY)
        && Pem.readAll(old, Pem.CERTIFICATE).stream().noneMatch(ClientTrust::isClusterCa)) {
      return Optional.empty(); // the certificates of another registry
    }
    return Optional.of(
        text.substring(0, setting.start())
            + key
            + "="
            + ClientLogin.escaped((certificates + others).strip())
            + text.substring(end));
  }

  /**
   * Returns the end of the setting. A backslash at the end of a line continues it on the next line.
   */
  private static int endOfSetting(String text, int start) {
    int end = text.indexOf('\n', start);
    while (end > 0 && text.charAt(text.charAt(end - 1) == '\r' ? end - 2 : end - 1) == '\\') {
      end = text.indexOf('\n', end + 1);
    }
    return end < 0 ? text.length() : end;
  }

  private static String valueOf(String setting, String key) {
    var properties = new Properties();
    try {
      properties.load(new StringReader(setting));
    } catch (IOException e) {
      throw new IllegalStateException("cannot read properties from a string", e);
    }
    return properties.getProperty(key, "");
  }

  /** Returns the certificates that do not belong to a Dure cluster CA. */
  private static String others(String pem) {
    var others = new StringBuilder();
    for (byte[] each : Pem.readAll(pem, Pem.CERTIFICATE)) {
      if (!isClusterCa(each)) {
        others.append(Pem.write(Pem.CERTIFICATE, each));
      }
    }
    return others.toString();
  }

  private static boolean isClusterCa(byte[] certificate) {
    try {
      X509Certificate read = Certificates.read(certificate);
      return read.getSubjectX500Principal().getName().startsWith(ClusterCa.SUBJECT);
    } catch (GeneralSecurityException e) {
      return false;
    }
  }
}
