package io.dure.mirror.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.broker.BrokerParts;
import io.dure.broker.ControllerRequestHandler;
import io.dure.broker.FakeCluster;
import io.dure.broker.FakePartitions;
import io.dure.broker.FakeRng;
import io.dure.broker.RealController;
import io.dure.broker.operation.Operations;
import io.dure.broker.request.BrokerSettings;
import io.dure.broker.request.Denial;
import io.dure.broker.request.RequestContext;
import io.dure.broker.security.AccessLog;
import io.dure.broker.security.Authorization;
import io.dure.controller.api.CommandResult;
import io.dure.memory.MemoryBudgets;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.MirrorChange;
import io.dure.metadata.MirrorImage;
import io.dure.metadata.MirroredPartition;
import io.dure.metadata.MirroredTopic;
import io.dure.metadata.TopicImage;
import io.dure.mirror.core.MirrorTiming;
import io.dure.mirror.link.SourceLink;
import io.dure.mirror.link.SourceResult;
import io.dure.mirror.source.MirrorServices;
import io.dure.mirror.source.Sources;
import io.dure.model.CopyStop;
import io.dure.model.MirrorOptions;
import io.dure.model.MirrorPhase;
import io.dure.model.MirrorRecovery;
import io.dure.model.MirrorSource;
import io.dure.rpc.CopyProgress;
import io.dure.rpc.MirrorAdminRequest;
import io.dure.rpc.MirrorAdminRequest.AlterMirror;
import io.dure.rpc.MirrorAdminRequest.CancelPromotion;
import io.dure.rpc.MirrorAdminRequest.Changed;
import io.dure.rpc.MirrorAdminRequest.CheckSource;
import io.dure.rpc.MirrorAdminRequest.CreateMirror;
import io.dure.rpc.MirrorAdminRequest.DeleteMirror;
import io.dure.rpc.MirrorAdminRequest.DescribeMirrors;
import io.dure.rpc.MirrorAdminRequest.RecoverMirror;
import io.dure.rpc.MirrorAdminRequest.SwitchMirror;
import io.dure.rpc.MirrorAdminRequest.VerifyMirror;
import io.dure.rpc.MirrorReport;
import io.dure.rpc.MirrorRequest;
import io.dure.rpc.SampleMirrors;
import io.dure.rpc.SourceReport;
import io.dure.rpc.Verification;
import io.dure.runtime.peer.RequestHandlers;
import io.dure.security.Acl;
import io.dure.security.AclOperation;
import io.dure.security.Authorizer;
import io.dure.security.PermissionType;
import io.dure.security.ResourcePattern;
import io.dure.security.ResourceType;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests the admin requests for the mirror {@code old} against the real controller. */
class MirrorAdminRequestsTest {
  private static final MirrorSource SOURCE =
      new MirrorSource("127.0.0.1:1", Map.of("sasl.jaas.config", "hunter2"));

  private final FakeCluster cluster = new FakeCluster();
  private final List<String> audited = cluster.audited;
  private final List<Consumer<SourceResult<SourceReport>>> runningChecks = new ArrayList<>();
  private SourceResult<String> identity = new SourceResult.Ok<>("source-id");
  private MirrorAdminRequests requests = requests(BrokerParts.SETTINGS);

  private Verification verification;

  private interface Call<R> {
    void send(RequestContext context, Consumer<R> done, Consumer<Denial> rejected);
  }

  private MirrorAdminRequests requests(BrokerSettings settings) {
    SourceLink.Factory links =
        (_, _) -> {
          throw new AssertionError("unexpected connection to a source");
        };
    return new MirrorAdminRequests(
        new MirrorServices(
            cluster,
            new FakePartitions(),
            new Sources(links, cluster.loop, MirrorTiming.DEFAULTS),
            settings,
            Map.of(),
            Optional.empty(),
            MemoryBudgets.ofHeap(1L << 30),
            MirrorTiming.DEFAULTS,
            new FakeRng(),
            cluster.loop),
        new SourceChecks(
            (_, _, done) -> runningChecks.add(done), (_, done) -> done.accept(identity)));
  }

