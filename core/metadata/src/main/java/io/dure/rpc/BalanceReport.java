package io.dure.rpc;

import static io.dure.text.ProgramName.DURE;

import io.dure.codec.Tag;
import io.dure.model.BalanceOutlook;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The state of the balancer. The maps are sorted by broker ID.
 *
 * @param brokers the state of each broker, such as {@code open} or {@code drained}
 * @param loads empty until the leaders have reported to the active controller
 * @param plan the moves that have not started, in order
 * @param moving the moves in progress
 */
public record BalanceReport(
    boolean enabled,
    Map<Integer, String> brokers,
    Map<Integer, Load> loads,
    List<Move> plan,
    List<Move> moving,
    @Tag(value = 0, required = true) BalanceOutlook outlook) {
  public Optional<BalanceOutlook.Broker> outlookOf(int broker) {
    return Optional.ofNullable(outlook.brokers().get(broker));
  }

  /** Returns what is left to do. The lists of moves are truncated, so they are only a fallback. */
  public BalanceOutlook.Remaining remaining() {
    return outlook
        .remaining()
        .orElseGet(() ->
            new BalanceOutlook.Remaining(
                plan.size() + moving.size(), Optional.empty(), Optional.empty()));
  }

  /** Returns the number of brokers that could take the replicas of this one. */
  public long openBrokersExcept(int broker) {
    return brokers.entrySet().stream()
        .filter(e -> e.getKey() != broker && e.getValue().equals("open"))
        .count();
  }

  /** Returns the reason why a broker cannot be decommissioned now, if there is one. */
  public Optional<String> decommissionObstacle(int broker) {
    if (!enabled) {
      return Optional.of(
          "balancing is paused; resume it with " + DURE + " broker balance --resume");
    }
    return openBrokersExcept(broker) > 0
        ? Optional.empty()
        : Optional.of(
            "cannot decommission broker %d: no other broker is available for its replicas"
                .formatted(broker));
  }

  /**
   * @param bytes the size of a broker's replicas
   * @param bytesPerSecond the rate at which producers write to the partitions that it leads
   */
  public record Load(long bytes, long bytesPerSecond) {}

  /** The current and the planned replicas of a partition, in order of preference. */
  public record Move(
      String topic, int partition, List<Integer> from, List<Integer> to, List<Reason> reasons) {
    public String name() {
      return topic + "-" + partition;
    }

    /** Formats replicas as in {@code 1,2,3}. */
    public static String text(List<Integer> replicas) {
      return replicas.stream().map(String::valueOf).collect(Collectors.joining(","));
    }
  }

  /**
   * @param code a string, because a later release may add codes
   * @param values the values for the placeholders in the code's text
   */
  public record Reason(String code, List<String> values) {
    /** The reason for a reassignment that an operator requested. */
    public static final Reason MANUAL = new Reason("MANUAL", List.of());
  }
}
