package io.dure.backup.admin;

import static io.dure.backup.store.BackupException.permanent;
import static io.dure.backup.store.BackupException.retriable;

import io.dure.backup.format.Keys;
import io.dure.backup.format.RestorePoint;
import io.dure.backup.format.RestorePoint.Kind;
import io.dure.backup.host.BackupServices;
import io.dure.backup.read.Downloads;
import io.dure.backup.restore.OpenedPoint;
import io.dure.backup.store.BackupException;
import io.dure.backup.store.BucketReader;
import io.dure.backup.store.Workers.Lane;
import io.dure.base.StepException;
import io.dure.broker.operation.AdminHandler;
import io.dure.broker.operation.Operations;
import io.dure.broker.operation.Permission;
import io.dure.broker.request.Denial;
import io.dure.broker.request.RequestContext;
import io.dure.config.BackupKeys;
import io.dure.metadata.Access;
import io.dure.metadata.team.TeamOwner;
import io.dure.model.BackupStatus;
import io.dure.model.PointRef;
import io.dure.rpc.BackupAdminRequest;
import io.dure.rpc.BackupAdminRequest.AcceptDamage;
import io.dure.rpc.BackupAdminRequest.AcceptRestoreGaps;
import io.dure.rpc.BackupAdminRequest.CancelRestore;
import io.dure.rpc.BackupAdminRequest.ClusterBackup;
import io.dure.rpc.BackupAdminRequest.CreateRestorePoint;
import io.dure.rpc.BackupAdminRequest.DescribeBackup;
import io.dure.rpc.BackupAdminRequest.DescribeRestorePoint;
import io.dure.rpc.BackupAdminRequest.FindRestoreGaps;
import io.dure.rpc.BackupAdminRequest.ListRestorePoints;
import io.dure.rpc.BackupAdminRequest.ListRestoringTopics;
import io.dure.rpc.BackupAdminRequest.PointTopic;
import io.dure.rpc.BackupAdminRequest.PurgeFromBackup;
import io.dure.rpc.BackupAdminRequest.RestoreBackup;
import io.dure.rpc.BackupAdminRequest.VerifyRestorePoint;
import io.dure.rpc.BackupRequest;
import io.dure.runtime.loop.Async;
import io.dure.runtime.peer.RequestHandlers;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Handles the {@link BackupAdminRequest}s, on the home event loop. */
public final class BackupAdminRequests {
  /** Each may occupy a thread that restore points also need. */
  private static final int MAX_CONCURRENT = 16;

  private static final int MAX_CLUSTERS = 100;

  private final BackupServices services;
  private final Verification verification;
  private final RestoreRequests restores;
  private int running;

  public BackupAdminRequests(BackupServices services, Downloads downloads) {
    this.services = services;
    this.verification = new Verification(services, downloads);
    this.restores = new RestoreRequests(services, downloads);
  }

