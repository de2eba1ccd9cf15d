package io.dure.broker.security;

import io.dure.broker.forward.ForwardedApi;
import io.dure.broker.request.ControllerErrors;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.QuotasImage;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterClientQuotasResponseData;
import org.apache.kafka.common.message.AlterClientQuotasResponseData.EntityData;
import org.apache.kafka.common.message.AlterClientQuotasResponseData.EntryData;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * AlterClientQuotas (API key 49). An entity that appears more than once in a request is not
 * changed.
 */
public final class AlterQuotasApi
    implements ForwardedApi<AlterClientQuotasRequestData, AlterClientQuotasResponseData> {
  @Override
  public ApiKeys key() {
    return ApiKeys.ALTER_CLIENT_QUOTAS;
  }

  /** Returns one alteration for each entity. */
  private static List<QuotaAlteration> alterations(AlterClientQuotasRequestData request) {
    var byEntity = new LinkedHashMap<Map<String, Optional<String>>, QuotaAlteration>();
    for (AlterClientQuotasRequestData.EntryData entry : request.entries()) {
      QuotaAlteration alteration = QuotaAlteration.of(entry);
      byEntity.merge(alteration.names(), alteration, (before, _) -> before.repeated());
    }
    return new ArrayList<>(byEntity.values());
  }

  @Override
  public Command command(AlterClientQuotasRequestData request) {
    return new Command.AlterQuotas(
        alterations(request).stream().flatMap(each -> each.change().stream()).toList(),
        request.validateOnly());
  }

  @Override
  public AlterClientQuotasResponseData response(
      AlterClientQuotasRequestData request, CommandResult commandResult, short version) {
    CommandResult.Result result =
        commandResult instanceof CommandResult.SecurityChanged
            ? CommandResult.Result.DONE
            : ControllerErrors.of(commandResult);
    var response = new AlterClientQuotasResponseData();
    for (QuotaAlteration alteration : alterations(request)) {
      response
          .entries()
          .add(
              alteration.fault().isPresent()
                  ? entry(alteration, WireError.INVALID_REQUEST, alteration.fault())
                  : entry(alteration, result.error(), result.message()));
    }
    return response;
  }

  private static EntryData entry(
      QuotaAlteration alteration, WireError error, Optional<String> message) {
    var entry = new EntryData().setErrorCode(error.code()).setErrorMessage(message.orElse(null));
    alteration
        .names()
        .forEach((type, name) ->
            entry
                .entity()
                .add(new EntityData().setEntityType(type).setEntityName(name.orElse(null))));
    return entry;
  }

  @Override
  public AlterClientQuotasResponseData rejected(
      AlterClientQuotasRequestData request, WireError error, String reason) {
    return new AlterClientQuotasResponseData()
        .setEntries(
            alterations(request).stream()
                .map(each -> entry(each, error, Optional.of(reason)))
                .toList());
  }

  @Override
  public boolean isVisible(
      AlterClientQuotasRequestData request,
      AlterClientQuotasResponseData response,
      ClusterImage image) {
    boolean rejected =
        response.entries().stream().anyMatch(each -> each.errorCode() != WireError.NONE.code());
    return rejected
        || request.validateOnly()
        || alterations(request).stream()
            .flatMap(each -> each.change().stream())
            .allMatch(change -> isIn(image.quotas(), change));
  }

  private static boolean isIn(QuotasImage quotas, Command.QuotaChange change) {
    Map<String, Double> now = quotas.of(change.entity());
    return change.values().entrySet().stream()
        .allMatch(each -> each.getValue().equals(Optional.ofNullable(now.get(each.getKey()))));
  }
}
