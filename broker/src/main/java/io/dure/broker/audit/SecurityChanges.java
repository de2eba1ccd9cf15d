package io.dure.broker.audit;

import io.dure.security.AclOperation;
import io.dure.security.PatternType;
import io.dure.security.PermissionType;
import io.dure.security.ResourceType;
import io.dure.wire.WireError;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterClientQuotasResponseData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.DeleteAclsResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/** Describes changes of ACLs, credentials and quotas. */
final class SecurityChanges {
  private SecurityChanges() {}

  static void add(Entries entries, ApiMessage request, ApiMessage response) {
    switch (response) {
      case CreateAclsResponseData created ->
          aclsCreated(entries, (CreateAclsRequestData) request, created);
      case DeleteAclsResponseData deleted -> aclsDeleted(entries, deleted);
      case AlterUserScramCredentialsResponseData altered ->
          credentials(entries, (AlterUserScramCredentialsRequestData) request, altered);
      case AlterClientQuotasResponseData altered ->
          quotas(entries, (AlterClientQuotasRequestData) request, altered);
      default -> {}
    }
  }

  private static void aclsCreated(
      Entries entries, CreateAclsRequestData request, CreateAclsResponseData response) {
    for (int i = 0; i < Math.min(request.creations().size(), response.results().size()); i++) {
      var it = request.creations().get(i);
      entries.add(
          response.results().get(i).errorCode(),
          "added ACL: "
              + grant(it.permissionType(), it.principal(), it.host(), it.operation())
              + resource(it.resourcePatternType(), it.resourceType(), it.resourceName()));
    }
  }

  private static void aclsDeleted(Entries entries, DeleteAclsResponseData response) {
    for (var filter : response.filterResults()) {
      if (filter.errorCode() != 0) {
        entries.add(filter.errorCode(), "removed ACLs");
      }
      for (var it : filter.matchingAcls()) {
        entries.add(
            it.errorCode(),
            "removed ACL: "
                + grant(it.permissionType(), it.principal(), it.host(), it.operation())
                + resource(it.patternType(), it.resourceType(), it.resourceName()));
      }
    }
  }

  private static String name(Optional<? extends Enum<?>> constant) {
    return constant.map(Enum::name).orElse("UNKNOWN");
  }

  private static String grant(byte permission, String principal, String host, byte operation) {
    return "%s %s from %s to %s"
        .formatted(
            name(PermissionType.find(permission)),
            principal,
            host,
            name(AclOperation.find(operation)));
  }

  private static String resource(byte pattern, byte type, String name) {
    return " on %s %s %s"
        .formatted(name(PatternType.find(pattern)), name(ResourceType.find(type)), name);
  }

  private static void credentials(
      Entries entries,
      AlterUserScramCredentialsRequestData request,
      AlterUserScramCredentialsResponseData response) {
    Set<String> upserted = new HashSet<>();
    request.upsertions().forEach(it -> upserted.add(it.name()));
    for (var result : response.results()) {
      String verb = upserted.contains(result.user()) ? "set" : "deleted";
      entries.add(result.errorCode(), verb + " credentials of user " + result.user());
    }
  }

  private static void quotas(
      Entries entries,
      AlterClientQuotasRequestData request,
      AlterClientQuotasResponseData response) {
    if (request.validateOnly()) {
      return;
    }
    Map<String, Short> errors = new HashMap<>();
    for (var result : response.entries()) {
      errors.put(
          entity(result.entity().stream().map(it -> part(it.entityType(), it.entityName()))),
          result.errorCode());
    }
    for (var entry : request.entries()) {
      String entity =
          entity(entry.entity().stream().map(it -> part(it.entityType(), it.entityName())));
      String changes =
          entry.ops().stream()
              .map(op ->
                  op.remove() ? "unset " + op.key() : "set " + op.key() + "=" + plain(op.value()))
              .collect(Collectors.joining(", "));
      entries.add(
          errors.getOrDefault(entity, WireError.INVALID_REQUEST.code()),
          "changed the quotas of %s: %s".formatted(entity, changes));
    }
  }

  private static String plain(double value) {
    return value == (long) value ? Long.toString((long) value) : Double.toString(value);
  }

  private static String part(String type, @Nullable String name) {
    return type + " " + (name == null ? "default" : name);
  }

  private static String entity(Stream<String> parts) {
    return parts.sorted().collect(Collectors.joining(" and "));
  }
}
