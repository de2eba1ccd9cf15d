package io.dure.backup.upload;

import static io.dure.backup.store.BackupException.retriable;

import io.dure.backup.format.Keys;
import io.dure.backup.host.BackupServices;
import io.dure.backup.host.NotLeaderException;
import io.dure.backup.host.PartitionFailures;
import io.dure.backup.read.Downloads;
import io.dure.backup.store.Bucket;
import io.dure.backup.store.Workers;
import io.dure.backup.tier.Offloader;
import io.dure.backup.tier.SpanCopier;
import io.dure.base.Identity;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.RateLimit;
import io.dure.base.StepException;
import io.dure.broker.txn.TxnShards;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.PartitionImage;
import io.dure.model.BackupFloor;
import io.dure.model.PartitionBackup;
import io.dure.rpc.BackupRequest;
import io.dure.rpc.BackupRequest.Upload;
import io.dure.runtime.loop.Async;
import io.dure.runtime.loop.Async.Unit;
import io.dure.runtime.peer.RequestHandlers;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;

/**
 * Uploads the partitions that this broker leads: for each cut, and in between whenever one has a
 * full chunk. Confined to the home event loop.
 */
public final class Uploader {
  private static final long TICK_MS = 1_000;
  private static final long POLL_MS = 1_000;
  private static final int CONCURRENT_UPLOADS = 2;

  /**
   * The controller asks for progress every second, so a longer silence means that it has failed.
   */
  private static final long CUT_TIMEOUT_MS = 3 * BackupServices.PEER_TIMEOUT_MS;

  private final BackupServices services;
  private final TxnShards transactions;
  private final Map<PartitionId, PartitionUpload> uploads = new HashMap<>();
  private final PartitionFailures failures;
  private final RateLimit tieredRate = new RateLimit(Long.MAX_VALUE);
  private final Offloader offloader;
  private final SpanCopier copier;
  private Optional<UUID> claim = Optional.empty();

  /** The claim under which the cut has begun. */
  private Optional<UUID> claimOfCut = Optional.empty();

  private Optional<LocalCut> cut = Optional.empty();
  private Optional<Upload.Response> outcome = Optional.empty();
  private long contactMs;
  private long authorizedUntilMs = Long.MIN_VALUE;
  private BackupFloor floor = BackupFloor.NONE;
  private ClusterImage image = ClusterImage.EMPTY;
  private List<PartitionId> led = List.of();

  public Uploader(BackupServices services, Downloads downloads, TxnShards transactions) {
    this.services = services;
    this.transactions = transactions;
    this.failures = new PartitionFailures("upload records", 30_000, services::nowMs);
    this.offloader =
        new Offloader(
            services,
            downloads,
            id -> Optional.ofNullable(uploads.get(id)).flatMap(PartitionUpload::tip),
            id -> isAllowed(id) ? uploadOf(id).findTip() : Async.DONE);
    this.copier = new SpanCopier(services, downloads, offloader.problems(), this::isAuthorized);
  }

  public Offloader offloader() {
    return offloader;
  }

  public void registerWith(RequestHandlers peers) {

    services.serve(peers, BackupRequest.Authorize.class, this::authorize);
    services.serve(peers, BackupRequest.Pin.class, this::pin);
    services.serve(peers, BackupRequest.Hold.class, it -> cutOf(it.cut()).hold());
    services.serve(
        peers,
        BackupRequest.ReadEnds.class,
        it -> cutOf(it.cut()).readEnds(it.ofGroups(), it.only()));
    services.serve(
        peers,
        BackupRequest.Release.class,
        it -> cutOf(it.cut()).release(),
        e ->
            new BackupRequest.Release.Response(
                Optional.of(e.text()), 0, Map.of(), NotLeaderException.partitionsOf(e)));
    services.serve(peers, Upload.class, this::upload, Uploader::failed);
    services.serve(
        peers, BackupRequest.Abandon.class, it -> Async.of(cutOf(it.cut())).accept(_ -> endCut()));
  }

  /** Must be called once if this broker has a backup, from any thread. */
  public void start() {
    services.home().schedule(TICK_MS, this::tick);
    services.home().schedule(TICK_MS, this::uploadFullChunks);
    services.home().execute(copier::start);
  }

  private Async<Unit> authorize(BackupRequest.Authorize request) {
    Bucket bucket = services.own();
    return services
        .work(Workers.Lane.CONTROL, () -> Keys.newestClaim(bucket))
        .accept(newest -> {
          if (newest.filter(it -> it.token().equals(request.token())).isEmpty()) {
            throw retriable(
                ("Broker %d does not find the controller's objects in %s. All brokers need the same"
                        + " backup.url, and a directory must be on a file system that they share.")
                    .formatted(services.self().value(), bucket.urlOf("")));
          }
          claim = Optional.of(request.token());
          floor = new BackupFloor(request.firstSeries(), 0);
          renewAuthorization();
        });
  }

  private void renewAuthorization() {
    authorizedUntilMs = services.nowMs() + 2 * services.settings().intervalMs() + CUT_TIMEOUT_MS;
  }

