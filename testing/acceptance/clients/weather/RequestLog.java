import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * The times and types of a client's requests, and the times of its refused connections.
 * Thread-safe.
 */
final class RequestLog {
  /** A placeholder for connections that are not recorded. */
  static final RequestLog NONE = new RequestLog();

  /** Used in place of an API key for a refused connection. */
  private static final short REFUSED = -1;

  private record Request(long atMs, short apiKey) {}

  /**
   * The request rate in an interval.
   *
   * @param mean the requests per second
   * @param busiest the number of requests in the busiest second
   * @param refused the refused connections per second
   * @param kinds the count of each request type in the busiest second, most frequent first
   */
  record Rate(double mean, int busiest, double refused, String kinds) {}

  private final List<Request> requests = new ArrayList<>();

  synchronized void add(short apiKey) {
    requests.add(new Request(System.currentTimeMillis(), apiKey));
  }

  void addRefused() {
    add(REFUSED);
  }

  synchronized Rate rate(long fromMs, long toMs) {
    List<Request> all =
        requests.stream().filter(it -> it.atMs >= fromMs && it.atMs < toMs).toList();
    List<Request> served = all.stream().filter(it -> it.apiKey != REFUSED).toList();
    List<Request> busiest =
        served.stream()
            .collect(Collectors.groupingBy(it -> (it.atMs - fromMs) / 1000))
            .values()
            .stream()
            .max(Comparator.comparingInt(List::size))
            .orElse(List.of());
    String kinds =
        busiest.stream()
            .collect(Collectors.groupingBy(Request::apiKey, Collectors.counting()))
            .entrySet()
            .stream()
            .sorted(Map.Entry.<Short, Long>comparingByValue().reversed())
            .map(it -> it.getValue() + " " + ApiKeys.forId(it.getKey()).name)
            .collect(Collectors.joining(", "));
    double seconds = Math.max(1, (toMs - fromMs) / 1000.0);
    return new Rate(
        served.size() / seconds, busiest.size(), (all.size() - served.size()) / seconds, kinds);
  }
}
