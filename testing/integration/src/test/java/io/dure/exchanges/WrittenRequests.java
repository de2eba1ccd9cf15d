package io.dure.exchanges;

import io.dure.exchanges.RequestFile.Step;
import io.dure.exchanges.RequestFile.Written;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/** Sends the requests of a {@link RequestFile} to one broker, in order. Not thread-safe. */
final class WrittenRequests {
  private static final Path DIRECTORY = Family.DIRECTORY.resolve("requests");

  private final Exchange exchange;
  private final ToIntFunction<ApiKeys> newest;
  private final Settling settling;
  private final EarlierResponses earlier = EarlierResponses.none();
  private final Map<ApiKeys, Map<String, Integer>> sendCounts = new EnumMap<>(ApiKeys.class);

  /**
   * @param newest returns the version to use for requests that do not specify one
   */
  WrittenRequests(Exchange exchange, ToIntFunction<ApiKeys> newest) {
    this.exchange = exchange;
    this.newest = newest;
    this.settling = new Settling(exchange);
  }

  /** Sends the requests of all files in the directory. */
  static void sendAll(Exchange exchange) throws IOException {
    WrittenRequests asking = recorded(exchange);
    try (Stream<Path> files = Files.list(DIRECTORY)) {
      for (Path file : files.sorted().toList()) {
        exchange.resetIds();
        asking.send(RequestFile.read(file));
      }
    }
  }

  /** Returns a sender for requests whose responses are recorded. */
  static WrittenRequests recorded(Exchange exchange) {
    return new WrittenRequests(exchange, WrittenRequests::rejectMissingVersion);
  }

  /**
   * Rejects a request without a version. Recorded requests must specify one because the latest
   * version changes between broker releases.
   */
  private static int rejectMissingVersion(ApiKeys api) {
    throw new IllegalArgumentException("a recorded request must specify a version: " + api);
  }

  void send(RequestFile file) {
    for (Step step : file.steps()) {
      switch (step) {
        case AccessRules rules -> set(rules);
        case RequestFile.Awaited awaited -> settling.awaitTopics(awaited.topics());
        case Written request -> send(request, uniqueDescription(request));
      }
    }
  }

  private void set(AccessRules rules) {
    CreateAclsResponseData response = exchange.send(ApiKeys.CREATE_ACLS, 3, rules.request());
    if (response.results().stream().anyMatch(each -> each.errorCode() != Errors.NONE.code())) {
      throw new AssertionError("failed to create the ACLs: " + response);
    }
    settling.after(ApiKeys.CREATE_ACLS);
  }

  private void send(Written request, String what) {
    List<Integer> versions =
        request.versions().isEmpty()
            ? List.of(newest.applyAsInt(request.api()))
            : request.versions();
    if (request.users().isEmpty()) {
      for (int version : versions) {
        send(request, what, version);
        settling.after(request.api());
      }
      return;
    }
    for (String user : request.users()) {
      exchange.resetIds(); // users with the same permissions get the same text
      exchange.as(user);
      for (int version : versions) {
        send(request, what, version);
      }
    }
    exchange.as("");
    settling.after(request.api());
  }

  private void send(Written request, String what, int version) {
    settling.before(request.api());
    try {
      ApiMessage body = RequestBody.of(request, version, earlier);
      Optional<ApiMessage> response = exchange.sendAndRecord(what, request.api(), version, body);
      response.ifPresent(it -> earlier.add(it, version));
    } catch (IllegalArgumentException e) {
      exchange.recordBuildFailure(what, request.api(), version, e);
    }
  }

  /**
   * Returns a unique description: the same request may be sent more than once. A loop that sends it
   * in different versions keeps the description, so that the recording groups them.
   */
  private String uniqueDescription(Written request) {
    String key = request.isInLoop() ? request.what() + request.versions() : request.what();
    int times =
        sendCounts.computeIfAbsent(request.api(), _ -> new HashMap<>()).merge(key, 1, Integer::sum);
    return times == 1 ? request.what() : request.what() + " (" + times + ")";
  }
}
