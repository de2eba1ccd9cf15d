import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.common.protocol.ApiKeys;

/** When a client asked a broker for what, and when it found none. Any thread. */
final class RequestLog {
  /** Takes nothing. */
  static final RequestLog NONE = new RequestLog();

  /** In the place of an API key: a connection that was refused. */
  private static final short REFUSED = -1;

  private record Request(long atMs, short apiKey) {}

  /**
   * @param mean requests a second
   * @param busiest requests in the busiest second
   * @param refused connections a second that led nowhere
   * @param kinds how many of each in that second, the most frequent first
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
