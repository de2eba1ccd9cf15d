package io.dure.runtime.clients;

import io.dure.memory.MemoryBudget;
import io.dure.rpc.ClientAdminRequest.ListClients;
import io.dure.rpc.ClientStatus;
import io.dure.wire.ClientActivity;
import io.dure.wire.ClientActivity.Source;
import io.dure.wire.WireError;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The clients of this broker, with one row for each user, client ID, software and address.
 * Thread-safe: opening or closing a connection takes the table's lock, but requests do not.
 *
 * <p>A row stays until the budget is full. The user that holds the most memory then loses a row, so
 * a user with less than an equal share loses none. That row is the least recently used one without
 * connections, or else the newest. Its counters are added to the user's row for other clients, and
 * its topics and groups are forgotten. A user without further rows is summed in the same way.
 */
public final class ClientTable {
  /** The limit with a large heap, because a report reads all rows. */
  private static final long MAX_BYTES = 32 << 20;

  // The estimated heap of each entry, without the characters of its names.
  private static final int ROW_BYTES = 1_250;
  private static final int USER_BYTES = ROW_BYTES + 500;
  private static final int USE_BYTES = 340;
  private static final int ERROR_BYTES = 500;

  /** The time after which an evicted connection, or a row without room, tries again. */
  private static final long RETRY_MS = 60_000;

  final LongAdder rejectedBatches = new LongAdder();
  private final MemoryBudget budget;
  private final long limitBytes;
  private final LongSupplier clock;
  private final Map<UserRows.Id, UserRows> users = new LinkedHashMap<>();
  private final NavigableSet<UserRows> largestLast =
      new TreeSet<>(
          Comparator.<UserRows>comparingLong(it -> it.sizeBytes)
              .thenComparingLong(it -> -it.sequence));

  /** The users that are unknown or were evicted. It has only its row for other clients. */
  private final UserRows rest;

  private long sequence;

  /**
   * @param clock the monotonic time in milliseconds
   */
  public ClientTable(MemoryBudget budget, LongSupplier clock) {
    this.budget = budget;
    this.limitBytes = Math.min(budget.limitBytes(), MAX_BYTES);
    this.clock = clock;
    long nowMs = clock.getAsLong();
    this.rest = new UserRows(new UserRows.Id("", false), 0, nowMs, nowMs);
  }

  /**
   * Adds a connection.
   *
   * @param disconnect closes the connection; called on any thread
   */
  public synchronized ClientActivity connect(Source source, Runnable disconnect) {
    var link = new ClientLink(this, source, rowOf(source, true), disconnect);
    link.row.meter.add(ClientRow.CONNECTS, 1);
    attach(link, link.row);
    evictExcess();
    return link;
  }

  /** Returns the counters for one request without a connection, such as the console's. */
  public synchronized ClientActivity withoutConnection(Source source) {
    var link = new ClientLink(this, source, rowOf(source, true), () -> {});
    evictExcess();
    return link;
  }

  public synchronized void onFailedLogin(Source source) {
    ClientRow row = source.principal().isEmpty() ? rest.other : rowOf(source, false);
    row.touch(nowMs());
    row.meter.add(ClientRow.FAILED_LOGINS, 1);
    new ClientLink(this, source, row, () -> {})
        .onError(WireError.SASL_AUTHENTICATION_FAILED, "SaslAuthenticate", "");
    evictExcess();
  }

  /** Returns the number of batches that producers have sent and this broker has rejected. */
  public long rejectedBatches() {
    return rejectedBatches.sum();
  }

  long nowMs() {
    return clock.getAsLong();
  }

  /** Runs a query of all users under the lock. */
  synchronized <T> T read(Function<Stream<UserRows>, T> query) {
    return query.apply(Stream.concat(users.values().stream(), Stream.of(rest)));
  }

  static ClientStatus.Key keyOf(Source source) {
    String software = source.software().name() + " " + source.software().version();
    return new ClientStatus.Key(
        source.principal(),
        source.clientId(),
        ClientActivity.shorten(software.equals("unknown unknown") ? "unknown" : software),
        source.host());
  }

  private ClientRow rowOf(Source source, boolean isAuthenticated) {
    long nowMs = nowMs();
    var id = new UserRows.Id(source.principal(), isAuthenticated);
    UserRows user = users.get(id);
    if (user == null) {
      user = new UserRows(id, ++sequence, rest.forgottenMs, nowMs);
      users.put(id, user);
      charge(user.other, USER_BYTES + 2L * id.principal().length());
    }
    ClientStatus.Key key = keyOf(source);
    ClientRow row = user.connected.getOrDefault(key, user.idle.get(key));
    if (row == null) {
      row = new ClientRow(key, user, nowMs);
      long chars =
          (long) key.principal().length() + key.clientId().length() + key.software().length();
      charge(row, ROW_BYTES + 2 * chars);
    }
    if (row.links.isEmpty()) {
      user.idle.putLast(key, row);
    }
    row.touch(nowMs);
    return row;
  }

