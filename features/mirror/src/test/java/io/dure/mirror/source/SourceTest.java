package io.dure.mirror.source;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.broker.FakeLoop;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.MirrorImage;
import io.dure.mirror.core.MirrorTiming;
import io.dure.mirror.link.SourceResult;
import io.dure.model.MirrorOptions;
import io.dure.model.MirrorSource;
import io.dure.rpc.MirrorRequest.CopiedOffset;
import io.dure.security.Acl;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponsePartition;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;

class SourceTest {
  private final FakeLoop loop = new FakeLoop();
  private final ScriptedLink link = new ScriptedLink(loop);
  private final Source source =
      new Sources((_, _) -> link, loop, MirrorTiming.DEFAULTS).open(ScriptedLink.ADDRESS);

  /** Runs a query, which must complete exactly once and not inline. */
  private <T> T await(Consumer<Consumer<T>> query) {
    var results = new ArrayList<T>();
    query.accept(results::add);
    assertThat(results).isEmpty();
    loop.advance(100_000);
    assertThat(results).hasSize(1);
    return results.getFirst();
  }

  private static <T> T value(SourceResult<T> result) {
    assertThat(result).isInstanceOf(SourceResult.Ok.class);
    return ((SourceResult.Ok<T>) result).value();
  }

  private static String reason(SourceResult<?> result) {
    return ((SourceResult.Failed<?>) result).reason();
  }

  private SourceResult<SourceMetadata> metadata() {
    return await(done -> source.metadata(Optional.empty(), done));
  }

  private List<Integer> ports(ApiKeys api) {
    return link.sent(api).stream().map(ScriptedLink.Sent::port).toList();
  }

  @Test
  void metadataRotatesAndFallsBackToBootstrap() {
    value(metadata());
    value(metadata());
    value(metadata());
    link.refusing.addAll(Set.of(1, 2));
    value(metadata());
    assertThat(ports(ApiKeys.METADATA)).containsExactly(9, 2, 1, 2, 1, 9);
    assertThat(link.sent)
        .noneMatch(it -> ((MetadataRequestData) it.body()).allowAutoTopicCreation());
    link.refusing.add(9);
    assertThat(List.of(reason(metadata()), reason(metadata())))
        .containsOnly("127.0.0.1:1: refused");
  }

  @Test
  void silentBrokerDelaysMetadataByOneSecond() {
    value(metadata());
    link.ignored = it -> it.port() == 2;
    var results = new ArrayList<SourceResult<SourceMetadata>>();
    source.metadata(Optional.empty(), results::add);
    loop.advance(1_000);
    value(results.getFirst());
    loop.advance(100_000);
    assertThat(results).hasSize(1);
  }

  @Test
  void metadataOrdersPartitionsAndOmitsHiddenTopics() {
    var topic = link.topic("t", 3);
    topic.partitions().getLast().setLeaderId(-1);
    Collections.reverse(topic.partitions());
    link.topic("hidden", 0).setErrorCode(WireError.TOPIC_AUTHORIZATION_FAILED.code());
    SourceMetadata metadata = value(metadata());
    assertThat(metadata.topics()).containsOnlyKeys("t");
    assertThat(
            metadata.topics().get("t").leaders().stream()
                .map(it -> it.map(leader -> leader.endpoint().port()).orElse(0)))
        .containsExactly(1, 2, 0);
  }

  @Test
  void invalidMetadataIsAFailure() {
    var topic = link.topic("t", 1);
    topic.partitions().getFirst().setPartitionIndex(Integer.MAX_VALUE);
    assertThat(reason(metadata())).contains("partition numbers");
    topic.setName("../t");
    assertThat(reason(metadata())).contains("topic name");
    link.metadata.brokers().find(1).setPort(70_000);
    assertThat(reason(metadata())).contains("invalid address");
    link.metadata.brokers().clear();
    assertThat(reason(metadata())).contains("has not loaded its metadata");
    link.metadata.setClusterId(null);
    assertThat(reason(metadata())).contains("cluster ID");
  }

