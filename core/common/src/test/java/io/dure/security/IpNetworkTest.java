package io.dure.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.net.InetAddress;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.apache.kafka.server.authorizer.internals.CidrUtils;
import org.junit.jupiter.api.Test;

/**
 * Tests CIDR ranges as ACL hosts, and compares them with the functions that Kafka's authorizer
 * uses.
 */
class IpNetworkTest {
  private static final String NETWORKS =
      """
      127.0.0.0/8 0.0.0.0/0 10.1.2.3/32 10.1.2.3/31 10.1.2.200/25 010.001.2.3/08 10.0.0.0/33
      10.0.0.0/008 10.0.0.0/ 10.0.0.0/-1 10.0.0.0/+8 10.0.0.0/a 10.0.0/8 10.0.0.256/8 /8 */8
      10.0.0.0/8/8 10.0.0.0/255.0.0.0 host/8 1.2.3.4.5/8 10.0.0.0/8:
      ::/0 ::1/128 ::1/129 ::/ ::/-1 ::/+8 ::/0064 2001:db8::/32 2001:DB8::1/64 [2001:db8::]/32
      fe80::%1/10 fe80::%/10 1:2:3:4:5:6:7:8/65 1:2:3:4:5:6:7/64 1:2:3:4:5:6:7:8:9/64
      1:2:3:4:5:6:7::/64 1:2:3:4::5:6:7:8/64 1::2::3/64 :::/8 :1::/8 1::2:/8 12345::/8 00001::/8
      1::g/8 ::ffff:10.0.0.0/104 ::ffff:a00:0/104 64:ff9b::10.1.2.3/120 ::10.1.2/120 1.2.3.4::/8
      """;

  private static final List<String> CLIENTS =
      List.of(
          "127.0.0.1",
          "10.1.2.2",
          "10.1.2.3",
          "10.1.2.128",
          "10.1.2.255",
          "255.255.255.255",
          "0:0:0:0:0:0:0:1",
          "2001:db8:0:0:0:0:0:5",
          "2001:db9:0:0:0:0:0:5",
          "fe80:0:0:0:0:0:0:1%2",
          "64:ff9b:0:0:0:0:a01:2ff",
          "1:2:3:4:8000:0:0:0");

  private static Acl acl(String host, PermissionType permission) {
    return new Acl(
        ResourcePattern.literal(ResourceType.TOPIC, "t"),
        "User:ann",
        host,
        AclOperation.WRITE,
        permission);
  }

  private static void assertMatchesAsInKafka(String network, String client) {
    assertThat(acl(network, PermissionType.ALLOW).appliesTo(AclOperation.WRITE, client))
        .as("%s in %s", client, network)
        .isEqualTo(CidrUtils.isInRange(client, network));
  }

  @Test
  void notationsAreAcceptedAndMatchedAsInKafka() {
    for (String network : NETWORKS.strip().split("\\s+", -1)) {
      assertThat(IpNetwork.parse(network).isPresent())
          .as(network)
          .isEqualTo(catchThrowable(() -> CidrUtils.validate(network)) == null);
      CLIENTS.forEach(client -> assertMatchesAsInKafka(network, client));
    }
  }

  @Test
  void everyPrefixEndsAtTheSameBitAsInKafka() throws Exception {
    var random = new Random(1);
    for (int bits : List.of(32, 128)) {
      for (int prefix = 0; prefix <= bits; prefix++) {
        var address = new byte[bits / 8];
        random.nextBytes(address);
        String network = InetAddress.getByAddress(address).getHostAddress() + "/" + prefix;
        for (int bit = Math.min(prefix, bits - 1); bit >= Math.max(0, prefix - 1); bit--) {
          address[bit / 8] = (byte) (address[bit / 8] ^ (0x80 >> (bit % 8)));
          assertMatchesAsInKafka(network, InetAddress.getByAddress(address).getHostAddress());
        }
      }
    }
  }

  @Test
  void denyForNetworkOverridesAllow() {
    AclSet acls =
        AclSet.EMPTY
            .with(acl("10.0.0.0/8", PermissionType.ALLOW))
            .with(acl("10.1.0.0/16", PermissionType.DENY));

    assertThat(List.of("10.2.0.1", "10.1.0.1", "11.0.0.1", "10.0.0.0/8", "10.1.2.0/24", "*"))
        .filteredOn(host ->
            new Authorizer(Set.of(), false)
                .permissionsOf("User:ann", host, acls)
                .allowsOnAny(AclOperation.WRITE, ResourceType.TOPIC))
        .containsExactly("10.2.0.1", "10.0.0.0/8");
  }
}
