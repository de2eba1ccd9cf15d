package io.dure.broker.txn;

import io.dure.broker.forward.ForwardedApi;
import io.dure.broker.request.ControllerErrors;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.metadata.ClusterImage;
import io.dure.wire.WireError;
import org.apache.kafka.common.message.AllocateProducerIdsRequestData;
import org.apache.kafka.common.message.AllocateProducerIdsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * AllocateProducerIds (API key 67): reserves a block of producer IDs. This API is used only between
 * nodes of the cluster and is not advertised to clients.
 */
public final class AllocateProducerIdsApi
    implements ForwardedApi<AllocateProducerIdsRequestData, AllocateProducerIdsResponseData> {
  @Override
  public ApiKeys key() {
    return ApiKeys.ALLOCATE_PRODUCER_IDS;
  }

  @Override
  public Command command(AllocateProducerIdsRequestData request) {
    return new Command.AllocateProducerIds();
  }

  @Override
  public AllocateProducerIdsResponseData response(
      AllocateProducerIdsRequestData request, CommandResult commandResult, short version) {
    return commandResult instanceof CommandResult.ProducerIds ids
        ? new AllocateProducerIdsResponseData()
            .setProducerIdStart(ids.first())
            .setProducerIdLen(ids.count())
        : rejected(request, ControllerErrors.of(commandResult).error(), "");
  }

  @Override
  public AllocateProducerIdsResponseData rejected(
      AllocateProducerIdsRequestData request, WireError error, String reason) {
    return new AllocateProducerIdsResponseData().setErrorCode(error.code());
  }

  @Override
  public boolean isVisible(
      AllocateProducerIdsRequestData request,
      AllocateProducerIdsResponseData response,
      ClusterImage image) {
    return true;
  }
}