  /** The broker reads with its own credentials, so only an administrator may name a location. */
  public void addTo(Operations table) {
    Permission administrator = Permission.ADMINISTRATOR;
    var damage = new DamageRequests(services);
    var purges = new PurgeRequests(services);
    var owners = new OwnerRestores(services);
    Function<RequestContext, Optional<TeamOwner>> owner =
        context -> table.ownerOf(context).filter(_ -> !table.isAdministrator(context));
    table
        .read(
            DescribeBackup.class,
            Permission.cluster(AclOperation.DESCRIBE)
                .and(Permission.topic(AclOperation.DESCRIBE).when("to list its damage"))
                .orOwner(DescribeBackup.class, (_, _) -> Optional.empty()),
            withContext(context ->
                handler(_ ->
                    status(context.access())
                        .map(status ->
                            owner
                                .apply(context)
                                .filter(_ ->
                                    !context.access().allowsQuietlyOnCluster(AclOperation.DESCRIBE))
                                .map(it -> owners.visible(it, status))
                                .orElse(status)))))
        .change(
            CreateRestorePoint.class,
            administrator,
            (it, _, _) -> Optional.of(auditText(it)),
            limited(this::create))
        .change(
            PurgeFromBackup.class,
            administrator,
            (it, response, _) -> purges.auditText(it, response),
            limited(purges::purge))
        .read(
            ListRestorePoints.class,
            administrator.orOwner(ListRestorePoints.class, (_, it) -> owners.obstacleToList(it)),
            withContext(context ->
                limited(it ->
                    list(
                        owner.apply(context).isPresent()
                            ? new ListRestorePoints(services.ownUrl())
                            : it))))
        .read(
            DescribeRestorePoint.class,
            administrator.orOwner(
                DescribeRestorePoint.class, (user, it) -> owners.obstacleToRead(user, it.point())),
            withContext(context ->
                limited(request ->
                    describe(request)
                        .map(point ->
                            owner
                                .apply(context)
                                .map(it -> owners.visible(it, point))
                                .orElse(point)))))
        .read(VerifyRestorePoint.class, administrator, limited(this::verify))
        .change(
            AcceptDamage.class,
            DamageRequests.TO_ACCEPT,
            DamageRequests::auditText,
            withAccess(access -> limited(it -> damage.accept(it, access))))
        .change(
            RestoreBackup.class,
            RestorePermissions.TO_START.orOwner(
                RestoreBackup.class,
                (user, it) -> owners.obstacleToRestore(user, it.point(), it.options())),
            (it, response, _) ->
                Optional.of(RestoreRequests.auditText(it, response))
                    .filter(_ -> !it.validateOnly()),
            withAccess(access -> limited(it -> restores.restore(it, valid(it.point()), access))))
        .read(
            FindRestoreGaps.class,
            administrator.orOwner(
                FindRestoreGaps.class,
                (user, it) -> owners.obstacleToRestore(user, it.point(), it.options())),
            limited(it -> restores.findGaps(it, valid(it.point()))))
        .read(
            ListRestoringTopics.class,
            Permission.topic(AclOperation.DESCRIBE),
            withAccess(access -> handler(it -> Async.of(restores.restoring(it, access)))))
        .change(
            AcceptRestoreGaps.class,
            administrator.orOwner(
                AcceptRestoreGaps.class, (user, it) -> owners.obstacleToSteer(user, it.id())),
            (it, _, _) -> Optional.of(RestoreRequests.auditText(it)),
            limited(restores::acceptGaps))
        .change(
            CancelRestore.class,
            RestorePermissions.TO_CANCEL.orOwner(
                CancelRestore.class, (user, it) -> owners.obstacleToSteer(user, it.id())),
            (_, _, _) -> Optional.of("canceled the restore and erased its topics"),
            withAccess(access -> handler(it -> restores.cancel(it, access))));
  }

  /** Lets the console of this broker read the status. */
  public void registerWith(RequestHandlers peers) {
    Async<Optional<BackupStatus>> found =
        status().map(Optional::of).orElse(Optional.empty(), _ -> {});
    peers.register(
        DescribeBackup.class,
        (_, respond) -> services.home().execute(() -> found.run(respond, _ -> {})));
  }

  private static String auditText(CreateRestorePoint request) {
    String text = request.full() ? "requested a full restore point" : "requested a restore point";
    return request.takeOver() ? text + ", taking over the backup" : text;
  }

  private <Q, R> AdminHandler<Q, R> handler(Function<Q, Async<R>> step) {
    return (request, _, done, rejected) -> {
      Async<R> response = Async.defer(() -> step.apply(request));
      services.home().execute(() -> response.run(done, e -> rejected.accept(denial(e))));
    };
  }

  private static <Q, R> AdminHandler<Q, R> withAccess(
      Function<Access, AdminHandler<Q, R>> handler) {
    return withContext(context -> handler.apply(context.access()));
  }

  private static <Q, R> AdminHandler<Q, R> withContext(
      Function<RequestContext, AdminHandler<Q, R>> handler) {
    return (request, context, done, rejected) ->
        handler.apply(context).handle(request, context, done, rejected);
  }

  private static Denial denial(StepException e) {
    if (e instanceof DeniedException denied) {
      return denied.denial();
    }
    return new Denial(
        BackupException.of(e).isPermanent()
            ? WireError.INVALID_REQUEST
            : WireError.REQUEST_TIMED_OUT,
        e.text());
  }

  private <Q, R> AdminHandler<Q, R> limited(Function<Q, Async<R>> step) {
    return handler(request -> {
      if (running >= MAX_CONCURRENT) {
        throw retriable("Too many requests are waiting for the backup's store. Try again later.");
      }
      running++;
      return Async.defer(() -> step.apply(request)).always(() -> running--);
    });
  }

  private Async<BackupStatus> status() {
    return services.toController(new BackupRequest.Describe());
  }

