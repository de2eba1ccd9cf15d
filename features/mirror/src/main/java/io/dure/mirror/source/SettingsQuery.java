package io.dure.mirror.source;

import io.dure.mirror.link.SourceResult;
import io.dure.runtime.loop.Loop;
import io.dure.wire.WireError;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * One read of the settings of a source's topics, groups or brokers. Confined to the home event
 * loop.
 */
final class SettingsQuery {
  private static final int TOPICS_PER_REQUEST = 200;
  private static final int MAX_RESULT_BYTES = 64 << 20;
  private static final int ENTRY_BYTES = 150;

  /**
   * A type of resource.
   *
   * @param override the config source of a value that is set on the resource itself
   */
  record Resource(String name, byte type, int override) {
    static final Resource TOPIC = new Resource("topic", (byte) 2, 1);
    static final Resource GROUP = new Resource("group", (byte) 32, 8);
    static final Resource BROKER = new Resource("cluster", (byte) 4, 2);
  }

  private final Resource resource;
  private final Map<String, SourceResult<Map<String, Source.SettingValue>>> results =
      new LinkedHashMap<>();

  /** Most topics have the same settings, and share one map. */
  private final Map<Map<String, Source.SettingValue>, Map<String, Source.SettingValue>> distinct =
      new HashMap<>();

  private long resultBytes;

  SettingsQuery(Resource resource) {
    this.resource = resource;
  }

  void run(
      SourceBrokers.Sender sender,
      Loop home,
      Collection<String> topics,
      Consumer<Map<String, SourceResult<Map<String, Source.SettingValue>>>> done) {
    topics.forEach(topic -> results.put(topic, SourceErrors.omitted()));
    SourceRequests.inBatches(
            results.keySet(),
            TOPICS_PER_REQUEST,
            batch -> sender.ask(query(batch)).map(it -> read(batch, it)),
            (topic, reason) -> results.put(topic, new SourceResult.Failed<>(reason)))
        .whenDone(_ -> home.execute(() -> done.accept(results)));
  }

  private SourceRequests.Query<DescribeConfigsResponseData> query(List<String> batch) {
    var request = new DescribeConfigsRequestData();
    for (String topic : batch) {
      request
          .resources()
          .add(
              new DescribeConfigsRequestData.DescribeConfigsResource()
                  .setResourceType(resource.type())
                  .setResourceName(topic)
                  .setConfigurationKeys(null));
    }
    return new SourceRequests.Query<>(
        ApiKeys.DESCRIBE_CONFIGS,
        1,
        4,
        _ -> request,
        it -> new SourceResult.Ok<>((DescribeConfigsResponseData) it.body()));
  }

  private int read(List<String> batch, DescribeConfigsResponseData response) {
    var unanswered = new HashSet<>(batch);
    for (var result : response.results()) {
      if (result.resourceType() == resource.type() && unanswered.remove(result.resourceName())) {
        results.put(result.resourceName(), settings(result));
      }
    }
    return batch.size();
  }

  private SourceResult<Map<String, Source.SettingValue>> settings(
      DescribeConfigsResponseData.DescribeConfigsResult result) {
    if (result.errorCode() != WireError.NONE.code()) {
      return SourceErrors.failure(result.errorCode(), "DESCRIBE_CONFIGS on the " + resource.name());
    }
    var settings = new TreeMap<String, Source.SettingValue>();
    long bytes = 0;
    for (var setting : result.configs()) {
      if (setting.value() != null) {
        settings.put(
            setting.name(),
            new Source.SettingValue(
                setting.value(), setting.configSource() == resource.override()));
        bytes += (long) ENTRY_BYTES + setting.name().length() + setting.value().length();
      }
    }
    Map<String, Source.SettingValue> shared = distinct.get(settings);
    if (shared == null) {
      resultBytes += bytes;
      if (resultBytes > MAX_RESULT_BYTES) {
        return SourceErrors.tooMuch(resource.name() + " settings");
      }
      shared = Collections.unmodifiableMap(settings);
      distinct.put(shared, shared);
    }
    return new SourceResult.Ok<>(shared);
  }
}
