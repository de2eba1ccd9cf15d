package io.dure.console.api;

import io.dure.http.Query;
import io.dure.http.Response;
import io.dure.operations.ClusterClient;
import io.dure.operations.GroupProgress;
import io.dure.operations.GroupReader.Group;
import io.dure.operations.GroupReader.Listing;
import io.dure.operations.LagMonitor.TopicLag;
import io.dure.operations.NodeView;
import io.dure.text.JsonWriter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadFactory;
import java.util.function.Consumer;

/** Serves the list of all groups, or of the groups of one topic, sorted and paginated. */
record GroupList(NodeView nodeView, VisibleGroups groups, GroupApi details, QueueApi queues) {
  private static final int GROUPS_PER_PAGE = 50;
  private static final int CONCURRENT_GROUPS = 4;

  /**
   * The time after which the remaining groups of a page are listed with an unknown lag. Results are
   * cached, so the next request continues with these groups.
   */
  private static final long MEASURE_TIMEOUT_MS = 3_000;

  Response list(Query query) {
    String filter = query.value("filter").orElse("");

    Optional<String> topic = query.value("topic").map(_ -> TopicApi.topic(nodeView, query).name());
    Map<String, Long> lags = lags(topic);
    Listing all = groups.all();
    List<Group> listed =
        all.groups().stream()
            .filter(group -> group.id().contains(filter))
            .filter(group -> topic.isEmpty() || lags.containsKey(group.id()))
            .sorted(order(query, lags))
            .toList();
    int limit = (int) query.number("limit", GROUPS_PER_PAGE, 1, GROUPS_PER_PAGE);
    Paging paging = Paging.of(query, "from", listed, limit);
    List<Group> page = paging.map(listed, it -> it);
    List<Consumer<JsonWriter>> rows = measure(page, topic);
    var json = new JsonWriter().begin().members(paging);
    json.put("complete", all.isComplete());
    groups.omittedFrom(all, topic.isPresent(), "total").write(json);
    json.array(
        "groups",
        into -> {
          for (int i = 0; i < page.size(); i++) {
            rows.get(i).accept(into);
            into.put("described", groups.mayDescribe(page.get(i).id())).end();
          }
        });
    return Response.json(json.end().toString());
  }

  /** Returns the lag of the groups that have stored progress on the topic, or on any topic. */
  private Map<String, Long> lags(Optional<String> topic) {
    Map<String, Long> lags = new HashMap<>();
    for (var group : groups.lags().entrySet()) {
      for (TopicLag lag : group.getValue()) {
        if (topic.map(lag.topic()::equals).orElse(true)) {
          lags.merge(group.getKey(), lag.records(), Long::sum);
        }
      }
    }
    return lags;
  }

  private static Comparator<Group> order(Query query, Map<String, Long> lags) {
    Comparator<Group> byName = Comparator.comparing(Group::id);
    Comparator<Group> order =
        switch (query.value("sort").orElse("name")) {
          case "name" -> byName;
          case "lag" -> Comparator.comparingLong(group -> lags.getOrDefault(group.id(), -1L));
          case "state" -> Comparator.comparing(Group::state);
          default ->
              throw new Query.InvalidQueryException(
                  "the parameter sort must be name, lag or state");
        };
    return (query.flag("descending") ? order.reversed() : order).thenComparing(byName);
  }

  /** Returns for each group an action that opens its JSON object. */
  private List<Consumer<JsonWriter>> measure(List<Group> page, Optional<String> topic) {
    long deadlineMs = nodeView.wallMs() + MEASURE_TIMEOUT_MS;
    List<Future<Consumer<JsonWriter>>> tasks = new ArrayList<>();
    ThreadFactory virtual = Thread.ofVirtual().factory();
    try (var threads = Executors.newFixedThreadPool(CONCURRENT_GROUPS, virtual)) {
      for (Group group : page) {
        if (groups.mayDescribe(group.id())) {
          tasks.add(threads.submit(() -> row(group, topic, deadlineMs)));
        } else {
          tasks.add(CompletableFuture.completedFuture(unmeasured(group)));
        }
      }
    }
    return tasks.stream().map(GroupList::result).toList();
  }

  private static <T> T result(Future<T> task) {
    if (task.state() == Future.State.FAILED) {
      throw new IllegalStateException("failed to measure the lag of a group", task.exceptionNow());
    }
    return task.resultNow();
  }

  /**
   * Omits the lag of a group that was deleted or whose coordinator has moved, so that the other
   * groups are still listed.
   */
  private Consumer<JsonWriter> row(Group group, Optional<String> topic, long deadlineMs) {
    if (nodeView.wallMs() > deadlineMs) {
      return unmeasured(group);
    }
    try {
      if (group.isShare()) {
        QueueApi.Queue queue = queues.measure(group, topic);
        return json -> queues.write(json, queue);
      }
      GroupProgress progress = details.progress(group, topic);
      return json -> details.write(json, group, Optional.of(progress));
    } catch (ClusterClient.Rejected moved) {
      return unmeasured(group);
    }
  }

  private Consumer<JsonWriter> unmeasured(Group group) {
    return json -> details.write(json, group, Optional.empty());
  }
}
