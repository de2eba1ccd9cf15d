package io.dure.mirror.check;

import static io.dure.security.ResourceType.CLUSTER;
import static io.dure.security.ResourceType.GROUP;
import static io.dure.security.ResourceType.TOPIC;
import static io.dure.security.ResourceType.TRANSACTIONAL_ID;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.broker.FakeCluster;
import io.dure.broker.FakePartitions;
import io.dure.broker.FakeRng;
import io.dure.broker.request.BrokerSettings;
import io.dure.broker.request.Ids;
import io.dure.memory.MemoryBudgets;
import io.dure.mirror.core.MirrorTiming;
import io.dure.mirror.link.SourceResult;
import io.dure.mirror.source.MirrorServices;
import io.dure.mirror.source.ScriptedLink;
import io.dure.mirror.source.Sources;
import io.dure.model.GroupUse;
import io.dure.model.MirrorOptions;
import io.dure.model.MirrorSource;
import io.dure.rpc.MirrorRequest;
import io.dure.rpc.SourceReport;
import io.dure.security.Authorizer;
import io.dure.security.ResourcePattern;
import io.dure.wire.WireError;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponsePartition;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.Test;

class SourceCheckTest {
  private static final long START = 100;
  private static final long END = 1_000_000;
  private static final short DENIED = WireError.TOPIC_AUTHORIZATION_FAILED.code();

  private final FakeCluster cluster = new FakeCluster();
  private final ScriptedLink link = new ScriptedLink(cluster.loop);
  private Optional<Authorizer> authorizer = Optional.empty();
  private final Map<String, String> overrides = new HashMap<>();
  private final Set<String> denied = new HashSet<>();
  private MirrorOptions options = MirrorOptions.DEFAULTS;
  private MirrorSource source = ScriptedLink.ADDRESS;
  private long firstNewOffset = START;

  SourceCheckTest() {
    link.topic("orders", 2);
    link.topic("__consumer_offsets", 1).setIsInternal(true);
    versions(11);
    link.on(
        ApiKeys.DESCRIBE_ACLS,
        _ -> new DescribeAclsResponseData().setErrorCode(WireError.SECURITY_DISABLED.code()));
    link.on(ApiKeys.LIST_OFFSETS, sent -> offsets((ListOffsetsRequestData) sent.body()));
    link.on(ApiKeys.DESCRIBE_CONFIGS, sent -> settings((DescribeConfigsRequestData) sent.body()));
    link.on(ApiKeys.DESCRIBE_LOG_DIRS, sent -> sizes((DescribeLogDirsRequestData) sent.body()));
    link.on(ApiKeys.FETCH, sent -> fetch((FetchRequestData) sent.body()));
  }

  private MirrorServices services() {
    return new MirrorServices(
        cluster,
        new FakePartitions(),
        new Sources((_, _) -> link, cluster.loop, MirrorTiming.DEFAULTS),
        BrokerSettings.DEFAULT,
        authorizer,
        MemoryBudgets.ofHeap(1L << 30),
        MirrorTiming.DEFAULTS,
        new FakeRng(),
        cluster.loop);
  }

  private ApiVersionsResponseData versions(int metadata) {
    var response = new ApiVersionsResponseData();
    Map.of(ApiKeys.METADATA, metadata, ApiKeys.FETCH, 12, ApiKeys.OFFSET_FETCH, 7)
        .forEach((api, max) ->
            response
                .apiKeys()
                .add(
                    new ApiVersionsResponseData.ApiVersion()
                        .setApiKey(api.id)
                        .setMaxVersion(max.shortValue())));
    link.on(ApiKeys.API_VERSIONS, _ -> response);
    return response;
  }

  private static ApiMessage offsets(ListOffsetsRequestData request) {
    var response = new ListOffsetsResponseData();
    for (var topic : request.topics()) {
      response
          .topics()
          .add(
              new ListOffsetsResponseData.ListOffsetsTopicResponse()
                  .setName(topic.name())
                  .setPartitions(
                      topic.partitions().stream()
                          .map(it ->
                              new ListOffsetsResponseData.ListOffsetsPartitionResponse()
                                  .setPartitionIndex(it.partitionIndex())
                                  .setOffset(it.timestamp() == -2 ? START : END))
                          .toList()));
    }
    return response;
  }

  private ApiMessage settings(DescribeConfigsRequestData request) {
    var values =
        new TreeMap<>(Map.of("retention.ms", "-1", "cleanup.policy", "delete", "flush.ms", "5"));
    values.putAll(overrides);
    var response = new DescribeConfigsResponseData();
    for (var resource : request.resources()) {
      var result =
          new DescribeConfigsResponseData.DescribeConfigsResult()
              .setResourceType(resource.resourceType())
              .setResourceName(resource.resourceName())
              .setErrorCode(denied.contains(resource.resourceName()) ? DENIED : 0);
      values.forEach((key, value) ->
          result
              .configs()
              .add(
                  new DescribeConfigsResponseData.DescribeConfigsResourceResult()
                      .setName(key)
                      .setValue(value)
                      .setConfigSource((byte) (overrides.containsKey(key) ? 1 : 5))));
      response.results().add(result);
    }
    return response;
  }

