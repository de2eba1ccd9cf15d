package io.dure.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.broker.BrokerParts;
import io.dure.client.KafkaExchange;
import io.dure.codec.Schema;
import io.dure.wire.AdminFrame;
import io.dure.wire.ClientCall;
import io.dure.wire.Request;
import io.dure.wire.RequestSink;
import io.dure.wire.Responder;
import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Set;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;

/** Tests admin API frames on a client connection. */
class AdminConnectionTest {
  private static final class Echo implements RequestSink {
    @Override
    public void dispatch(Request request, Responder responder) {
      responder.closeConnection("unexpected");
    }

    @Override
    public void dispatchAdmin(ClientCall.Admin request, Responder.Admin responder) {
      responder.respond(AdminFrame.Response.of(request.body()));
    }

    @Override
    public Set<ApiKeys> served() {
      return Set.of();
    }
  }

  private static ByteBuffer send(Socket socket, ByteBuffer body) throws IOException {
    ByteBuffer frame = new KafkaExchange(socket, "").send(AdminFrame.request("test", body));
    return Schema.of(AdminFrame.Response.class).decode(frame).orThrow();
  }

  @Test
  void requestAboveSizeLimitClosesConnection() throws Exception {
    try (var server = new ToyServer(1, 0, 1, BrokerParts.netSettings());
        var socket = new Socket("127.0.0.1", server.port())) {
      server.open(new Echo());
      socket.setSoTimeout(10_000);
      ByteBuffer small = ByteBuffer.wrap(new byte[] {1, 2, 3});
      ByteBuffer largest = ByteBuffer.allocate(64 << 10);

      assertThat(send(socket, small.duplicate())).isEqualTo(small);
      assertThat(send(socket, largest.duplicate())).isEqualTo(largest);
      assertThatThrownBy(() -> send(socket, ByteBuffer.allocate((64 << 10) + 1)))
          .isInstanceOf(EOFException.class);
    }
  }
}
