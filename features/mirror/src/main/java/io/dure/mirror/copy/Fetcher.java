package io.dure.mirror.copy;

import io.dure.base.Endpoint;
import io.dure.base.RateLimit;
import io.dure.mirror.link.SourceLink;
import io.dure.mirror.link.SourceResult;
import io.dure.mirror.source.FetchQuery;
import io.dure.mirror.source.Source;
import io.dure.mirror.source.SourceMetadata;
import io.dure.mirror.source.SourcePartition;
import io.dure.wire.WireError;
import io.dure.wire.WireRecords;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Fetches a mirror's partitions from one broker of the source, with one request in flight. The next
 * request is sent once the records are written, while they are being committed.
 *
 * <p>An incremental response confirms the partitions that it omits, but a throttled response
 * confirms nothing. A fetch reserves up to 4 MiB, which only a single larger batch exceeds. A batch
 * too large to receive is found by bisection, and its partition stops.
 */
final class Fetcher {
  private static final int MIN_VERSION = 12;
  private static final int MAX_WAIT_MS = 500;

  /** The wait of a fetch that omits a partition which will soon be ready. */
  private static final int SHORT_WAIT_MS = 20;

  /** The time for which the next fetch waits until the previous response is written. */
  private static final long WRITE_WAIT_MS = 50;

  /** The interval between fetches while the copy is current, so that appends are not tiny. */
  private static final long SMALL_INTERVAL_MS = 20;

  private static final int SMALL_RESPONSE_BYTES = 32 << 10;
  private static final long RETRY_MS = 200;

  /** The time without any fetch in which the source could restart unnoticed. */
  private static final long MAX_IDLE_MS = 2_000;

  private static final String THROTTLED =
      "The source throttles the mirror, and sends no records. Raise the quota of the mirror's user or of the client ID dure-mirror on the source.";

  /** The mirror to which a fetcher belongs. */
  interface Owner {
    Source source();

    RateLimit rateLimit();

    /** Returns the largest size of a fetch that the rate limit allows. */
    long maxFetchBytes();
  }

  /**
   * A response that describes all partitions of the session.
   *
   * @param number counts these responses
   * @param sentWallMs the wall-clock time of its request
   */
  record Contact(long number, long sentWallMs, long receivedMs) {}

  private record Request(long sentWallMs, FetchMemory.Reservation memory) {}

  private final CopyContext context;
  private final Owner owner;
  private final Endpoint broker;
  private final SourceSession session = new SourceSession();
  private final Map<SourcePartition, Route> routes = new LinkedHashMap<>();
  private final Set<SourcePartition> changed = new LinkedHashSet<>();

  /** The partitions that are executing the steps of their last response. */
  private final Set<Route> writing = new HashSet<>();

  private final Runnable wake = this::wake;
  private boolean inFlight;
  private boolean woken;

  /** Whether the source must report every partition again. */
  private boolean stale;

  private long timerMs = Long.MAX_VALUE;
  private long notBeforeMs = Long.MIN_VALUE;
  private Contact contact = new Contact(0, 0, 0);
  private Optional<String> throttling = Optional.empty();

  Fetcher(CopyContext context, Owner owner, Endpoint broker) {
    this.context = context;
    this.owner = owner;
    this.broker = broker;
  }

  boolean isEmpty() {
    return routes.isEmpty();
  }

  int size() {
    return routes.size();
  }

  Contact contact() {
    return contact;
  }

  /** Returns the problem if the source has withheld its last response. */
  Optional<String> throttling() {
    return throttling;
  }

  void add(Route route) {
    routes.put(route.copier.onSource(), route);
    // The session may have the same position from an earlier route, and would then omit it.
    session.position(route.copier.onSource()).ifPresent(_ -> stale = true);
  }

  void remove(Route route) {
    routes.remove(route.copier.onSource());
    writing.remove(route);
    changed.add(route.copier.onSource());
    wake();
  }

  /** Called when the route's position may have changed. */
  void onChange(Route route) {
    changed.add(route.copier.onSource());
    if (route.copier.isReady() || !route.copier.isCopying()) {
      writing.remove(route);
    }
    wake();
  }

  private void wake() {
    if (!woken && !inFlight) {
      woken = true;
      context
          .home()
          .execute(() -> {
            woken = false;
            fetchIfDue();
          });
    }
  }

  private void wakeAt(long dueMs) {
    if (dueMs < timerMs) {
      timerMs = dueMs;
      context
          .home()
          .schedule(
              dueMs - context.nowMs(),
              () -> {
                timerMs = Long.MAX_VALUE;
                fetchIfDue();
              });
    }
  }

  private void fetchIfDue() {
    if (inFlight) {
      return;
    }
    long nowMs = context.nowMs();
    long dueMs =
        Math.max(notBeforeMs, nowMs + Math.min(MAX_WAIT_MS, owner.rateLimit().delayMs(nowMs)));
    if (!writing.isEmpty()) {
      dueMs = Math.max(dueMs, contact.receivedMs() + WRITE_WAIT_MS);
    }
    if (dueMs > nowMs && !routes.isEmpty()) {
      wakeAt(dueMs);
      return;
    }
    updateSession();
    if (!session.isEmpty()) {
      int maxBytes = (int) Math.min(context.memory().fetchBytes(), owner.maxFetchBytes());
      context.memory().reserve(maxBytes, wake).ifPresent(memory -> fetch(maxBytes, memory));
    }
  }

