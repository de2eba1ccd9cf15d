package io.dure.broker.replica;

import io.dure.broker.forward.ForwardedApi;
import io.dure.broker.request.ControllerErrors;
import io.dure.broker.request.Ids;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.metadata.ClusterImage;
import io.dure.wire.WireError;
import org.apache.kafka.common.message.UnregisterBrokerRequestData;
import org.apache.kafka.common.message.UnregisterBrokerResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * UnregisterBroker (API key 64): removes a permanently offline broker from the cluster metadata.
 */
public final class UnregisterBrokerApi
    implements ForwardedApi<UnregisterBrokerRequestData, UnregisterBrokerResponseData> {
  @Override
  public ApiKeys key() {
    return ApiKeys.UNREGISTER_BROKER;
  }

  @Override
  public Command command(UnregisterBrokerRequestData request) {
    return new Command.UnregisterBroker(Ids.node(request.brokerId()));
  }

  @Override
  public UnregisterBrokerResponseData response(
      UnregisterBrokerRequestData request, CommandResult commandResult, short version) {
    if (request.brokerId() < 0) {
      return rejected(
          request,
          WireError.BROKER_ID_NOT_REGISTERED,
          "Broker ID " + request.brokerId() + " is not currently registered");
    }
    CommandResult.Result result =
        commandResult instanceof CommandResult.BrokerUnregistered done
            ? done.result()
            : ControllerErrors.of(commandResult);
    return new UnregisterBrokerResponseData()
        .setErrorCode(result.error().code())
        .setErrorMessage(result.message().orElse(null));
  }

  @Override
  public UnregisterBrokerResponseData rejected(
      UnregisterBrokerRequestData request, WireError error, String reason) {
    return new UnregisterBrokerResponseData().setErrorCode(error.code()).setErrorMessage(reason);
  }

  @Override
  public boolean isVisible(
      UnregisterBrokerRequestData request,
      UnregisterBrokerResponseData response,
      ClusterImage image) {
    return response.errorCode() != WireError.NONE.code()
        || image.broker(Ids.node(request.brokerId())).isEmpty();
  }
}
