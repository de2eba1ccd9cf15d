package io.dure.pki;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.security.GeneralSecurityException;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class CaFileTest {
  private final Certificate ca = TestCertificates.newCa("CN=ca").getCertificate();
  private final String pem = Pem.write(Pem.CERTIFICATE, ca.getEncoded());
  private final String key = Pem.write(Pem.PRIVATE_KEY, new byte[48]);

  CaFileTest() throws GeneralSecurityException {}

  @Test
  void certificateIsFoundHoweverTheFileWasSaved() throws Exception {
    byte[] pkcs7 =
        CertificateFactory.getInstance("X.509").generateCertPath(List.of(ca)).getEncoded("PKCS7");
    // OpenSSL appends the permitted uses to a trusted certificate.
    byte[] trusted = Arrays.copyOf(ca.getEncoded(), ca.getEncoded().length + 2);
    trusted[trusted.length - 2] = 0x30;
    for (String text :
        List.of(
            pem,
            pem.strip(),
            "\uFEFF" + pem.replace("\n", "\r\n"),
            pem.replace("\n", "\r"),
            pem.replace("\n", " "),
            pem.replace("\n", "\\n"),
            pem.indent(4),
            "Bag Attributes\nsubject=CN=Zürich\n" + pem + "\n# the end\n",
            key + pem,
            Pem.write("TRUSTED CERTIFICATE", trusted),
            Pem.write("PKCS7", pkcs7))) {
      for (var charset : List.of(UTF_8, UTF_16)) {
        assertThat(CaFile.parse(text.getBytes(charset))).as(text).containsExactly(ca);
      }
    }
    assertThat(CaFile.parse(ca.getEncoded())).containsExactly(ca);
    assertThat(CaFile.parse(pkcs7)).containsExactly(ca);
  }

  @Test
  void allCertificatesOfABundleAreRead() throws Exception {
    Certificate other = TestCertificates.newCa("CN=other").getCertificate();
    String bundle = pem.strip() + Pem.write(Pem.CERTIFICATE, other.getEncoded());

    assertThat(CaFile.parse(bundle.getBytes(UTF_8))).containsExactly(ca, other);
  }

  @Test
  void fileWithoutAnIntactCertificateIsRejected() {
    for (String text : List.of("", "text", key, pem.substring(0, 200))) {
      assertThatThrownBy(() -> CaFile.parse(text.getBytes(UTF_8)))
          .hasMessage("the file contains no complete certificate");
    }
    String damaged = pem.substring(0, 100) + pem.substring(140);
    assertThatThrownBy(() -> CaFile.parse(damaged.getBytes(UTF_8)))
        .hasMessage("a certificate in the file is damaged");
  }

  @Test
  void utf16WithoutItsMarkIsRejectedWithTheCause() {
    assertThatThrownBy(() -> CaFile.parse(pem.getBytes(UTF_16LE))).hasMessageContaining("UTF-8");
  }
}
