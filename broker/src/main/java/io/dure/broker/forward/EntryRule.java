package io.dure.broker.forward;

import io.dure.broker.request.Access;
import io.dure.metadata.ClusterImage;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * The rule of an API whose requests have entries with rights of their own, such as one for each
 * topic. Entries without the right are not forwarded. An entry that appears more than once is not
 * checked, because the API refuses it anyway.
 *
 * @param entries the modifiable entries of a request
 * @param key what an entry is about
 * @param refusal the result for an entry that the client has no right for; empty if it has
 * @param results the modifiable results of a response
 */
public record EntryRule<Q extends ApiMessage, R extends ApiMessage, E, X>(
    Function<Q, Collection<E>> entries,
    Function<E, Object> key,
    BiFunction<E, Access, Optional<X>> refusal,
    Function<R, Collection<X>> results)
    implements AccessRule<Q, R> {
  @Override
  public Permitted<Q, R> check(Q request, Access access, ClusterImage image) {
    Map<Object, X> refused = refused(request, access);
    if (refused.isEmpty()) {
      return Permitted.whole(request);
    }
    @SuppressWarnings("unchecked") // a duplicate has the type of its original
    Q rest = (Q) request.duplicate();
    entries.apply(rest).removeIf(entry -> refused.containsKey(key.apply(entry)));
    return new Permitted<>(
        entries.apply(rest).isEmpty() ? Optional.empty() : Optional.of(rest),
        response -> {
          results.apply(response).addAll(refused.values());
          return response;
        });
  }

  private Map<Object, X> refused(Q request, Access access) {
    Set<Object> seen = new HashSet<>();
    Set<Object> repeated = new HashSet<>();
    for (E entry : entries.apply(request)) {
      if (!seen.add(key.apply(entry))) {
        repeated.add(key.apply(entry));
      }
    }
    Map<Object, X> refused = new LinkedHashMap<>();
    for (E entry : entries.apply(request)) {
      if (!repeated.contains(key.apply(entry))) {
        refusal.apply(entry, access).ifPresent(result -> refused.put(key.apply(entry), result));
      }
    }
    return refused;
  }
}
