package io.dure.cli.client;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.dure.cli.terminal.CommandException;
import io.dure.client.KafkaExchange;
import io.dure.doctor.Finding;
import io.dure.doctor.Finding.Code;
import io.dure.doctor.Finding.Severity;
import io.dure.doctor.Observations.Reachability;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;

/**
 * Probes an address in the same steps as a Kafka client: name resolution, connection, first
 * request.
 */
public final class ConnectionProbe {
  private static final int RESPONSE_TIMEOUT_MS = 3_000;

  /** The time that other brokers have to respond after the first. */
  private static final int GRACE_MS = 200;

  /** A frozen broker costs this time in addition, because it may be a web server. */
  private static final int WEB_TIMEOUT_MS = 1_000;

  /** A malformed TLS handshake message, to which a TLS server responds with an alert. */
  private static final byte[] TLS_HELLO = {0x16, 3, 1, 0, 5, 1, 0, 0, 1, 0};

  private static final int TLS_ALERT = 0x15;

  private static final String CLOSED =
      "the connection was closed without a response; a broker does this at a connection limit"
          + " (max.connections, max.connections.per.ip) and while it has withdrawn, for example"
          + " because of a stalled disk";

  private final ClientSockets sockets;

  /** The result of {@link #probe}. */
  public sealed interface Result {
    /**
     * The server uses the Kafka protocol.
     *
     * @param certificateExpiryMs the expiration time of its certificate, in wall clock time; empty
     *     without TLS
     */
    record Kafka(Optional<Long> certificateExpiryMs) implements Result {}

    record Unresolved() implements Result {}

    record Rejected(String reason) implements Result {}

    /** The server accepts the connection but does not respond. */
    record Unresponsive(String reason) implements Result {}

    /** The server accepts the connection and closes it without a response. */
    record Closed() implements Result {}

    record NotKafka() implements Result {}

    /** The server requires TLS, but the client is not configured to use it. */
    record NeedsTls() implements Result {}

    /** The TLS handshake failed. */
    record TlsFailed(String reason) implements Result {}
  }

  ConnectionProbe(ClientSockets sockets) {
    this.sockets = sockets;
  }

  public static InetSocketAddress resolve(String address) throws UnknownHostException {
    int colon = address.lastIndexOf(':');
    if (colon < 1 || !address.substring(colon + 1).matches("\\d{1,5}")) {
      throw new CommandException("expected an address of the form HOST:PORT, but got " + address);
    }
    InetAddress host = InetAddress.getByName(address.substring(0, colon).replaceAll("^\\[|]$", ""));
    return new InetSocketAddress(host, Integer.parseInt(address.substring(colon + 1)));
  }

  /**
   * @param timeoutMs the response timeout
   */
  public Result probe(String address, int timeoutMs) {
    InetSocketAddress target;
    try {
      target = resolve(address);
    } catch (UnknownHostException e) {
      return new Result.Unresolved();
    }
    Result end = sendApiVersions(target, timeoutMs);
    return switch (end) {
      case Result.Unresponsive _ when !sockets.isTls() && isWeb(target) -> new Result.NotKafka();
      case Result.NotKafka _ when !sockets.isTls() && isTls(target) -> new Result.NeedsTls();
      case Result.Closed _ when !sockets.isTls() && isTls(target) -> new Result.NeedsTls();
      default -> end;
    };
  }

