package io.dure.backup.admin;

import static io.dure.backup.store.BackupException.permanent;

import io.dure.backup.format.Keys;
import io.dure.backup.format.RestorePoint;
import io.dure.backup.host.BackupServices;
import io.dure.backup.store.BackupException;
import io.dure.backup.store.BucketReader;
import io.dure.backup.store.Workers.Lane;
import io.dure.base.StepException;
import io.dure.base.TopicId;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.TopicImage;
import io.dure.metadata.backup.BackupChange;
import io.dure.metadata.backup.EarlierLocations;
import io.dure.metadata.backup.RemoteRange;
import io.dure.rpc.BackupAdminRequest.ErasedTopic;
import io.dure.rpc.BackupAdminRequest.PurgeFromBackup;
import io.dure.runtime.loop.Async;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Purges topics that the cluster has already erased from its backup. Runs on the home loop.
 *
 * <p>A purge is a metadata record with the topic's ID, which is removed after the chunks, so it
 * survives failures of the controller. The controller records it only with or after the topic's
 * erasure, because a broker's image may be too old to tell that the topic is live. A name is
 * resolved to IDs through the points, so that a recreated topic is not purged instead. The marker
 * is stored before the chunks are deleted, so that they are not reported as damage.
 *
 * <p>Points are not rewritten: they keep the topic's name and settings, and readers skip a topic
 * that has a marker. Other locations are reported, but not changed (invariant 5).
 */
record PurgeRequests(BackupServices services) {
  /** Each is held in memory while it is searched. */
  private static final int CONCURRENT_POINTS = 2;

  /** A topic in one point. */
  private record Match(TopicId id, long timeMs, List<RemoteRange> ranges) {}

  Optional<String> auditText(PurgeFromBackup request, Optional<PurgeFromBackup.Response> response) {
    List<TopicId> ids =
        response
            .map(it -> it.erased().stream().map(ErasedTopic::id).toList())
            .orElse(request.id().stream().toList());
    if (request.validateOnly() || (response.isPresent() && ids.isEmpty())) {
      return Optional.empty();
    }
    return Optional.of(
        "purged the erased topic %.300s%s from the backup %s"
            .formatted(
                request.name(),
                ids.stream().map(it -> " (" + it + ")").collect(Collectors.joining()),
                services.ownUrl().orElse("")));
  }

  Async<PurgeFromBackup.Response> purge(PurgeFromBackup request) {
    Optional<String> rejection = rejection(request);
    if (rejection.isPresent()) {
      throw permanent(rejection.get());
    }
    BucketReader bucket = services.own();
    List<Long> times = request.points().stream().map(PurgeRequests::timeOf).toList();
    Map<TopicId, Match> newest = new TreeMap<>();
    List<String> problems = new ArrayList<>();
    return Async.each(
            times,
            CONCURRENT_POINTS,
            timeMs ->
                services
                    .work(Lane.READ, () -> search(RestorePoint.read(bucket, timeMs), request))
                    .recover(e -> skipDamage(e, problems))
                    .accept(
                        all -> all.forEach(it -> newest.merge(it.id(), it, PurgeRequests::newer))))
        .map(_ -> response(newest.values(), problems))
        .then(response -> request.validateOnly() ? Async.of(response) : commit(response));
  }

  private Optional<String> rejection(PurgeFromBackup request) {
    if (!services.broker().deleteTopics()) {
      return Optional.of("Topic deletion is disabled.");
    } else if (request.points().size() > PurgeFromBackup.MAX_POINTS) {
      return Optional.of("A request has at most " + PurgeFromBackup.MAX_POINTS + " points.");
    }
    return Optional.empty();
  }

  private static long timeOf(String point) {
    return Keys.pointTimeMs(point)
        .orElseThrow(() -> permanent("The name of a restore point is invalid."));
  }

  /** A point also names the topics that were deleted at its time, and keeps their chunks. */
  private static List<Match> search(RestorePoint point, PurgeFromBackup request) {
    return point.topics().stream()
        .filter(it -> it.name().equals(request.name()))
        .map(RestorePoint.Topic::id)
        .filter(id -> request.id().map(id::equals).orElse(true))
        .map(id -> new Match(id, point.timeMs(), rangesOf(id, point)))
        .toList();
  }

  private static List<RemoteRange> rangesOf(TopicId id, RestorePoint point) {
    return point.ranges().entrySet().stream()
        .filter(it -> it.getKey().topic().equals(id))
        .map(Map.Entry::getValue)
        .toList();
  }

  private static Async<List<Match>> skipDamage(StepException e, List<String> problems) {
    if (!BackupException.of(e).isDamage()) {
      return Async.failure(e);
    }
    problems.add(e.text());
    return Async.of(List.of());
  }

  private static Match newer(Match one, Match other) {
    return one.timeMs() > other.timeMs() ? one : other;
  }

  private PurgeFromBackup.Response response(Collection<Match> matches, List<String> problems) {
    ClusterImage image = services.image();
    String url = services.ownUrl().orElseThrow();
    List<ErasedTopic> erased = new ArrayList<>();
    List<String> existing = new ArrayList<>();
    for (Match match : matches) {
      TopicId id = match.id();
      Optional<TopicImage> topic = image.deletedTopic(id).or(() -> image.topic(id));
      if (topic.isPresent()) {
        existing.add(topic.get().name());
      } else {
        List<String> earlier = EarlierLocations.of(id, match.ranges(), image.backup(), url);
        erased.add(new ErasedTopic(id, Keys.pointName(match.timeMs()), earlier));
      }
    }
    return new PurgeFromBackup.Response(erased, existing, problems);
  }

  /** The controller checks again that the topics are erased, because this image may be old. */
  private Async<PurgeFromBackup.Response> commit(PurgeFromBackup.Response response) {
    return Async.each(response.erased(), 1, it -> services.change(new BackupChange.Purge(it.id())))
        .map(_ -> response);
  }
}
