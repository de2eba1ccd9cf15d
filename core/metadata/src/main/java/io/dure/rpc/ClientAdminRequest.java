package io.dure.rpc;

import io.dure.codec.Id;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.ToDoubleFunction;

/** The admin requests for the table of clients. The receiving broker asks all others. */
public sealed interface ClientAdminRequest<R> extends AdminRequest<R> {
  /**
   * Selects the clients that have all the given values.
   *
   * @param principal the user in Kafka's notation
   */
  record Selection(Optional<String> principal, Optional<String> clientId, Optional<String> host) {
    public static final Selection ALL =
        new Selection(Optional.empty(), Optional.empty(), Optional.empty());

    public static Selection ofUser(String principal) {
      return new Selection(Optional.of(principal), Optional.empty(), Optional.empty());
    }
  }

  /** The value by which clients are sorted, largest first. */
  enum Order {
    TRAFFIC(it -> it.receivedBytes().perSecond() + it.sentBytes().perSecond()),
    IN(it -> it.receivedBytes().perSecond()),
    OUT(it -> it.sentBytes().perSecond()),
    REQUESTS(it -> it.requests().perSecond()),
    ERRORS(it -> it.errors().perSecond()),
    CONNECTIONS(ClientStatus::connections),
    RECENT(ClientStatus::lastSeenMs);

    @SuppressWarnings("ImmutableEnumChecker") // the functions have no state
    private final ToDoubleFunction<ClientStatus> value;

    Order(ToDoubleFunction<ClientStatus> value) {
      this.value = value;
    }

    public Comparator<ClientStatus> comparator() {
      return Comparator.comparingDouble(value)
          .thenComparingLong(ClientStatus::lastSeenMs)
          .reversed();
    }
  }

  /** The rows that a request lists. */
  enum Scope {
    /** The clients that are connected, or were within {@link ListClients#ACTIVE_MS}. */
    ACTIVE,
    /** The clients with a recent error that is not routine. */
    FAILING,
    /** The clients whose latest login, or an open connection, has the user's previous password. */
    PREVIOUS_PASSWORD,
    /** All rows that have not been evicted. */
    ALL
  }

  /**
   * Requests the rows of the users that the sender may see. Topics and groups that it may not
   * describe are omitted.
   *
   * @param readersOf selects the clients that have read this topic, and omits their other topics
   * @param withUses whether the rows have their topics and groups
   */
  @Id(165)
  record ListClients(
      Selection selection, Scope scope, Optional<String> readersOf, boolean withUses, Order order)
      implements ClientAdminRequest<ListClients.Response> {
    public static final int MAX_CLIENTS = 1_000;
    public static final long ACTIVE_MS = 600_000;

    /**
     * @param truncated whether the last rows in the order are omitted or incomplete
     * @param missingBrokers the nodes that did not respond or do not support the request
     * @param restricted whether the sender may see only some of the selected users
     * @param completeSinceMs the wall clock time of the latest broker start, or of the latest use
     *     that was evicted for a selected user. Earlier uses may be missing
     */
    public record Response(
        List<ClientStatus> clients,
        boolean truncated,
        List<Integer> missingBrokers,
        boolean restricted,
        long completeSinceMs) {}
  }

  /** Closes the connections of the selected clients, except the sender's. They may reconnect. */
  @Id(166)
  record DisconnectClients(Selection selection)
      implements ClientAdminRequest<DisconnectClients.Response> {
    public DisconnectClients {
      if (selection.equals(Selection.ALL)) {
        throw new IllegalArgumentException("a user, a client ID or an address is required");
      }
    }

    /**
     * @param missingBrokers the nodes that did not respond or do not support the request
     */
    public record Response(int connections, List<Integer> missingBrokers) {}
  }
}