  MirrorAdminRequestsTest() {
    RealController.attach(cluster);
    assertThat(change(new CreateMirror("old", SOURCE, MirrorOptions.DEFAULTS))).isEqualTo("[]");
    for (String name : List.of("a.b", "a-b", "orders")) {
      var topic =
          new MirroredTopic(
              cluster.topic(name, 3), name, mirror().id(), TopicId.ZERO, MirrorPhase.FOLLOWING);
      cluster.write(new MetadataRecord.MirroredTopicChanged(topic));
    }
    cluster.topic("local", 1);
    RealController.attach(cluster);
  }

  private MirrorImage mirror() {
    return cluster.image().mirrors().mirror("old").orElseThrow();
  }

  private PartitionId partition(String topic, int index) {
    return new PartitionId(cluster.image().topic(topic).orElseThrow().id(), index);
  }

  private void stop(String topic, CopyStop.Cause cause) {
    cluster.write(
        new MetadataRecord.MirroredPartitionChanged(
            partition(topic, 1),
            MirroredPartition.INITIAL.with(new CopyStop(cause, 4, "Stopped."))));
    RealController.attach(cluster);
  }

  /** Returns the response, or the error and its message as text. */
  private <R> Object call(Call<R> call) {
    List<Object> outcomes = new ArrayList<>();
    call.send(
        cluster.request(0),
        outcomes::add,
        denial -> outcomes.add(denial.error() + " " + denial.text()));
    cluster.loop.advance(500);
    assertThat(outcomes).hasSize(1);
    return outcomes.getFirst();
  }

  private String change(MirrorAdminRequest<Changed> request) {
    var table = new Operations(cluster, cluster.audit, Optional.empty(), false);
    requests.addTo(table);
    Object outcome =
        this.<Changed>call(
            (context, done, rejected) -> table.handle(request, context, done, rejected));
    return String.valueOf(outcome instanceof Changed(List<String> topics) ? topics : outcome);
  }

  private String promote(String... topics) {
    return change(new SwitchMirror("old", List.of(topics), false, false, List.of()));
  }

  private String recover(MirrorRecovery recovery, String... topics) {
    return change(new RecoverMirror("old", List.of(topics), recovery));
  }

  private Object verify(String topic, int partition) {
    var request = new VerifyMirror("old", topic, partition, new UUID(1, 2), 3);
    return this.<Verification>call(
        (context, done, rejected) -> requests.verify(request, context, done, rejected));
  }

  /** Adds ACLs for Ann, who sends the following requests. A name that ends in * is a prefix. */
  private void acl(
      PermissionType type, AclOperation operation, ResourceType resource, String name) {
    var pattern =
        name.length() > 1 && name.endsWith("*")
            ? ResourcePattern.prefixed(resource, name.substring(0, name.length() - 1))
            : ResourcePattern.literal(resource, name);
    var ofCluster = ResourcePattern.literal(ResourceType.CLUSTER, ResourceType.CLUSTER_NAME);
    Stream.of(
            new Acl(pattern, "User:ann", "*", operation, type),
            new Acl(ofCluster, "User:ann", "*", AclOperation.ALTER, PermissionType.ALLOW))
        .filter(it -> !cluster.image().acls().contains(it))
        .forEach(it -> cluster.write(new MetadataRecord.AclCreated(it)));
    RealController.attach(cluster);
    cluster.access =
        new Authorization(
                Optional.of(new Authorizer(Set.of(), false)),
                cluster,
                new AccessLog(cluster::wallMs))
            .ofAdmin("User:ann", "127.0.0.1")
            .orElseThrow();
  }

  private String create(String name, List<String> excluded, String... topics) {
    var options =
        new MirrorOptions(List.of(topics), excluded, List.of("app"), true, 1, false, false);
    return change(new CreateMirror(name, SOURCE, options));
  }

