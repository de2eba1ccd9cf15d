package io.dure.mirror.source;

import io.dure.mirror.link.SourceResult;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

/** One listing of the groups of a source. Confined to the home event loop. */
final class GroupsQuery {
  private static final int MAX_RESULT_BYTES = 32 << 20;
  private static final int GROUP_BYTES = 150;

  private final Map<String, Source.Group> groups = new TreeMap<>();
  private final TreeSet<String> failures = new TreeSet<>();
  private long resultBytes;

  void run(
      SourceRequests requests,
      SourceMetadata metadata,
      Consumer<SourceResult<List<Source.Group>>> done) {
    // Version 4 is the first that reports the state of a group.
    var query =
        new SourceRequests.Query<>(
            ApiKeys.LIST_GROUPS,
            4,
            5,
            _ -> new ListGroupsRequestData(),
            it -> add((ListGroupsResponseData) it.body()));
    SourceRequests.inBatches(
            metadata.brokers().values(),
            1,
            batch -> requests.ask(batch.getFirst(), query),
            (_, reason) -> failures.add(reason))
        .whenDone(_ -> requests.home().execute(() -> done.accept(result())));
  }

  private SourceResult<List<Source.Group>> result() {
    return failures.isEmpty()
        ? new SourceResult.Ok<>(List.copyOf(groups.values()))
        : new SourceResult.Failed<>(failures.first());
  }

  private SourceResult<Integer> add(ListGroupsResponseData response) {
    if (response.errorCode() != WireError.NONE.code()) {
      return SourceErrors.failure(response.errorCode(), "DESCRIBE on the groups");
    }
    for (var listed : response.groups()) {
      resultBytes += (long) GROUP_BYTES + listed.groupId().length() + listed.groupType().length();
      if (resultBytes > MAX_RESULT_BYTES) {
        return SourceErrors.tooMuch("groups");
      }
      String state = listed.groupState();
      var group =
          new Source.Group(
              listed.groupId(),
              listed.groupType().isEmpty()
                  ? "classic"
                  : listed.groupType().toLowerCase(Locale.ROOT),
              !state.equalsIgnoreCase("Empty") && !state.equalsIgnoreCase("Dead"));
      // Two brokers list a group while its coordinator moves.
      groups.merge(group.id(), group, (first, second) -> first.active() ? first : second);
    }
    return new SourceResult.Ok<>(1);
  }
}