  private void updateSession() {
    if (session.isEmpty() && context.nowMs() - contact.receivedMs() > MAX_IDLE_MS) {
      routes.values().forEach(Route::onIdle);
    }
    for (SourcePartition partition : changed) {
      Optional<Route> route = Optional.ofNullable(routes.get(partition));
      Optional<FetchQuery.Position> position = route.flatMap(Route::position);
      if (position.isEmpty() && route.isPresent()) {
        route.get().unconfirm();
      }
      session.set(partition, position);
    }
    changed.clear();
    if (stale) {
      stale = false;
      session.restart();
    }
  }

  private void fetch(int maxBytes, FetchMemory.Reservation memory) {
    inFlight = true;
    var request = new Request(context.wallMs(), memory);
    FetchRequestData body =
        session.request(maxBytes, writing.isEmpty() ? MAX_WAIT_MS : SHORT_WAIT_MS);
    int timeoutMs = context.services().timing().requestTimeoutMs() + MAX_WAIT_MS;
    var call =
        new SourceLink.Call(ApiKeys.FETCH, MIN_VERSION, session.maxVersion(), _ -> body, timeoutMs);
    owner
        .source()
        .link()
        .send(
            broker,
            SourceLink.Channel.COPY,
            call,
            context.home(),
            result -> onResult(request, result));
  }

  private void onResult(Request request, SourceResult<SourceLink.Response> result) {
    if (result instanceof SourceResult.Failed<?> failure && failure.tooLarge()) {
      new LargeBatchSearch(context.services(), owner, broker, () -> fail(request, failure.reason()))
          .run(List.copyOf(routes.values()));
    } else {
      result.handle(response -> onResponse(request, response), reason -> fail(request, reason));
    }
  }

  private void onResponse(Request request, SourceLink.Response response) {
    var body = (FetchResponseData) response.body();
    long sizeBytes = 0;
    Set<String> topics = new TreeSet<>();
    for (var topic : body.responses()) {
      topics.add(session.nameOf(topic, response.version()));
      for (var partition : topic.partitions()) {
        sizeBytes += WireRecords.bytes(partition).remaining();
      }
    }
    request.memory().resize(sizeBytes);
    owner.rateLimit().take(sizeBytes, context.nowMs());
    notBeforeMs = context.nowMs() + (sizeBytes < SMALL_RESPONSE_BYTES ? SMALL_INTERVAL_MS : 0);
    boolean throttled = body.throttleTimeMs() > 0 && topics.isEmpty();
    throttling = throttled ? Optional.of(THROTTLED) : Optional.empty();
    if (body.errorCode() != 0) {
      onSessionError(request, body.errorCode());
    } else if (throttled) {
      // The source omits all partitions, whether or not they have changed (KIP-219).
      session.onResponse(body.sessionId());
      finish(request);
    } else if (response.version() >= FetchQuery.TOPIC_ID_VERSION
        || topics.isEmpty()
        || routes.isEmpty()) {
      deliver(request, response, Optional.empty());
    } else {
      // The response is for whichever topic had the name, so the topic's ID is read afterwards.
      owner
          .source()
          .metadataFrom(
              broker,
              Optional.of(topics),
              result ->
                  result.handle(
                      it -> deliver(request, response, Optional.of(it)),
                      reason -> fail(request, reason)));
    }
  }

  private void onSessionError(Request request, short error) {
    if (error == WireError.FETCH_SESSION_ID_NOT_FOUND.code()
        || error == WireError.INVALID_FETCH_SESSION_EPOCH.code()) {
      session.restart();
      routes.values().forEach(Route::interrupt);
      changed.addAll(routes.keySet());
      finish(request);
    } else {
      fail(request, FetchOutcomes.errorText(error));
    }
  }

  private void deliver(
      Request request, SourceLink.Response response, Optional<SourceMetadata> afterwards) {
    var body = (FetchResponseData) response.body();
    session.onResponse(body.sessionId());
    var next = new Contact(contact.number() + 1, request.sentWallMs(), context.nowMs());
    var outcomes = new FetchOutcomes(next, context.wallMs(), request.memory(), afterwards);
    for (var topic : body.responses()) {
      String name = session.nameOf(topic, response.version());
      for (var data : topic.partitions()) {
        var partition = new SourcePartition(name, data.partitionIndex());
        Route route = routes.get(partition);
        if (route != null) {
          deliver(route, session.position(partition), data, outcomes);
        }
      }
    }
    contact = next;
    finish(request);
  }

  private void deliver(
      Route route,
      Optional<FetchQuery.Position> requested,
      FetchResponseData.PartitionData data,
      FetchOutcomes outcomes) {
    if (requested.isEmpty() || !requested.equals(route.position())) {
      // The source considers this response delivered, and would not repeat an unchanged state.
      route.unconfirm();
      stale = true;
    } else if (outcomes.apply(route, data)) {
      writing.add(route);
    }
    onChange(route);
  }

  private void fail(Request request, String reason) {
    session.restart();
    notBeforeMs = context.nowMs() + RETRY_MS;
    for (Route route : routes.values()) {
      route.fail(reason);
      onChange(route);
    }
    finish(request);
  }

  private void finish(Request request) {
    inFlight = false;
    request.memory().release();
    wake();
  }
}