  @Test
  void creationRequiresPermissionsOnEverythingThatThePatternsCanSelect() {
    acl(PermissionType.ALLOW, AclOperation.ALL, ResourceType.TOPIC, "shop*");
    assertThat(create("a", List.of(), "shop.*")).contains("GROUP_AUTHORIZATION_FAILED", "'app'");
    acl(PermissionType.ALLOW, AclOperation.READ, ResourceType.GROUP, "app");
    assertThat(create("a", List.of(), "shop.*")).contains("ALTER_CONFIGS", "'app'");
    acl(PermissionType.ALLOW, AclOperation.ALTER_CONFIGS, ResourceType.GROUP, "app");

    for (String wider :
        List.of("pay", "sho.*", "shop?.*", "shop{0}.*", "shop|pay", "shop(?i)", "shop\\Q\\E?")) {
      assertThat(create("a", List.of(), wider)).as(wider).contains("TOPIC_AUTHORIZATION_FAILED");
    }
    assertThat(create("a", List.of())).contains("all topics");
    assertThat(create("a", List.of(), "shop", "shop\\.eu", "shop.*", "shop-[0-9]+"))
        .isEqualTo("[]");

    acl(PermissionType.DENY, AclOperation.WRITE, ResourceType.TOPIC, "shop-payroll");
    assertThat(create("b", List.of(), "shop.*")).contains("WRITE", "start with 'shop'");
    assertThat(create("b", List.of("shop-payroll"), "shop.*")).isEqualTo("[]");
  }

  @Test
  void changesThatWriteOrEraseRequirePermissionsOnTheTopics() {
    stop("orders", CopyStop.Cause.RECORDS_DELETED);
    acl(PermissionType.ALLOW, AclOperation.ALL, ResourceType.TOPIC, "a*");
    Optional<Boolean> none = Optional.empty();
    Optional<MirrorOptions> same = Optional.empty();
    Optional<Long> rate = Optional.empty();

    assertThat(
            List.of(
                change(new DeleteMirror("old", true)),
                recover(MirrorRecovery.RECOPY, "orders"),
                recover(MirrorRecovery.SKIP_DELETED),
                recover(MirrorRecovery.RETRY),
                promote(),
                change(new SwitchMirror("old", List.of("orders"), true, false, List.of())),
                change(new AlterMirror("old", Optional.of(SOURCE), rate, none, same)),
                change(new AlterMirror("old", Optional.empty(), rate, Optional.of(false), same)),
                verify("orders", 0).toString()))
        .allMatch(it -> it.startsWith("TOPIC_AUTHORIZATION_FAILED"));
    assertThat(change(new AlterMirror("old", Optional.empty(), rate, Optional.of(true), same)))
        .isEqualTo("[]");

    acl(PermissionType.ALLOW, AclOperation.WRITE, ResourceType.TOPIC, "orders");
    assertThat(recover(MirrorRecovery.SKIP_DELETED)).contains("DELETE", "'orders'");
    assertThat(recover(MirrorRecovery.RECOPY, "orders")).contains("DELETE", "'orders'");
    acl(PermissionType.ALLOW, AclOperation.DELETE, ResourceType.TOPIC, "orders");
    assertThat(change(new DeleteMirror("old", true))).isEqualTo("[a-b, a.b, orders]");
  }

  private String select(String... topics) {
    var options =
        new MirrorOptions(List.of(topics), List.of(), List.of("app"), false, 1, false, false);
    return change(
        new AlterMirror(
            "old", Optional.empty(), Optional.empty(), Optional.empty(), Optional.of(options)));
  }