  private static ApiMessage sizes(DescribeLogDirsRequestData request) {
    var directory = new DescribeLogDirsResponseData.DescribeLogDirsResult();
    for (var topic : request.topics()) {
      directory
          .topics()
          .add(
              new DescribeLogDirsResponseData.DescribeLogDirsTopic()
                  .setName(topic.topic())
                  .setPartitions(
                      topic.partitions().stream()
                          .map(it ->
                              new DescribeLogDirsResponseData.DescribeLogDirsPartition()
                                  .setPartitionIndex(it)
                                  .setPartitionSize(500))
                          .toList()));
    }
    return new DescribeLogDirsResponseData().setResults(List.of(directory));
  }

  private ApiMessage fetch(FetchRequestData request) {
    var response = new FetchResponseData();
    for (var topic : request.topics()) {
      var asked = topic.partitions().getFirst();
      ByteBuffer batch =
          ByteBuffer.allocate(100)
              .put(
                  16,
                  (byte) (asked.partition() == 1 && asked.fetchOffset() < firstNewOffset ? 1 : 2));
      var data =
          new FetchResponseData.PartitionData()
              .setPartitionIndex(asked.partition())
              .setErrorCode(denied.contains(topic.topic()) ? DENIED : 0)
              .setRecords(MemoryRecords.readableRecords(batch));
      response
          .responses()
          .add(
              new FetchResponseData.FetchableTopicResponse()
                  .setTopic(topic.topic())
                  .setPartitions(List.of(data)));
    }
    return response;
  }

  /** Runs a check, which must complete once within its time limit and close its link. */
  private <T> SourceResult<T> await(Consumer<Consumer<SourceResult<T>>> check) {
    link.closed = false;
    var results = new ArrayList<SourceResult<T>>();
    check.accept(results::add);
    cluster.loop.advance(50_000);
    assertThat(results).hasSize(1);
    assertThat(link.closed).isTrue();
    cluster.loop.advance(100_000);
    assertThat(results).hasSize(1);
    return results.getFirst();
  }

  private String identify() {
    return this.<String>await(done -> SourceCheck.identify(services(), ScriptedLink.ADDRESS, done))
        .toString();
  }

  private SourceReport report() {
    SourceResult<SourceReport> result =
        await(done -> SourceCheck.run(services(), source, options, done));
    return ((SourceResult.Ok<SourceReport>) result).value();
  }

  /** Returns the findings, one per line, with an exclamation mark before the blocking ones. */
  private String findings() {
    return report().findings().stream()
        .map(it -> (it.blocking() ? "!" : " ") + it.message())
        .collect(Collectors.joining("\n"));
  }

