package io.dure.broker.security;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.message.CreateAclsRequestData.AclCreation;
import org.junit.jupiter.api.Test;

/** Tests the validation of ACL hosts. */
class AclCreationsTest {
  private static Optional<String> fault(String host) {
    return AclCreations.validate(
        new AclCreation()
            .setResourceType((byte) 2)
            .setResourceName("t")
            .setResourcePatternType((byte) 3)
            .setPrincipal("User:ann")
            .setHost(host)
            .setOperation((byte) 3)
            .setPermissionType((byte) 3));
  }

  @Test
  void onlyEmptyHostsAndMalformedNetworksAreRejected() {
    for (String host : List.of("*", "10.0.0.1", "name", "10.0.0.0/8", "2001:db8::/32")) {
      assertThat(fault(host)).as(host).isEmpty();
    }
    for (String host : List.of("10.0.0.0/33", "example.com/8", "::/129")) {
      assertThat(fault(host).orElseThrow()).startsWith("Invalid CIDR notation '" + host + "': ");
    }
    assertThat(fault("")).contains("Host pattern cannot be null or empty");
  }
}
