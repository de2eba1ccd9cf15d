import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/**
 * Writes a trust store with the CAs of this JDK and those in a PEM file: {@code TrustStore PEM
 * STORE}. The format is JKS, which can be read without a password.
 */
final class TrustStore {
  private TrustStore() {}

  public static void main(String[] args) throws IOException, GeneralSecurityException {
    var factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    factory.init((KeyStore) null);
    var defaults = (X509TrustManager) factory.getTrustManagers()[0];
    List<Certificate> authorities = new ArrayList<>(List.of(defaults.getAcceptedIssuers()));
    try (var pem = Files.newInputStream(Path.of(args[0]))) {
      authorities.addAll(CertificateFactory.getInstance("X.509").generateCertificates(pem));
    } catch (GeneralSecurityException e) {
      System.err.println(
          "warning: Maven does not use the CAs in " + args[0] + ": " + e.getMessage());
      System.exit(1);
    }
    var store = KeyStore.getInstance("JKS");
    store.load(null, null);
    for (Certificate authority : authorities) {
      store.setCertificateEntry("ca-" + store.size(), authority);
    }
    // Another build may be reading the previous store.
    Path target = Path.of(args[1]);
    Path written = Files.createTempFile(Files.createDirectories(target.getParent()), "trust", null);
    try (var out = Files.newOutputStream(written)) {
      store.store(out, new char[0]);
    }
    Files.move(written, target, StandardCopyOption.ATOMIC_MOVE);
  }
}
