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
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsResponseData;
import org.jspecify.annotations.Nullable;

/** Describes changes of ACLs, credentials and quotas; see {@link Changes}. */
public final class SecurityChanges {
  private SecurityChanges() {}

  public static void aclsCreated(
      Entries entries, CreateAclsRequestData request, CreateAclsResponseData response) {
    for (int i = 0; i < Math.min(request.creations().size(), response.results().size()); i++) {
      var it = request.creations().get(i);
      entries.add(
          response.results().get(i).errorCode(),
          "added ACL: %s on %s",
          grant(it.permissionType(), it.principal(), it.host(), it.operation()),
          resource(it.resourcePatternType(), it.resourceType(), it.resourceName()));
    }
  }

  public static void aclsDeleted(
      Entries entries, DeleteAclsRequestData request, DeleteAclsResponseData response) {
    for (var filter : response.filterResults()) {
      if (filter.errorCode() != 0) {
        entries.add(filter.errorCode(), "removed ACLs");
      }
      for (var it : filter.matchingAcls()) {
        entries.add(
            it.errorCode(),
            "removed ACL: %s on %s",
            grant(it.permissionType(), it.principal(), it.host(), it.operation()),
            resource(it.patternType(), it.resourceType(), it.resourceName()));
      }
    }
  }

  private static String name(Optional<? extends Enum<?>> constant) {
    return constant.map(Enum::name).orElse("UNKNOWN");
  }

  private static String grant(byte permission, String principal, String host, byte operation) {
    String type = name(PermissionType.find(permission));
    return type + " " + principal + " from " + host + " to " + name(AclOperation.find(operation));
  }

  private static String resource(byte pattern, byte type, String name) {
    return name(PatternType.find(pattern)) + " " + name(ResourceType.find(type)) + " " + name;
  }

  public static void credentialsAltered(
      Entries entries,
      AlterUserScramCredentialsRequestData request,
      AlterUserScramCredentialsResponseData response) {
    Set<String> upserted = new HashSet<>();
    request.upsertions().forEach(it -> upserted.add(it.name()));
    for (var result : response.results()) {
      String verb = upserted.contains(result.user()) ? "set" : "deleted";
      entries.add(result.errorCode(), "%s credentials of user %s", verb, result.user());
    }
  }

  public static void quotasAltered(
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
          "changed the quotas of %s: %s",
          entity,
          changes);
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
