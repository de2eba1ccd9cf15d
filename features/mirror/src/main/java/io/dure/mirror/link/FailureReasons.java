package io.dure.mirror.link;

import io.dure.text.ErrorText;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/** Describes the failures of connections to a source, with their likely causes. */
final class FailureReasons {
  static final String DISCONNECTED = "the connection was closed";

  private static final int MAX_CAUSES = 10;

  private FailureReasons() {}

  static String of(Throwable error, ConnectionStage stage) {
    if (error instanceof LinkFailure) {
      return ErrorText.of(error);
    }
    if (error instanceof UnknownHostException) {
      return "the host name cannot be resolved on this broker";
    }
    // A TLS socket wraps the end of its stream in an SSLException.
    Throwable root = causes(error).getLast();
    if (error instanceof IOException
        && (root instanceof EOFException || root instanceof SocketException)) {
      return ofSocket(root, stage);
    }
    return ofTls(error)
        .orElseGet(() -> error instanceof IOException ? ofSocket(error, stage) : detail(error));
  }

  private static String ofSocket(Throwable error, ConnectionStage stage) {
    return switch (stage) {
      case LOOKUP, CONNECT -> "cannot connect: " + detail(error).toLowerCase(Locale.ROOT);
      case TLS ->
          "the connection was closed during the TLS handshake; if the listener does not use TLS,"
              + " set security.protocol to PLAINTEXT or SASL_PLAINTEXT";
      case VERSIONS ->
          "the connection was closed before the first response; check security.protocol, and"
              + " whether the listener requires a client certificate";
      case LOGIN ->
          "the connection was closed during authentication; check sasl.mechanism and the credentials";
      case IDENTIFY ->
          "the connection was closed at the first request; if the listener requires SASL, set"
              + " security.protocol to SASL_SSL or SASL_PLAINTEXT";
      case READY -> DISCONNECTED;
    };
  }

  /** Returns the reason if the error was caused by TLS. */
  static Optional<String> ofTls(Throwable error) {
    List<Throwable> causes = causes(error);
    if (causes.stream().noneMatch(SSLException.class::isInstance)) {
      return Optional.empty();
    }
    String detail = detail(causes.getLast());
    if (causes.getLast() instanceof CertificateExpiredException
        || causes.getLast() instanceof CertificateNotYetValidException) {
      return Optional.of("the server's certificate has expired or is not yet valid: " + detail);
    }
    if (causes.stream().anyMatch(CertificateException.class::isInstance)) {
      return Optional.of(
          detail.startsWith("No subject alternative") || detail.startsWith("No name matching")
              ? "the server's certificate is not valid for this host name; use a name from the"
                  + " certificate"
              : "the server's certificate is not trusted; add its CA to the truststore in the"
                  + " source's settings");
    }
    if (detail.contains("Unrecognized") || detail.contains("Unsupported or unrecognized")) {
      return Optional.of(
          "the server does not use TLS; set security.protocol to PLAINTEXT or SASL_PLAINTEXT");
    }
    return Optional.of(
        detail.contains("alert")
                && (detail.contains("certificate") || detail.contains("unknown_ca"))
            ? "the server requires a client certificate that it trusts; check the keystore in the"
                + " source's settings"
            : "TLS failed: " + detail);
  }

  static String ofTimeout(ConnectionStage stage) {
    return switch (stage) {
      case LOOKUP -> "timed out while resolving the host name or requesting an OAuth token";
      case CONNECT -> "timed out while connecting; check the address and the firewall";
      case TLS ->
          "timed out during the TLS handshake; the broker may be frozen or overloaded, or the"
              + " listener may not use TLS";
      case VERSIONS ->
          "timed out waiting for the first response; unless the broker is frozen or overloaded,"
              + " check security.protocol, and that this is the address of a Kafka listener";
      case LOGIN -> "timed out during authentication";
      case IDENTIFY, READY -> "the request timed out";
    };
  }

  private static List<Throwable> causes(Throwable error) {
    return Stream.iterate(error, Objects::nonNull, Throwable::getCause).limit(MAX_CAUSES).toList();
  }

  private static String detail(Throwable error) {
    return "%.200s".formatted(ErrorText.of(error));
  }
}
