package io.dure.pki;

import java.io.IOException;
import java.io.StringReader;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The certificates that a client trusts by one of its files. */
public final class ClientTrust {
  /** The setting of Kafka's clients that holds certificates themselves. */
  static final String KEY = "ssl.truststore.certificates";

  /** Where it begins in a properties file. */
  private static final Pattern SETTING =
      Pattern.compile("(?m)^[ \\t]*ssl\\.truststore\\.certificates[ \\t]*[=:]");

  private ClientTrust() {}

  /**
   * Returns the file's text with these certificates in place of those of clusters made by {@code
   * --secure}; certificates of others stay. Empty if the text has no certificates.
   *
   * @param text of a properties file for Kafka's clients, or PEM
   * @param certificates those of the cluster's authorities, as PEM text
   */
  public static Optional<String> renew(String text, String certificates) {
    Matcher setting = SETTING.matcher(text);
    if (setting.find()) {
      int end = endOfSetting(text, setting.start());
      String renewed = certificates + others(valueOf(text.substring(setting.start(), end)));
      return Optional.of(
          text.substring(0, setting.start())
              + KEY
              + "="
              + ClientLogin.escaped(renewed.strip())
              + text.substring(end));
    }
    return text.stripLeading().startsWith("-----BEGIN CERTIFICATE-----")
        ? Optional.of(certificates + others(text))
        : Optional.empty();
  }

  /** A backslash at the end of a line makes the next one a part of the setting. */
  private static int endOfSetting(String text, int start) {
    int end = text.indexOf('\n', start);
    while (end > 0 && text.charAt(text.charAt(end - 1) == '\r' ? end - 2 : end - 1) == '\\') {
      end = text.indexOf('\n', end + 1);
    }
    return end < 0 ? text.length() : end;
  }

  private static String valueOf(String setting) {
    var properties = new Properties();
    try {
      properties.load(new StringReader(setting));
    } catch (IOException e) {
      throw new IllegalStateException("a string can be read", e);
    }
    return properties.getProperty(KEY, "");
  }

  /** Returns the certificates that are not by a cluster's own authority. */
  private static String others(String pem) {
    var others = new StringBuilder();
    for (byte[] each : Pem.readAll(pem, Pem.CERTIFICATE)) {
      if (!isOfCluster(each)) {
        others.append(Pem.write(Pem.CERTIFICATE, each));
      }
    }
    return others.toString();
  }

  private static boolean isOfCluster(byte[] certificate) {
    try {
      X509Certificate read = Certificates.read(certificate);
      return read.getSubjectX500Principal().getName().startsWith(ClusterAuthority.SUBJECT);
    } catch (GeneralSecurityException unreadable) {
      return false;
    }
  }
}
