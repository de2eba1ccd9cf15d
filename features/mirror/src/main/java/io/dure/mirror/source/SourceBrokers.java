package io.dure.mirror.source;

import io.dure.base.Endpoint;
import io.dure.mirror.link.SourceResult;
import io.dure.runtime.loop.Async;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiKeys;

/** Selects the brokers for requests that any broker can serve. Confined to the home event loop. */
final class SourceBrokers {
  /** The number of known brokers that are tried before the bootstrap addresses. */
  private static final int KNOWN_ATTEMPTS = 3;

  private final SourceRequests requests;
  private final List<Endpoint> bootstrap;
  private List<Endpoint> known = List.of();
  private final Map<ApiKeys, Integer> turns = new EnumMap<>(ApiKeys.class);

  SourceBrokers(SourceRequests requests, List<Endpoint> bootstrap) {
    this.requests = requests;
    this.bootstrap = bootstrap;
  }

  void learn(SourceMetadata metadata) {
    known = List.copyOf(metadata.brokers().values());
  }

  /**
   * Returns a sender for the requests of one query, which starts with another broker than the
   * previous query of this API. It stays with the first broker that responds, so that a silent
   * broker delays the query only once.
   */
  Sender sender(ApiKeys api) {
    int turn = turns.merge(api, 1, Integer::sum) - 1;
    return new Sender(
        Stream.concat(rotated(known, turn).limit(KNOWN_ATTEMPTS), rotated(bootstrap, turn))
            .distinct()
            .collect(Collectors.toCollection(ArrayList::new)));
  }

  Sender sender(Endpoint only) {
    return new Sender(new ArrayList<>(List.of(only)));
  }

  private static Stream<Endpoint> rotated(List<Endpoint> brokers, int turn) {
    return IntStream.range(0, brokers.size())
        .mapToObj(i -> brokers.get(Math.floorMod(turn + i, brokers.size())));
  }

  /** Sends the requests of one query to any broker. */
  final class Sender {
    private final List<Endpoint> order;

    private Sender(List<Endpoint> order) {
      this.order = order;
    }

    /** Returns a sender for only the broker that has responded last. */
    Sender responder() {
      return new Sender(order.stream().limit(1).collect(Collectors.toCollection(ArrayList::new)));
    }

    /** Returns a step that fails if no broker responds. */
    <T> Async<T> ask(SourceRequests.Query<T> query) {
      Async<SourceResult<T>> sent = (done, _) -> ask(query, done);
      return sent.map(SourceResult::orElseThrow);
    }

    <T> void ask(SourceRequests.Query<T> query, Consumer<SourceResult<T>> done) {
      requests.askAny(
          order,
          query,
          broker -> {
            order.remove(broker);
            order.addFirst(broker);
          },
          done);
    }
  }
}
