package io.dure.sim.cost;

import static io.dure.sim.cost.SizedCluster.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.broker.request.Ids;
import io.dure.rpc.AdminRequest;
import io.dure.sim.broker.CompleteBrokers;
import io.dure.wire.Apis;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/** Sends requests to any broker. Each is a step with the name of its operation. */
final class Requests {
  private final SizedCluster site;
  private final Map<String, Object> common = new HashMap<>();

  Requests(SizedCluster site) {
    this.site = site;
    Stream.of("name", "topic", "topicName", "resourceName", "subscribedTopicNames")
        .forEach(it -> common.put(it, TOPIC));
    Stream.of("timeoutMs", "sessionTimeoutMs", "rebalanceTimeoutMs", "transactionTimeoutMs")
        .forEach(it -> common.put(it, 30_000));
    set("partitions", 0, "partitionIndexes", 0, "replicaId", -1);
    site.image().topic(TOPIC).ifPresent(it -> set("topicId", Ids.wire(it.id())));
  }

  /** Sets fields of all later Kafka requests, as alternating names and values. */
  void set(Object... fields) {
    common.putAll(with(fields));
  }

  private Map<String, Object> with(Object... fields) {
    Map<String, Object> all = new HashMap<>(common);
    for (int i = 0; i < fields.length; i += 2) {
      all.put((String) fields[i], fields[i + 1]);
    }
    return all;
  }

  /** Measures a request that must succeed. */
  ApiMessage send(ApiKeys api, Object... fields) {
    return measured(api.name, () -> call(api, fields));
  }

  /** Sends a request until it has no retriable error, without a step of its own. */
  ApiMessage call(ApiKeys api, Object... fields) {
    List<ApiMessage> responses = new ArrayList<>();
    site.await(
        api + " succeeds",
        () -> {
          responses.add(exchange(api, fields));
          Set<Errors> errors = Messages.errorsIn(responses.getLast());
          assertThat(errors)
              .as("%s", responses.getLast())
              .allMatch(it -> it.exception() instanceof RetriableException);
          return errors.isEmpty();
        });
    return responses.getLast();
  }

  /** Measures a request that has this error in the simulated cluster. */
  ApiMessage reject(ApiKeys api, Errors error, Object... fields) {
    ApiMessage response = measured(api.name, () -> exchange(api, fields));
    assertThat(Messages.errorsIn(response)).as("%s", response).containsExactly(error);
    return response;
  }

  private ApiMessage exchange(ApiKeys api, Object... fields) {
    Map<String, Object> values = with(fields);
    Number version =
        (Number) values.getOrDefault("apiVersion", Apis.range(api).orElseThrow().max());
    return site.await(
        site.brokers
            .as(CompleteBrokers.ADMINISTRATOR)
            .<ApiMessage>call(
                site.brokers.any(),
                30_000,
                version.shortValue(),
                Messages.request(api, version.shortValue(), values)));
  }

  <R> R send(AdminRequest<R> request, Allowance... allowed) {
    return measured(request.getClass().getSimpleName(), () -> call(request), allowed);
  }

  <R> R call(AdminRequest<R> request) {
    return site.await(site.brokers.call(request));
  }

  void reject(AdminRequest<?> request, String reason) {
    site.measure(
        request.getClass().getSimpleName(),
        () -> assertThatThrownBy(() -> call(request)).hasMessageContaining(reason));
  }

  <R> R measured(String name, Supplier<R> request, Allowance... allowed) {
    List<R> response = new ArrayList<>();
    site.measure(name, () -> response.add(request.get()), allowed);
    return response.getFirst();
  }
}
