package io.dure.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.metadata.Access;
import io.dure.metadata.CredentialsImage;
import io.dure.security.ScramCredential;
import io.dure.security.ScramMechanism;
import io.dure.wire.WireError;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.OpData;
import org.apache.kafka.common.message.AlterClientQuotasResponseData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialDeletion;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialUpsertion;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData.AclCreation;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.CreateAclsResponseData.AclCreationResult;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData.DeleteAclsFilter;
import org.apache.kafka.common.message.DeleteAclsResponseData;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData.ComponentData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData.DescribeUserScramCredentialsResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.security.scram.internals.ScramCredentialUtils;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests ACLs, SCRAM credentials and quotas from the request to the metadata and back. The error
 * messages match those of Apache Kafka 4.3.1.
 */
class SecurityApisTest {
  private static final byte ANY = 1;
  private static final byte MATCH = 2;
  private static final byte LITERAL = 3;
  private static final byte PREFIXED = 4;
  private static final byte TOPIC = 2;
  private static final byte CLUSTER = 4;
  private static final byte READ = 3;
  private static final byte ALLOW = 3;

  private final AuthorizationFixture fixture = new AuthorizationFixture();

  @BeforeEach
  void start() {
    RealController.attach(fixture.cluster);
  }

  private static AclCreation acl(String name, byte pattern, String principal) {
    return new AclCreation()
        .setResourceType(TOPIC)
        .setResourceName(name)
        .setResourcePatternType(pattern)
        .setPrincipal(principal)
        .setHost("*")
        .setOperation(READ)
        .setPermissionType(ALLOW);
  }

  private List<AclCreationResult> create(AclCreation... acls) {
    CreateAclsResponseData response =
        fixture.call(
            ApiKeys.CREATE_ACLS, 3, new CreateAclsRequestData().setCreations(List.of(acls)));
    return response.results();
  }

  private List<String> names(byte pattern, String name) {
    DescribeAclsResponseData response =
        fixture.call(
            ApiKeys.DESCRIBE_ACLS,
            3,
            new DescribeAclsRequestData()
                .setResourceTypeFilter(ANY)
                .setPatternTypeFilter(pattern)
                .setResourceNameFilter(name)
                .setPrincipalFilter(null)
                .setHostFilter(null)
                .setOperation(ANY)
                .setPermissionType(ANY));
    assertThat(response.errorCode()).isZero();
    return response.resources().stream().map(each -> each.resourceName()).toList();
  }

  @Test
  void createdAclsAreDescribedByFilter() {
    assertThat(
            create(
                acl("orders", LITERAL, "User:ann"),
                acl("ord", PREFIXED, "User:ann"),
                acl("*", LITERAL, "User:bob"),
                acl("other", LITERAL, "User:bob")))
        .hasSize(4)
        .allMatch(result -> result.errorCode() == 0 && result.errorMessage().isEmpty());

    assertThat(names(ANY, null)).containsExactlyInAnyOrder("orders", "ord", "*", "other");
    assertThat(names(MATCH, "orders")).containsExactlyInAnyOrder("orders", "ord", "*");
    assertThat(names(LITERAL, "orders")).containsExactly("orders");
    assertThat(names(PREFIXED, null)).containsExactly("ord");
  }

  @Test
  void invalidAclsAreRejectedAndOthersAreCreated() {
    List<AclCreationResult> results =
        create(
            acl("a", LITERAL, "User:ann"),
            acl("a", LITERAL, "ann"),
            acl("", LITERAL, "User:ann"),
            acl("a", MATCH, "User:ann"),
            acl("a", LITERAL, "User:ann").setResourceType(CLUSTER),
            acl("a", LITERAL, "User:ann").setOperation(ANY),
            acl("a", LITERAL, "User:ann").setOperation((byte) 99),
            acl("a", LITERAL, "User:ann").setResourceType((byte) 99),
            acl("a", LITERAL, "User:ann").setPermissionType(ANY));

    assertThat(results)
        .extracting(AclCreationResult::errorMessage)
        .containsExactly(
            "",
            "Could not parse principal from `ann` (no colon is present separating the principal"
                + " type from the principal name)",
            "Invalid empty resource name",
            "Invalid patternType MATCH",
            "The only valid name for the CLUSTER resource is kafka-cluster",
            "Invalid operation ANY",
            "Invalid operation UNKNOWN",
            "Invalid resourceType UNKNOWN",
            "Invalid permissionType ANY");
    assertThat(results.stream().skip(1))
        .allMatch(result -> result.errorCode() == WireError.INVALID_REQUEST.code());
    assertThat(names(ANY, null)).containsExactly("a");
  }