  @Test
  void offsetsHaveAnEntryForEachPartition() {
    link.topic("t", 10_000).partitions().get(4).setLeaderId(-1);
    link.refusing.add(2);
    link.on(
        ApiKeys.LIST_OFFSETS,
        sent -> {
          var request = (ListOffsetsRequestData) sent.body();
          var topic = new ListOffsetsResponseData.ListOffsetsTopicResponse().setName("t");
          for (var asked : request.topics().getFirst().partitions()) {
            assertThat(
                    List.of(
                        (long) request.isolationLevel(),
                        asked.timestamp(),
                        (long) asked.currentLeaderEpoch()))
                .containsExactly(1L, -1L, 7L);
            int index = asked.partitionIndex();
            topic
                .partitions()
                .add(
                    new ListOffsetsResponseData.ListOffsetsPartitionResponse()
                        .setPartitionIndex(index == 6 ? -6 : index)
                        .setOffset(index == 8 ? -1 : 42));
          }
          return new ListOffsetsResponseData().setTopics(List.of(topic));
        });
    SourceMetadata metadata = value(metadata());
    List<SourcePartition> partitions =
        IntStream.range(0, 10_000).mapToObj(it -> new SourcePartition("t", it)).toList();
    Map<SourcePartition, SourceResult<Long>> offsets =
        await(done -> source.offsets(metadata, partitions, Source.Boundary.LAST_STABLE, done));
    assertThat(offsets).hasSize(10_000);
    assertThat(value(offsets.get(partitions.get(9_998)))).isEqualTo(42);
    assertThat(reason(offsets.get(partitions.get(9_999)))).contains("refused");
    assertThat(reason(offsets.get(partitions.get(4)))).contains("no leader");
    assertThat(reason(offsets.get(partitions.get(6)))).contains("incomplete");
    assertThat(reason(offsets.get(partitions.get(8)))).contains("negative");
    assertThat(ports(ApiKeys.LIST_OFFSETS)).containsExactly(1, 2, 1, 1);

    var gone = new SourcePartition("gone", 0);
    offsets =
        await(done -> source.offsets(metadata, List.of(gone), Source.Boundary.LOG_START, done));
    assertThat(reason(offsets.get(gone))).contains("deleted the topic");
  }

  @Test
  void emptyQueriesComplete() {
    SourceMetadata metadata = value(metadata());
    assertThat(
            this.<Map<SourcePartition, SourceResult<Long>>>await(
                done -> source.offsets(metadata, List.of(), Source.Boundary.LOG_START, done)))
        .isEmpty();
    assertThat(groupOffsets(List.of())).isEmpty();
  }

  @Test
  void groupsFailUnlessEveryBrokerResponds() {
    link.maxVersions.put(ApiKeys.LIST_GROUPS, 4);
    link.on(
        ApiKeys.LIST_GROUPS,
        sent ->
            new ListGroupsResponseData()
                .setGroups(
                    List.of(
                        new ListGroupsResponseData.ListedGroup()
                            .setGroupId("moving")
                            .setGroupState(sent.port() == 2 ? "Stable" : "Empty"),
                        new ListGroupsResponseData.ListedGroup()
                            .setGroupId("idle")
                            .setGroupState("Empty"))));
    SourceMetadata metadata = value(metadata());
    Consumer<Consumer<SourceResult<List<Source.Group>>>> query =
        done -> source.groups(metadata, done);
    assertThat(value(await(query)))
        .containsExactly(
            new Source.Group("idle", "classic", false),
            new Source.Group("moving", "classic", true));
    link.refusing.add(2);
    assertThat(reason(await(query))).contains("refused");
  }

  private Map<String, SourceResult<Source.GroupOffsets>> groupOffsets(List<String> groups) {
    return await(done ->
        source.groupOffsets(
            groups.stream().map(it -> new Source.Group(it, "classic", false)).toList(),
            Optional.empty(),
            Optional.empty(),
            done));
  }

  private static final List<String> GROUPS =
      IntStream.range(0, 50).mapToObj(it -> "g" + it).toList();

  @Test
  void oldSourceReportsAPendingOffsetOfANamedPartition() {
    link.maxVersions.putAll(Map.of(ApiKeys.FIND_COORDINATOR, 3, ApiKeys.OFFSET_FETCH, 7));
    link.on(
        ApiKeys.FIND_COORDINATOR,
        _ -> new FindCoordinatorResponseData().setHost("127.0.0.1").setPort(2));
    link.on(
        ApiKeys.OFFSET_FETCH,
        sent -> {
          var asked = ((OffsetFetchRequestData) sent.body()).topics().getFirst();
          var topic = new OffsetFetchResponseData.OffsetFetchResponseTopic().setName(asked.name());
          for (int index : asked.partitionIndexes()) {
            topic
                .partitions()
                .add(
                    new OffsetFetchResponseData.OffsetFetchResponsePartition()
                        .setPartitionIndex(index)
                        .setCommittedOffset(-1)
                        .setErrorCode(index == 1 ? WireError.UNSTABLE_OFFSET_COMMIT.code() : 0));
          }
          return new OffsetFetchResponseData().setTopics(List.of(topic));
        });
    var named = Optional.of(Set.of(new SourcePartition("t", 0), new SourcePartition("t", 1)));

    Map<String, SourceResult<Source.GroupOffsets>> offsets =
        await(done ->
            source.groupOffsets(
                List.of(new Source.Group("g", "classic", false)), named, Optional.empty(), done));

    assertThat(value(offsets.get("g")).committed()).isEmpty();
    assertThat(value(offsets.get("g")).pending()).containsExactly(new SourcePartition("t", 1));
  }