  @Test
  void newOptionsRequirePermissionsOnWhatTheySelectAndOnExistingCopies() {
    acl(PermissionType.ALLOW, AclOperation.ALL, ResourceType.TOPIC, "a*");
    acl(PermissionType.ALLOW, AclOperation.READ, ResourceType.GROUP, "app");
    acl(PermissionType.ALLOW, AclOperation.ALTER_CONFIGS, ResourceType.GROUP, "app");
    assertThat(select("a.*")).contains("TOPIC_AUTHORIZATION_FAILED", "'orders'");

    acl(PermissionType.ALLOW, AclOperation.ALL, ResourceType.TOPIC, "orders");
    assertThat(select("a.*", "pay")).contains("TOPIC_AUTHORIZATION_FAILED", "'pay'");
    assertThat(select("(")).contains("not a valid regular expression");
    assertThat(select("a.*")).isEqualTo("[]");
    assertThat(mirror().options().topics()).containsExactly("a.*");
    assertThat(audited.getLast()).endsWith("selected topics a.*, groups app, without ACLs");
  }

  @Test
  void changesAreAuditedWithoutSecrets() {
    change(
        new AlterMirror(
            "old",
            Optional.of(SOURCE),
            Optional.of(1_000_000L),
            Optional.of(true),
            Optional.empty()));
    promote("orders");
    change(new CancelPromotion("old"));
    change(new DeleteMirror("old", false));
    change(new DeleteMirror("old", true));

    assertThat(audited)
        .containsExactly(
            "created mirror old of 127.0.0.1:1 for all topics",
            "altered mirror old: set the source to 127.0.0.1:1 and replaced its settings, set the rate limit to 1000000 bytes/s, paused",
            "started the promotion of topics orders of mirror old",
            "canceled the promotion of mirror old",
            "deleted mirror old and erased topics a-b, a.b, orders");
    assertThat(cluster.image().mirrors().all()).isEmpty();
  }

  @Test
  void sourceMustBeIdentified() {
    identity = new SourceResult.Failed<>("Connection refused.");
    assertThat(change(new CreateMirror("second", SOURCE, MirrorOptions.DEFAULTS)))
        .isEqualTo("INVALID_REQUEST Connection refused.");

    identity = new SourceResult.Ok<>("other-id");
    var moved = new MirrorSource("127.0.0.1:2", Map.of());
    assertThat(
            change(
                new AlterMirror(
                    "old",
                    Optional.of(moved),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty())))
        .contains("belongs to cluster other-id");
    assertThat(cluster.image().mirrors().all()).map(MirrorImage::source).containsExactly(SOURCE);
  }

  @Test
  void invalidPatternIsRejectedBeforeTheSourceIsRead() {
    var options = new MirrorOptions(List.of("("), List.of(), List.of(), true, 1, false, false);

    assertThat(
            this.<SourceReport>call((context, done, rejected) ->
                requests.check(new CheckSource(SOURCE, options), context, done, rejected)))
        .asString()
        .contains("not a valid regular expression");
    assertThat(runningChecks).isEmpty();
  }

  @Test
  void concurrentChecksAreLimited() {
    for (int i = 0; i < SourceChecks.MAX_RUNNING; i++) {
      requests.check(
          new CheckSource(SOURCE, MirrorOptions.DEFAULTS), cluster.request(0), _ -> {}, _ -> {});
    }
    var alter =
        new AlterMirror(
            "old", Optional.of(SOURCE), Optional.empty(), Optional.empty(), Optional.empty());
    assertThat(change(alter)).contains("already checking 4 sources");

    runningChecks.getFirst().accept(new SourceResult.Failed<>("Timed out."));

    assertThat(change(alter)).isEqualTo("[]");
  }

  @Test
  void unknownNamesComeWithSuggestions() {
    assertThat(change(new CancelPromotion("odl")))
        .isEqualTo("RESOURCE_NOT_FOUND Mirror 'odl' does not exist. Did you mean old?");
    assertThat(promote("ordres")).endsWith("matches 'ordres'. Did you mean orders?");
    assertThat(promote("ord*")).endsWith("use .* for any characters.");
    assertThat(promote("orders", "local")).endsWith("No topic of mirror 'old' matches 'local'.");
    assertThat(mirror().activeSwitch()).isEmpty();
  }