  private Async<Unit> pin(BackupRequest.Pin request) {
    endCut();
    // The broker may have restarted with another backup.url since the controller's check.
    if (!claim.equals(Optional.of(request.token()))) {
      throw retriable(
          "Broker " + services.self().value() + " has started after the restore point began.");
    }
    claimOfCut = claim;
    cut = Optional.of(new LocalCut(services, transactions, request));
    return cutOf(request.cut()).pin();
  }

  private LocalCut cutOf(UUID id) {
    if (cut.filter(it -> it.id().equals(id)).isEmpty()) {
      throw retriable("Broker " + services.self().value() + " has abandoned the restore point.");
    }
    contactMs = services.nowMs();
    return cut.get();
  }

  private void endCut() {
    cut.ifPresent(LocalCut::close);
    cut = Optional.empty();
    outcome = Optional.empty();
  }

  private PartitionUpload uploadOf(PartitionId partition) {
    return uploads.computeIfAbsent(partition, id -> new PartitionUpload(services, id, tieredRate));
  }

  private Async<Upload.Response> upload(Upload request) {
    LocalCut current = cutOf(request.cut());
    renewAuthorization();
    if (request.floors().isPresent()) {
      Optional<UUID> token = claimOfCut;
      current
          .upload(offloader.raise(request.floors().get()), request.compared(), this::uploadOf)
          .then(all ->
              token.map(it -> offloader.onUploaded(it, all)).orElse(Async.DONE).map(_ -> all))
          .map(all -> completed(all, current.unreadable()))
          .run(it -> finish(current, it), e -> finish(current, failed(e)));
    }
    long dueMs = services.nowMs() + POLL_MS;
    return services
        .until(() -> outcome.isPresent() || services.nowMs() >= dueMs, "the upload")
        .map(_ -> cutOf(request.cut()))
        .map(same -> outcome.orElseGet(() -> same.progress(this::uploadOf)));
  }

  private static Upload.Response completed(
      Map<PartitionId, PartitionBackup> partitions, Map<PartitionId, String> unreadable) {
    return new Upload.Response(
        unreadable.values().stream().findFirst(), true, 0, 0, partitions, unreadable);
  }

  private static Upload.Response failed(StepException e) {
    return new Upload.Response(Optional.of(e.text()), false, 0, 0, Map.of(), Map.of());
  }

  private void finish(LocalCut finished, Upload.Response response) {
    if (cut.filter(it -> it.id().equals(finished.id())).isPresent()) {
      outcome = Optional.of(response);
    }
  }

  private void tick() {
    if (services.nowMs() - contactMs > CUT_TIMEOUT_MS) {
      endCut();
    }
    cut.ifPresent(LocalCut::onTick);
    services.home().schedule(TICK_MS, this::tick);
  }

  private boolean isAuthorized() {
    return services.nowMs() < authorizedUntilMs;
  }

  private boolean isAllowed(PartitionId partition) {
    return isAuthorized() && cut.filter(it -> it.reserves(partition)).isEmpty();
  }

  /** Uploads at most one chunk of each partition, and repeats this at once if there was any. */
  private void uploadFullChunks() {
    refresh();
    int chunkBytes = services.settings().chunkBytes();
    failures.beginRound();
    boolean[] hasUploaded = {false};
    long wallMs = services.wallMs();
    Function<Map.Entry<PartitionId, Long>, Async<?>> upload =
        it ->
            uploadOf(it.getKey())
                .uploadFullChunk(it.getValue(), floor, () -> isAllowed(it.getKey()))
                .accept(uploaded -> hasUploaded[0] |= uploaded)
                .orElse(Unit.UNIT, e -> failures.add(it.getKey(), e));
    services
        .onLogs(
            led.stream().filter(failures::isDue).filter(this::isAllowed).toList(),
            (_, log) -> log.sizeBytes() < chunkBytes ? -1 : log.highWatermark())
        .then(ends -> {
          ends.entrySet().removeIf(it -> !uploadOf(it.getKey()).mayHaveFullChunk(it.getValue()));
          return Async.each(ends.entrySet(), CONCURRENT_UPLOADS, upload);
        })
        .andAlways(() -> {
          failures.endRound(wallMs);
          services.home().schedule(hasUploaded[0] ? 0 : TICK_MS, this::uploadFullChunks);
        });
  }

  private void refresh() {
    if (Identity.same(image, services.image())) {
      return;
    }
    image = services.image();
    Optional<NodeId> self = Optional.of(services.self());
    led =
        services.backedUpTopics(image).stream()
            .flatMap(topic -> topic.partitions().stream())
            .filter(it -> it.leader().equals(self))
            .map(PartitionImage::id)
            .toList();
    Set<PartitionId> kept = new HashSet<>(led);
    uploads
        .entrySet()
        .removeIf(
            it -> !kept.contains(it.getKey()) && !it.getValue().isBusy() && isAllowed(it.getKey()));
  }
}