  private static DeleteAclsFilter filter(byte pattern, String name) {
    return new DeleteAclsFilter()
        .setResourceTypeFilter(ANY)
        .setPatternTypeFilter(pattern)
        .setResourceNameFilter(name)
        .setPrincipalFilter(null)
        .setHostFilter(null)
        .setOperation(ANY)
        .setPermissionType(ANY);
  }

  @Test
  void deleteAclsReturnsMatchingAcls() {
    create(
        acl("orders", LITERAL, "User:ann"),
        acl("ord", PREFIXED, "User:ann"),
        acl("other", LITERAL, "User:bob"));

    DeleteAclsResponseData response =
        fixture.call(
            ApiKeys.DELETE_ACLS,
            3,
            new DeleteAclsRequestData()
                .setFilters(
                    List.of(
                        filter(MATCH, "orders"),
                        filter((byte) 9, "orders"),
                        filter(LITERAL, "orders").setOperation((byte) 99),
                        filter(LITERAL, "orders"))));

    var results = response.filterResults();
    assertThat(results.get(0).matchingAcls())
        .extracting(each -> each.resourceName())
        .containsExactlyInAnyOrder("orders", "ord");
    assertThat(results.get(1).errorMessage()).isEqualTo("Unknown patternFilter.");
    assertThat(results.get(2).errorMessage()).isEqualTo("Unknown entryFilter.");
    assertThat(results.get(3).matchingAcls()).hasSize(1);
    assertThat(names(ANY, null)).containsExactly("other");
  }

  private AlterUserScramCredentialsResponseData alter(
      AlterUserScramCredentialsRequestData request) {
    return fixture.call(ApiKeys.ALTER_USER_SCRAM_CREDENTIALS, 0, request);
  }

  private static ScramCredentialUpsertion password(String user, int mechanism, byte[] salted) {
    return new ScramCredentialUpsertion()
        .setName(user)
        .setMechanism((byte) mechanism)
        .setIterations(4_096)
        .setSalt(new byte[] {1, 2, 3})
        .setSaltedPassword(salted);
  }

  private DescribeUserScramCredentialsResponseData describe(String... users) {
    return fixture.call(
        ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS,
        0,
        new DescribeUserScramCredentialsRequestData()
            .setUsers(
                Arrays.stream(users)
                    .map(user ->
                        new DescribeUserScramCredentialsRequestData.UserName().setName(user))
                    .toList()));
  }

  @Test
  void onlyDerivedScramKeysAreStored() throws Exception {
    byte[] salted = new byte[32];
    Arrays.fill(salted, (byte) 7);
    for (ScramMechanism mechanism : ScramMechanism.values()) {
      alter(
          new AlterUserScramCredentialsRequestData()
              .setUpsertions(List.of(password("ann", mechanism.code(), salted))));
    }

    CredentialsImage stored = fixture.cluster.image().credentials();
    for (ScramMechanism mechanism : ScramMechanism.values()) {
      var formatter =
          new ScramFormatter(
              org.apache.kafka.common.security.scram.internals.ScramMechanism.forMechanismName(
                  mechanism.saslName()));
      String expected =
          ScramCredentialUtils.credentialToString(
              new org.apache.kafka.common.security.scram.ScramCredential(
                  new byte[] {1, 2, 3},
                  formatter.storedKey(formatter.clientKey(salted)),
                  formatter.serverKey(salted),
                  4_096));
      ScramCredential credential = stored.of(mechanism, "ann").orElseThrow();
      assertThat(
              "salt=%s,stored_key=%s,server_key=%s,iterations=%d"
                  .formatted(
                      credential.salt(),
                      credential.storedKey(),
                      credential.serverKey(),
                      credential.iterations()))
          .isEqualTo(expected);
    }
  }