  private void attach(ClientLink link, ClientRow row) {
    link.row = row;
    link.retryMs = row.key.isOther() ? nowMs() + RETRY_MS : Long.MAX_VALUE;
    row.links.add(link);
    row.connections = row.links.size();
    if (row.owner.idle.remove(row.key, row)) {
      row.owner.connected.put(row.key, row);
    }
  }

  /** Returns false if the connection was already closed. */
  synchronized boolean detach(ClientLink link) {
    ClientRow row = link.row;
    if (!row.links.remove(link)) {
      return false;
    }
    row.connections = row.links.size();
    row.touch(nowMs());
    if (row.links.isEmpty() && row.owner.connected.remove(row.key, row)) {
      row.owner.idle.putLast(row.key, row);
    }
    return true;
  }

  synchronized void reattach(ClientLink link) {
    if (detach(link)) {
      attach(link, rowOf(link.source, true));
      evictExcess();
    }
  }

  synchronized ErrorCounters addError(ClientRow row, WireError error) {
    var fresh = new ErrorCounters(error, nowMs());
    ErrorCounters present = row.errors.putIfAbsent(error, fresh);
    if (present == null && !row.isEvicted) {
      charge(row, ERROR_BYTES);
      evictExcess();
    }
    return present == null ? fresh : present;
  }

  /** Charges the reason for a row's invalid records in one topic. */
  synchronized void addReason(ClientRow row) {
    if (!row.isEvicted) {
      charge(row, UseCounters.REASON_BYTES);
      evictExcess();
    }
  }

  /** Returns null if the row has a quarter of the table, although it has dropped its idle uses. */
  synchronized <K> @Nullable UseCounters addUse(ClientRow row, Map<K, UseCounters> uses, K key) {
    UseCounters use = uses.get(key);
    if (use != null || row.isEvicted) {
      return use;
    }
    long nowMs = nowMs();
    if (row.sizeBytes > limitBytes / 4) {
      Stream.of(row.writes, row.reads, row.groups).forEach(it -> dropIdle(row, it, nowMs));
      if (row.sizeBytes > limitBytes / 5) {
        row.fullUntilMs = nowMs + RETRY_MS;
        return null;
      }
    }
    use = new UseCounters(nowMs);
    uses.put(key, use);
    charge(row, sizeOfUse(key));
    evictExcess();
    return row.isEvicted ? null : use;
  }

  private static long sizeOfUse(Object key) {
    return USE_BYTES + (key instanceof String name ? 2L * name.length() : 0);
  }

  private void dropIdle(ClientRow row, Map<?, UseCounters> uses, long nowMs) {
    uses.forEach((key, use) -> {
      if (use.lastAttemptMs() < nowMs - ListClients.ACTIVE_MS) {
        uses.remove(key);
        row.owner.forget(use.lastAttemptMs());
        charge(row, -sizeOfUse(key) - (use.hasReason() ? UseCounters.REASON_BYTES : 0));
      }
    });
  }

  private void charge(ClientRow row, long bytes) {
    UserRows user = row.owner;
    largestLast.remove(user);
    row.sizeBytes += bytes;
    user.sizeBytes += bytes;
    budget.add(bytes);
    if (users.containsKey(user.id)) {
      largestLast.add(user);
    }
  }

  private void evictExcess() {
    while (budget.usedBytes() > limitBytes && !largestLast.isEmpty()) {
      UserRows user = largestLast.getLast();
      var victim =
          user.idle.isEmpty() ? user.connected.pollLastEntry() : user.idle.pollFirstEntry();
      if (victim != null) {
        evict(victim.getValue(), user.other);
      } else {
        users.remove(user.id);
        rest.forget(user.forgottenMs);
        evict(user.other, rest.other);
      }
    }
  }

  private void evict(ClientRow row, ClientRow into) {
    row.isEvicted = true;
    List.copyOf(row.links).forEach(link -> attach(link, into));
    into.meter.absorb(row.meter, nowMs());
    into.touch(row.lastMs);
    if (row.hasUses()) {
      into.owner.forget(row.links.isEmpty() ? row.lastMs : nowMs());
    }
    charge(row, -row.sizeBytes);
    budget.countEvictions(1);
  }
}
