package io.dure.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.broker.request.Access;
import io.dure.broker.request.FakeAccess;
import io.dure.broker.request.FakeReply;
import io.dure.broker.request.Right;
import io.dure.broker.security.AccessLog;
import io.dure.broker.security.Authorization;
import io.dure.conformance.Fields;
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

/** Each request of {@link RightsTable} needs the rights that it names, and no others. */
class RightsTableTest {
  private static final Set<WireError> DENIALS =
      EnumSet.of(
          WireError.TOPIC_AUTHORIZATION_FAILED,
          WireError.GROUP_AUTHORIZATION_FAILED,
          WireError.CLUSTER_AUTHORIZATION_FAILED,
          WireError.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
          WireError.DELEGATION_TOKEN_AUTHORIZATION_FAILED);

  static List<RightsRule> rules() {
    return RightsTable.rules();
  }

  private static ApiMessage answer(RightsRule rule, Access access) {
    var scene = new RightsScene();
    ApiMessage request = rule.request().apply(scene);
    return scene.ask(rule.api(), rule.version(), request, access);
  }

  private static ByteBuffer written(ApiMessage message, int version) {
    var cache = new ObjectSerializationCache();
    ByteBuffer bytes = ByteBuffer.allocate(message.size(cache, (short) version));
    message.write(new ByteBufferAccessor(bytes), cache, (short) version);
    return bytes.flip();
  }

  private static Set<WireError> denials(RightsRule rule, ApiMessage answer) {
    int version = rule.version();
    return Fields.of(rule.api().messageType.responseSchemas()[version], written(answer, version))
        .errors()
        .stream()
        .map(WireError::of)
        .filter(DENIALS::contains)
        .collect(Collectors.toSet());
  }

  /** If this fails, there is a new API: add its rights to the family where it belongs. */
  @Test
  void everyApiIsInTheTable() {
    assertThat(rules().stream().map(RightsRule::api).collect(Collectors.toSet()))
        .isEqualTo(Apis.table().keySet());
  }

  @ParameterizedTest
  @MethodSource("rules")
  void itsRightsAreEnough(RightsRule rule) {
    ApiMessage answer = answer(rule, FakeAccess.of(rule.needs().keySet()));

    assertThat(denials(rule, answer)).isEmpty();
    rule.secret().ifPresent(secret -> assertThat(answer.toString()).contains(secret));
  }

  @ParameterizedTest
  @MethodSource("rules")
  void eachOfItsRightsIsNeeded(RightsRule rule) {
    rule.needs()
        .forEach((right, error) -> {
          Set<Right> others = new HashSet<>(rule.needs().keySet());
          others.remove(right);

          ApiMessage answer = answer(rule, FakeAccess.of(others));

          assertThat(denials(rule, answer))
              .as("without " + right)
              .isEqualTo(error == WireError.NONE ? Set.of() : Set.of(error));
          rule.secret()
              .ifPresent(secret ->
                  assertThat(answer.toString()).as("without " + right).doesNotContain(secret));
        });
  }

  /** The same with Kafka's authorizer and an ACL for each right. */
  @ParameterizedTest
  @MethodSource("rules")
  void accessListsWithItsRightsAreEnough(RightsRule rule) {
    var scene = new RightsScene();
    ApiMessage request = rule.request().apply(scene);
    for (Right right : rule.needs().keySet()) {
      var acl =
          new Acl(
              ResourcePattern.literal(right.type(), right.name()),
              Request.ANONYMOUS,
              Acl.ANY_HOST,
              right.operation(),
              PermissionType.ALLOW);
      scene.cluster.write(new MetadataRecord.AclCreated(acl));
    }
    var authorizer = Optional.of(new Authorizer(Set.of(), false));
    Access access =
        new Authorization(authorizer, scene.cluster, new AccessLog(scene.cluster::wallMs))
            .of(rule.api(), Request.ANONYMOUS, "127.0.0.1")
            .orElseThrow();

    ApiMessage answer = scene.ask(rule.api(), rule.version(), request, access);

    assertThat(denials(rule, answer)).isEmpty();
    rule.secret().ifPresent(secret -> assertThat(answer.toString()).contains(secret));
  }

  /** Some fields that tell a denial exist only in later versions. */
  @ParameterizedTest
  @MethodSource("rules")
  void itsDenialCanBeSentInEveryVersion(RightsRule rule) {
    Apis.Range versions = Apis.range(rule.api()).orElseThrow();
    for (int version = versions.min(); version <= versions.max(); version++) {
      var scene = new RightsScene();
      ApiMessage request = rule.request().apply(scene);
      if (!exists(request, version)) {
        continue;
      }

      FakeReply<ApiMessage> reply = scene.send(rule.api(), version, request, FakeAccess.of());

      assertThat(reply.isOpen()).as("version " + version).isFalse();
    }
  }

  private static boolean exists(ApiMessage request, int version) {
    try {
      written(request, version);
      return true;
    } catch (UnsupportedVersionException | NullPointerException e) {
      return false; // it has a field, or lacks one, that this version does not know, or needs
    }
  }
}