  @Test
  void oldSourceIsAskedForOneGroupAtATime() {
    link.maxVersions.putAll(Map.of(ApiKeys.FIND_COORDINATOR, 3, ApiKeys.OFFSET_FETCH, 7));
    link.on(
        ApiKeys.FIND_COORDINATOR,
        _ -> new FindCoordinatorResponseData().setHost("127.0.0.1").setPort(2));
    link.on(
        ApiKeys.OFFSET_FETCH,
        sent -> {
          var request = (OffsetFetchRequestData) sent.body();
          assertThat(request.requireStable() && request.topics() == null).isTrue();
          var partition =
              new OffsetFetchResponseData.OffsetFetchResponsePartition()
                  .setCommittedOffset(5)
                  .setMetadata(request.groupId());
          return new OffsetFetchResponseData()
              .setErrorCode(request.groupId().equals("g7") ? WireError.NOT_COORDINATOR.code() : 0)
              .setTopics(
                  List.of(
                      new OffsetFetchResponseData.OffsetFetchResponseTopic()
                          .setName("t")
                          .setPartitions(List.of(partition))));
        });
    var offsets = groupOffsets(GROUPS);
    assertThat(reason(offsets.remove("g7"))).contains("NOT_COORDINATOR");
    assertThat(offsets)
        .hasSize(49)
        .allSatisfy((group, it) ->
            assertThat(value(it).committed())
                .isEqualTo(Map.of(new SourcePartition("t", 0), new CopiedOffset(5, group))));
    assertThat(groupOffsets(GROUPS)).hasSize(50);
    assertThat(link.sent(ApiKeys.FIND_COORDINATOR))
        .as("only the moved group is looked up again")
        .hasSize(51);
  }

  @Test
  void newSourceIsAskedForBatchesAndReportsPendingOffsets() {
    link.on(
        ApiKeys.FIND_COORDINATOR,
        sent ->
            new FindCoordinatorResponseData()
                .setCoordinators(
                    ((FindCoordinatorRequestData) sent.body())
                        .coordinatorKeys().stream()
                            .map(key ->
                                new FindCoordinatorResponseData.Coordinator()
                                    .setKey(key)
                                    .setHost("127.0.0.1")
                                    .setPort(key.equals("g1") ? -1 : 2))
                            .toList()));
    var topic =
        new OffsetFetchResponseData.OffsetFetchResponseTopics()
            .setName("t")
            .setPartitions(
                List.of(
                    new OffsetFetchResponseData.OffsetFetchResponsePartitions()
                        .setCommittedOffset(5)
                        .setMetadata(null),
                    new OffsetFetchResponseData.OffsetFetchResponsePartitions()
                        .setPartitionIndex(1)
                        .setCommittedOffset(-1),
                    new OffsetFetchResponseData.OffsetFetchResponsePartitions()
                        .setPartitionIndex(2)
                        .setErrorCode(WireError.UNSTABLE_OFFSET_COMMIT.code())));
    link.on(
        ApiKeys.OFFSET_FETCH,
        sent ->
            new OffsetFetchResponseData()
                .setGroups(
                    ((OffsetFetchRequestData) sent.body())
                        .groups().stream()
                            .map(it ->
                                new OffsetFetchResponseData.OffsetFetchResponseGroup()
                                    .setGroupId(it.groupId())
                                    .setTopics(List.of(topic)))
                            .toList()));
    var offsets = groupOffsets(GROUPS);
    assertThat(reason(offsets.get("g1"))).contains("invalid address");
    assertThat(value(offsets.get("g49")))
        .isEqualTo(
            new Source.GroupOffsets(
                Map.of(new SourcePartition("t", 0), new CopiedOffset(5, "")),
                Set.of(new SourcePartition("t", 2))));
    assertThat(link.sent).hasSize(4);
  }

