package io.dure.cli.client;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.dure.cli.terminal.CommandException;
import io.dure.doctor.Finding;
import io.dure.doctor.Finding.Code;
import io.dure.doctor.Finding.Severity;
import io.dure.doctor.Observations.Reach;
import io.dure.wire.KafkaExchange;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.util.Optional;
import javax.net.ssl.SSLException;

/**
 * Connects to an address as a Kafka client does, step by step: name resolution, connection, first
 * request.
 */
public final class ClientPath {
  private static final int ANSWER_MS = 3_000;

  /** The beginning of a TLS handshake that makes no sense: it is answered with an alert. */
  private static final byte[] TLS_HELLO = {0x16, 3, 1, 0, 5, 1, 0, 0, 1, 0};

  private static final int TLS_ALERT = 0x15;

  private final ClientSockets sockets;

  /** The result of {@link #walk}. */
  public sealed interface End {
    /**
     * It speaks the Kafka protocol.
     *
     * @param certificateEndsMs when its certificate ends, in wall clock time; empty without TLS
     */
    record Kafka(Optional<Long> certificateEndsMs) implements End {}

    record Unresolved() implements End {}

    record Refused(String why) implements End {}

    /** It accepts the connection, but does not answer. */
    record Silent(String why) implements End {}

    record NotKafka() implements End {}

    /** It takes connections with TLS only, and the client does not use it. */
    record NeedsTls() implements End {}

    /** The TLS handshake failed. */
    record TlsFailed(String why) implements End {}
  }

  ClientPath(ClientSockets sockets) {
    this.sockets = sockets;
  }

  public static InetSocketAddress resolve(String address) throws UnknownHostException {
    int colon = address.lastIndexOf(':');
    if (colon < 1 || !address.substring(colon + 1).matches("\\d{1,5}")) {
      throw new CommandException("an address is HOST:PORT, not " + address);
    }
    InetAddress host = InetAddress.getByName(address.substring(0, colon).replaceAll("^\\[|]$", ""));
    return new InetSocketAddress(host, Integer.parseInt(address.substring(colon + 1)));
  }

  public End walk(String address) {
    return walk(address, ANSWER_MS);
  }

  /**
   * @param answerMs how long to wait for the answer
   */
  End walk(String address, int answerMs) {
    InetSocketAddress target;
    try {
      target = resolve(address);
    } catch (UnknownHostException e) {
      return new End.Unresolved();
    }
    End end = greet(target, answerMs);
    return switch (end) {
      case End.Silent _ when !sockets.isTls() && isWeb(target) -> new End.NotKafka();
      case End.NotKafka _ when !sockets.isTls() && isTls(target) -> new End.NeedsTls();
      default -> end;
    };
  }

  /** Returns whether a broker answers at an address. */
  boolean answers(String address, int answerMs) {
    try {
      return greet(resolve(address), answerMs) instanceof End.Kafka;
    } catch (UnknownHostException e) {
      return false;
    }
  }

  private End greet(InetSocketAddress target, int answerMs) {
    Socket plain;
    try {
      plain = ClientSockets.connectPlain(target, answerMs);
    } catch (IOException e) {
      return new End.Refused(String.valueOf(e.getMessage()));
    }
    try (plain;
        Socket socket = sockets.secure(plain, target)) {
      return greet(socket, answerMs);
    } catch (SSLException e) {
      return new End.TlsFailed(String.valueOf(e.getMessage()));
    } catch (IOException e) {
      return new End.Silent(String.valueOf(e.getMessage()));
    }
  }

  /** Sends ApiVersions version 0, the first request of every client, which every broker answers. */
  private static End greet(Socket socket, int answerMs) throws IOException {
    try {
      new KafkaExchange(socket, "").apiVersions();
      return new End.Kafka(ClientSockets.certificateEndsMs(socket));
    } catch (SocketTimeoutException e) {
      return new End.Silent("no answer within " + answerMs + " ms");
    } catch (EOFException | KafkaExchange.NotKafkaException e) {
      return new End.NotKafka();
    }
  }

  /**
   * Returns whether a web server listens there, such as a broker's console. It does not answer a
   * Kafka request, as it waits for the end of a line.
   */
  private static boolean isWeb(InetSocketAddress target) {
    try (Socket socket = ClientSockets.connectPlain(target, ANSWER_MS)) {
      socket.getOutputStream().write("GET / HTTP/1.0\r\n\r\n".getBytes(US_ASCII));
      return new String(socket.getInputStream().readNBytes(5), US_ASCII).equals("HTTP/");
    } catch (IOException silentHereToo) {
      return false;
    }
  }

  private static boolean isTls(InetSocketAddress target) {
    try (Socket socket = ClientSockets.connectPlain(target, ANSWER_MS)) {
      socket.getOutputStream().write(TLS_HELLO);
      return socket.getInputStream().read() == TLS_ALERT;
    } catch (IOException itDoesNotAnswer) {
      return false;
    }
  }

  /** Returns the finding for a bootstrap address; empty if it is fine. */
  public static Optional<Finding> bootstrap(String address, End end) {
    return switch (end) {
      case End.Kafka _ -> Optional.empty();
      case End.Unresolved _ -> found(Code.BOOTSTRAP_UNRESOLVED, address, "");
      case End.Refused refused -> found(Code.BOOTSTRAP_REFUSED, address, refused.why());
      case End.Silent silent -> found(Code.METADATA_SILENT, address, silent.why());
      case End.NotKafka _ -> found(Code.BOOTSTRAP_NOT_KAFKA, address, "");
      case End.NeedsTls _ -> found(Code.BOOTSTRAP_NEEDS_TLS, address, "");
      case End.TlsFailed failed -> found(Code.BOOTSTRAP_TLS_FAILED, address, failed.why());
    };
  }

  private static Optional<Finding> found(Code code, String address, String why) {
    return Optional.of(Finding.of(code, Severity.HIGH, "address", address, "why", why));
  }

  /** Converts the result for the address of a broker. */
  public static Reach reach(End end) {
    return switch (end) {
      case End.Kafka _ -> new Reach.Answers();
      case End.Unresolved _ -> new Reach.Unresolved();
      case End.Refused refused -> new Reach.Silent(refused.why());
      case End.Silent silent -> new Reach.Silent(silent.why());
      case End.NotKafka _ -> new Reach.Somebody("it does not speak the Kafka protocol");
      case End.NeedsTls _, End.TlsFailed _ -> new Reach.Silent(words(end));
    };
  }

  /** Describes the result for people. */
  public static String words(End end) {
    return switch (end) {
      case End.Kafka _ -> "answers";
      case End.Unresolved _ -> "the name is not known here";
      case End.Refused refused -> refused.why();
      case End.Silent silent -> silent.why();
      case End.NotKafka _ -> "does not speak the Kafka protocol";
      case End.NeedsTls _ -> "takes TLS only; see --command-config";
      case End.TlsFailed failed -> "the TLS handshake fails: " + failed.why();
    };
  }
}
