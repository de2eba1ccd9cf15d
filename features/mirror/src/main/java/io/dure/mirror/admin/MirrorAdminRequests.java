package io.dure.mirror.admin;

import static io.dure.broker.operation.Permission.ADMINISTRATOR;
import static io.dure.broker.operation.Permission.cluster;
import static io.dure.broker.operation.Permission.group;
import static io.dure.broker.operation.Permission.topic;
import static io.dure.security.AclOperation.ALTER;
import static io.dure.security.AclOperation.ALTER_CONFIGS;
import static io.dure.security.AclOperation.CREATE;
import static io.dure.security.AclOperation.DELETE;
import static io.dure.security.AclOperation.DESCRIBE;
import static io.dure.security.AclOperation.READ;
import static io.dure.security.AclOperation.WRITE;

import io.dure.base.NodeId;
import io.dure.broker.operation.Operations;
import io.dure.broker.operation.Operations.AdminChange;
import io.dure.broker.operation.Permission;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.Denial;
import io.dure.broker.request.ManualPermission;
import io.dure.broker.request.MetadataLag;
import io.dure.broker.request.RequestContext;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.MirrorImage;
import io.dure.metadata.MirrorsImage;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import io.dure.mirror.coordinator.TopicListing;
import io.dure.mirror.source.MirrorServices;
import io.dure.mirror.verify.VerifiedStops;
import io.dure.model.MirrorFinding;
import io.dure.model.MirrorOptions;
import io.dure.rpc.MirrorAdminRequest;
import io.dure.rpc.MirrorAdminRequest.AlterMirror;
import io.dure.rpc.MirrorAdminRequest.CancelPromotion;
import io.dure.rpc.MirrorAdminRequest.Changed;
import io.dure.rpc.MirrorAdminRequest.CheckSource;
import io.dure.rpc.MirrorAdminRequest.CreateMirror;
import io.dure.rpc.MirrorAdminRequest.DeleteMirror;
import io.dure.rpc.MirrorAdminRequest.DescribeMirrors;
import io.dure.rpc.MirrorAdminRequest.ListMissingCopies;
import io.dure.rpc.MirrorAdminRequest.RecoverMirror;
import io.dure.rpc.MirrorAdminRequest.SwitchMirror;
import io.dure.rpc.MirrorAdminRequest.VerifyMirror;
import io.dure.rpc.MirrorRequest;
import io.dure.rpc.SourceReport;
import io.dure.rpc.Verification;
import io.dure.runtime.loop.Loop;
import io.dure.text.SimilarName;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/** Serves the admin requests for mirrors. Callable from any event loop. */
public final class MirrorAdminRequests {
  /** The leader may need several requests to the source for one part of a comparison. */
  private static final long VERIFY_TIMEOUT_MS = 60_000;

  private final MirrorServices services;
  private final Cluster cluster;
  private final SourceChecks checks;
  private final ChangePlans plans;
  private final ChangeSender sender;

  public MirrorAdminRequests(MirrorServices services) {
    this(services, SourceChecks.of(services));
  }

  MirrorAdminRequests(MirrorServices services, SourceChecks checks) {
    this.services = services;
    this.cluster = services.cluster();
    this.checks = checks;
    this.plans = new ChangePlans(services.settings().deleteTopics());
    this.sender = new ChangeSender(cluster, services.home());
  }