  @Test
  void startOffsetsOfAShareGroupAreKnownOnlyIfEveryPartitionIs() {
    var started = new DescribeShareGroupOffsetsResponsePartition().setStartOffset(5).setLag(3);
    var unset =
        new DescribeShareGroupOffsetsResponsePartition().setPartitionIndex(1).setStartOffset(-1);
    link.shareGroup("jobs", "t", started, unset);
    Consumer<Consumer<SourceResult<Source.GroupOffsets>>> query =
        done ->
            source.committedOffsets(
                List.of(new Source.Group("jobs", "share", false)),
                it -> done.accept(it.get("jobs")));
    var first = new SourcePartition("t", 0);
    assertThat(value(await(query)))
        .isEqualTo(
            new Source.GroupOffsets(
                Map.of(
                    first,
                    new CopiedOffset(5, ""),
                    new SourcePartition("t", 1),
                    new CopiedOffset(-1, "")),
                Set.of(),
                Map.of(first, 3L),
                Map.of()));
    started.setLag(-1);
    assertThat(value(await(query)).lags()).containsEntry(first, -1L);
    unset.setErrorCode(WireError.LEADER_NOT_AVAILABLE.code());
    assertThat(reason(await(query))).contains("LEADER_NOT_AVAILABLE");
  }

  @Test
  void aclsThatCannotBeRepresentedAreListed() {
    var acl =
        new DescribeAclsResponseData.AclDescription()
            .setPrincipal("User:a")
            .setHost("127.0.0.0/8")
            .setOperation((byte) 3)
            .setPermissionType((byte) 2);
    var topic =
        new DescribeAclsResponseData.DescribeAclsResource()
            .setResourceType((byte) 2)
            .setResourceName("t")
            .setAcls(
                List.of(
                    acl,
                    acl.duplicate().setOperation((byte) 99),
                    acl.duplicate().setHost("127.0.0.0/99\n")));
    link.on(
        ApiKeys.DESCRIBE_ACLS,
        _ ->
            new DescribeAclsResponseData()
                .setResources(
                    List.of(
                        topic,
                        topic.duplicate().setResourceType((byte) 99).setAcls(List.of(acl)))));
    Source.Acls acls = value(this.<SourceResult<Source.Acls>>await(source::acls));
    assertThat(acls.acls()).extracting(Acl::host).containsExactly("127.0.0.0/8");
    assertThat(acls.unsupported())
        .containsExactly(
            "DENY (operation 99) for User:a from 127.0.0.0/8 on LITERAL TOPIC 't'",
            "DENY READ for User:a from 127.0.0.0/99\\n on LITERAL TOPIC 't'",
            "DENY READ for User:a from 127.0.0.0/8 on LITERAL (resource type 99) 't'");
    link.on(
        ApiKeys.DESCRIBE_ACLS,
        _ -> new DescribeAclsResponseData().setErrorCode(WireError.SECURITY_DISABLED.code()));
    assertThat(value(this.<SourceResult<Source.Acls>>await(source::acls)).enabled()).isFalse();
  }

  private static MirrorImage mirror(String bootstrap) {
    return new MirrorImage(
        "old",
        new UUID(1, 1),
        "pinned",
        new MirrorSource(bootstrap, Map.of()),
        MirrorOptions.DEFAULTS,
        false,
        0,
        Optional.empty(),
        false,
        List.of());
  }

  @Test
  void linkOfMirrorIsPinnedAndReplacedWithItsSettings() {
    var links = new ArrayList<ScriptedLink>();
    var sources =
        new Sources(
            (_, clusterId) -> {
              assertThat(clusterId).contains("pinned");
              links.add(new ScriptedLink(loop));
              return links.getLast();
            },
            loop,
            MirrorTiming.DEFAULTS);
    Source first = sources.of(mirror("127.0.0.1:1"));
    assertThat(sources.of(mirror("127.0.0.1:1"))).isSameAs(first);
    assertThat(
            reason(
                this.<SourceResult<SourceMetadata>>await(
                    done -> first.metadata(Optional.empty(), done))))
        .contains("belongs to cluster source");
    assertThat(sources.of(mirror("127.0.0.1:2"))).isNotSameAs(first);
    assertThat(links).extracting(it -> it.closed).containsExactly(true, false);
    sources.retain(ClusterImage.EMPTY.mirrors());
    assertThat(links).allMatch(it -> it.closed);
  }
}
