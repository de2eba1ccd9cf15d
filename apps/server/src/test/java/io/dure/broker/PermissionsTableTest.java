package io.dure.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.broker.request.FakeAccess;
import io.dure.broker.request.FakeReply;
import io.dure.broker.request.ResourcePermission;
import io.dure.broker.security.AccessLog;
import io.dure.broker.security.Authorization;
import io.dure.conformance.Fields;
import io.dure.metadata.Access;
import io.dure.metadata.MetadataRecord;
import io.dure.security.Acl;
import io.dure.security.Authorizer;
import io.dure.security.PermissionType;
import io.dure.security.ResourcePattern;
import io.dure.wire.Apis;
import io.dure.wire.Request;
import io.dure.wire.WireError;
import java.nio.ByteBuffer;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Verifies that each request in {@link PermissionsTable} requires exactly the listed permissions.
 */
class PermissionsTableTest {
  private static final Set<WireError> DENIALS =
      EnumSet.of(
          WireError.TOPIC_AUTHORIZATION_FAILED,
          WireError.GROUP_AUTHORIZATION_FAILED,
          WireError.CLUSTER_AUTHORIZATION_FAILED,
          WireError.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
          WireError.DELEGATION_TOKEN_AUTHORIZATION_FAILED);

  static List<PermissionsRule> rules() {
    return PermissionsTable.rules();
  }

  private static ApiMessage answer(PermissionsRule rule, Access access) {
    var fixture = new AuthorizationFixture();
    ApiMessage request = rule.request().apply(fixture);
    return fixture.call(rule.api(), rule.version(), request, access);
  }

  private static ByteBuffer serialize(ApiMessage message, int version) {
    var cache = new ObjectSerializationCache();
    ByteBuffer bytes = ByteBuffer.allocate(message.size(cache, (short) version));
    message.write(new ByteBufferAccessor(bytes), cache, (short) version);
    return bytes.flip();
  }

  static Set<WireError> denials(PermissionsRule rule, ApiMessage response) {
    int version = rule.version();
    return Fields.of(
            rule.api().messageType.responseSchemas()[version], serialize(response, version))
        .errors()
        .stream()
        .map(WireError::of)
        .filter(DENIALS::contains)
        .collect(Collectors.toSet());
  }

  /** This test fails when an API is added. Add the API's permissions to the rules of its family. */
  @Test
  void everyApiHasRule() {
    assertThat(rules().stream().map(PermissionsRule::api).collect(Collectors.toSet()))
        .isEqualTo(Apis.table().keySet());
  }

  @ParameterizedTest
  @MethodSource("rules")
  void listedPermissionsAreSufficient(PermissionsRule rule) {
    ApiMessage response = answer(rule, FakeAccess.of(rule.needs().keySet()));

    assertThat(denials(rule, response)).isEmpty();
    rule.secret().ifPresent(secret -> assertThat(response.toString()).contains(secret));
  }

  @ParameterizedTest
  @MethodSource("rules")
  void eachListedPermissionIsRequired(PermissionsRule rule) {
    rule.needs()
        .forEach((right, error) -> {
          Set<ResourcePermission> others = new HashSet<>(rule.needs().keySet());
          others.remove(right);

          ApiMessage response = answer(rule, FakeAccess.of(others));

          assertThat(denials(rule, response))
              .as("without " + right)
              .isEqualTo(error == WireError.NONE ? Set.of() : Set.of(error));
          rule.secret()
              .ifPresent(secret ->
                  assertThat(response.toString()).as("without " + right).doesNotContain(secret));
        });
  }

  /** Repeats the check with the standard authorizer and one ACL per permission. */
  @ParameterizedTest
  @MethodSource("rules")
  void aclsForListedPermissionsAreSufficient(PermissionsRule rule) {
    var fixture = new AuthorizationFixture();
    ApiMessage request = rule.request().apply(fixture);
    for (ResourcePermission right : rule.needs().keySet()) {
      var acl =
          new Acl(
              ResourcePattern.literal(right.type(), right.name()),
              Request.ANONYMOUS,
              Acl.ANY_HOST,
              right.operation(),
              PermissionType.ALLOW);
      fixture.cluster.write(new MetadataRecord.AclCreated(acl));
    }
    var authorizer = Optional.of(new Authorizer(Set.of(), false));
    Access access =
        new Authorization(authorizer, fixture.cluster, new AccessLog(fixture.cluster::wallMs))
            .of(rule.api(), Request.ANONYMOUS, "127.0.0.1")
            .orElseThrow();

    ApiMessage response = fixture.call(rule.api(), rule.version(), request, access);

    assertThat(denials(rule, response)).isEmpty();
    rule.secret().ifPresent(secret -> assertThat(response.toString()).contains(secret));
  }

  /** Some fields that report a denial exist only in later versions. */
  @ParameterizedTest
  @MethodSource("rules")
  void denialIsSerializableInEveryVersion(PermissionsRule rule) {
    Apis.Range versions = Apis.range(rule.api()).orElseThrow();
    for (int version = versions.min(); version <= versions.max(); version++) {
      var fixture = new AuthorizationFixture();
      ApiMessage request = rule.request().apply(fixture);
      if (!isValidInVersion(request, version)) {
        continue;
      }

      FakeReply<ApiMessage> reply = fixture.send(rule.api(), version, request, FakeAccess.of());

      assertThat(reply.get()).as("version " + version).isNotNull();
    }
  }

  private static boolean isValidInVersion(ApiMessage request, int version) {
    try {
      serialize(request, version);
      return true;
    } catch (UnsupportedVersionException | NullPointerException e) {
      return false; // the request has a field that this version does not support, or lacks a
      // required one
    }
  }
}
