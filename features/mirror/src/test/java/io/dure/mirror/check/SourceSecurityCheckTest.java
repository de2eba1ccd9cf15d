package io.dure.mirror.check;

import static io.dure.security.ResourceType.CLUSTER;
import static io.dure.security.ResourceType.GROUP;
import static io.dure.security.ResourceType.TOPIC;
import static io.dure.security.ResourceType.TRANSACTIONAL_ID;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.model.MirrorOptions;
import io.dure.model.MirrorSource;
import io.dure.security.Authorizer;
import io.dure.security.ResourcePattern;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;

/** The findings and the printed commands for the source's ACLs, users and quotas. */
class SourceSecurityCheckTest extends SourceCheckFixture {
  /** Makes the source an authorizer with an ACL that lets Ann read each pattern. */
  private DescribeAclsResponseData grant(ResourcePattern... patterns) {
    var response = new DescribeAclsResponseData();
    for (ResourcePattern pattern : patterns) {
      var acl =
          new DescribeAclsResponseData.AclDescription()
              .setPrincipal("User:ann")
              .setHost("*")
              .setOperation((byte) 2)
              .setPermissionType((byte) 3);
      response
          .resources()
          .add(
              new DescribeAclsResponseData.DescribeAclsResource()
                  .setResourceType((byte) pattern.type().code())
                  .setPatternType((byte) pattern.patternType().code())
                  .setResourceName(pattern.name())
                  .setAcls(List.of(acl)));
    }
    link.on(ApiKeys.DESCRIBE_ACLS, _ -> response);
    authorizer = Optional.of(new Authorizer(Set.of("User:admin"), false));
    return response;
  }

  /** Answers the requests for named topics with an error. */
  private void answerByName(WireError error) {
    link.on(
        ApiKeys.METADATA,
        sent -> {
          var names = ((MetadataRequestData) sent.body()).topics();
          MetadataResponseData response = link.metadata.duplicate();
          Stream.ofNullable(names)
              .flatMap(List::stream)
              .forEach(it ->
                  response
                      .topics()
                      .add(
                          new MetadataResponseData.MetadataResponseTopic()
                              .setName(it.name())
                              .setErrorCode(error.code())));
          return response;
        });
  }

  /** Returns the arguments of the commands that the check prints. */
  private List<String> commands() {
    return report().findings().stream()
        .flatMap(it -> it.remedy().lines())
        .filter(it -> it.startsWith("kafka-acls.sh --bootstrap-server 127.0.0.1:1 "))
        .map(it -> it.substring(it.indexOf("--add ") + 6).replace("--operation ", ""))
        .toList();
  }

  private void logInAs(String user) {
    String jaas =
        "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"%s\" password=\"p\";"
            .formatted(user);
    source =
        new MirrorSource(
            source.bootstrap(),
            Map.of(
                "security.protocol", "SASL_PLAINTEXT",
                "sasl.mechanism", "PLAIN",
                "sasl.jaas.config", jaas));
  }

  @Test
  void dureIsRecognizedByItsFeatures() {
    versions(11)
        .supportedFeatures()
        .add(new ApiVersionsResponseData.SupportedFeatureKey().setName("dure.version"));

    grant(ResourcePattern.literal(GROUP, "jobs"));
    assertThat(report().version()).isEqualTo("Dure");
    assertThat(commands()).anyMatch(it -> it.endsWith("Describe DescribeConfigs --group=jobs"));
  }

  @Test
  void commandsCloseNoResourceOfASourceThatMayAllowEveryone() {
    link.topic("pay", 1);
    grant(ResourcePattern.prefixed(TOPIC, "pa"), ResourcePattern.literal(GROUP, "a b"));
    answerByName(WireError.UNKNOWN_TOPIC_OR_PARTITION);
    for (boolean silent : List.of(false, true)) {
      link.ignored =
          it ->
              silent
                  && it.body() instanceof MetadataRequestData request
                  && request.topics() != null
                  && !request.topics().isEmpty();
      assertThat(commands())
          .containsExactly(
              "--allow-principal User:mirror Read DescribeConfigs --resource-pattern-type prefixed --topic=pa",
              "--allow-principal User:mirror Describe --group='a b'",
              "--allow-principal 'User:*' All --topic=orders",
              "--deny-principal 'User:*' Write --topic=orders --topic=pay");
    }
  }