  private Async<BackupStatus> status(Access access) {
    Predicate<String> isVisible =
        topic -> access.allowsQuietly(AclOperation.DESCRIBE, ResourceType.TOPIC, topic);
    return status().map(it -> it.visibleFor(isVisible));
  }

  private Async<CreateRestorePoint.Response> create(CreateRestorePoint request) {
    return status()
        .then(status -> {
          if (status.url().isEmpty()) {
            throw permanent(
                "The cluster has no backup. Start all brokers with the same backup.url.");
          }
          return services.toController(new BackupRequest.TakePoint(request));
        });
  }

  private static String valid(String given) {
    String url = BackupKeys.normalized(given);
    if (url.isEmpty() || BackupKeys.URL.rejection(url).isPresent()) {
      throw permanent(
          "The location of a backup must be s3://BUCKET/PREFIX or file:///DIRECTORY, without credentials.");
    }
    return url;
  }

  private static PointRef valid(PointRef ref) {
    return new PointRef(valid(ref.url()), ref.name());
  }

  private Async<ListRestorePoints.Response> list(ListRestorePoints request) {
    String missing = "The broker has no backup.url. Specify a location with --from.";
    Optional<String> given = request.url().or(services.settings()::url);
    String url = valid(given.orElseThrow(() -> permanent(missing)));
    return services
        .work(Lane.CONTROL, () -> clusterAt(url).map(List::of).orElseGet(() -> clustersBelow(url)))
        .map(ListRestorePoints.Response::new);
  }

  private Optional<ClusterBackup> clusterAt(String url) {
    List<BackupAdminRequest.ListedPoint> listed =
        Keys.points(services.reader(url)).stream()
            .map(ms -> new BackupAdminRequest.ListedPoint(Keys.pointName(ms), ms))
            .toList();
    String id = url.substring(url.lastIndexOf('/') + 1);
    return Optional.of(
            new ClusterBackup(url, id, id.equals(services.image().clusterIdText()), listed))
        .filter(_ -> !listed.isEmpty());
  }

  /** Skips from one directory to the next, because each may have millions of objects. */
  private List<ClusterBackup> clustersBelow(String url) {
    List<ClusterBackup> clusters = new ArrayList<>();
    String after = "";
    for (int i = 0; i < MAX_CLUSTERS; i++) {
      List<BucketReader.Entry> next = services.reader(url).list("", after, 1);
      if (next.isEmpty()) {
        return clusters;
      }
      String key = next.getFirst().key();
      String directory = key.substring(0, key.indexOf('/') + 1);
      after = directory.isEmpty() ? key : Collections.max(List.of(key, directory + Keys.LAST));
      if (directory.matches("[\\w-]{22}/") && key.compareTo(after) < 0) {
        clusterAt(BackupKeys.normalized(url + "/" + directory)).ifPresent(clusters::add);
      }
    }
    throw permanent(
        "%s has more than %d entries. Append the ID of a cluster to it."
            .formatted(url, MAX_CLUSTERS));
  }

  private Async<DescribeRestorePoint.Response> describe(DescribeRestorePoint request) {
    PointRef ref = valid(request.point());
    return services.work(Lane.CONTROL, () -> describe(OpenedPoint.open(services, ref)));
  }

  private DescribeRestorePoint.Response describe(OpenedPoint opened) {
    var ranges = opened.point().ranges();
    List<PointTopic> topics =
        Stream.of(Kind.USER, Kind.GROUP_OFFSETS)
            .flatMap(kind -> opened.topics(kind).stream())
            .map(it ->
                new PointTopic(
                    it.id(),
                    it.name(),
                    it.kind() != Kind.USER,
                    it.partitions(),
                    Map.of(),
                    Verification.spans(it, ranges)))
            .toList();
    RestorePoint point = opened.point();
    List<String> notices = opened.notices();
    if (point.users().filter(it -> services.decrypt(it).isEmpty()).isPresent()) {
      notices.add("This broker's backup.secret cannot decrypt the users.");
    }
    return new DescribeRestorePoint.Response(
        point.source().clusterId(),
        point.timeMs(),
        topics,
        notices,
        opened.omissions().stream().map(RestorePoint.Omission::name).toList());
  }

  private Async<VerifyRestorePoint.Response> verify(VerifyRestorePoint request) {
    request.span().ifPresent(span -> span.urls().forEach(BackupAdminRequests::valid));
    return verification.step(valid(request.url()), request);
  }
}