  @Test
  void usersAreDescribedWithoutTheirKeys() {
    alter(
        new AlterUserScramCredentialsRequestData()
            .setUpsertions(
                List.of(
                    password("ann", 1, new byte[] {1}),
                    password("bob", 2, new byte[] {1}),
                    password("empty", 2, new byte[0]))));

    assertThat(describe().results())
        .extracting(DescribeUserScramCredentialsResult::user)
        .containsExactly("ann", "bob");
    assertThat(describe("ann", "zed", "bob", "bob").results())
        .extracting(DescribeUserScramCredentialsResult::errorCode)
        .containsExactly(
            (short) 0, WireError.RESOURCE_NOT_FOUND.code(), WireError.DUPLICATE_RESOURCE.code());
    assertThat(describe("ann").results().getFirst().credentialInfos())
        .singleElement()
        .matches(each -> each.mechanism() == 1 && each.iterations() == 4_096);

    AlterUserScramCredentialsResponseData deleted =
        alter(
            new AlterUserScramCredentialsRequestData()
                .setDeletions(
                    List.of(
                        new ScramCredentialDeletion().setName("ann").setMechanism((byte) 1),
                        new ScramCredentialDeletion().setName("bob").setMechanism((byte) 1))));
    assertThat(deleted.results())
        .extracting(each -> each.errorCode())
        .containsExactly((short) 0, WireError.RESOURCE_NOT_FOUND.code());
    assertThat(describe().results()).hasSize(1);
  }

  private static AlterClientQuotasRequestData.EntryData entry(
      String type, String name, OpData... ops) {
    return new AlterClientQuotasRequestData.EntryData()
        .setEntity(
            List.of(
                new AlterClientQuotasRequestData.EntityData()
                    .setEntityType(type)
                    .setEntityName(name)))
        .setOps(List.of(ops));
  }

  private static OpData rate(String key, double value) {
    return new OpData().setKey(key).setValue(value);
  }

  private List<String> alter(AlterClientQuotasRequestData.EntryData... entries) {
    AlterClientQuotasResponseData response =
        fixture.call(
            ApiKeys.ALTER_CLIENT_QUOTAS,
            1,
            new AlterClientQuotasRequestData().setEntries(List.of(entries)));
    return response.entries().stream().map(each -> String.valueOf(each.errorMessage())).toList();
  }

  @Test
  void quotasAreCheckedAndStored() {
    assertThat(
            alter(
                entry("user", "ann", rate("producer_byte_rate", 1_000)),
                entry("user", null, rate("request_percentage", 12.5)),
                entry("ip", "::1", rate("connection_creation_rate", 5)),
                entry("ip", "host.example", rate("connection_creation_rate", 5)),
                entry("colour", "red", rate("producer_byte_rate", 1)),
                entry("user", "", rate("producer_byte_rate", 1)),
                entry("user", "a", rate("nosuch", 1)),
                entry("user", "b", rate("producer_byte_rate", 0)),
                entry("user", "c", rate("producer_byte_rate", Double.NaN)),
                entry("user", "d", rate("producer_byte_rate", 1.5)),
                entry("ip", "10.0.0.1", rate("connection_creation_rate", 1e10)),
                entry("user", "e", rate("producer_byte_rate", 1), rate("producer_byte_rate", 2)),
                entry("user", "f", rate("producer_byte_rate", 1)),
                entry("user", "f", rate("consumer_byte_rate", 1))))
        .containsExactly(
            "null",
            "null",
            "null",
            "host.example is not a valid IP address; host names are not resolved.",
            "Unhandled client quota entity type: colour",
            "Empty user not supported",
            "Invalid configuration key nosuch",
            "Quota producer_byte_rate must be greater than 0",
            "Quota producer_byte_rate must be greater than 0",
            "producer_byte_rate cannot be a fractional value.",
            "Proposed value for connection_creation_rate is too large for a INT.",
            "Ignoring duplicate entity ClientQuotaEntity(entries={user=e})",
            "Ignoring duplicate entity ClientQuotaEntity(entries={user=f})");
    assertThat(fixture.cluster.image().quotas().all()).hasSize(3);

    assertThat(quotas(component("user", 2, null))).hasSize(2);
    assertThat(quotas(component("user", 1, null))).hasSize(1);
    assertThat(quotas(component("user", 0, "ann"))).hasSize(1);
    assertThat(quotas(component("user", 0, "bob"))).isEmpty();
    assertThat(quotas()).hasSize(3);

    alter(entry("user", "ann", new OpData().setKey("producer_byte_rate").setRemove(true)));
    assertThat(quotas(component("user", 0, "ann"))).isEmpty();
  }

  private static ComponentData component(String type, int match, String name) {
    return new ComponentData().setEntityType(type).setMatchType((byte) match).setMatch(name);
  }

  private List<DescribeClientQuotasResponseData.EntryData> quotas(ComponentData... components) {
    DescribeClientQuotasResponseData response =
        fixture.call(
            ApiKeys.DESCRIBE_CLIENT_QUOTAS,
            1,
            new DescribeClientQuotasRequestData().setComponents(List.of(components)),
            Access.ALL);
    return response.entries();
  }
}
