package io.dure.broker.forward;

import io.dure.metadata.Access;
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
 * The rule for an API whose request entries are authorized individually, such as one entry per
 * topic. Unauthorized entries are not forwarded. Duplicate entries are not checked, because the API
 * rejects them anyway.
 *
 * @param entries returns the mutable entries of a request
 * @param key returns the resource that an entry refers to
 * @param rejection returns the result for an unauthorized entry, or empty if the entry is
 *     authorized
 * @param results returns the mutable results of a response
 */
public record EntryRule<Q extends ApiMessage, R extends ApiMessage, E, X>(
    Function<Q, Collection<E>> entries,
    Function<E, Object> key,
    BiFunction<E, Access, Optional<X>> rejection,
    Function<R, Collection<X>> results)
    implements AccessRule<Q, R> {
  @Override
  public Permitted<Q, R> check(Q request, Access access, ClusterImage image) {
    Map<Object, X> rejected = rejected(request, access);
    if (rejected.isEmpty()) {
      return Permitted.whole(request);
    }
    @SuppressWarnings("unchecked") // a duplicate has the same type as the original
    Q rest = (Q) request.duplicate();
    entries.apply(rest).removeIf(entry -> rejected.containsKey(key.apply(entry)));
    return new Permitted<>(
        entries.apply(rest).isEmpty() ? Optional.empty() : Optional.of(rest),
        response -> {
          results.apply(response).addAll(rejected.values());
          return response;
        });
  }

  private Map<Object, X> rejected(Q request, Access access) {
    Set<Object> seen = new HashSet<>();
    Set<Object> repeated = new HashSet<>();
    for (E entry : entries.apply(request)) {
      if (!seen.add(key.apply(entry))) {
        repeated.add(key.apply(entry));
      }
    }
    Map<Object, X> rejected = new LinkedHashMap<>();
    for (E entry : entries.apply(request)) {
      if (!repeated.contains(key.apply(entry))) {
        rejection.apply(entry, access).ifPresent(result -> rejected.put(key.apply(entry), result));
      }
    }
    return rejected;
  }
}
