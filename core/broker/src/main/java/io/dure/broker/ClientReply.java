package io.dure.broker;

import io.dure.broker.request.Reply;
import io.dure.wire.ClientActivity;
import io.dure.wire.Request;
import io.dure.wire.Responder;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Sends the response to a client, and counts its outcome in the table of clients. The handlers of
 * Produce and Fetch count theirs, because they know the topics.
 *
 * @param groupId the group that the request uses as a member or for its offsets, or empty
 */
record ClientReply(Responder responder, ClientActivity activity, ApiKeys api, String groupId)
    implements Reply<ApiMessage> {
  ClientReply(Responder responder, Request request) {
    this(responder, request.signals().activity(), request.api(), groupOf(request));
  }

  private static String groupOf(Request request) {
    return switch (request.api()) {
      case JOIN_GROUP -> ((JoinGroupRequestData) request.body()).groupId();
      case HEARTBEAT -> ((HeartbeatRequestData) request.body()).groupId();
      case OFFSET_COMMIT -> ((OffsetCommitRequestData) request.body()).groupId();
      case TXN_OFFSET_COMMIT -> ((TxnOffsetCommitRequestData) request.body()).groupId();
      case CONSUMER_GROUP_HEARTBEAT ->
          ((ConsumerGroupHeartbeatRequestData) request.body()).groupId();
      case SHARE_GROUP_HEARTBEAT -> ((ShareGroupHeartbeatRequestData) request.body()).groupId();
      case STREAMS_GROUP_HEARTBEAT -> ((StreamsGroupHeartbeatRequestData) request.body()).groupId();
      default -> "";
    };
  }

  @Override
  public void send(ApiMessage response) {
    if (api != ApiKeys.PRODUCE
        && api != ApiKeys.FETCH
        && ResponseErrors.count(response, api.name, activity) == 0) {
      if (!groupId.isEmpty()) {
        activity.onGroupUsed(groupId);
      } else if (api == ApiKeys.INIT_PRODUCER_ID) {
        activity.onProducerId();
      }
    }
    responder.respond(response);
  }

  @Override
  public void completeWithoutResponse() {
    responder.completeWithoutResponse();
  }

  @Override
  public void closeConnection(String reason) {
    responder.closeConnection(reason);
  }
}