  @Test
  void healthySourceHasNoFindings() {
    assertThat(identify()).isEqualTo("Ok[value=source]");
    var orders = new SourceReport.Topic("orders", 2, 2 * (END - START), Optional.of(1_000L), false);
    assertThat(report())
        .isEqualTo(
            new SourceReport(
                "source", "2.8", 2, List.of(orders), 0, Optional.of(0), List.of(), List.of()));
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
  void remedyForAnOmittedSettingDependsOnItsEffectHere() {
    overrides.putAll(Map.of("flush.ms", "5", "min.insync.replicas", "2", "x", "1"));

    assertThat(report().findings())
        .map(SourceReport.Finding::remedy)
        .contains(
            "If the topics need it, set it on the copies.",
            "This cluster does not have this setting.")
        .anyMatch(it -> it.contains("flush.ms has no effect"));
  }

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
  void eachPatternThatMatchesNothingIsNamed() {
    link.shareGroup("jobs", "orders", new DescribeShareGroupOffsetsResponsePartition());
    options =
        new MirrorOptions(
            List.of("ord.*", "jbos", "a,b"), List.of("x"), List.of("job"), true, 1, false, false);

    assertThat(findings())
        .containsPattern(" Patterns of --topics match nothing.* Affected: jbos, a,b\\.")
        .containsPattern(" Patterns of --exclude match nothing.* Affected: x\\.")
        .containsPattern(" Patterns of --groups match nothing.* Affected: job\\.");
    assertThat(report().groups()).isZero();

    options = new MirrorOptions(List.of("ord.*"), List.of(), List.of("j.*"), true, 1, false, false);
    assertThat(findings()).doesNotContain("match nothing");
    assertThat(report().groups()).isOne();
  }

  @Test
  void invalidPatternWithAnAsteriskGetsAHint() {
    options = new MirrorOptions(List.of("*"), List.of(), List.of(), true, 1, false, false);
    assertThat(options.rejection().orElseThrow()).contains("use '.*'");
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
        .containsPattern("!This cluster would deny the applications of topics .* Affected: orders.")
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
    assertThat(findings()).containsPattern("!This cluster would deny .* Affected: orders.");

    authorizer = Optional.of(new Authorizer(Set.of(), true));
    assertThat(findings()).isEmpty();
  }

  @Test
  void unusableSourcesAreRejected() {
    versions(9);
    assertThat(identify()).contains("older than Kafka 2.8");
    link.refusing.addAll(Set.of(1, 2));
    assertThat(identify()).contains("advertised.listeners");
    link.metadata.setClusterId(Ids.wire(cluster.image().clusterId().orElseThrow()).toString());
    assertThat(identify()).contains("same cluster ID");
    link.ignored = _ -> true;
    assertThat(identify()).contains("Cannot read the source: 127.0.0.1:9: timed out.");
  }

  @Test
  void conflictsAndMissingIdsAreReported() {
    cluster.topic("orders", 1);
    cluster.topic("a_b", 1);
    link.topic("a.b", 1).setTopicId(Uuid.ZERO_UUID);
    assertThat(findings())
        .containsPattern("!Topics with the same names .* orders")
        .containsPattern("!Topics collide .* a.b")
        .containsPattern(" Topics have no ID .* a.b");
  }

  @Test
  void problematicSettingsAreReported() {
    overrides.putAll(
        Map.of(
            "cleanup.policy",
            "compact",
            "delete.retention.ms",
            "1000",
            "max.message.bytes",
            "50000000",
            "min.insync.replicas",
            "2",
            "compression.type",
            "brotli"));
    assertThat(findings())
        .contains(
            "!This cluster rejects a setting: Invalid value brotli",
            " The setting min.insync.replicas is not copied",
            " Compacted topics",
            " The max.message.bytes")
        .doesNotContain("flush.ms");
    assertThat(report().topics().getFirst().compacted()).isTrue();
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

  @Test
  void offlineCoordinatorOfTheSourceBlocks() {
    link.metadata.topics().find("__consumer_offsets").partitions().getFirst().setLeaderId(-1);
    assertThat(findings()).contains("!Some groups of the source cannot be listed");
  }

  @Test
  void groupThatThisClusterUsesBlocks() {
    link.shareGroup("jobs", "orders", new DescribeShareGroupOffsetsResponsePartition());
    cluster.topic("__consumer_offsets", 1);
    var use = new AtomicReference<Optional<GroupUse>>(Optional.empty());
    cluster
        .handlersOf(new NodeId(1))
        .register(
            MirrorRequest.DescribeGroup.class,
            (_, done) -> done.accept(use.get().map(MirrorRequest.DescribeGroup.Response::new)));
    assertThat(findings()).contains("!A group is not copied yet");
    use.set(Optional.of(GroupUse.LOCAL));
    assertThat(findings()).contains("!A group is not copied, because this cluster has its own");
    use.set(Optional.of(GroupUse.MIRRORED));
    assertThat(findings()).doesNotContain("A group is not copied");
  }

  @Test
  void shareGroupThatCannotBeCopiedBlocks() {
    link.shareGroup("jobs\n", "orders", new DescribeShareGroupOffsetsResponsePartition());
    denied.add("jobs\n");
    assertThat(findings())
        .contains("!Share groups cannot be copied", "DESCRIBE_CONFIGS on the group", "jobs\\n");
    var disabled =
        new DescribeShareGroupOffsetsResponseGroup()
            .setGroupId("jobs\n")
            .setErrorCode(WireError.UNSUPPORTED_VERSION.code());
    link.on(
        ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS,
        _ -> new DescribeShareGroupOffsetsResponseData().setGroups(List.of(disabled)));
    assertThat(findings()).contains("!The offsets of groups cannot be read");
  }

  @Test
  void firstOffsetInCurrentFormatIsFoundByBisection() {
    for (long offset : new long[] {START + 1, 123_456, END - 1}) {
      firstNewOffset = offset;
      link.sent.clear();
      assertThat(findings())
          .startsWith("!Partitions start with message format 0 or 1")
          .endsWith("orders-1 (can be copied from offset %d).".formatted(offset));
      assertThat(link.sent(ApiKeys.FETCH)).hasSizeLessThan(25);
    }
    firstNewOffset = END;
    assertThat(findings()).contains("orders-1 (all records");
  }

  @Test
  void largeSourceIsSampledWithinTheRateLimit() {
    link.topic("large", 3_000);
    assertThat(findings()).contains("checked for 2000 of 3002 partitions");
    options = new MirrorOptions(List.of(), List.of(), List.of(), true, 100, false, false);
    assertThat(findings()).contains("checked for 40 of 3002 partitions");
  }

  @Test
  void slowSourceYieldsPartialReportInTime() {
    link.topic("large", 1);
    var slow =
        new MirrorServices(
            cluster,
            services().partitions(),
            new Sources((_, _) -> link, cluster.loop, new MirrorTiming(1, 1, 1, 1, 60_000, 1)),
            services().settings(),
            Optional.empty(),
            services().memory(),
            services().timing(),
            services().rng(),
            cluster.loop);
    link.ignored = it -> it.api() == ApiKeys.LIST_GROUPS;
    SourceResult<SourceReport> result =
        await(done -> SourceCheck.run(slow, ScriptedLink.ADDRESS, options, done));
    assertThat(result.toString())
        .contains(
            "did not finish within its time limit. Affected: groups and ACLs.", "name=orders");
  }
}
