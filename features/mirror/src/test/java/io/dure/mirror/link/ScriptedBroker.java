package io.dure.mirror.link;

import io.dure.base.Endpoint;
import io.dure.wire.RequestFrame;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import javax.net.ServerSocketFactory;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.MessageUtil;

/** A server on a loopback port that completes the handshake and responds as its test specifies. */
final class ScriptedBroker implements AutoCloseable {
  /** Responds to a request. */
  interface Script {
    void respond(RequestFrame.Decoded request, OutputStream out) throws Exception;
  }

  final Map<ApiKeys, Script> scripts = new ConcurrentHashMap<>();
  final List<Socket> connections = new CopyOnWriteArrayList<>();
  final List<RequestFrame.Decoded> requests = new CopyOnWriteArrayList<>();
  volatile String clusterId = "source";
  private final ServerSocket server;

  ScriptedBroker() throws IOException {
    this(ServerSocketFactory.getDefault());
  }

  ScriptedBroker(ServerSocketFactory sockets) throws IOException {
    server = sockets.createServerSocket(0, 50, InetAddress.getByName("127.0.0.1"));
    var versions = new ApiVersionsResponseData();
    Map.of(
            ApiKeys.METADATA,
            11,
            ApiKeys.FETCH,
            12,
            ApiKeys.LIST_GROUPS,
            4,
            ApiKeys.SASL_HANDSHAKE,
            1,
            ApiKeys.SASL_AUTHENTICATE,
            2)
        .forEach((api, max) ->
            versions
                .apiKeys()
                .add(
                    new ApiVersionsResponseData.ApiVersion()
                        .setApiKey(api.id)
                        .setMaxVersion(max.shortValue())));
    on(ApiKeys.API_VERSIONS, _ -> versions);
    on(ApiKeys.METADATA, _ -> new MetadataResponseData().setClusterId(clusterId));
    on(ApiKeys.SASL_HANDSHAKE, _ -> new SaslHandshakeResponseData());
    on(ApiKeys.LIST_GROUPS, _ -> new ListGroupsResponseData());
    Thread.ofPlatform().daemon().start(this::accept);
  }

  ServerSocket server() {
    return server;
  }

  Endpoint address() {
    return new Endpoint("127.0.0.1", server.getLocalPort());
  }

  void on(ApiKeys api, Function<ApiMessage, ApiMessage> response) {
    scripts.put(
        api,
        (request, out) ->
            out.write(frame(request, body(response.apply(request.body()), request.version()))));
  }

  long count(ApiKeys api) {
    return requests.stream().filter(it -> it.api() == api).count();
  }

  private static ByteBuffer body(ApiMessage message, short version) {
    return MessageUtil.toByteBufferAccessor(message, version).buffer();
  }

  /** Returns a response with its length and its header. */
  static byte[] frame(RequestFrame.Decoded request, ByteBuffer body) {
    ByteBuffer header =
        body(
            new ResponseHeaderData().setCorrelationId(request.correlationId()),
            request.api().responseHeaderVersion(request.version()));
    int size = header.remaining() + body.remaining();
    return ByteBuffer.allocate(Integer.BYTES + size).putInt(size).put(header).put(body).array();
  }

  private void accept() {
    try {
      while (true) {
        Socket socket = server.accept();
        connections.add(socket);
        Thread.ofPlatform().daemon().start(() -> serve(socket));
      }
    } catch (IOException e) {
      // The test has closed the server.
    }
  }

  private void serve(Socket socket) {
    try (socket) {
      socket.setTcpNoDelay(true);
      var in = new DataInputStream(socket.getInputStream());
      for (int size = in.readInt(); size < (16 << 20); size = in.readInt()) {
        var request =
            (RequestFrame.Decoded)
                RequestFrame.decode(ByteBuffer.wrap(in.readNBytes(size)), scripts.keySet());
        requests.add(request);
        scripts.get(request.api()).respond(request, socket.getOutputStream());
      }
    } catch (Exception e) {
      // As in Kafka, an unexpected request closes the connection.
    }
  }

  @Override
  public void close() throws IOException {
    server.close();
    for (Socket socket : connections) {
      socket.close();
    }
  }
}
