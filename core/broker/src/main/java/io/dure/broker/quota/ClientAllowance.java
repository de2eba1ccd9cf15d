package io.dure.broker.quota;

import io.dure.broker.request.Allowance;
import io.dure.metadata.QuotasImage;
import io.dure.metadata.team.Team;
import io.dure.wire.ConnectionSignals;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;

/**
 * The quotas of the client that sent a request. Confined to the event loop of the client's
 * connection.
 */
final class ClientAllowance implements Allowance {
  private static final double PERCENT_PER_NS = 100 / 1e9;

  private final ClientQuotas all;
  private final QuotasImage quotas;
  private final Client client;
  private final Optional<Team> team;
  private final int requestBytes;
  private final ConnectionSignals connection;
  private final long startedNs;
  private int waitMs;

  /** The monotonic time at which {@link #waitMs} was computed. */
  private long sinceMs;

  ClientAllowance(
      ClientQuotas all,
      QuotasImage quotas,
      Client client,
      Optional<Team> team,
      int requestBytes,
      ConnectionSignals connection) {
    this.all = all;
    this.quotas = quotas;
    this.client = client;
    this.team = team;
    this.requestBytes = requestBytes;
    this.connection = connection;
    this.startedNs = all.nowNs();
  }

  @Override
  public boolean isLimited() {
    return true;
  }

  @Override
  public void countProduce() {
    throttleLongest(
        QuotaKind.PRODUCE,
        all.produce().of(quotas, client, team),
        limit -> all.produce().count(limit, requestBytes));
  }

  @Override
  public int fetchBytes() {
    double bytes = Integer.MAX_VALUE;
    for (ClientQuota.Limit limit : all.fetch().of(quotas, client, team)) {
      bytes = Math.min(bytes, limit.perSecond() * all.window().totalSeconds());
    }
    return (int) Math.max(1, bytes);
  }

  @Override
  public boolean tryStartFetch() {
    return !throttleLongest(
        QuotaKind.FETCH, all.fetch().of(quotas, client, team), all.fetch()::waitMs);
  }

  @Override
  public boolean tryCountFetch(long bytes) {
    if (bytes == 0) {
      return true;
    } else if (!tryStartFetch()) {
      return false;
    }
    throttleLongest(
        QuotaKind.FETCH,
        all.fetch().of(quotas, client, team),
        limit -> all.fetch().count(limit, (double) bytes));
    return true;
  }

  /** Throttles by the limit with the longest wait, and returns whether there is any. */
  private boolean throttleLongest(
      QuotaKind kind, List<ClientQuota.Limit> limits, ToLongFunction<ClientQuota.Limit> waits) {
    long longestMs = 0;
    for (ClientQuota.Limit limit : limits) {
      long ms = waits.applyAsLong(limit);
      if (ms > longestMs) {
        longestMs = ms;
        throttle(kind, limit, ms);
      }
    }
    return longestMs > 0;
  }

  @Override
  public boolean tryCountPartitions(int count) {
    Optional<ClientQuota.Limit> limit = all.partitions().of(quotas, client);
    if (limit.isEmpty() || count == 0) {
      return true;
    }
    if (all.partitions().waitMs(limit.get()) > 0) {
      return false;
    }
    all.partitions().count(limit.get(), count);
    return true;
  }

  @Override
  public void countPartitions(int count) {
    all.partitions().of(quotas, client).ifPresent(limit -> all.partitions().count(limit, count));
  }

  @Override
  public void throttlePartitions() {
    all.partitions()
        .of(quotas, client)
        .ifPresent(limit -> throttle(QuotaKind.PARTITIONS, limit, all.partitions().waitMs(limit)));
  }

  /** Records the request time. The throttle time is capped at one sample, as in Kafka. */
  @Override
  public void countTime() {
    countTime(all.nowNs() - startedNs);
  }

  @Override
  public void countTime(long ns) {
    all.requestTime()
        .of(quotas, client)
        .ifPresent(limit -> {
          double percentSeconds = ns * PERCENT_PER_NS;
          long overMs = all.requestTime().count(limit, percentSeconds);
          throttle(
              QuotaKind.REQUEST_TIME,
              limit,
              Math.min(overMs, all.window().sampleSeconds() * 1_000L));
        });
  }

  private void throttle(QuotaKind kind, ClientQuota.Limit limit, long ms) {
    if (ms > 0) {
      waitMs = (int) Math.min(ms, Integer.MAX_VALUE);
      sinceMs = all.nowMs();
      long longerMs = connection.pause(waitMs);
      all.recordThrottle(kind, limit.sharedBy(), limit.quota(), limit.perSecond(), longerMs);
    }
  }

  @Override
  public int waitMs() {
    return waitMs == 0 ? 0 : (int) Math.max(0, waitMs - (all.nowMs() - sinceMs));
  }
}
