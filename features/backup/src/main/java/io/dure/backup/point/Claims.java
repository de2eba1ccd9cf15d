package io.dure.backup.point;

import static io.dure.backup.store.BackupException.permanent;
import static io.dure.backup.store.BackupException.retriable;

import io.dure.backup.format.Keys;
import io.dure.backup.host.BackupServices;
import io.dure.backup.store.Bucket;
import io.dure.backup.store.BucketReader;
import io.dure.backup.store.Content;
import io.dure.backup.store.Workers;
import io.dure.base.NodeId;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.NodeRoles;
import io.dure.metadata.TopicImage;
import io.dure.metadata.backup.BackupChange;
import io.dure.metadata.backup.BackupClaim;
import io.dure.model.ChunkSeries;
import io.dure.rpc.BackupRequest;
import io.dure.runtime.loop.Async;
import io.dure.runtime.loop.Async.Unit;
import io.dure.text.ProgramName;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;

/** Ensures that this cluster is the only writer of its backup; see {@link BackupClaim}. */
final class Claims {
  /** Covers the claims whose requests have failed, but may still arrive. */
  private static final int EARLIER_TOKENS = 16;

  /** Exceeds any metadata offset, so that a new first series also follows those of a copy. */
  private static final long SERIES_PER_CLAIM = 1L << 36;

  private static final String REMEDY =
      " If this cluster is a copy, give it another backup.url. If it replaces the other, run: "
          + ProgramName.DURE
          + " backup create --take-over";

  private final BackupServices services;

  Claims(BackupServices services) {
    this.services = services;
  }

  /**
   * Returns the next claim.
   *
   * @param image the metadata from before the backup was listed
   * @param restarts whether all partitions begin new series
   */
  BackupClaim next(
      ClusterImage image, Optional<Keys.ClaimKey> newest, boolean restarts, boolean takesOver) {
    Optional<BackupClaim> own = image.backup().claim();
    Set<String> addresses = new TreeSet<>();
    image.brokers().forEach(it -> addresses.add(it.endpoint().toString()));
    long wallMs = services.wallMs();
    boolean isForeign =
        newest.filter(it -> own.filter(claim -> claim.knows(it.token())).isEmpty()).isPresent();
    if (isForeign && !takesOver) {
      String url = services.own().urlOf("");
      String text = "Another cluster with the same ID has written to " + url + "." + REMEDY;
      throw services.image().backup().claim().equals(own) ? permanent(text) : retriable(text);
    }
    if (newest.isEmpty() && !takesOver && hasTieredRecords(image)) {
      throw permanent(
          ("The backup in %s has disappeared, and with it the remote records of tiered topics."
                  + " Mount or restore it. To continue without these records, run: %s backup create"
                  + " --take-over")
              .formatted(services.own().urlOf(""), ProgramName.DURE));
    }
    // A running original advances its claim within this time, which the copy then finds.
    long waitMs = 2 * services.settings().intervalMs();
    var moved = own.filter(it -> Collections.disjoint(it.addresses(), addresses));
    if (newest.isPresent()
        && !takesOver
        && moved.filter(it -> wallMs - it.wallMs() < waitMs).isPresent()) {
      throw retriable(
          "All brokers have new addresses, so the backup waits for two intervals in case the original cluster still runs."
              + REMEDY);
    }
    List<UUID> earlier = new ArrayList<>();
    newest.ifPresent(it -> earlier.add(it.token()));
    own.ifPresent(it -> earlier.add(it.token()));
    own.ifPresent(it -> earlier.addAll(it.earlier()));
    boolean keepsSeries = newest.isPresent() && !isForeign && !restarts;
    long stored = newest.map(Keys.ClaimKey::sequence).orElse(0L);
    long sequence = Math.max(own.map(BackupClaim::sequence).orElse(0L), stored) + 1;
    return new BackupClaim(
        sequence,
        services.newId(),
        earlier.stream().distinct().limit(EARLIER_TOKENS).toList(),
        own.filter(_ -> keepsSeries)
            .map(BackupClaim::firstSeries)
            .orElse(new ChunkSeries(sequence * SERIES_PER_CLAIM, 0)),
        addresses,
        wallMs);
  }

  private boolean hasTieredRecords(ClusterImage image) {
    return image.topics().stream()
        .filter(TopicImage::isTiered)
        .flatMap(it -> it.partitions().stream())
        .flatMap(it -> image.backup().remoteOf(it.id()).spans().stream())
        .anyMatch(it -> services.ownUrl().equals(Optional.of(it.url())));
  }

  /** Commits a claim, stores it in the backup, and lets the brokers upload. */
  Async<Unit> advance(ClusterImage image, BackupClaim claim) {
    Bucket bucket = services.own();
    List<NodeId> hosts = NodeRoles.replicaHosts(image).stream().filter(image::isLive).toList();
    var request = new BackupRequest.Authorize(claim.token(), claim.firstSeries());
    long timeoutMs = services.settings().requestTimeoutMs() + BackupServices.PEER_TIMEOUT_MS;
    return commit(image.backup().claim().map(BackupClaim::token), claim)
        .then(_ -> services.work(Workers.Lane.CONTROL, () -> store(bucket, claim)))
        .then(_ ->
            Async.all(
                hosts,
                node ->
                    services
                        .request(node, request, timeoutMs)
                        .accept(it -> BackupServices.require(it.problem()))));
  }

  private static Unit store(Bucket bucket, BackupClaim claim) {
    bucket.put(Keys.ofClaim(claim.sequence(), claim.token()), Content.EMPTY);
    for (BucketReader.Entry entry : bucket.listAll(Keys.CLAIMS)) {
      if (Keys.claim(entry.key()).filter(it -> it.sequence() < claim.sequence()).isPresent()) {
        bucket.delete(entry.key());
      }
    }
    return Unit.UNIT;
  }

  /**
   * Commits the claim again. This broker's image then has everything that was committed before the
   * call, and no other controller has begun a point.
   */
  Async<Unit> confirm(BackupClaim claim) {
    return commit(Optional.of(claim.token()), claim.at(claim.wallMs() + 1));
  }

  private Async<Unit> commit(Optional<UUID> expected, BackupClaim claim) {
    return services.change(
        new BackupChange.Claim(expected, claim), it -> it.claim().equals(Optional.of(claim)));
  }
}