  @Test
  void commandsUseWildcardsOnASourceThatDeniesByDefault() {
    grant();
    answerByName(WireError.TOPIC_AUTHORIZATION_FAILED);

    assertThat(commands())
        .containsExactly(
            "--allow-principal User:mirror Read DescribeConfigs --topic='*'",
            "--allow-principal User:mirror Describe --group='*'",
            "--allow-principal User:mirror Describe --transactional-id='*'",
            "--allow-principal User:mirror Describe DescribeConfigs --cluster",
            "--deny-principal 'User:*' Write --topic='*'");
    options =
        new MirrorOptions(List.of("orders"), List.of(), List.of(), true, 1 << 20, false, false);
    assertThat(commands().getLast()).endsWith("Write --topic=orders");
  }

  @Test
  void grantsThatTheUserHasAreOmitted() {
    grant(
        ResourcePattern.literal(TOPIC, "*"),
        ResourcePattern.literal(GROUP, "*"),
        ResourcePattern.literal(GROUP, "app"),
        ResourcePattern.literal(TRANSACTIONAL_ID, "*"),
        ResourcePattern.literal(CLUSTER, "kafka-cluster"));
    logInAs("ann");
    assertThat(findings()).doesNotContain("The source hides");
    logInAs("bob");
    assertThat(commands()).filteredOn(it -> it.contains("User:mirror")).hasSize(4);
  }

  @Test
  void grantIsPrintedUnlessAllOfItExists() {
    // Ann may read one topic of a prefix, and may not describe the settings of another topic.
    var response =
        grant(
            ResourcePattern.literal(TOPIC, "or"),
            ResourcePattern.prefixed(TOPIC, "or"),
            ResourcePattern.literal(TOPIC, "pay"));
    response.resources().get(1).acls().getFirst().setPrincipal("User:bob");
    response.resources().get(2).acls().getFirst().setOperation((byte) 3);
    logInAs("ann");

    assertThat(commands())
        .filteredOn(it -> it.contains("User:mirror"))
        .map(it -> it.substring(it.indexOf("DescribeConfigs ") + 16))
        .containsExactlyInAnyOrder("--topic=pay", "--resource-pattern-type prefixed --topic=or");
  }

  @Test
  void denialByAWildcardAclDoesNotProveThatTheSourceDeniesByDefault() {
    grant(ResourcePattern.literal(TOPIC, "*"));
    answerByName(WireError.TOPIC_AUTHORIZATION_FAILED);

    assertThat(commands()).noneMatch(it -> it.contains("--group") || it.contains("--cluster"));
  }

  @Test
  void applicationsThatWouldBeDeniedAreReported() {
    link.topic("pay", 1);
    grant(ResourcePattern.literal(TOPIC, "pay"), ResourcePattern.prefixed(TRANSACTIONAL_ID, "pay"));
    assertThat(findings())
        .containsPattern("!No ACL allows the use of topic 'orders'")
        .containsPattern("!User:ann would be denied .* PREFIXED TRANSACTIONAL_ID pay")
        .contains(
            "false in this cluster, and possibly true on the source", "not reveal its super.users");

    overrides.putAll(
        Map.of("super.users", "User:admin; User:etl", "allow.everyone.if.no.acl.found", "true"));
    options = new MirrorOptions(List.of("pay"), List.of(), List.of(), true, 1 << 20, true, false);
    assertThat(findings())
        .contains("and true on the source", "other super.users. Affected: User:etl.")
        .doesNotContain("!");
  }

  @Test
  void sourceWithoutAnAuthorizerIsComparedToo() {
    authorizer = Optional.of(new Authorizer(Set.of(), false));
    assertThat(findings()).containsPattern("!No ACL allows the use of topic 'orders'");

    authorizer = Optional.of(new Authorizer(Set.of(), true));
    assertThat(findings()).isEmpty();
  }

