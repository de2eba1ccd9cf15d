package io.dure.mirror.source;

import io.dure.base.Endpoint;
import io.dure.mirror.link.SourceLink;
import io.dure.mirror.link.SourceResult;
import io.dure.mirror.link.SourceSettings;
import io.dure.runtime.loop.Async;
import io.dure.wire.WireError;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

/** Finds the coordinators of a source's groups. Confined to the home event loop. */
final class SourceCoordinators {
  private static final int GROUPS_PER_REQUEST = 1_000;
  private static final int FIRST_BATCH_VERSION = 4;
  private static final int MAX_CACHED = 50_000;

  private final SourceBrokers brokers;

  /** Used only for sources that need one request for each group. */
  private final Map<String, Endpoint> cached = new HashMap<>();

  SourceCoordinators(SourceBrokers brokers) {
    this.brokers = brokers;
  }

  /** Finds the coordinators. The result has an entry for each group. */
  Async<Map<String, SourceResult<Endpoint>>> find(Collection<String> groups) {
    var results = new LinkedHashMap<String, SourceResult<Endpoint>>();
    var unknown = new LinkedHashSet<String>();
    for (String group : groups) {
      Endpoint coordinator = cached.get(group);
      results.put(
          group, coordinator == null ? SourceErrors.omitted() : new SourceResult.Ok<>(coordinator));
      if (coordinator == null) {
        unknown.add(group);
      }
    }
    SourceBrokers.Sender sender = brokers.sender(ApiKeys.FIND_COORDINATOR);
    return SourceRequests.inBatches(
            unknown,
            GROUPS_PER_REQUEST,
            batch -> sender.ask(query(batch)).map(it -> read(batch, it, results)),
            (group, reason) -> results.put(group, new SourceResult.Failed<>(reason)))
        .map(_ -> results);
  }

  /** Forgets the coordinator of a group after a failed request. */
  void forget(String group) {
    cached.remove(group);
  }

  private static SourceRequests.Query<SourceLink.Response> query(List<String> batch) {
    return new SourceRequests.Query<>(
        ApiKeys.FIND_COORDINATOR,
        1,
        6,
        version ->
            version >= FIRST_BATCH_VERSION
                ? new FindCoordinatorRequestData().setCoordinatorKeys(batch)
                : new FindCoordinatorRequestData().setKey(batch.getFirst()),
        SourceResult.Ok::new);
  }

  private int read(
      List<String> batch,
      SourceLink.Response response,
      Map<String, SourceResult<Endpoint>> results) {
    var body = (FindCoordinatorResponseData) response.body();
    if (response.version() < FIRST_BATCH_VERSION) {
      SourceResult<Endpoint> result = endpoint(body.errorCode(), body.host(), body.port());
      results.put(batch.getFirst(), result);
      if (result instanceof SourceResult.Ok<Endpoint>(Endpoint coordinator)) {
        if (cached.size() >= MAX_CACHED) {
          cached.clear();
        }
        cached.put(batch.getFirst(), coordinator);
      }
      return 1;
    }
    var unanswered = new HashSet<>(batch);
    for (var found : body.coordinators()) {
      if (unanswered.remove(found.key())) {
        results.put(found.key(), endpoint(found.errorCode(), found.host(), found.port()));
      }
    }
    return batch.size();
  }

  private static SourceResult<Endpoint> endpoint(short errorCode, String host, int port) {
    if (errorCode != WireError.NONE.code()) {
      return SourceErrors.failure(errorCode, "DESCRIBE on the group");
    }
    return SourceSettings.endpoint(host, port)
        .<SourceResult<Endpoint>>map(SourceResult.Ok::new)
        .orElseGet(() -> SourceErrors.invalid("an invalid address for the group's coordinator"));
  }
}
