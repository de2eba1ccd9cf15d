package io.dure.pki;

import io.dure.text.TextInput;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;

/**
 * Reads the CA certificates in a file that an operator provides: PEM or DER, also as a PKCS #7
 * bundle. Text and keys around PEM blocks are ignored.
 */
public final class CaFile {
  private static final int MAX_BYTES = 4 << 20;
  private static final List<String> LABELS =
      List.of(Pem.CERTIFICATE, "TRUSTED CERTIFICATE", "X509 CERTIFICATE");

  private CaFile() {}

  /**
   * Returns trust managers that accept only the CAs in a file.
   *
   * @throws GeneralSecurityException with the reason as a phrase, which does not quote the content
   */
  public static TrustManager[] trustManagers(String file) throws GeneralSecurityException {
    var store = KeyStore.getInstance(KeyStore.getDefaultType());
    try (InputStream in = Files.newInputStream(Path.of(file))) {
      store.load(null, null);
      for (Certificate certificate : parse(in.readNBytes(MAX_BYTES + 1))) {
        store.setCertificateEntry("ca" + store.size(), certificate);
      }
    } catch (NoSuchFileException e) {
      throw new GeneralSecurityException("no such file", e);
    } catch (AccessDeniedException e) {
      throw new GeneralSecurityException("permission denied", e);
    } catch (IOException | InvalidPathException e) {
      throw new GeneralSecurityException(e.getMessage(), e);
    }
    var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(store);
    return trust.getTrustManagers();
  }

  static List<Certificate> parse(byte[] bytes) throws IOException, GeneralSecurityException {
    if (bytes.length > MAX_BYTES) {
      throw new GeneralSecurityException("the file is larger than 4 MiB");
    }
    // A value copied from JSON has escaped line breaks.
    String text = TextInput.decode(bytes).replaceAll("\\\\[rn]", "");
    var factory = CertificateFactory.getInstance("X.509");
    List<Certificate> found = new ArrayList<>();
    boolean isPem = text.contains("-----BEGIN ");
    try {
      for (String label : LABELS) {
        for (byte[] block : Pem.readAll(text, label)) {
          found.add(Certificates.read(block));
        }
      }
      for (byte[] bundle : isPem ? Pem.readAll(text, "PKCS7") : List.of(bytes)) {
        found.addAll(factory.generateCertificates(new ByteArrayInputStream(bundle)));
      }
    } catch (CertificateException | IllegalArgumentException e) {
      if (isPem) {
        throw new GeneralSecurityException("a certificate in the file is damaged", e);
      }
    }
    if (found.isEmpty()) {
      throw new GeneralSecurityException(
          text.indexOf(TextInput.UNDECODABLE) < 0
              ? "the file contains no complete certificate"
              : "the file is neither a certificate in DER format nor text in UTF-8");
    }
    return found;
  }
}
