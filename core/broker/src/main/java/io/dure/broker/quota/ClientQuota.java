package io.dure.broker.quota;

import io.dure.metadata.QuotaEntity;
import io.dure.metadata.QuotaEntity.Kind;
import io.dure.metadata.QuotaEntity.Part;
import io.dure.metadata.QuotasImage;
import io.dure.metadata.team.Team;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** One type of quota for users and client IDs, and their usage of it. Thread-safe. */
final class ClientQuota {
  /**
   * @param quota the entity for which the quota is configured; it has no parts for a team
   * @param sharedBy the clients that share the quota
   */
  record Limit(double perSecond, QuotaEntity quota, Client sharedBy) {}

  private static final QuotaEntity NO_ENTITY = new QuotaEntity(List.of());

  private final QuotaKind kind;
  private final LimitCache<Client, Limit> limits = new LimitCache<>(this::find);
  private final UsageTable<Client> usage;

  ClientQuota(QuotaKind kind, UsageTable<Client> usage) {
    this.kind = kind;
    this.usage = usage;
  }

  /** Returns the quota that applies to a client, or empty if the client is unlimited. */
  Optional<Limit> of(QuotasImage quotas, Client client) {
    return limits.of(quotas, client);
  }

  /** Returns the client's own quota and that of its team, which both apply. */
  List<Limit> of(QuotasImage quotas, Client client, Optional<Team> team) {
    List<Limit> both = new ArrayList<>(2);
    of(quotas, client).ifPresent(both::add);
    team.flatMap(kind::of)
        .ifPresent(rate ->
            both.add(
                new Limit(
                    rate.doubleValue(), NO_ENTITY, new Client("", "", team.orElseThrow().name()))));
    return both;
  }

  long waitMs(Limit limit) {
    return usage.waitMs(limit.sharedBy(), limit.perSecond());
  }

  /** Records usage and returns the resulting throttle time. */
  long count(Limit limit, double amount) {
    return usage.count(limit.sharedBy(), amount, limit.perSecond());
  }

  /**
   * Finds the quota in Kafka's order of precedence: user quotas before client ID quotas, and a
   * specific user's quotas before the default user's.
   */
  private Optional<Limit> find(QuotasImage quotas, Client client) {
    var user = new Part(Kind.USER, Optional.of(client.user()));
    var id = new Part(Kind.CLIENT_ID, Optional.of(client.id()));
    var anyUser = new Part(Kind.USER, Optional.empty());
    var anyId = new Part(Kind.CLIENT_ID, Optional.empty());
    var allOfUser = new Client(client.user(), "");
    var allOfId = new Client("", client.id());
    return limit(quotas, client, user, id)
        .or(() -> limit(quotas, client, user, anyId))
        .or(() -> limit(quotas, allOfUser, user))
        .or(() -> limit(quotas, client, anyUser, id))
        .or(() -> limit(quotas, client, anyUser, anyId))
        .or(() -> limit(quotas, allOfUser, anyUser))
        .or(() -> limit(quotas, allOfId, id))
        .or(() -> limit(quotas, allOfId, anyId));
  }

  private Optional<Limit> limit(QuotasImage quotas, Client sharedBy, Part... parts) {
    var entity = new QuotaEntity(List.of(parts));
    return Optional.ofNullable(quotas.of(entity).get(kind.key()))
        .map(perSecond -> new Limit(perSecond, entity, sharedBy));
  }
}
