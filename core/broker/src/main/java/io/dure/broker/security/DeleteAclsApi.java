package io.dure.broker.security;

import io.dure.broker.forward.ForwardedApi;
import io.dure.broker.request.ControllerErrors;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.metadata.ClusterImage;
import io.dure.security.Acl;
import io.dure.security.AclOperation;
import io.dure.security.PatternType;
import io.dure.security.PermissionType;
import io.dure.security.ResourcePattern;
import io.dure.security.ResourceType;
import io.dure.wire.WireError;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData.DeleteAclsFilter;
import org.apache.kafka.common.message.DeleteAclsResponseData;
import org.apache.kafka.common.message.DeleteAclsResponseData.DeleteAclsFilterResult;
import org.apache.kafka.common.message.DeleteAclsResponseData.DeleteAclsMatchingAcl;
import org.apache.kafka.common.protocol.ApiKeys;

/** DeleteAcls (API key 31). */
public final class DeleteAclsApi
    implements ForwardedApi<DeleteAclsRequestData, DeleteAclsResponseData> {
  @Override
  public ApiKeys key() {
    return ApiKeys.DELETE_ACLS;
  }

  /** Returns the reason a filter is invalid, or empty if it is valid. */
  private static Optional<String> validate(DeleteAclsFilter filter) {
    FilterFields fields = FilterFields.of(filter);
    if (fields.hasUnknownPattern()) {
      return Optional.of("Unknown patternFilter.");
    }
    return fields.hasUnknownEntry() ? Optional.of("Unknown entryFilter.") : Optional.empty();
  }

  @Override
  public Command command(DeleteAclsRequestData request) {
    return new Command.DeleteAcls(
        request.filters().stream()
            .filter(each -> validate(each).isEmpty())
            .map(each -> FilterFields.of(each).read())
            .toList());
  }

  @Override
  public DeleteAclsResponseData response(
      DeleteAclsRequestData request, CommandResult commandResult, short version) {
    if (!(commandResult instanceof CommandResult.AclsDeleted deleted)) {
      CommandResult.Result rejection = ControllerErrors.of(commandResult);
      return rejected(request, rejection.error(), rejection.message().orElse(""));
    }
    Iterator<List<Acl>> byFilter = deleted.byFilter().iterator();
    var response = new DeleteAclsResponseData();
    for (DeleteAclsFilter filter : request.filters()) {
      response
          .filterResults()
          .add(
              validate(filter)
                  .map(text -> rejected(WireError.INVALID_REQUEST, text))
                  .orElseGet(() -> deleted(byFilter.next())));
    }
    return response;
  }

  private static DeleteAclsFilterResult deleted(List<Acl> acls) {
    return new DeleteAclsFilterResult()
        .setErrorMessage(null)
        .setMatchingAcls(acls.stream().map(DeleteAclsApi::matching).toList());
  }

  private static DeleteAclsMatchingAcl matching(Acl acl) {
    return new DeleteAclsMatchingAcl()
        .setErrorMessage(null)
        .setResourceType((byte) acl.resource().type().code())
        .setResourceName(acl.resource().name())
        .setPatternType((byte) acl.resource().patternType().code())
        .setPrincipal(acl.principal())
        .setHost(acl.host())
        .setOperation((byte) acl.operation().code())
        .setPermissionType((byte) acl.permission().code());
  }

  private static Acl acl(DeleteAclsMatchingAcl acl) {
    return new Acl(
        new ResourcePattern(
            ResourceType.find(acl.resourceType()).orElseThrow(),
            PatternType.find(acl.patternType()).orElseThrow(),
            acl.resourceName()),
        acl.principal(),
        acl.host(),
        AclOperation.find(acl.operation()).orElseThrow(),
        PermissionType.find(acl.permissionType()).orElseThrow());
  }

  private static DeleteAclsFilterResult rejected(WireError error, String reason) {
    return new DeleteAclsFilterResult().setErrorCode(error.code()).setErrorMessage(reason);
  }

  @Override
  public DeleteAclsResponseData rejected(
      DeleteAclsRequestData request, WireError error, String reason) {
    return new DeleteAclsResponseData()
        .setFilterResults(request.filters().stream().map(_ -> rejected(error, reason)).toList());
  }

  @Override
  public boolean isVisible(
      DeleteAclsRequestData request, DeleteAclsResponseData response, ClusterImage image) {
    return response.filterResults().stream()
        .flatMap(result -> result.matchingAcls().stream())
        .noneMatch(acl -> image.acls().contains(acl(acl)));
  }
}
