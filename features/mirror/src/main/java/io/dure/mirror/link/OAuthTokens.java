package io.dure.mirror.link;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.dure.text.ErrorText;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URLEncoder;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/**
 * Requests OAuth tokens with the client credentials grant (RFC 6749), and reuses them briefly. No
 * message contains the endpoint's URL or its response. Thread-safe.
 */
final class OAuthTokens {
  private static final int TIMEOUT_MS = 10_000;
  private static final int MAX_RESPONSE_BYTES = 64 << 10;
  private static final int MAX_REUSE_SECONDS = 60;

  private final Optional<String> trustedCertificates;

  // Guarded by this.
  private String token = "";
  private long reuseUntilMs;

  /** Trusts the given PEM certificates in addition to the JVM's certificate authorities. */
  OAuthTokens(Optional<String> trustedCertificates) {
    this.trustedCertificates = trustedCertificates;
  }

  /** Returns a token. Blocks. */
  @SuppressWarnings("UnusedException") // it may quote the URL or the response
  synchronized String get(SourceLogin.OAuth login) throws LinkFailure {
    long nowMs = NetworkLink.nowMs();
    if (nowMs < reuseUntilMs) {
      return token;
    }
    try {
      JsonNode response = new ObjectMapper().readTree(request(login));
      token = response.path("access_token").asText("");
      if (!token.matches("[!-~]++")) {
        throw new LinkFailure("the response contains no access token");
      }
      long lifetimeSeconds = response.path("expires_in").asLong(MAX_REUSE_SECONDS);
      reuseUntilMs = nowMs + 1_000L * Math.clamp(lifetimeSeconds / 2, 0, MAX_REUSE_SECONDS);
      return token;
    } catch (IOException | GeneralSecurityException | RuntimeException e) {
      throw new LinkFailure("cannot obtain a token from the OAuth token endpoint: " + reason(e));
    }
  }

  private static String reason(Exception error) {
    return switch (error) {
      case LinkFailure _ -> ErrorText.of(error);
      case UnknownHostException _ -> "its host name cannot be resolved on this broker";
      case java.net.SocketTimeoutException _ -> "the request timed out";
      case java.net.SocketException _ -> "the connection was refused or closed";
      default -> FailureReasons.ofTls(error).orElse("its URL or its response is invalid");
    };
  }

  private byte[] request(SourceLogin.OAuth login) throws IOException, GeneralSecurityException {
    var http = (HttpURLConnection) URI.create(login.tokenUrl()).toURL().openConnection();
    try {
      if (http instanceof HttpsURLConnection https && trustedCertificates.isPresent()) {
        https.setSSLSocketFactory(sockets(trustedCertificates.get()));
      }
      String credentials =
          login.urlEncoded()
              ? encode(login.clientId()) + ":" + encode(login.clientSecret())
              : login.clientId() + ":" + login.clientSecret();
      String form =
          "grant_type=client_credentials"
              + (login.scope().isEmpty() ? "" : "&scope=" + encode(login.scope()));
      http.setRequestMethod("POST");
      http.setInstanceFollowRedirects(false);
      http.setConnectTimeout(TIMEOUT_MS);
      http.setReadTimeout(TIMEOUT_MS);
      http.setRequestProperty("Accept", "application/json");
      http.setRequestProperty("Content-Type", "application/x-www-form-urlencoded");
      http.setRequestProperty(
          "Authorization",
          "Basic "
              + Base64.getEncoder().encodeToString(credentials.getBytes(StandardCharsets.UTF_8)));
      http.setDoOutput(true);
      try (OutputStream out = http.getOutputStream()) {
        out.write(form.getBytes(StandardCharsets.UTF_8));
      }
      int status = http.getResponseCode();
      if (status != HttpURLConnection.HTTP_OK && status != HttpURLConnection.HTTP_CREATED) {
        throw new LinkFailure(
            "HTTP status %d; check the URL, the client ID, the secret and the scope"
                .formatted(status));
      }
      try (InputStream in = http.getInputStream()) {
        return in.readNBytes(MAX_RESPONSE_BYTES);
      }
    } finally {
      http.disconnect();
    }
  }

  private static String encode(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8);
  }

  private static SSLSocketFactory sockets(String pem) throws IOException, GeneralSecurityException {
    var certificates =
        new ArrayList<Certificate>(
            CertificateFactory.getInstance("X.509")
                .generateCertificates(
                    new ByteArrayInputStream(pem.getBytes(StandardCharsets.UTF_8))));
    var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init((KeyStore) null);
    certificates.addAll(
        List.of(((X509TrustManager) trust.getTrustManagers()[0]).getAcceptedIssuers()));
    KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
    store.load(null, null);
    for (int i = 0; i < certificates.size(); i++) {
      store.setCertificateEntry("ca-" + i, certificates.get(i));
    }
    trust.init(store);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, trust.getTrustManagers(), null);
    return context.getSocketFactory();
  }
}
