package io.dure.sim.combined;

import io.dure.base.CheckFailed;
import io.dure.base.DiskException;
import io.dure.broker.request.Allowance;
import io.dure.broker.request.Reply;
import io.dure.broker.request.RequestContext;
import io.dure.metadata.Access;
import io.dure.net.SentResponses;
import io.dure.sim.SimNode;
import io.dure.sim.broker.CompleteBrokers;
import io.dure.wire.ClientSoftware;
import io.dure.wire.ConnectionSignals;
import java.io.IOException;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.MessageUtil;

/**
 * The connections of one client. Messages are encoded, and quotas apply. A response is delayed by
 * its throttle time, for which a real client would delay its next request.
 */
record Connections(Run run, String clientId) implements CompleteBrokers.Transport {
  /** A longer delay would exceed the timeout of the request. */
  private static final int MAX_THROTTLE_MS = 300;

  private static final String PRINCIPAL = "User:ANONYMOUS";

  @Override
  public void deliver(
      CompleteBrokers.Broker to, short version, ApiMessage request, Reply<ApiMessage> reply) {
    ByteBufferAccessor bytes = MessageUtil.toByteBufferAccessor(request, version);
    Allowance allowance =
        to.handlers().quotas().of(PRINCIPAL, clientId, bytes.remaining(), ConnectionSignals.NONE);
    ApiMessage received = ApiMessageType.fromApiKey(request.apiKey()).newRequest();
    received.read(bytes, version);
    var context =
        new RequestContext(
            RequestContext.Origin.CLIENT,
            version,
            clientId,
            "127.0.0.1",
            1,
            PRINCIPAL,
            Access.ALL,
            allowance,
            ClientSoftware.UNKNOWN,
            Site.endpointOf(to.sim().id()),
            ConnectionSignals.NONE,
            to.sim().loop());
    to.handle(
        received,
        context,
        reply.onSend(it -> respond(to.sim(), it, version, allowance.waitMs(), reply)));
  }

  private void respond(
      SimNode from, ApiMessage response, short version, int throttleMs, Reply<ApiMessage> reply) {
    if (throttleMs > 0) {
      run.coverage().count(Feature.QUOTAS);
    }
    try {
      ApiMessage received = SentResponses.received(response, version);
      run.scheduler()
          .afterMs(
              Math.min(throttleMs, MAX_THROTTLE_MS),
              () -> {
                if (!from.isDead()) {
                  reply.send(received);
                }
              });
    } catch (IOException | DiskException e) {
      reply.closeConnection(e.toString());
    } catch (CheckFailed e) {
      // A reassignment can close the log between the read and its response.
      if (!String.valueOf(e.getMessage()).endsWith(".log was closed")) {
        throw e;
      }
      reply.closeConnection(e.toString());
    }
  }
}
