package io.dure.broker.quota;

import io.dure.base.Clock;
import io.dure.broker.request.Allowance;
import io.dure.broker.request.Cluster;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.QuotaEntity;
import io.dure.metadata.QuotasImage;
import io.dure.metadata.team.Team;
import io.dure.runtime.loop.Loop;
import io.dure.text.QuotaWait;
import io.dure.wire.ConnectionSignals;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;

/**
 * Enforces the client quotas in this node's latest image. As in Kafka, each node tracks usage
 * independently. Thread-safe.
 *
 * <p>Produce requests are counted on arrival and always accepted. Fetched records are counted
 * before they are sent, and partition mutations before they are forwarded, with a refund if they
 * are rejected. Connections are counted at their first request, because only that distinguishes a
 * client from a broker.
 */
public final class ClientQuotas {
  private static final Client OTHER_CLIENTS = new Client("", "");
  private static final InetAddress OTHER_ADDRESSES = InetAddress.ofLiteral("0.0.0.0");

  private final Cluster cluster;
  private final Clock clock;
  private final ClientQuota produce;
  private final ClientQuota fetch;
  private final ClientQuota requestTime;
  private final ClientQuota partitions;
  private final ConnectionQuota connections;
  private final QuotaWindow window;
  private final ThrottleTimes throttleTimes = new ThrottleTimes();
  private final RecentWaits recentWaits = new RecentWaits();

  /**
   * @param timers the event loop on which idle clients are expired
   */
  public ClientQuotas(Cluster cluster, QuotaWindow window, Clock clock, Loop timers) {
    this.cluster = cluster;
    this.clock = clock;
    this.window = window;
    this.produce = quota(QuotaKind.PRODUCE, timers);
    this.fetch = quota(QuotaKind.FETCH, timers);
    this.requestTime = quota(QuotaKind.REQUEST_TIME, timers);
    this.partitions = quota(QuotaKind.PARTITIONS, timers);
    this.connections =
        new ConnectionQuota(new UsageTable<>(window, OTHER_ADDRESSES, clock::nowMs, timers));
  }

  private ClientQuota quota(QuotaKind kind) {
    return switch (kind) {
      case PRODUCE -> produce;
      case FETCH -> fetch;
      case REQUEST_TIME -> requestTime;
      case PARTITIONS -> partitions;
      case CONNECTIONS ->
          throw new IllegalArgumentException("the connection quota applies only to IP addresses");
    };
  }

  private ClientQuota quota(QuotaKind kind, Loop timers) {
    return new ClientQuota(kind, new UsageTable<>(window, OTHER_CLIENTS, clock::nowMs, timers));
  }

  /**
   * Returns the remaining allowance of the sender of a request.
   *
   * @param principal in Kafka's notation
   * @param requestBytes the size of the request
   * @param connection paused while the client is throttled
   */
  public Allowance of(
      String principal, String clientId, int requestBytes, ConnectionSignals connection) {
    ClusterImage image = cluster.image();
    QuotasImage quotas = image.quotas();
    Optional<Team> team = image.teams().ofPrincipal(principal).filter(it -> it.limits().hasRates());
    return quotas.isEmpty() && team.isEmpty()
        ? Allowance.UNLIMITED
        : new ClientAllowance(
            this, quotas, Client.of(principal, clientId), team, requestBytes, connection);
  }

  /**
   * Returns the throttle time of a client without a connection, such as a console user, or 0 if the
   * client is within its quota.
   */
  public long waitMs(QuotaKind kind, String principal, String clientId) {
    ClientQuota quota = quota(kind);
    return limits(quota, principal, clientId).stream().mapToLong(quota::waitMs).max().orElse(0);
  }

  private List<ClientQuota.Limit> limits(ClientQuota quota, String principal, String clientId) {
    ClusterImage image = cluster.image();
    return quota.of(
        image.quotas(), Client.of(principal, clientId), image.teams().ofPrincipal(principal));
  }

  /** Records bytes that a client without a connection has read, and returns its throttle time. */
  public long countConsumed(String principal, String clientId, long bytes) {
    long longestMs = 0;
    for (ClientQuota.Limit limit : limits(fetch, principal, clientId)) {
      long beforeMs = fetch.waitMs(limit);
      long waitMs = fetch.count(limit, (double) bytes);
      if (waitMs > beforeMs) {
        recordThrottle(
            QuotaKind.FETCH, limit.sharedBy(), limit.quota(), limit.perSecond(), waitMs - beforeMs);
      }
      longestMs = Math.max(longestMs, waitMs);
    }
    return longestMs;
  }

  /** Records a new connection and returns how long its first request must be delayed. */
  public long connectionWaitMs(InetAddress from) {
    Optional<ConnectionQuota.Limit> limit = connections.of(cluster.image().quotas(), from);
    if (limit.isEmpty()) {
      return 0;
    }
    long waitMs = connections.waitMs(limit.get(), from);
    if (waitMs > 0) {
      recordThrottle(
          QuotaKind.CONNECTIONS,
          "ip " + from.getHostAddress(),
          limit.get().quota(),
          limit.get().perSecond(),
          waitMs);
    }
    return waitMs;
  }

  /**
   * Records that a client is throttled.
   *
   * @param client the clients that share the quota
   * @param quota the entity for which the quota is configured
   */
  void recordThrottle(QuotaKind kind, Object client, QuotaEntity quota, double perSecond, long ms) {
    throttleTimes.add(kind, client, ms);
    recentWaits.add(kind, client, quota, perSecond, ms, clock.nowMs());
  }

  /**
   * Returns the clients throttled in the last ten minutes, by quotas that still apply, in
   * descending order of throttle time.
   */
  public List<QuotaWait> recentWaits() {
    return recentWaits.all(cluster.image(), clock.nowMs());
  }

  public ThrottleTimes throttleTimes() {
    return throttleTimes;
  }

  ClientQuota produce() {
    return produce;
  }

  ClientQuota fetch() {
    return fetch;
  }

  ClientQuota requestTime() {
    return requestTime;
  }

  ClientQuota partitions() {
    return partitions;
  }

  QuotaWindow window() {
    return window;
  }

  long nowMs() {
    return clock.nowMs();
  }

  long nowNs() {
    return clock.nowNs();
  }
}