  public void addTo(Operations table) {
    AdminChange<MirrorAdminRequest<Changed>, Changed> entry =
        (request, result, _) -> Optional.of(MirrorEntries.describe(request, result));
    Permission copy =
        topic(CREATE, WRITE, ALTER, ALTER_CONFIGS, DELETE, READ).and(group(READ, ALTER_CONFIGS));
    Permission recover =
        topic(WRITE)
            .and(topic(DELETE).when("to skip records"))
            .and(topic(DELETE, CREATE).when("to recopy"));
    table
        .read(DescribeMirrors.class, cluster(DESCRIBE), this::describe)
        // These make the broker connect to a source. A difference also stops its partition.
        .read(CheckSource.class, ADMINISTRATOR, this::check)
        .read(ListMissingCopies.class, ADMINISTRATOR, this::listMissing)
        .read(VerifyMirror.class, ADMINISTRATOR.and(topic(READ)), this::verify)
        // MirrorPermissions has the rules for topics and groups.
        .change(
            CreateMirror.class,
            ADMINISTRATOR.and(copy.when("each for all names that it can select")),
            entry,
            this::change)
        .change(
            AlterMirror.class,
            ADMINISTRATOR.and(copy.when("the last two unless it only pauses or limits the rate")),
            entry,
            this::change)
        .change(RecoverMirror.class, ADMINISTRATOR.and(recover), entry, this::change)
        .change(
            DeleteMirror.class,
            ADMINISTRATOR.and(topic(DELETE).when("to erase it")),
            entry,
            this::change)
        .change(SwitchMirror.class, ADMINISTRATOR.and(topic(WRITE)), entry, this::change)
        .change(CancelPromotion.class, ADMINISTRATOR, entry, this::change);
  }

  void check(
      CheckSource request,
      RequestContext context,
      Consumer<SourceReport> done,
      Consumer<Denial> rejected) {
    Runnable check = () -> checks.run(request.source(), request.options(), done, rejected);
    invalid(request.options()).ifPresentOrElse(rejected, () -> services.home().execute(check));
  }

  private static Optional<Denial> invalid(MirrorOptions options) {
    return options.rejection().map(it -> new Denial(WireError.INVALID_REQUEST, it));
  }

  void describe(
      DescribeMirrors request,
      RequestContext context,
      Consumer<DescribeMirrors.Response> done,
      Consumer<Denial> rejected) {
    Loop loop = context.loop();
    Runnable collect = () -> MirrorReports.collect(cluster, request, loop, done);
    request.name().ifPresentOrElse(name -> find(name, loop, _ -> collect.run(), rejected), collect);
  }

  private void listMissing(
      ListMissingCopies request,
      RequestContext context,
      Consumer<ListMissingCopies.Response> done,
      Consumer<Denial> rejected) {
    Consumer<List<MirrorFinding>> respond =
        found ->
            done.accept(
                new ListMissingCopies.Response(
                    found.stream().map(MirrorFinding::message).toList()));
    services
        .home()
        .execute(() ->
            find(
                request.name(),
                services.home(),
                it -> TopicListing.run(services, it).whenDone(respond),
                rejected));
  }

  void verify(
      VerifyMirror request,
      RequestContext context,
      Consumer<Verification> done,
      Consumer<Denial> rejected) {
    Loop loop = context.loop();
    Consumer<MirrorImage> verify = mirror -> verify(mirror, request, loop, done, rejected);
    var read = ManualPermission.onTopic(READ, request.topic());
    ManualPermission.denial(List.of(read), context.access(), cluster.image().acls())
        .ifPresentOrElse(rejected, () -> find(request.name(), loop, verify, rejected));
  }

  private void verify(
      MirrorImage mirror,
      VerifyMirror request,
      Loop loop,
      Consumer<Verification> done,
      Consumer<Denial> rejected) {
    ClusterImage image = cluster.image();
    Optional<PartitionImage> partition =
        image
            .topic(request.topic())
            .filter(topic ->
                image
                    .mirrors()
                    .topic(topic.id())
                    .filter(it -> it.mirror().equals(mirror.id()))
                    .isPresent())
            .map(TopicImage::partitions)
            .filter(all -> request.partition() >= 0 && request.partition() < all.size())
            .map(all -> all.get(request.partition()));
    if (partition.isEmpty()) {
      rejected.accept(
          new Denial(
              WireError.UNKNOWN_TOPIC_OR_PARTITION,
              "Mirror '%s' has no partition %d of topic '%s'."
                  .formatted(mirror.name(), request.partition(), request.topic())));
    } else if (partition.get().leader().isEmpty()) {
      done.accept(Verification.failed("The partition has no leader."));
    } else {
      NodeId leader = partition.get().leader().get();
      var verify =
          new MirrorRequest.Verify(partition.get().id(), request.run(), request.part(), false);
      Verification silent = Verification.failed("Broker " + leader.value() + " did not respond.");
      cluster
          .requests()
          .request(
              leader,
              verify,
              cluster.nowMs() + VERIFY_TIMEOUT_MS,
              loop,
              it ->
                  new VerifiedStops(cluster, loop, verify.partition(), it.orElse(silent), done)
                      .save());
    }
  }