  @Test
  void nameOfTopicIsNotTreatedAsPattern() {
    assertThat(promote("a.*")).isEqualTo("[a-b, a.b]");
    change(new CancelPromotion("old"));

    assertThat(recover(MirrorRecovery.RECOPY, "a.b")).isEqualTo("[a.b]");
    assertThat(cluster.image().topic("a.b")).isEmpty();
    assertThat(cluster.image().topic("a-b")).isPresent();
  }

  @Test
  void recopyOfAllTopicsErasesOnlyStoppedOnes() {
    assertThat(recover(MirrorRecovery.RECOPY)).contains("nothing to resume");
    stop("orders", CopyStop.Cause.TOPIC_RECREATED);

    assertThat(recover(MirrorRecovery.RECOPY)).isEqualTo("[orders]");
    assertThat(cluster.image().topics())
        .map(TopicImage::name)
        .containsExactlyInAnyOrder("a.b", "a-b", "local");
  }

  @Test
  void stopThatSkippingCannotCureIsAnError() {
    stop("a.b", CopyStop.Cause.RECORDS_DELETED);
    stop("orders", CopyStop.Cause.SOURCE_TRUNCATED);

    assertThat(recover(MirrorRecovery.SKIP_DELETED)).contains("except for orders", "--recopy");
    assertThat(audited.getLast())
        .startsWith("skipped the deleted records of all topics of mirror old (incomplete: ")
        .contains("except for orders");
    assertThat(recover(MirrorRecovery.RETRY)).isEqualTo("[orders]");
  }

  @Test
  void topicsAreNotErasedIfDeletionIsDisabled() {
    requests =
        requests(
            new BrokerSettings(
                true,
                OptionalInt.empty(),
                false,
                Map.of(),
                55 << 20,
                false,
                1_000,
                16,
                16,
                BrokerSettings.Backup.NONE));

    assertThat(recover(MirrorRecovery.RECOPY, "orders")).startsWith("TOPIC_DELETION_DISABLED");
    assertThat(change(new DeleteMirror("old", true))).startsWith("TOPIC_DELETION_DISABLED");
  }

  @Test
  void changeWithStaleStepIsPlannedAgain() {
    // A promotion reaches the controller just before the first attempt.
    ControllerRequestHandler controller = cluster.controllerRequests;
    var handlers = new RequestHandlers();
    controller.registerWith(handlers);
    var overtaking =
        new MirrorChange.BeginSwitch(
            mirror().id(), mirror().step(), false, Optional.empty(), false, List.of());
    cluster.controllerRequests =
        new ControllerRequestHandler(
            (_, respond) -> {
              cluster.controllerRequests = controller;
              handlers.handle(new MirrorRequest.Change(overtaking), _ -> {});
              respond.accept(
                  Optional.of(
                      new CommandResult.Rejected(
                          CommandResult.Result.rejected(
                              WireError.INVALID_UPDATE_VERSION, "Stale."))));
            },
            new FakeRng());

    assertThat(change(new SwitchMirror("old", List.of(), true, false, List.of())))
        .isEqualTo("[a-b, a.b, orders]");
    assertThat(mirror().activeSwitch().map(MirrorImage.Switch::phase))
        .contains(MirrorPhase.FAILING_OVER);
  }

  @Test
  void timeoutIsAuditedAsUnknownOutcome() {
    cluster.controllerRequests =
        new ControllerRequestHandler(
            (_, respond) -> respond.accept(Optional.empty()), new FakeRng());

    assertThat(promote()).startsWith("REQUEST_TIMED_OUT");
    assertThat(audited)
        .last()
        .isEqualTo("started the promotion of mirror old (timed out; the outcome is unknown)");
  }

