package io.dure.broker.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.metadata.Access;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.MetadataRecord;
import io.dure.security.Acl;
import io.dure.security.AclOperation;
import io.dure.security.Authorizer;
import io.dure.security.PermissionType;
import io.dure.security.ResourcePattern;
import io.dure.security.ResourceType;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;

class ClientAccessTest {
  private static boolean canDescribe(Access access) {
    return access.allowsQuietly(AclOperation.DESCRIBE, ResourceType.TOPIC, "orders");
  }

  @Test
  void asOfUsesAclsOfGivenImage() {
    var authorizer = new Authorizer(Set.of(), false);
    var before =
        new ClientAccess(
            authorizer.permissionsOf("User:ann", "10.0.0.1", ClusterImage.EMPTY.acls()),
            ApiKeys.CONSUMER_GROUP_HEARTBEAT.name,
            new AccessLog(() -> 0));
    var acl =
        new Acl(
            ResourcePattern.literal(ResourceType.TOPIC, "orders"),
            "User:ann",
            "10.0.0.1",
            AclOperation.READ,
            PermissionType.ALLOW);
    ClusterImage granted = ClusterImage.EMPTY.apply(List.of(new MetadataRecord.AclCreated(acl)), 1);

    assertThat(canDescribe(before.asOf(granted))).isTrue();
    assertThat(canDescribe(before)).isFalse();
  }
}
