package io.dure.broker.group;

import io.dure.broker.request.Handler;
import io.dure.broker.request.Reply;
import io.dure.broker.request.RequestContext;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.wire.WireError;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateResponseData;

/**
 * StreamsGroupTopologyDescriptionUpdate (API key 93, KIP-1331). Like Kafka without a plugin, the
 * broker never asks a member for the description, and rejects it.
 */
public final class TopologyDescriptionHandler
    implements Handler<
        StreamsGroupTopologyDescriptionUpdateRequestData,
        StreamsGroupTopologyDescriptionUpdateResponseData> {
  @Override
  public void handle(
      StreamsGroupTopologyDescriptionUpdateRequestData request,
      RequestContext context,
      Reply<StreamsGroupTopologyDescriptionUpdateResponseData> reply) {
    var response = new StreamsGroupTopologyDescriptionUpdateResponseData();
    reply.send(
        context.access().allows(AclOperation.READ, ResourceType.GROUP, request.groupId())
            ? response
                .setErrorCode(WireError.UNSUPPORTED_VERSION.code())
                .setErrorMessage(
                    "The broker has no streams group topology description plugin configured.")
            : response.setErrorCode(WireError.GROUP_AUTHORIZATION_FAILED.code()));
  }
}
