package io.dure.sim.settings;

import io.dure.config.Scope;
import io.dure.runtime.loop.Async;
import io.dure.sim.broker.CompleteBrokers;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;

/** Changes the settings of a running cluster with Kafka's requests. */
public final class ConfigRequests {
  private ConfigRequests() {}

  /**
   * Sends IncrementalAlterConfigs to any broker as the administrator, and returns its error code.
   *
   * @param name the topic or group, or empty for all brokers
   * @param changes an empty value removes the override
   */
  public static Async<Short> alter(
      CompleteBrokers brokers, Scope scope, String name, Map<String, Optional<String>> changes) {
    var resource =
        new IncrementalAlterConfigsRequestData.AlterConfigsResource()
            .setResourceType(ConfigResource.Type.valueOf(scope.name()).id())
            .setResourceName(name);
    changes.forEach((key, value) -> {
      var operation = value.isPresent() ? AlterConfigOp.OpType.SET : AlterConfigOp.OpType.DELETE;
      resource
          .configs()
          .add(
              new IncrementalAlterConfigsRequestData.AlterableConfig()
                  .setName(key)
                  .setConfigOperation(operation.id())
                  .setValue(value.orElse(null)));
    });
    var request = new IncrementalAlterConfigsRequestData();
    request.resources().add(resource);
    return brokers
        .<IncrementalAlterConfigsResponseData>call(brokers.any(), 1, request)
        .map(it -> it.responses().getFirst().errorCode());
  }
}
