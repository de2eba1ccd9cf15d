package io.dure.it.backup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.dure.s3.S3Server;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** An HTTP proxy in front of an {@link S3Server} that makes requests fail. Thread-safe. */
public final class S3Proxy implements AutoCloseable {
  public sealed interface Action {}

  public enum Fault implements Action {
    NONE,
    /** Responds with 503. */
    UNAVAILABLE,
    /** Closes the connection without forwarding the request. */
    DISCONNECT,
    /** Neither reads the request's body nor responds. */
    STALL,
    /** Sends half of the response's body, and then nothing. */
    STALLED_RESPONSE,
    /** Sends half of the response's body, and closes the connection. */
    CUT_RESPONSE,
    /** Sends the response's headers, and closes the connection. */
    MISSING_BODY,
    /** Forwards the request, but closes the connection instead of responding. */
    LOST_RESPONSE,
    /** Changes one byte of the request's body. */
    CORRUPT_REQUEST
  }

  /** Responds with an error whose message repeats the request's headers. */
  public record Rejection(int status, String code) implements Action {}

  private static final Pattern LENGTH = Pattern.compile("(?im)^content-length: *(\\d+)");

  private final int serverPort;
  private final ServerSocket listener;
  private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
  private final Map<Action, AtomicInteger> counts = new ConcurrentHashMap<>();
  private final CountDownLatch closed = new CountDownLatch(1);
  private volatile Function<String, Action> plan = _ -> Fault.NONE;

  public S3Proxy(S3Server server) {
    serverPort = server.port();
    try {
      listener = new ServerSocket(0, 200, InetAddress.getLoopbackAddress());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    Thread.startVirtualThread(this::accept);
  }

  public String endpoint() {
    return "http://127.0.0.1:" + listener.getLocalPort();
  }

  /** Returns the settings with which a broker writes its backup through this proxy. */
  public String[] settings(String prefix) {
    return new String[] {
      "backup.s3.endpoint.url=" + endpoint(), "backup.url=" + S3Backups.url(prefix)
    };
  }

  /** Chooses the action for each later request by its request line and headers. */
  public void decide(Function<String, Action> byHead) {
    plan = byHead;
  }

  public void always(Action action) {
    decide(_ -> action);
  }

  /** Applies the action to the next request only. */
  public void once(Action action) {
    var requests = new AtomicInteger();
    decide(_ -> requests.getAndIncrement() == 0 ? action : Fault.NONE);
  }

  /** Applies one of the faults to a fraction of the requests. */
  public void sometimes(long seed, double fraction, List<Fault> faults) {
    var random = new Random(seed);
    decide(_ ->
        random.nextDouble() < fraction ? faults.get(random.nextInt(faults.size())) : Fault.NONE);
  }

  /** Returns the number of requests to which the action has been applied. */
  public int count(Action action) {
    return counts.getOrDefault(action, new AtomicInteger()).get();
  }

  private void accept() {
    try {
      while (true) {
        Socket client = listener.accept();
        sockets.add(client);
        Thread.startVirtualThread(() -> {
          try (client) {
            serve(new BufferedInputStream(client.getInputStream()), client.getOutputStream());
          } catch (IOException | InterruptedException _) {
            // The client has given up, or the proxy is closed.
          } finally {
            sockets.remove(client);
          }
        });
      }
    } catch (IOException _) {
      // The proxy is closed.
    }
  }

  /** Serves one request. Every connection is closed after its response. */
  private void serve(InputStream in, OutputStream out) throws IOException, InterruptedException {
    String head = readHead(in);
    Action action = plan.apply(head);
    counts.computeIfAbsent(action, _ -> new AtomicInteger()).incrementAndGet();
    if (action == Fault.DISCONNECT) {
      return;
    }
    if (head.matches("(?is).*\nexpect: *100-continue.*")) {
      out.write("HTTP/1.1 100 Continue\r\n\r\n".getBytes(ISO_8859_1));
    }
    int length = lengthOf(head);
    if (action == Fault.STALL) {
      closed.await();
    } else if (action == Fault.UNAVAILABLE || action instanceof Rejection) {
      in.skipNBytes(length);
      out.write(error(action instanceof Rejection it ? it : new Rejection(503, "SlowDown"), head));
    } else {
      byte[] body = in.readNBytes(length);
      if (action == Fault.CORRUPT_REQUEST && length > 0) {
        body[0] ^= 1;
      }
      forward(head, body, action, out);
    }
  }

  private void forward(String head, byte[] body, Action action, OutputStream out)
      throws IOException, InterruptedException {
    try (var server = new Socket(InetAddress.getLoopbackAddress(), serverPort)) {
      String own =
          head.replaceAll("(?im)^(connection|expect):.*\r\n", "")
              .replaceFirst("\r\n", "\r\nConnection: close\r\n");
      server.getOutputStream().write(own.getBytes(ISO_8859_1));
      server.getOutputStream().write(body);
      var in = new BufferedInputStream(server.getInputStream());
      String text = readHead(in);
      byte[] responseHead = text.getBytes(ISO_8859_1);
      // SeaweedFS sometimes leaves the connection open, so its end cannot delimit the body.
      byte[] response =
          text.matches("(?is).*\ntransfer-encoding: *chunked.*")
              ? readThrough(in, "\r\n0\r\n\r\n").getBytes(ISO_8859_1)
              : in.readNBytes(head.startsWith("HEAD") ? 0 : lengthOf(text));
      if (action == Fault.MISSING_BODY) {
        out.write(responseHead);
      } else if (action != Fault.LOST_RESPONSE) {
        boolean isPartial = action == Fault.CUT_RESPONSE || action == Fault.STALLED_RESPONSE;
        out.write(responseHead);
        out.write(response, 0, isPartial ? response.length / 2 : response.length);
      }
    }
    if (action == Fault.STALLED_RESPONSE) {
      closed.await();
    }
  }

  private static byte[] error(Rejection rejection, String head) {
    String body =
        "<Error><Code>%s</Code><Message><![CDATA[%s]]></Message></Error>"
            .formatted(rejection.code(), head);
    return "HTTP/1.1 %d Error\r\nConnection: close\r\nContent-Length: %d\r\n\r\n%s"
        .formatted(rejection.status(), body.length(), body)
        .getBytes(ISO_8859_1);
  }

  private static int lengthOf(String head) {
    Matcher header = LENGTH.matcher(head);
    return header.find() ? Integer.parseInt(header.group(1)) : 0;
  }

  private static String readHead(InputStream in) throws IOException {
    return readThrough(in, "\r\n\r\n");
  }

  private static String readThrough(InputStream in, String end) throws IOException {
    var text = new StringBuilder();
    while (text.indexOf(end, Math.max(0, text.length() - end.length())) < 0) {
      int next = in.read();
      if (next < 0) {
        throw new EOFException();
      }
      text.append((char) next);
    }
    return text.toString();
  }

  @Override
  public void close() {
    closed.countDown();
    try {
      listener.close();
      for (Socket socket : sockets) {
        socket.close();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
