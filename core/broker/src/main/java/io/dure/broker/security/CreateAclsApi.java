package io.dure.broker.security;

import io.dure.broker.forward.ForwardedApi;
import io.dure.broker.request.ControllerErrors;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.metadata.ClusterImage;
import io.dure.wire.WireError;
import java.util.Optional;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData.AclCreation;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.CreateAclsResponseData.AclCreationResult;
import org.apache.kafka.common.protocol.ApiKeys;

/** CreateAcls (API key 30). */
public final class CreateAclsApi
    implements ForwardedApi<CreateAclsRequestData, CreateAclsResponseData> {
  @Override
  public ApiKeys key() {
    return ApiKeys.CREATE_ACLS;
  }

  @Override
  public Command command(CreateAclsRequestData request) {
    return new Command.CreateAcls(
        request.creations().stream()
            .filter(each -> AclCreations.validate(each).isEmpty())
            .map(AclCreations::read)
            .toList());
  }

  @Override
  public CreateAclsResponseData response(
      CreateAclsRequestData request, CommandResult commandResult, short version) {
    CommandResult.Result result =
        commandResult instanceof CommandResult.SecurityChanged
            ? CommandResult.Result.DONE
            : ControllerErrors.of(commandResult);
    var response = new CreateAclsResponseData();
    for (AclCreation creation : request.creations()) {
      Optional<String> fault = AclCreations.validate(creation);
      response
          .results()
          .add(
              fault.isPresent()
                  ? result(WireError.INVALID_REQUEST, fault.get())
                  : result(result.error(), result.message().orElse("")));
    }
    return response;
  }

  private static AclCreationResult result(WireError error, String message) {
    return new AclCreationResult().setErrorCode(error.code()).setErrorMessage(message);
  }

  @Override
  public CreateAclsResponseData rejected(
      CreateAclsRequestData request, WireError error, String reason) {
    return new CreateAclsResponseData()
        .setResults(request.creations().stream().map(_ -> result(error, reason)).toList());
  }

  @Override
  public boolean isVisible(
      CreateAclsRequestData request, CreateAclsResponseData response, ClusterImage image) {
    for (int i = 0; i < request.creations().size(); i++) {
      if (response.results().get(i).errorCode() == WireError.NONE.code()
          && !image.acls().contains(AclCreations.read(request.creations().get(i)))) {
        return false;
      }
    }
    return true;
  }
}