  @Test
  void missingPermissionsAreReported() {
    denied.add("orders");
    link.on(ApiKeys.DESCRIBE_LOG_DIRS, _ -> new DescribeLogDirsResponseData());
    link.on(
        ApiKeys.DESCRIBE_ACLS,
        _ ->
            new DescribeAclsResponseData()
                .setErrorCode(WireError.CLUSTER_AUTHORIZATION_FAILED.code()));
    assertThat(findings())
        .contains(
            "!The mirror's user is not allowed to read topics. Affected: orders.",
            "DESCRIBE_CONFIGS on the topic",
            "!The ACLs cannot be read",
            " The sizes of topics cannot be read",
            "unknown which topics and groups the source hides");
    assertThat(report().topics().getFirst().sizeBytes()).isEmpty();
    options =
        new MirrorOptions(List.of(), List.of("orders"), List.of(), false, 1 << 20, false, false);
    assertThat(findings()).doesNotContain("!");
  }

  @Test
  void wildcardAclIsReportedWithAndWithoutTheOption() {
    authorizer = Optional.of(new Authorizer(Set.of(), false));
    var acl =
        new DescribeAclsResponseData.AclDescription()
            .setPrincipal("User:*")
            .setHost("*")
            .setOperation((byte) 3)
            .setPermissionType((byte) 3);
    var everyTopic =
        new DescribeAclsResponseData.DescribeAclsResource()
            .setResourceType((byte) 2)
            .setResourceName("*")
            .setAcls(List.of(acl));
    link.on(
        ApiKeys.DESCRIBE_ACLS,
        _ -> new DescribeAclsResponseData().setResources(List.of(everyTopic)));
    String affected = "Affected: ALLOW User:* from * to READ on LITERAL TOPIC *";

    assertThat(findings()).contains("copied only for the mirror's topics", affected);
    assertThat(report().acls()).contains(1);

    options = new MirrorOptions(List.of(), List.of(), List.of(), true, 1 << 20, true, false);
    assertThat(findings()).contains("also apply to this cluster's own", affected);
  }

  @Test
  void stateThatIsNotCopiedIsReported() {
    var acl =
        new DescribeAclsResponseData.AclDescription()
            .setPrincipal("User:a")
            .setHost("*")
            .setOperation((byte) 3)
            .setPermissionType((byte) 3);
    link.on(
        ApiKeys.DESCRIBE_ACLS,
        _ ->
            new DescribeAclsResponseData()
                .setResources(
                    List.of(
                        new DescribeAclsResponseData.DescribeAclsResource()
                            .setResourceType((byte) 2)
                            .setResourceName("orders")
                            .setAcls(List.of(acl)))));
    link.on(
        ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS,
        _ ->
            new DescribeUserScramCredentialsResponseData()
                .setResults(
                    List.of(
                        new DescribeUserScramCredentialsResponseData
                                .DescribeUserScramCredentialsResult()
                            .setUser("bob"))));
    var entity =
        new DescribeClientQuotasResponseData.EntityData().setEntityType("user").setEntityName(null);
    link.on(
        ApiKeys.DESCRIBE_CLIENT_QUOTAS,
        _ ->
            new DescribeClientQuotasResponseData()
                .setEntries(
                    List.of(
                        new DescribeClientQuotasResponseData.EntryData()
                            .setEntity(List.of(entity)))));
    assertThat(findings())
        .contains(
            "!The source has ACLs, but this cluster has no authorizer",
            "Affected: bob.",
            "Affected: user=<default>.");
    assertThat(report().users()).containsExactly("bob");
  }

  /** Kafka sends no response if it denies a request whose list of users is null. */
  @Test
  void allUsersAreRequestedWithAnEmptyList() {
    report();

    assertThat(link.sent(ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS))
        .map(it -> ((DescribeUserScramCredentialsRequestData) it.body()).users())
        .containsExactly(List.of());
  }
}