  /**
   * Probes the addresses at once, and returns the results in their order. After the first response
   * of a broker, it waits only briefly, and omits the addresses that have no result yet.
   */
  Map<String, Result> probeAll(List<String> addresses, int timeoutMs) {
    var responded = new CompletableFuture<Void>();
    Map<String, CompletableFuture<Result>> probes = new LinkedHashMap<>();
    for (String address : addresses) {
      var probe =
          CompletableFuture.supplyAsync(
              () -> probe(address, timeoutMs), Thread::startVirtualThread);
      probes.put(address, probe);
      var _ =
          probe.thenAccept(it -> {
            if (it instanceof Result.Kafka) {
              var _ = responded.completeOnTimeout(null, GRACE_MS, TimeUnit.MILLISECONDS);
            }
          });
    }
    var all = CompletableFuture.allOf(probes.values().toArray(CompletableFuture<?>[]::new));
    try {
      CompletableFuture.anyOf(responded, all).join();
      probes.values().removeIf(it -> !it.isDone());
      Map<String, Result> results = new LinkedHashMap<>();
      probes.forEach((address, probe) -> results.put(address, probe.join()));
      return results;
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }

  /** Returns the addresses at which a broker has responded. */
  static List<String> responding(Map<String, Result> results) {
    return results.keySet().stream().filter(it -> results.get(it) instanceof Result.Kafka).toList();
  }

  /** Returns whether a broker responds at the given address. */
  boolean isReachable(String address, int timeoutMs) {
    try {
      return sendApiVersions(resolve(address), timeoutMs) instanceof Result.Kafka;
    } catch (UnknownHostException e) {
      return false;
    }
  }

  private Result sendApiVersions(InetSocketAddress target, int timeoutMs) {
    Socket plain;
    try {
      plain = KafkaExchange.connect(target, timeoutMs);
    } catch (IOException e) {
      return new Result.Rejected(String.valueOf(e.getMessage()));
    }
    try (plain;
        Socket socket = sockets.secure(plain, target)) {
      return sendApiVersions(socket, timeoutMs);
    } catch (SSLException e) {
      return new Result.TlsFailed(String.valueOf(e.getMessage()));
    } catch (SocketException e) {
      // A server that closes a connection with unread data resets it.
      return new Result.Closed();
    } catch (IOException e) {
      return new Result.Unresponsive(String.valueOf(e.getMessage()));
    }
  }

  /**
   * Sends ApiVersions version 0, which is the first request of every client and is supported by
   * every broker.
   */
  private static Result sendApiVersions(Socket socket, int timeoutMs) throws IOException {
    try {
      new KafkaExchange(socket, "").apiVersions();
      return new Result.Kafka(ClientSockets.certificateExpiryMs(socket));
    } catch (SocketTimeoutException e) {
      return new Result.Unresponsive("no response within " + timeoutMs + " ms");
    } catch (EOFException e) {
      return new Result.Closed();
    } catch (KafkaExchange.NotKafkaException e) {
      return new Result.NotKafka();
    }
  }

  /**
   * Returns whether the target is a web server, such as a broker's console. A web server does not
   * respond to a Kafka request because it waits for a line terminator.
   */
  private static boolean isWeb(InetSocketAddress target) {
    try (Socket socket = KafkaExchange.connect(target, WEB_TIMEOUT_MS)) {
      socket.getOutputStream().write("GET / HTTP/1.0\r\n\r\n".getBytes(US_ASCII));
      return new String(socket.getInputStream().readNBytes(5), US_ASCII).equals("HTTP/");
    } catch (IOException noResponse) {
      return false;
    }
  }

  private static boolean isTls(InetSocketAddress target) {
    try (Socket socket = KafkaExchange.connect(target, RESPONSE_TIMEOUT_MS)) {
      socket.getOutputStream().write(TLS_HELLO);
      return socket.getInputStream().read() == TLS_ALERT;
    } catch (IOException noResponse) {
      return false;
    }
  }

  /** Returns the finding for a bootstrap address, or empty if the probe succeeded. */
  public static Optional<Finding> bootstrap(String address, Result end) {
    return switch (end) {
      case Result.Kafka _ -> Optional.empty();
      case Result.Unresolved _ -> found(Code.BOOTSTRAP_UNRESOLVED, address, "");
      case Result.Rejected rejected -> found(Code.BOOTSTRAP_REFUSED, address, rejected.reason());
      case Result.Unresponsive silent -> found(Code.METADATA_SILENT, address, silent.reason());
      case Result.Closed _ -> found(Code.METADATA_SILENT, address, CLOSED);
      case Result.NotKafka _ -> found(Code.BOOTSTRAP_NOT_KAFKA, address, "");
      case Result.NeedsTls _ -> found(Code.BOOTSTRAP_NEEDS_TLS, address, "");
      case Result.TlsFailed failed -> found(Code.BOOTSTRAP_TLS_FAILED, address, failed.reason());
    };
  }

  private static Optional<Finding> found(Code code, String address, String reason) {
    return Optional.of(Finding.of(code, Severity.HIGH, "address", address, "why", reason));
  }

  /** Converts the probe result for a broker's advertised address. */
  public static Reachability reach(Result end) {
    return switch (end) {
      case Result.Kafka _ -> new Reachability.Reachable();
      case Result.Unresolved _ -> new Reachability.Unresolved();
      case Result.Rejected rejected -> new Reachability.Unreachable(rejected.reason());
      case Result.Unresponsive silent -> new Reachability.Unresponsive(silent.reason());
      case Result.Closed _ -> new Reachability.Unresponsive(CLOSED);
      case Result.NotKafka _ -> new Reachability.WrongServer("it does not use the Kafka protocol");
      case Result.NeedsTls _, Result.TlsFailed _ -> new Reachability.Unreachable(describe(end));
    };
  }

  /** Returns a human-readable description of the result. */
  public static String describe(Result end) {
    return switch (end) {
      case Result.Kafka _ -> "reachable";
      case Result.Unresolved _ -> "cannot resolve the host name";
      case Result.Rejected rejected -> rejected.reason();
      case Result.Unresponsive silent -> silent.reason();
      case Result.Closed _ -> CLOSED;
      case Result.NotKafka _ -> "not a Kafka port";
      case Result.NeedsTls _ -> "requires TLS; see --command-config";
      case Result.TlsFailed failed -> "TLS handshake failed: " + failed.reason();
    };
  }
}