  void change(
      MirrorAdminRequest<Changed> request,
      RequestContext context,
      Consumer<Changed> done,
      Consumer<Denial> rejected) {
    var caller = new ChangeSender.Caller(context.access(), done, rejected);
    services
        .home()
        .execute(() -> {
          switch (request) {
            case CreateMirror it ->
                invalid(it.options()).ifPresentOrElse(rejected, () -> create(it, caller));
            case AlterMirror it ->
                it.options()
                    .flatMap(MirrorAdminRequests::invalid)
                    .ifPresentOrElse(rejected, () -> alter(it, caller));
            case RecoverMirror it ->
                send(it.name(), (mirror, image) -> plans.recover(it, mirror, image), caller);
            case DeleteMirror it ->
                send(it.name(), (mirror, image) -> plans.delete(it, mirror, image), caller);
            case SwitchMirror it ->
                send(it.name(), (mirror, image) -> plans.beginSwitch(it, mirror, image), caller);
            case CancelPromotion it -> send(it.name(), plans::cancel, caller);
          }
        });
  }

  private void create(CreateMirror request, ChangeSender.Caller caller) {
    var id = new UUID(services.rng().nextLong(), services.rng().nextLong());
    checks.identify(
        request.source(),
        clusterId -> sender.send(_ -> plans.create(request, id, clusterId), caller),
        caller.rejected());
  }

  private void alter(AlterMirror request, ChangeSender.Caller caller) {
    Consumer<Optional<String>> send =
        clusterId ->
            send(request.name(), (mirror, _) -> plans.alter(request, mirror, clusterId), caller);
    if (request.source().isEmpty()) {
      send.accept(Optional.empty());
      return;
    }
    Consumer<MirrorImage> identify =
        _ ->
            checks.identify(
                request.source().get(), id -> send.accept(Optional.of(id)), caller.rejected());
    find(request.name(), services.home(), identify, caller.rejected());
  }

  /**
   * Sends a change of an existing mirror. A retry never applies to a later mirror with its name.
   */
  private void send(
      String name,
      BiFunction<MirrorImage, ClusterImage, ChangePlan> planner,
      ChangeSender.Caller caller) {
    find(
        name,
        services.home(),
        found ->
            sender.send(
                image ->
                    image
                        .mirrors()
                        .mirror(found.id())
                        .map(mirror -> planner.apply(mirror, image))
                        .orElseGet(() -> new ChangePlan.Rejected(unknown(name, image.mirrors()))),
                caller),
        caller.rejected());
  }

  /** Looks up a mirror, which may just have been created through another broker. */
  private void find(
      String name, Loop loop, Consumer<MirrorImage> found, Consumer<Denial> rejected) {
    MetadataLag.await(
        cluster,
        loop,
        image -> image.mirrors().mirror(name).isPresent(),
        () -> {
          MirrorsImage mirrors = cluster.image().mirrors();
          mirrors
              .mirror(name)
              .ifPresentOrElse(found, () -> rejected.accept(unknown(name, mirrors)));
        });
  }

  private Denial unknown(String name, MirrorsImage mirrors) {
    if (!cluster.isCurrent()) {
      return new Denial(
          WireError.REQUEST_TIMED_OUT, "This broker is not in contact with the controller.");
    }
    List<String> names = mirrors.all().stream().map(MirrorImage::name).toList();
    String hint =
        names.isEmpty()
            ? "This cluster has no mirrors."
            : SimilarName.of(name, names)
                .map(it -> "Did you mean " + it + "?")
                .orElse("The mirrors of this cluster are: " + ChangePlans.list(names) + ".");
    return new Denial(
        WireError.RESOURCE_NOT_FOUND, "Mirror '%s' does not exist. %s".formatted(name, hint));
  }
}