  @Test
  void reportTakesProgressOnlyFromCurrentLeaders() {
    CopyProgress progress = SampleMirrors.lagging(0, 5, 9).progress().orElseThrow();
    var claimed =
        new MirrorRequest.DescribeCopies.Response(
            Map.of(partition("orders", 1), progress, partition("orders", 2), progress));
    RequestHandlers controller = cluster.handlersOf(NodeId.of(2));
    controller.register(
        MirrorRequest.DescribeCopies.class, (_, respond) -> respond.accept(Optional.of(claimed)));
    controller.register(
        MirrorRequest.DescribeSync.class,
        (_, respond) -> respond.accept(Optional.of(SampleMirrors.HEALTHY)));

    var response =
        (DescribeMirrors.Response)
            this.<DescribeMirrors.Response>call((context, done, rejected) ->
                requests.describe(
                    new DescribeMirrors(Optional.of("old")), context, done, rejected));

    MirrorReport report = response.mirrors().getFirst();
    assertThat(report.toString()).doesNotContain("hunter2");
    assertThat(report.sync()).contains(SampleMirrors.HEALTHY);
    assertThat(report.topics())
        .map(MirrorReport.Topic::name)
        .containsExactly("a-b", "a.b", "orders");
    assertThat(report.topics().getLast().partitions())
        .map(it -> it.progress().isPresent())
        .containsExactly(false, true, false);
  }

  @Test
  void verificationIsForwardedToTheLeader() {
    var equal = new Verification(Verification.State.EQUAL, 0, 9, 9, 9, 90, "");
    cluster
        .handlersOf(NodeId.of(2))
        .register(
            MirrorRequest.Verify.class,
            (request, respond) -> {
              assertThat(request)
                  .isEqualTo(
                      new MirrorRequest.Verify(partition("orders", 1), new UUID(1, 2), 3, false));
              respond.accept(Optional.of(equal));
            });

    assertThat(verify("orders", 1)).isEqualTo(equal);
    assertThat(verify("orders", 2)).isEqualTo(Verification.failed("Broker 3 did not respond."));
    assertThat(List.of(verify("orders", -1), verify("orders", 3), verify("local", 0)))
        .allSatisfy(it -> assertThat(it).asString().startsWith("UNKNOWN_TOPIC_OR_PARTITION"));
  }

  private Optional<CopyStop.Cause> stopAfter(Verification.State state) {
    var result = new Verification(state, 0, 4, 9, 4, 40, "Offset 4 differs.");
    var leader = cluster.handlersOf(NodeId.of(2));
    if (verification == null) {
      leader.register(
          MirrorRequest.Verify.class, (_, respond) -> respond.accept(Optional.of(verification)));
    }
    verification = result;
    assertThat(verify("orders", 1)).isEqualTo(result);
    return cluster.image().mirrors().partition(partition("orders", 1)).stop().map(CopyStop::cause);
  }

  @Test
  void differenceStopsThePartitionUntilAComparisonIsEqual() {
    RealController.attach(cluster);

    assertThat(stopAfter(Verification.State.FAILED)).isEmpty();
    assertThat(stopAfter(Verification.State.DIFFERENT)).contains(CopyStop.Cause.RECORDS_DIFFER);
    assertThat(change(new RecoverMirror("old", List.of(), MirrorRecovery.RETRY)))
        .contains("remains stopped", "--recopy");
    assertThat(stopAfter(Verification.State.FAILED)).contains(CopyStop.Cause.RECORDS_DIFFER);
    assertThat(stopAfter(Verification.State.EQUAL)).isEmpty();
  }

  @Test
  void acceptedDifferencesAreValidatedAndAudited() {
    RealController.attach(cluster);

    assertThat(change(new SwitchMirror("old", List.of(), false, false, List.of("LAG"))))
        .contains("'LAG' cannot be accepted", "OFFSETS_AHEAD");
    change(new SwitchMirror("old", List.of(), false, false, List.of("OFFSETS_AHEAD:a:b")));
    assertThat(audited.getLast()).contains("accepting OFFSETS_AHEAD:a:b");
  }
}
